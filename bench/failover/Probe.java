// Apache Kafka's Java client with its default settings: see probes.ts.

import java.time.Duration;
import java.util.List;
import java.util.Map;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public final class Probe {
    public static void main(String[] args) throws InterruptedException {
        String bootstrap = args[0];
        String topic = args[1];
        int partitions = Integer.parseInt(args[2]);
        long pauseMs = Long.parseLong(args[3]);
        new Thread(() -> consume(bootstrap, topic)).start();
        var producer = new KafkaProducer<>(
            Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer());
        while (true) {
            for (int partition = 0; partition < partitions; partition++) {
                producer.send(new ProducerRecord<>(topic, partition, null, "x"), (sent, error) -> {
                    if (error == null) {
                        System.out.println("produce " + sent.partition());
                    }
                });
            }
            Thread.sleep(pauseMs);
        }
    }

    private static void consume(String bootstrap, String topic) {
        var consumer = new KafkaConsumer<>(
            Map.of("bootstrap.servers", bootstrap, "group.id", topic),
            new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        while (true) {
            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                System.out.println("consume " + record.partition());
            }
        }
    }
}
