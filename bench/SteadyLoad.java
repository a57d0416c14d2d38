// A steady load by Kafka's producers and one consumer. Latency counts from when a record was due
// until it is consumed, so a stall counts for all records that it holds up.
// Runs one load for each line of its input, so that its own code is compiled only once:
//   BOOTSTRAP TOPIC RECORDS_PER_SECOND RECORD_BYTES PRODUCERS LEAD_IN_SECONDS SECONDS [CA_FILE]
// Prints "begin" and "end" around the measured part, then the number of records consumed between
// them, and p50, p99 and p99.9 in ms. Exits if a record is refused or does not arrive.

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

public class SteadyLoad {
    /** How long after the end of the load its last record may arrive. */
    private static final long LATE_NANOS_MAX = 120_000_000_000L;

    private final Map<String, Object> connection = new HashMap<>();
    private final String topic;
    private final int rate;
    private final int recordBytes;
    private final int producerCount;
    private final int leadInRecords;
    private final int measuredRecords;
    private volatile boolean hasBegun;

    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            System.out.println(new SteadyLoad(line.split(" ", 8)).run());
        }
    }

    private static void fail(Throwable error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    private SteadyLoad(String[] words) {
        connection.put("bootstrap.servers", words[0]);
        topic = words[1];
        rate = Integer.parseInt(words[2]);
        recordBytes = Integer.parseInt(words[3]);
        producerCount = Integer.parseInt(words[4]);
        leadInRecords = rate * Integer.parseInt(words[5]);
        measuredRecords = rate * Integer.parseInt(words[6]);
        if (words.length < 8) return;
        connection.put("security.protocol", "SSL");
        connection.put("ssl.truststore.type", "PEM");
        connection.put("ssl.truststore.location", words[7]);
    }

    private String run() throws InterruptedException {
        var bytes = new ByteArrayDeserializer();
        try (var consumer = new KafkaConsumer<>(connection, bytes, bytes)) {
            var partitions = consumer.partitionsFor(topic).stream()
                .map(each -> new TopicPartition(topic, each.partition()))
                .toList();
            consumer.assign(partitions);
            consumer.seekToEnd(partitions);
            partitions.forEach(consumer::position);
            var producers = openProducers();
            var sender = new Thread(() -> send(producers, partitions.size()));
            sender.start();
            String result = consume(consumer);
            sender.join();
            producers.forEach(KafkaProducer::close);
            return result;
        }
    }

    private List<KafkaProducer<byte[], byte[]>> openProducers() {
        var config = new HashMap<>(connection);
        config.put("acks", "all");
        config.put("linger.ms", 1);
        // Each batch takes its full size from the heap, also for one record.
        config.put("batch.size", producerCount == 1 ? 131_072 : 4_096);
        var producers = new ArrayList<KafkaProducer<byte[], byte[]>>();
        var bytes = new ByteArraySerializer();
        while (producers.size() < producerCount) producers.add(new KafkaProducer<>(config, bytes, bytes));
        for (var producer : producers) producer.partitionsFor(topic);
        return producers;
    }

    /** To the partitions in turn; each pass over them begins with the next producer. */
    private void send(List<KafkaProducer<byte[], byte[]>> producers, int partitions) {
        long startNanos = System.nanoTime();
        for (int index = 0; index < leadInRecords + measuredRecords; index++) {
            long dueNanos = startNanos + index * 1_000_000_000L / rate;
            while (System.nanoTime() < dueNanos) LockSupport.parkNanos(dueNanos - System.nanoTime());
            if (index == leadInRecords) {
                System.out.println("begin");
                hasBegun = true;
            }
            byte[] value = ByteBuffer.allocate(recordBytes).putLong(dueNanos).putInt(index).array();
            var record = new ProducerRecord<byte[], byte[]>(topic, index % partitions, null, value);
            producers.get((index + index / partitions) % producerCount).send(record, (sent, error) -> {
                if (error != null) fail(error);
            });
        }
    }

    private String consume(KafkaConsumer<byte[], byte[]> consumer) {
        long loadNanos = (leadInRecords + measuredRecords) * 1_000_000_000L / rate;
        long deadlineNanos = System.nanoTime() + loadNanos + LATE_NANOS_MAX;
        long[] tookNanos = new long[measuredRecords];
        int measured = 0;
        // Includes late records of the lead-in, as the brokers work for them in the measured part.
        int sinceBegin = 0;
        for (int left = leadInRecords + measuredRecords; left > 0; ) {
            if (System.nanoTime() > deadlineNanos) {
                throw new IllegalStateException(left + " records have not arrived");
            }
            for (var record : consumer.poll(Duration.ofMillis(100))) {
                left--;
                var value = ByteBuffer.wrap(record.value());
                long dueNanos = value.getLong();
                if (value.getInt() >= leadInRecords) tookNanos[measured++] = System.nanoTime() - dueNanos;
                if (hasBegun) sinceBegin++;
            }
        }
        System.out.println("end");
        Arrays.sort(tookNanos);
        var result = new StringBuilder().append(sinceBegin);
        for (double share : new double[] {0.5, 0.99, 0.999}) {
            result.append(' ').append(tookNanos[(int) (measuredRecords * share)] / 1e6);
        }
        return result.toString();
    }
}
