# A transactional producer of confluent-kafka whose transactions take longer than their timeout.
# Usage: timed_out.py BOOTSTRAP TOPIC WAY...
# WAY is the call at which the producer notices the timeout (abort, commit, send or offsets). For
# each, it writes WAY-lost in the transaction that times out, and WAY in the next one.
# The topic has one partition.

import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

bootstrap, topic, ways = sys.argv[1], sys.argv[2], sys.argv[3:]
timeout = 20
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": topic})
consumer.subscribe([topic])


def end():
    return consumer.get_watermark_offsets(TopicPartition(topic, 0), timeout)[1]


def send(producer, value):
    producer.produce(topic, value, "key")
    producer.flush(timeout)


def overstay(producer, way):
    producer.begin_transaction()
    send(producer, f"{way}-lost")
    # Waits for the abort marker, which follows the record.
    before = end()
    while end() == before:
        time.sleep(0.05)
    try:
        if way == "commit":
            producer.commit_transaction(timeout)
        elif way == "send":
            send(producer, f"{way}-lost")
        elif way == "offsets":
            group = consumer.consumer_group_metadata()
            offsets = [TopicPartition(topic, 0, 1)]
            producer.send_offsets_to_transaction(offsets, group, timeout)
    except KafkaException as error:
        print(way, error)
    producer.abort_transaction(timeout)


def go_on(producer, way):
    # librdkafka counts a rejected batch in its sequence, and notices that only with the next batch.
    for _ in range(2):
        producer.begin_transaction()
        try:
            send(producer, way)
            producer.commit_transaction(timeout)
            return
        except KafkaException as error:
            print(way, error)
            producer.abort_transaction(timeout)
    sys.exit(f"{way}: the producer does not go on")


while not consumer.assignment():
    consumer.poll(0.1)
for way in ways:
    producer = Producer(
        {
            "bootstrap.servers": bootstrap,
            "transactional.id": f"{topic}-librdkafka-{way}",
            "transaction.timeout.ms": 1000,
            "message.timeout.ms": 1000,
        }
    )
    producer.init_transactions(timeout)
    overstay(producer, way)
    go_on(producer, way)
consumer.close()
