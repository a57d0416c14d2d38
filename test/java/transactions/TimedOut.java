// A transactional producer of the Java client whose transactions take longer than their timeout.
// Usage: TimedOut BOOTSTRAP TOPIC WAY...
// WAY is the call at which the producer notices the timeout (abort, commit or send). For each,
// it writes WAY-lost in the transaction that times out, and WAY in the next one. The topic has one partition.

import java.time.Duration;
import java.util.List;
import java.util.Properties;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public final class TimedOut {
    private static TopicPartition partition;
    private static KafkaConsumer<String, String> observer;

    public static void main(String[] args) throws Exception {
        Properties config = new Properties();
        config.put("bootstrap.servers", args[0]);
        config.put("transaction.timeout.ms", "1000");
        partition = new TopicPartition(args[1], 0);
        observer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        for (int index = 2; index < args.length; index++) {
            config.put("transactional.id", args[1] + "-java-" + args[index]);
            try (KafkaProducer<String, String> producer =
                    new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                producer.initTransactions();
                overstay(producer, args[index]);
                goOn(producer, args[index]);
            }
        }
    }

    private static void overstay(KafkaProducer<String, String> producer, String way)
            throws Exception {
        producer.beginTransaction();
        long offset = producer.send(record(way + "-lost")).get().offset();
        // Waits for the abort marker, which follows the record.
        while (end() < offset + 2) Thread.sleep(50);
        try {
            switch (way) {
                case "commit" -> producer.commitTransaction();
                case "send" -> producer.send(record(way + "-lost")).get();
                default -> { }
            }
        } catch (Exception error) {
            System.out.println(way + ": " + error);
        }
        producer.abortTransaction();
    }

    private static void goOn(KafkaProducer<String, String> producer, String way) throws Exception {
        producer.beginTransaction();
        producer.send(record(way)).get();
        producer.commitTransaction();
    }

    private static ProducerRecord<String, String> record(String value) {
        return new ProducerRecord<>(partition.topic(), "key", value);
    }

    private static long end() {
        return observer.endOffsets(List.of(partition), Duration.ofSeconds(10))
                .get(partition);
    }
}
