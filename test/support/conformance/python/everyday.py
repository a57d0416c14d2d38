# A confluent-kafka client that produces and consumes for its cluster's lifetime, without a restart.
# Its input and output are described in test/support/month/everyday-client.ts.
# Usage: everyday.py BOOTSTRAP NAME PLAIN_TOPIC COMPACTED_TOPIC RECREATED_TOPIC

import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer

bootstrap, name, plain, compacted, recreated = sys.argv[1:6]
seconds_between_records = 0.1
quiet = threading.Event()
ending = threading.Event()
write_lock = threading.Lock()


def tell(*words):
    with write_lock:
        print(*words, flush=True)


common = {
    "bootstrap.servers": bootstrap,
    "client.id": name,
    # A typical setting for seeing new partitions soon; each refresh may hit a restarting node.
    "topic.metadata.refresh.interval.ms": 5000,
}


def produce():
    producer = Producer({**common, "enable.idempotence": True, "compression.type": "lz4"})

    def delivery(number):
        def on_delivery(error, message):
            if error is None:
                tell("A", message.topic(), message.partition(), message.offset(), number)
            else:
                tell("F", message.topic(), error.name())

        return on_delivery

    number = 0
    while not quiet.is_set():
        for topic in (plain, compacted, recreated):
            key = f"{name}-{number % 7}" if topic == compacted else None
            while True:
                try:
                    producer.produce(topic, f"{name} {number}", key, on_delivery=delivery(number))
                    break
                except KafkaException as error:
                    # A topic that is gone fails at once.
                    tell("F", topic, error.args[0].name())
                    break
                except BufferError:
                    producer.poll(0.1)
        number += 1
        producer.poll(0)
        time.sleep(seconds_between_records)
    left = producer.flush(120)
    tell("Q", left)


def consume():
    consumer = Consumer(
        {
            **common,
            "group.id": f"{name}-group",
            "auto.offset.reset": "earliest",
            "partition.assignment.strategy": "cooperative-sticky",
            # If the consumer stalls, the test shows the end of this log.
            "debug": "cgrp",
        }
    )
    consumer.subscribe([plain, compacted, recreated])
    while not ending.is_set():
        for message in consumer.consume(100, 0.2):
            if message.error() is None:
                place = (message.topic(), message.partition(), message.offset())
                tell("R", *place, message.value().decode())
            else:
                tell("W", message.error().name())
    consumer.close()


threads = [threading.Thread(target=produce), threading.Thread(target=consume)]
for thread in threads:
    thread.start()
sys.stdin.readline()
quiet.set()
sys.stdin.read()
ending.set()
for thread in threads:
    thread.join()
tell("E")
