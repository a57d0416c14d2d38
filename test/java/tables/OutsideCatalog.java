// A REST catalog on loopback, with OAuth2's client credentials. Only routes and tokens are made
// here: Iceberg's own handlers check each request, and its JdbcCatalog keeps the tables.

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.*;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.*;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.rest.*;
import org.apache.iceberg.rest.requests.*;

class OutsideCatalog {
  private static final String PREFIX = "/v1/analytics/";

  private final ObjectMapper json = new ObjectMapper()
      .setVisibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
      .configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false)
      .setPropertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE);
  private final JdbcCatalog catalog = new JdbcCatalog();
  private final HttpServer server;
  private final Map<String, String> secrets = new HashMap<>(Map.of("samsa", "secret", "engine", "secret"));
  /** The client of each token. */
  private final Map<String, String> tokens = new HashMap<>();
  private boolean isDown;
  /** Commits that are carried out, but get the status 500. */
  private int lostResponses;

  OutsideCatalog(JsonNode request) throws IOException {
    RESTSerializers.registerAll(json);
    var folder = request.get("folder").asText();
    catalog.setConf(new Configuration());
    catalog.initialize("outside", Map.of(
        "uri", "jdbc:sqlite:" + folder + "/catalog.db",
        "warehouse", folder,
        "io-impl", "org.apache.iceberg.io.ResolvingFileIO",
        "s3.path-style-access", "true"));
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  int port() {
    return server.getAddress().getPort();
  }

  /** Also lets all tokens of the brokers expire. Returns the responses that were yet to be lost. */
  synchronized int set(JsonNode request) {
    var left = lostResponses;
    tokens.values().removeIf("samsa"::equals);
    secrets.put("samsa", request.path("secret").asText("secret"));
    isDown = request.path("isDown").asBoolean();
    lostResponses = request.path("lostResponses").asInt();
    return left;
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (isDown) return;
      try {
        if (exchange.getRequestURI().getPath().equals("/v1/oauth/tokens")) grant(exchange);
        else send(exchange, 200, route(exchange));
      } catch (RuntimeException | JsonMappingException error) {
        var code = switch (error) {
          case NotAuthorizedException _ -> 401;
          case NoSuchTableException _, NoSuchNamespaceException _ -> 404;
          case AlreadyExistsException _, CommitFailedException _ -> 409;
          case IllegalArgumentException _, ValidationException _, JsonMappingException _ -> 400;
          default -> 500;
        };
        var type = error.getClass().getSimpleName();
        var details = Map.of("message", error.toString(), "type", type, "code", code);
        send(exchange, code, Map.of("error", details));
      }
    }
  }

  private void grant(HttpExchange exchange) throws IOException {
    var form = RESTUtil.decodeFormData(new String(exchange.getRequestBody().readAllBytes()));
    var basic = exchange.getRequestHeaders().getFirst("Authorization");
    var pair = form.containsKey("client_id")
        ? new String[] {form.get("client_id"), form.get("client_secret")}
        : new String(Base64.getDecoder().decode(basic.replace("Basic ", ""))).split(":");
    var client = pair[0];
    if (!pair[1].equals(secrets.get(client))) {
      send(exchange, 401, Map.of("error", "invalid_client", "error_description", "Bad credentials"));
      return;
    }
    var token = UUID.randomUUID().toString();
    tokens.put(token, client);
    send(exchange, 200, Map.of("access_token", token, "token_type", "bearer", "expires_in", 3600));
  }

  private Object route(HttpExchange exchange) throws IOException {
    var authorization = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
    if (!tokens.containsKey(authorization.replace("Bearer ", ""))) {
      throw new NotAuthorizedException("The token has expired");
    }
    var path = exchange.getRequestURI().getPath();
    if (path.equals("/v1/config")) {
      return Map.of("defaults", Map.of(), "overrides", Map.of("prefix", "analytics"));
    }
    if (!path.startsWith(PREFIX)) throw new IllegalArgumentException("No route " + path);
    if (path.endsWith("/transactions/commit")) {
      for (var change : json.readValue(exchange.getRequestBody(), CommitTransactionRequest.class).tableChanges()) {
        CatalogHandlers.updateTable(catalog, change.identifier(), change);
      }
      return null;
    }
    var parts = path.substring(PREFIX.length()).split("/");
    var space = parts.length > 1 ? Namespace.of(parts[1]) : null;
    var table = parts.length > 3 ? TableIdentifier.of(space, parts[3]) : null;
    var body = exchange.getRequestBody();
    switch (exchange.getRequestMethod() + " " + parts.length) {
      case "POST 1":
        return CatalogHandlers.createNamespace(catalog, json.readValue(body, CreateNamespaceRequest.class));
      case "GET 2":
        return CatalogHandlers.loadNamespace(catalog, space);
      case "GET 3":
        return CatalogHandlers.listTables(catalog, space);
      case "POST 3":
        return CatalogHandlers.createTable(catalog, space, json.readValue(body, CreateTableRequest.class));
      case "GET 4":
        return CatalogHandlers.loadTable(catalog, table, RESTCatalogProperties.SnapshotMode.ALL);
      case "POST 4":
        var updated = CatalogHandlers.updateTable(catalog, table, json.readValue(body, UpdateTableRequest.class));
        if (lostResponses == 0) return updated;
        lostResponses--;
        throw new IllegalStateException("The outcome is unknown");
      case "DELETE 4":
        CatalogHandlers.dropTable(catalog, table);
        return null;
      case "HEAD 4":
        CatalogHandlers.tableExists(catalog, table);
        return null;
      case "HEAD 2", "POST 5":
        return null;
      default:
        throw new IllegalArgumentException("No route " + path);
    }
  }

  private void send(HttpExchange exchange, int status, Object body) throws IOException {
    if (body == null || exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(body == null ? 204 : status, -1);
      return;
    }
    var bytes = json.writeValueAsBytes(body);
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
  }
}
