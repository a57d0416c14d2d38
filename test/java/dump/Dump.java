// Prints all that Kafka's own clients can see of a cluster, as lines of SECTION, a tab and a fact.
// Changes nothing. Usage: Dump BOOTSTRAP CONFIG, whose log-in owns the delegation tokens.

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

public class Dump {
  static final PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);

  static void print(String section, Object... fact) {
    out.println(section + "\t" + Arrays.toString(fact));
  }

  static String hex(byte[] bytes) {
    return bytes == null ? null : HexFormat.of().formatHex(bytes);
  }

  public static void main(String[] args) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", args[0]))) {
      List<TopicPartition> partitions = topics(admin);
      for (String isolation : List.of("read_committed", "read_uncommitted")) {
        records(args[0], partitions, isolation);
      }
      configs(admin);
      groups(admin);
      transactions(admin);
      access(admin);
    }
    Properties owner = new Properties();
    owner.load(Files.newBufferedReader(Path.of(args[1])));
    try (Admin admin = Admin.create(owner)) {
      admin.describeDelegationToken().delegationTokens().get()
          .forEach(token -> print("tokens", token.tokenInfo(), token.hmacAsBase64String()));
    }
    out.flush();
  }

  static List<TopicPartition> topics(Admin admin) throws Exception {
    Set<String> names = new TreeSet<>(admin.listTopics().names().get());
    // These are dumped by what they mean.
    names.removeIf(name -> name.startsWith("__") || name.equals("_schemas"));
    List<TopicPartition> partitions = new ArrayList<>();
    for (TopicDescription topic : admin.describeTopics(names).allTopicNames().get().values()) {
      print("topics", topic.name(), topic.partitions().size());
      print("topicIds", topic.name(), topic.topicId());
      topic.partitions().forEach(one -> partitions.add(new TopicPartition(topic.name(), one.partition())));
    }
    return partitions;
  }

  static void records(String bootstrap, List<TopicPartition> partitions, String isolation) {
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "isolation.level", isolation);
    var bytes = new ByteArrayDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, bytes, bytes)) {
      consumer.assign(partitions);
      var starts = consumer.beginningOffsets(partitions);
      var ends = consumer.endOffsets(partitions);
      for (TopicPartition one : partitions) {
        print("records", isolation, one, starts.get(one), ends.get(one));
        consumer.seek(one, starts.get(one));
      }
      while (partitions.stream().anyMatch(one -> consumer.position(one) < ends.get(one))) {
        for (var one : consumer.poll(Duration.ofMillis(200))) {
          List<String> headers = new ArrayList<>();
          one.headers().forEach(header -> headers.add(header.key() + "=" + hex(header.value())));
          print("records", isolation, one.topic(), one.partition(), one.offset(), one.timestampType(),
              one.timestamp(), hex(one.key()), hex(one.value()), headers);
        }
      }
    }
  }

  static void configs(Admin admin) throws Exception {
    var types = Set.of(ConfigResource.Type.TOPIC, ConfigResource.Type.GROUP, ConfigResource.Type.CLIENT_METRICS);
    List<ConfigResource> resources =
        new ArrayList<>(admin.listConfigResources(types, new ListConfigResourcesOptions()).all().get());
    resources.removeIf(one -> one.name().startsWith("__") || one.name().equals("_schemas"));
    resources.add(new ConfigResource(ConfigResource.Type.BROKER, ""));
    admin.describeConfigs(resources).all().get().forEach((resource, config) -> {
      for (ConfigEntry entry : config.entries()) {
        String source = entry.source().name();
        boolean isOwn = source.startsWith("DYNAMIC_") && source.contains(resource.type().name());
        if (isOwn) print("configs." + resource.type(), resource.name(), entry.name(), entry.value());
        if (resource.type() == ConfigResource.Type.TOPIC) {
          print("configsInEffect", resource.name(), entry.name(), entry.value());
        }
      }
    });
  }

  static void groups(Admin admin) throws Exception {
    for (GroupListing group : admin.listGroups().all().get()) {
      String id = group.groupId();
      print("groupTypes", id, group.type(), group.protocol());
      if (group.type().equals(Optional.of(GroupType.SHARE))) {
        admin.listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec())).all().get().get(id)
            .forEach((partition, at) -> print("shareOffsets", id, partition, at == null ? null : at.startOffset()));
      } else {
        admin.listConsumerGroupOffsets(id).partitionsToOffsetAndMetadata().get()
            .forEach((partition, at) -> print("offsets", id, partition, at.offset(), at.metadata()));
      }
    }
  }

  static void transactions(Admin admin) throws Exception {
    var ids = admin.listTransactions().all().get().stream().map(TransactionListing::transactionalId).toList();
    admin.describeTransactions(ids).all().get().forEach((id, one) -> {
      var partitions = one.topicPartitions().stream().map(String::valueOf).sorted().toList();
      print("transactions", id, one.state(), one.producerId(), one.producerEpoch(), partitions);
    });
  }

  static void access(Admin admin) throws Exception {
    admin.describeAcls(AclBindingFilter.ANY).values().get().forEach(acl -> print("acls", acl));
    admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get()
        .forEach((entity, values) -> print("quotas", new TreeMap<>(entity.entries()), new TreeMap<>(values)));
    admin.describeUserScramCredentials().all().get().forEach((name, user) ->
        user.credentialInfos().forEach(one -> print("users", name, one.mechanism(), one.iterations())));
  }
}
