// An exactly-once Kafka Streams application whose transaction takes longer than its timeout, once.
// Usage: TimedOutStream BOOTSTRAP PREFIX WAY...
// WAY is the request at which it notices the timeout: same (a record for a partition of the
// transaction), other (for another partition) or offsets. The topics PREFIX-WAY-in, -same and -other
// have one partition. Ends when the offset of its one input record is committed; throws if it died.

import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

public final class TimedOutStream {
    private static Admin admin;

    public static void main(String[] args) throws Exception {
        Map<String, Object> server = Map.of("bootstrap.servers", args[0]);
        admin = Admin.create(server);
        try (var producer = new KafkaProducer<>(server, new StringSerializer(), new StringSerializer())) {
            for (int index = 2; index < args.length; index++) {
                String name = args[1] + "-" + args[index];
                producer.send(new ProducerRecord<>(name + "-in", "key", "value")).get();
                run(args[0], name, args[index]);
            }
        }
        admin.close();
    }

    private static void run(String bootstrap, String name, String way) throws Exception {
        AtomicBoolean isFirstPass = new AtomicBoolean(true);
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(name + "-in", Consumed.with(Serdes.String(), Serdes.String()))
            .flatMapValues(value -> List.of("same", way + "-late"))
            .peek((key, value) -> {
                if (value.endsWith("-late") && isFirstPass.getAndSet(false)) awaitAbort(name + "-same");
            })
            .filter((key, value) -> !value.equals("offsets-late"))
            .to((key, value, context) -> name + "-" + value.replace("-late", ""),
                Produced.with(Serdes.String(), Serdes.String()));
        Properties config = new Properties();
        config.putAll(Map.of(
            "application.id", name,
            "bootstrap.servers", bootstrap,
            "processing.guarantee", "exactly_once_v2",
            "producer.transaction.timeout.ms", "2000",
            "state.dir", Files.createTempDirectory("samsa-streams-").toString()));
        KafkaStreams streams = new KafkaStreams(builder.build(), config);
        streams.start();
        while (admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata().get().isEmpty()) {
            if (streams.state().hasStartedOrFinishedShuttingDown()) {
                System.out.println(way + ": the application has ended");
                Runtime.getRuntime().halt(1);
            }
            Thread.sleep(50);
        }
        streams.close();
        streams.cleanUp();
    }

    /** Waits for the abort marker, which follows the record. */
    private static void awaitAbort(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        try {
            while (admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition).get().offset() < 2) Thread.sleep(50);
        } catch (Exception error) {
            throw new IllegalStateException(error);
        }
    }
}
