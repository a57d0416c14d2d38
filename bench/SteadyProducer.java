// Kafka's producer as a bystander: one small record every 2 ms. Kafka's own tool rounds to
// milliseconds, which is more than a request takes.
// Arguments: bootstrap server, topic, end as epoch ms, linger.ms.
// Prints a line for each record: when it was sent as epoch ms, and how many ms it took.

import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

public class SteadyProducer {
    /** Enough to finish JIT compilation, which would otherwise distort the baseline before a load. */
    private static final int WARM_UP_REQUESTS = 30_000;
    private static final long EVERY_NANOS = 2_000_000;

    public static void main(String[] args) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", args[0], "linger.ms", args[3]);
        var record = new ProducerRecord<byte[], byte[]>(args[1], new byte[200]);
        long endMs = Long.parseLong(args[2]);
        var lines = new StringBuffer();
        var bytes = new ByteArraySerializer();
        try (var producer = new KafkaProducer<>(config, bytes, bytes)) {
            for (int sent = 0; System.currentTimeMillis() < endMs; sent++) {
                long sentMs = System.currentTimeMillis();
                long sentNanos = System.nanoTime();
                producer.send(record, (metadata, error) -> {
                    double tookMs = (System.nanoTime() - sentNanos) / 1e6;
                    lines.append(error == null ? sentMs + " " + tookMs : error).append('\n');
                });
                if (sent < WARM_UP_REQUESTS) producer.flush();
                else LockSupport.parkNanos(EVERY_NANOS);
            }
        }
        System.out.print(lines);
    }
}
