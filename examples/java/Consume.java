// Prints the records of the topic `greetings` until Ctrl-C. The next run continues after them.

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.StringDeserializer;

public class Consume {
    public static void main(String[] args) {
        var brokers = System.getenv().getOrDefault("SAMSA_BOOTSTRAP_SERVER", "localhost:9092");
        Map<String, Object> config = Map.of(
            "bootstrap.servers", brokers,
            "group.id", "java-example",
            "auto.offset.reset", "earliest");
        var text = new StringDeserializer();
        var consumer = new KafkaConsumer<>(config, text, text);

        // On Ctrl-C, interrupt the poll and wait until the consumer is closed.
        var closed = new CompletableFuture<Void>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            consumer.wakeup();
            closed.join();
        }));

        // Closing commits the offsets and leaves the group.
        try (consumer) {
            consumer.subscribe(List.of("greetings"));
            while (true) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    System.out.println(record.key() + ": " + record.value());
                }
            }
        } catch (WakeupException stopped) {
            // The shutdown hook has ended the loop.
        } finally {
            closed.complete(null);
        }
    }
}
