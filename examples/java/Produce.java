// Sends three records to the topic `greetings`.

import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

public class Produce {
    public static void main(String[] args) throws Exception {
        var brokers = System.getenv().getOrDefault("SAMSA_BOOTSTRAP_SERVER", "localhost:9092");
        Map<String, Object> config = Map.of("bootstrap.servers", brokers);
        var text = new StringSerializer();

        try (var producer = new KafkaProducer<>(config, text, text)) {
            for (int number = 1; number <= 3; number++) {
                var record = new ProducerRecord<>("greetings", "java", "hello " + number);
                var sent = producer.send(record).get();
                System.out.printf(
                    "stored in partition %d at offset %d%n", sent.partition(), sent.offset());
            }
        }
    }
}
