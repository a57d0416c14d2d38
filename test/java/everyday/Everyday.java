// A client that lives as long as its cluster (Java): writes and reads all the time and never restarts.
// Its input and output are described in test/support/month/everyday-client.ts.
// Usage: Everyday BOOTSTRAP NAME PLAIN_TOPIC COMPACTED_TOPIC RECREATED_TOPIC

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public final class Everyday {
    private static final long MS_BETWEEN_RECORDS = 100;

    private final String bootstrap;
    private final String name;
    private final String compacted;
    private final List<String> topics;
    private volatile boolean quiet;
    private volatile boolean ending;

    private Everyday(String[] args) {
        bootstrap = args[0];
        name = args[1];
        compacted = args[3];
        topics = List.of(args[2], args[3], args[4]);
    }

    public static void main(String[] args) throws Exception {
        Everyday client = new Everyday(args);
        Thread writer = start(client::produce);
        Thread reader = start(client::consume);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        input.readLine();
        client.quiet = true;
        while (input.readLine() != null) {
            // Only the end of the input matters.
        }
        client.ending = true;
        writer.join();
        reader.join();
        tell("E");
    }

    private static Thread start(Runnable work) {
        Thread thread = new Thread(work);
        thread.setUncaughtExceptionHandler((one, error) -> {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        thread.start();
        return thread;
    }

    private static void tell(Object... words) {
        StringBuilder line = new StringBuilder();
        for (Object word : words) {
            line.append(line.isEmpty() ? "" : " ").append(word);
        }
        synchronized (System.out) {
            System.out.println(line);
        }
    }

    private void produce() {
        AtomicInteger open = new AtomicInteger();
        Map<String, Object> config = Map.of(
            "bootstrap.servers", bootstrap, "client.id", name, "compression.type", "zstd",
            "key.serializer", StringSerializer.class, "value.serializer", StringSerializer.class);
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(config)) {
            for (int next = 0; !quiet; next++) {
                int number = next;
                for (String topic : topics) {
                    String key = topic.equals(compacted) ? name + "-" + number % 7 : null;
                    open.incrementAndGet();
                    producer.send(new ProducerRecord<>(topic, key, name + " " + number), (sent, error) -> {
                        open.decrementAndGet();
                        if (error == null) {
                            tell("A", topic, sent.partition(), sent.offset(), number);
                        } else {
                            tell("F", topic, error.getClass().getSimpleName());
                        }
                    });
                }
                sleep();
            }
            producer.flush();
            tell("Q", open.get());
        }
    }

    private void consume() {
        Map<String, Object> config = Map.of(
            "bootstrap.servers", bootstrap, "client.id", name, "group.id", name + "-group",
            "group.protocol", "consumer", "auto.offset.reset", "earliest",
            "key.deserializer", StringDeserializer.class, "value.deserializer", StringDeserializer.class);
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(config)) {
            consumer.subscribe(topics);
            while (!ending) {
                for (ConsumerRecord<String, String> read : consumer.poll(Duration.ofMillis(200))) {
                    tell("R", read.topic(), read.partition(), read.offset(), read.value());
                }
            }
        }
    }

    private static void sleep() {
        try {
            Thread.sleep(MS_BETWEEN_RECORDS);
        } catch (InterruptedException error) {
            throw new IllegalStateException(error);
        }
    }
}
