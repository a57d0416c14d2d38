# librdkafka with its default settings: see probes.ts.

import sys
import threading
import time

from confluent_kafka import Consumer, Producer

bootstrap, topic, partitions, pause_ms = sys.argv[1:5]


def report(action, message):
    sys.stdout.write(f"{action} {message.partition()}\n")
    sys.stdout.flush()


def on_delivery(error, message):
    if error is None:
        report("produce", message)


def consume():
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": topic})
    consumer.subscribe([topic])
    while True:
        message = consumer.poll(1)
        if message is not None and message.error() is None:
            report("consume", message)


threading.Thread(target=consume, daemon=True).start()
producer = Producer({"bootstrap.servers": bootstrap})
while True:
    for partition in range(int(partitions)):
        producer.produce(topic, "x", partition=partition, on_delivery=on_delivery)
    time.sleep(int(pause_ms) / 1000)
    producer.poll(0)
