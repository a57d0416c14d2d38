// Share consumers, producers and an admin client in one process. Reads one command per line of standard input
// and answers each with a line of JSON: see test/support/conformance/share-consumers.ts.

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public final class ShareConsumers {
    private static String bootstrap;
    private static Admin admin;
    private static KafkaProducer<String, String> producer;
    private static final Map<String, Member> MEMBERS = new HashMap<>();
    /** Open transactions, by the prefix of their values. */
    private static final Map<String, KafkaProducer<String, String>> TRANSACTIONS = new ConcurrentHashMap<>();

    /** A consumer belongs to one thread. */
    private static final class Member {
        final ExecutorService thread = Executors.newSingleThreadExecutor();
        KafkaShareConsumer<String, String> consumer;
        /** The records of all polls, by topic:partition:offset. */
        final Map<String, ConsumerRecord<String, String>> records = new HashMap<>();
        /** Results passed to the acknowledgement commit callback: offset and outcome. */
        final List<String> completed = new ArrayList<>();
    }

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        admin = Admin.create(properties());
        Properties settings = properties();
        settings.put("key.serializer", StringSerializer.class.getName());
        settings.put("value.serializer", StringSerializer.class.getName());
        producer = new KafkaProducer<>(settings);
        ExecutorService others = Executors.newCachedThreadPool();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ");
            String id = words[0];
            String[] rest = Arrays.copyOfRange(words, 2, words.length);
            Member member = rest.length == 0 ? null : MEMBERS.get(rest[0]);
            if (words[1].equals("open")) {
                member = new Member();
                MEMBERS.put(rest[0], member);
            }
            Member of = member;
            Runnable work = () -> answer(id, words[1], of, rest);
            if (member == null || words[1].equals("wakeup")) others.execute(work);
            else member.thread.execute(work);
        }
        System.exit(0);
    }

    private static Properties properties() {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", bootstrap);
        return properties;
    }

    private static void answer(String id, String command, Member member, String[] args) {
        String said;
        try {
            said = "\"result\":" + carryOut(command, member, args);
        } catch (Exception error) {
            Throwable cause = error.getCause() == null ? error : error.getCause();
            said = "\"error\":\"" + cause.getClass().getSimpleName() + "\"";
        }
        synchronized (System.out) {
            System.out.println("{\"id\":" + id + "," + said + "}");
        }
    }

    private static String carryOut(String command, Member member, String[] args) throws Exception {
        switch (command) {
            case "createTopic":
                Map<String, String> configs = pairs(args, 2);
                admin.createTopics(List.of(
                    new NewTopic(args[0], Integer.parseInt(args[1]), (short) -1).configs(configs)))
                    .all().get();
                return "null";
            case "deleteTopic":
                admin.deleteTopics(List.of(args[0])).all().get();
                return "null";
            case "deleteRecords":
                admin.deleteRecords(Map.of(new TopicPartition(args[0], 0),
                    RecordsToDelete.beforeOffset(Long.parseLong(args[1])))).all().get();
                return "null";
            case "createPartitions":
                admin.createPartitions(Map.of(args[0], NewPartitions.increaseTo(Integer.parseInt(args[1]))))
                    .all().get();
                return "null";
            case "position":
                var position = admin.listShareGroupOffsets(Map.of(args[0], new ListShareGroupOffsetsSpec()))
                    .partitionsToOffsetInfo(args[0]).get().get(new TopicPartition(args[1], 0));
                if (position == null) return "null";
                return String.format("{\"start\":%d,\"lag\":%d}", position.startOffset(),
                    position.lag().orElse(-1L));
            case "alterOffset":
                admin.alterShareGroupOffsets(args[0],
                    Map.of(new TopicPartition(args[1], 0), Long.parseLong(args[2]))).all().get();
                return "null";
            case "deleteOffsets":
                admin.deleteShareGroupOffsets(args[0], Set.of(args[1])).all().get();
                return "null";
            case "deleteGroup":
                admin.deleteShareGroups(List.of(args[0])).all().get();
                return "null";
            case "assignments":
                return texts(admin.describeShareGroups(List.of(args[0])).all().get().get(args[0]).members()
                    .stream().flatMap(one -> one.assignment().topicPartitions().stream()).toList());
            case "configure":
                ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, args[0]);
                List<AlterConfigOp> changes = new ArrayList<>();
                for (int at = 1; at < args.length; at++) {
                    String[] pair = args[at].split("=", 2);
                    changes.add(new AlterConfigOp(new ConfigEntry(pair[0], pair[1]), AlterConfigOp.OpType.SET));
                }
                admin.incrementalAlterConfigs(Map.of(group, changes)).all().get();
                return "null";
            case "produce":
                send(producer, args);
                return "null";
            case "sendAt":
                producer.send(new ProducerRecord<>(args[0], 0, Long.parseLong(args[2]), null, args[1])).get();
                return "null";
            case "sendTo":
                // The common producer may not know of a new partition, or of a topic's new id.
                try (KafkaProducer<String, String> fresh =
                        new KafkaProducer<>(properties(), new StringSerializer(), new StringSerializer())) {
                    fresh.send(new ProducerRecord<>(args[0], Integer.parseInt(args[2]), null, args[1])).get();
                }
                return "null";
            case "send":
                ProducerRecord<String, String> sent = new ProducerRecord<>(args[0], args[1]);
                pairs(args, 2).forEach((name, value) -> sent.headers().add(name, value.getBytes()));
                producer.send(sent).get();
                return "null";
            case "transaction":
                begin(args);
                return end(args[2], args[3]);
            case "begin":
                return begin(args);
            case "end":
                return end(args[0], args[1]);
            case "open":
                Properties settings = properties();
                settings.put("group.id", args[1]);
                for (int at = 3; at < args.length; at++) {
                    String[] pair = args[at].split("=", 2);
                    settings.put(pair[0], pair[1]);
                }
                Deserializer<String> values = (topic, bytes) -> {
                    String value = new String(bytes);
                    if (value.equals("unreadable")) throw new SerializationException(value);
                    return value;
                };
                member.consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), values);
                member.consumer.subscribe(Arrays.asList(args[2].split(",")));
                return "null";
            case "subscribe":
                member.consumer.subscribe(Arrays.asList(args).subList(1, args.length));
                return "null";
            case "unsubscribe":
                member.consumer.unsubscribe();
                return "null";
            case "wakeup":
                member.consumer.wakeup();
                return "null";
            case "lockMs":
                return member.consumer.acquisitionLockTimeoutMs().orElse(-1).toString();
            case "headers":
                return texts(Arrays.stream(member.records.get(args[1]).headers().toArray())
                    .map(header -> header.key() + "=" + new String(header.value())).toList());
            case "watch":
                member.consumer.setAcknowledgementCommitCallback((offsets, error) -> {
                    String outcome = error == null ? "done" : error.getClass().getSimpleName();
                    for (Set<Long> some : offsets.values()) {
                        for (long offset : some) member.completed.add(offset + " " + outcome);
                    }
                });
                return "null";
            case "completed":
                return texts(member.completed);
            case "commitAsync":
                member.consumer.commitAsync();
                return "null";
            case "poll":
                return poll(member, Integer.parseInt(args[1]));
            case "acknowledge":
                AcknowledgeType type = AcknowledgeType.valueOf(args[1]);
                for (int at = 2; at < args.length; at++) {
                    member.consumer.acknowledge(member.records.get(args[at]), type);
                }
                return "null";
            case "commit":
                StringBuilder results = new StringBuilder("[");
                member.consumer.commitSync().forEach((partition, error) -> {
                    if (results.length() > 1) results.append(',');
                    results.append('"').append(error.map(e -> e.getClass().getSimpleName()).orElse("done"))
                        .append('"');
                });
                return results.append(']').toString();
            case "close":
                member.consumer.close(Duration.ofSeconds(20));
                member.thread.shutdown();
                return texts(member.completed);
            default:
                throw new IllegalArgumentException(command);
        }
    }

    /** A sorted JSON array. */
    private static String texts(Collection<?> items) {
        return items.stream().map(item -> "\"" + item + "\"").sorted().toList().toString();
    }

    private static Map<String, String> pairs(String[] args, int from) {
        Map<String, String> pairs = new HashMap<>();
        for (int at = from; at < args.length; at++) {
            String[] pair = args[at].split("=", 2);
            pairs.put(pair[0], pair[1]);
        }
        return pairs;
    }

    /** Arguments: topic, count, value prefix and, optionally, the length of padding for each value. */
    private static void send(KafkaProducer<String, String> by, String[] args) throws Exception {
        String filling = args.length > 3 ? "x".repeat(Integer.parseInt(args[3])) : "";
        List<Future<?>> sent = new ArrayList<>();
        for (int number = 0; number < Integer.parseInt(args[1]); number++) {
            sent.add(by.send(new ProducerRecord<>(args[0], null, args[2] + number + filling)));
        }
        for (Future<?> one : sent) one.get();
    }

    private static String begin(String[] args) throws Exception {
        Properties settings = properties();
        settings.put("key.serializer", StringSerializer.class.getName());
        settings.put("value.serializer", StringSerializer.class.getName());
        settings.put("transactional.id", "transaction-" + args[2]);
        KafkaProducer<String, String> by = new KafkaProducer<>(settings);
        TRANSACTIONS.put(args[2], by);
        by.initTransactions();
        by.beginTransaction();
        send(by, Arrays.copyOf(args, 3));
        return "null";
    }

    private static String end(String prefix, String outcome) {
        try (KafkaProducer<String, String> by = TRANSACTIONS.remove(prefix)) {
            if (outcome.equals("commit")) by.commitTransaction();
            else by.abortTransaction();
        }
        return "null";
    }

    private static String poll(Member member, int forMs) {
        StringBuilder found = new StringBuilder("[");
        for (ConsumerRecord<String, String> record : member.consumer.poll(Duration.ofMillis(forMs))) {
            if (found.length() > 1) found.append(',');
            String value = record.value();
            String place = record.topic() + ":" + record.partition() + ":" + record.offset();
            member.records.put(place, record);
            found.append(String.format("{\"place\":\"%s\",\"value\":\"%s\",\"length\":%d,\"deliveries\":%d}", place,
                value.substring(0, Math.min(40, value.length())), value.length(),
                record.deliveryCount().orElse((short) 0)));
        }
        return found.append(']').toString();
    }
}
