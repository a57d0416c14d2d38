// Reads and changes Iceberg tables with Iceberg's own library. Takes a request from each line of
// input, and prints a line for it: test/support/tables/engines.ts describes both.

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.*;
import java.util.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.*;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.data.*;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.deletes.PositionDelete;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.OutputFileFactory;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.*;

public class Engine {
  static final ObjectMapper JSON = new ObjectMapper();
  static final HexFormat HEX = HexFormat.of();
  static OutsideCatalog outside;

  public static void main(String[] args) throws IOException {
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      Object response;
      try {
        response = Map.of("result", respond(JSON.readTree(line)));
      } catch (Exception error) {
        var trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        response = Map.of("error", trace.toString());
      }
      System.out.write(JSON.writeValueAsBytes(response));
      System.out.println();
    }
    System.exit(0);
  }

  static Object respond(JsonNode request) throws Exception {
    var verb = request.get("verb").asText();
    if (verb.equals("serve")) return (outside = new OutsideCatalog(request)).port();
    if (verb.equals("set")) return outside.set(request);
    try (var catalog = new RESTCatalog()) {
      var properties = new HashMap<String, String>();
      for (var one : request.get("catalog").properties()) {
        properties.put(one.getKey(), one.getValue().asText());
      }
      catalog.setConf(new Configuration());
      catalog.initialize("samsa", properties);
      var name = TableIdentifier.of(request.get("table").asText().split("\\.", 2));
      if (verb.equals("exists")) return catalog.tableExists(name);
      if (verb.equals("drop")) return catalog.dropTable(name, false);
      if (verb.equals("create")) {
        if (!catalog.namespaceExists(name.namespace())) catalog.createNamespace(name.namespace());
        catalog.createTable(name, new Schema(Types.NestedField.optional(1, "n", Types.LongType.get())));
        return true;
      }
      return use(catalog.loadTable(name), verb, request);
    }
  }

  static Object use(Table table, String verb, JsonNode request) throws IOException {
    switch (verb) {
      case "read":
        return plain(records(IcebergGenerics.read(table)));
      case "select":
        return request.get("conditions").valueStream().map(one -> offsets(table, one)).toList();
      case "history":
        var counts = new ArrayList<Integer>();
        for (var snapshot : table.snapshots()) {
          counts.add(records(IcebergGenerics.read(table).useSnapshot(snapshot.snapshotId())).size());
        }
        return counts;
      case "compact":
        compact(table);
        break;
      case "rewrite-manifests":
        table.rewriteManifests().clusterBy(file -> 0).commit();
        break;
      case "expire":
        table.expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();
        break;
      case "tag":
        table.manageSnapshots().createTag("kept", table.currentSnapshot().snapshotId()).commit();
        break;
      case "read-tag":
        var tagged = table.snapshot("kept").snapshotId();
        return plain(records(IcebergGenerics.read(table).useSnapshot(tagged)));
      case "add-columns":
        table
            .updateSchema()
            .addColumn("their_id", Types.UUIDType.get())
            .addColumn("their_note", Types.StringType.get(), "A comment")
            .commit();
        table.updateSpec().addField("record_partition").commit();
        break;
      case "delete-files":
        table.newDelete().deleteFromRowFilter(expression(request.get("condition"))).commit();
        break;
      case "delete-position":
        deletePosition(table, request.get("offset").asLong());
        break;
      default:
        throw new IllegalArgumentException(verb);
    }
    return true;
  }

  static List<Record> records(IcebergGenerics.ScanBuilder scan) throws IOException {
    var all = new ArrayList<Record>();
    try (var records = scan.build()) {
      records.forEach(all::add);
    }
    return all;
  }

  static Object offsets(Table table, JsonNode condition) {
    try {
      return records(IcebergGenerics.read(table).where(expression(condition))).stream()
          .map(record -> (Long) record.getField("record_offset"))
          .sorted()
          .toList();
    } catch (IOException | RuntimeException error) {
      return error.toString();
    }
  }

  static Expression expression(JsonNode condition) {
    var column = condition.get("column").asText();
    return switch (condition.get("test").asText()) {
      // Unlike SQL, the library takes null for the least value.
      case "<" ->
          Expressions.and(Expressions.notNull(column), Expressions.lessThan(column, literal(condition)));
      case "=" -> Expressions.equal(column, literal(condition));
      case ">" -> Expressions.greaterThan(column, literal(condition));
      case "null" -> Expressions.isNull(column);
      case "not null" -> Expressions.notNull(column);
      default -> Expressions.isNaN(column);
    };
  }

  static Object literal(JsonNode condition) {
    var type = condition.get("type").asText();
    var text = condition.get("value").asText();
    if (Types.fromPrimitiveString(type) instanceof Types.DecimalType decimal) {
      return new BigDecimal(new BigInteger(text), decimal.scale());
    }
    return switch (type) {
      case "string" -> text;
      case "boolean" -> Boolean.parseBoolean(text);
      case "binary" -> ByteBuffer.wrap(HEX.parseHex(text));
      case "float", "double" -> Double.longBitsToDouble(HexFormat.fromHexDigitsToLong(text));
      default -> Long.parseLong(text);
    };
  }

  static Object plain(Object value) {
    return switch (value) {
      case null -> null;
      case Record record -> {
        var fields = new LinkedHashMap<String, Object>();
        for (var field : record.struct().fields()) {
          fields.put(field.name(), plain(record.getField(field.name())));
        }
        yield fields;
      }
      case Collection<?> items -> items.stream().map(Engine::plain).toList();
      case Map<?, ?> map -> plain(map.entrySet());
      case Map.Entry<?, ?> pair -> plain(Arrays.asList(pair.getKey(), pair.getValue()));
      case Boolean flag -> flag;
      case Float number -> plain(number.doubleValue());
      case Double number -> number.isNaN() ? "NaN" : HEX.toHexDigits(Double.doubleToLongBits(number));
      case BigDecimal number -> number.unscaledValue().toString();
      case ByteBuffer bytes -> HEX.formatHex(ByteBuffers.toByteArray(bytes));
      case LocalDate date -> plain(date.toEpochDay());
      case LocalTime time -> plain(time.toNanoOfDay() / 1000);
      case LocalDateTime time -> plain(DateTimeUtil.microsFromTimestamp(time));
      case OffsetDateTime time -> plain(DateTimeUtil.microsFromTimestamptz(time));
      default -> value.toString();
    };
  }

  static OutputFileFactory files(Table table) {
    return OutputFileFactory.builderFor(table, 0, 0).format(FileFormat.PARQUET).build();
  }

  /** Writes a file for each partition, without the deleted rows. */
  static void compact(Table table) throws IOException {
    var snapshotId = table.currentSnapshot().snapshotId();
    var rewrite = table.newRewrite().validateFromSnapshot(snapshotId);
    try (var tasks = table.newScan().planFiles()) {
      for (var task : tasks) {
        rewrite.deleteFile(task.file());
        task.deletes().forEach(rewrite::deleteFile);
      }
    }
    var partitions = new HashMap<PartitionKey, List<Record>>();
    for (var record : records(IcebergGenerics.read(table).useSnapshot(snapshotId).project(table.schema()))) {
      var key = new PartitionKey(table.spec(), table.schema());
      key.partition(new InternalRecordWrapper(table.schema().asStruct()).wrap(record));
      partitions.computeIfAbsent(key, _ -> new ArrayList<>()).add(record);
    }
    var writers = new GenericFileWriterFactory.Builder(table).build();
    for (var partition : partitions.entrySet()) {
      var file = files(table).newOutputFile(table.spec(), partition.getKey());
      var writer = writers.newDataWriter(file, table.spec(), partition.getKey());
      try (writer) {
        writer.write(partition.getValue());
      }
      rewrite.addFile(writer.toDataFile());
    }
    rewrite.commit();
  }

  static void deletePosition(Table table, long offset) throws IOException {
    var columns = new Schema(
        table.schema().findField("record_offset"), MetadataColumns.FILE_PATH, MetadataColumns.ROW_POSITION);
    var row = records(IcebergGenerics.read(table).project(columns)).stream()
        .filter(record -> record.get(0).equals(offset))
        .findFirst()
        .orElseThrow();
    var path = row.get(1).toString();
    var delta = table.newRowDelta().validateFromSnapshot(table.currentSnapshot().snapshotId());
    try (var tasks = table.newScan().planFiles()) {
      for (var task : tasks) {
        if (!task.file().location().equals(path)) continue;
        var file = files(table).newOutputFile(task.spec(), task.partition());
        var writer = new GenericFileWriterFactory.Builder(table)
            .build()
            .newPositionDeleteWriter(file, task.spec(), task.partition());
        try (writer) {
          writer.write(PositionDelete.<Record>create().set(path, (Long) row.get(2)));
        }
        delta.addDeletes(writer.toDeleteFile());
      }
    }
    delta.validateDataFilesExist(List.of(path)).validateDeletedFiles().commit();
  }
}
