// Runs the attempts of log-ins.ts with the Java client, for each log-in method.
// Usage: LogIns USER=PROPERTIES_FILE...
// Prints a line "USER: ATTEMPT: OUTCOME" for each attempt, the outcome as the name of Kafka's error.

import java.io.FileInputStream;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public final class LogIns {
    private static final String ELSEWHERE = "elsewhere";

    private final String user;
    private final Properties config = new Properties();

    private LogIns(String user, String file) throws Exception {
        this.user = user;
        try (FileInputStream in = new FileInputStream(file)) {
            config.load(in);
        }
    }

    public static void main(String[] args) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(args.length);
        try {
            List<Callable<Void>> users = Stream.of(args).<Callable<Void>>map(arg -> () -> {
                int equals = arg.indexOf('=');
                new LogIns(arg.substring(0, equals), arg.substring(equals + 1)).attemptAll();
                return null;
            }).toList();
            for (Future<Void> done : threads.invokeAll(users)) done.get();
        } finally {
            threads.shutdown();
        }
    }

    private void attemptAll() {
        String own = user + "-java";
        try (Admin admin = Admin.create(config);
                KafkaProducer<String, String> producer =
                    new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            attempt("create a topic", () -> create(admin, own));
            attempt("configure it", () -> configure(admin, own));
            attempt("produce", () -> produce(producer, own));
            attempt("consume in a group", () -> consume(own, own));
            attempt("create a topic elsewhere", () -> create(admin, ELSEWHERE + "-java"));
            attempt("configure one elsewhere", () -> configure(admin, ELSEWHERE));
            attempt("produce elsewhere", () -> produce(producer, ELSEWHERE));
            attempt("consume elsewhere", () -> consume(ELSEWHERE, own));
            attempt("consume in a group elsewhere", () -> consume(own, ELSEWHERE));
        }
    }

    private void attempt(String what, Callable<?> action) {
        Errors outcome = Errors.NONE;
        try {
            action.call();
        } catch (Exception exception) {
            Throwable cause = exception instanceof ExecutionException ? exception.getCause() : exception;
            outcome = Errors.forException(cause);
            if (outcome == Errors.UNKNOWN_SERVER_ERROR) cause.printStackTrace();
        }
        System.out.println(user + ": " + what + ": " + outcome.name());
    }

    private static Object create(Admin admin, String topic) throws Exception {
        return admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }

    private static Object configure(Admin admin, String topic) throws Exception {
        ConfigEntry entry = new ConfigEntry("retention.ms", "3600000");
        Collection<AlterConfigOp> set = List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET));
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin.incrementalAlterConfigs(Map.of(resource, set)).all().get();
    }

    private static Object produce(KafkaProducer<String, String> producer, String topic)
            throws Exception {
        return producer.send(new ProducerRecord<>(topic, "by java")).get();
    }

    /** Polls until the first record. */
    private Object consume(String topic, String group) {
        Properties all = new Properties();
        all.putAll(config);
        all.put("group.id", group);
        all.put("auto.offset.reset", "earliest");
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
            while (System.nanoTime() < deadline) {
                if (!consumer.poll(Duration.ofSeconds(1)).isEmpty()) return null;
            }
            throw new IllegalStateException("no record of " + topic + " in a minute");
        }
    }
}
