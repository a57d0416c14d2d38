# A confluent-kafka producer (idempotent, acks=all) and consumer group that keep running through
# broker faults, and print each send, acknowledgement, read and commit.
# Usage: chaos_clients.py BOOTSTRAP TOPIC PARTITIONS NAME
#
# Output, a line each:  S partition number            a record is sent, with the key NAME:number
#                       A partition number offset     its acknowledgement
#                       D partition number            an acknowledgement without an offset
#                       F partition number reason     the producer gave up on the record
#                       B reason                      the producer starts a new epoch
#                       P assignment partition offset key    a record read by the group
#                       C partition offset            a commit's acknowledgement
#                       H                             the consumer hangs on close and is abandoned
#                       E                             the producer has ended, everything flushed
# Ends when standard input ends. SIGUSR1 writes the stacks of all threads to standard error.

import faulthandler
import logging
import os
import signal
import sys
import threading
import time

from closing import closes
from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

bootstrap, topic, partitions, name = sys.argv[1], sys.argv[2], int(sys.argv[3]), sys.argv[4]
faulthandler.register(signal.SIGUSR1)
stopping = threading.Event()
write_lock = threading.Lock()
payload = b"x" * 300
common = {
    "bootstrap.servers": bootstrap,
    "reconnect.backoff.max.ms": 200,
    "socket.timeout.ms": 5000,
    "topic.metadata.refresh.interval.ms": 2000,
    "log_level": 0,
}


def tell(line):
    with write_lock:
        sys.stdout.write(line + "\n")
        sys.stdout.flush()


def delivered(number):
    def on_delivery(error, message):
        if error is None and message.offset() is None:
            tell(f"D {message.partition()} {number}")
        elif error is None:
            tell(f"A {message.partition()} {number} {message.offset()}")
        else:
            tell(f"F {message.partition()} {number} {error.name()}")

    return on_delivery


class EpochChanges(logging.Handler):
    # librdkafka resends unanswered batches in the new epoch, where brokers cannot deduplicate them.
    def emit(self, record):
        text = record.getMessage()
        if "Beginning partition drain" in text:
            tell(f"B {text}")


def produce():
    logger = logging.Logger("producer")
    logger.addHandler(EpochChanges())
    producer = Producer(
        {
            **common,
            "enable.idempotence": True,
            "acks": "all",
            "linger.ms": 5,
            "compression.type": "lz4",
            # Never give up: the run decides when it is over.
            "message.timeout.ms": 0,
            "queue.buffering.max.messages": 20000,
            "debug": "eos",
            "log_level": 7,
        },
        logger=logger,
    )
    number = 0
    while not stopping.is_set():
        for partition in range(partitions):
            key = f"{name}:{number}"
            tell(f"S {partition} {number}")
            while not stopping.is_set():
                try:
                    producer.produce(
                        topic, payload, key, partition, on_delivery=delivered(number)
                    )
                    break
                except BufferError:
                    producer.poll(0.1)
        number += 1
        producer.poll(0)
        time.sleep(0.02)
    producer.flush(30)
    tell("E")


def consume():
    # One commit at a time: otherwise a retried commit could arrive after later ones.
    is_committing = False

    def committed(error, offsets):
        nonlocal is_committing
        is_committing = False
        for result in offsets if error is None else []:
            if result.error is None:
                tell(f"C {result.partition} {result.offset}")

    consumer = Consumer(
        {
            **common,
            "group.id": f"{name}-group",
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
            "session.timeout.ms": 10000,
            "on_commit": committed,
        }
    )
    assignment = 0

    def assigned(_, __):
        nonlocal assignment
        assignment += 1

    consumer.subscribe([topic], on_assign=assigned, on_revoke=assigned, on_lost=assigned)
    last_commit = time.monotonic()
    while not stopping.is_set():
        message = consumer.poll(0.1)
        if message is not None and message.error() is None:
            key = message.key().decode()
            tell(f"P {assignment} {message.partition()} {message.offset()} {key}")
        if not is_committing and time.monotonic() - last_commit > 0.5:
            last_commit = time.monotonic()
            try:
                # Asynchronous: a commit that is in flight when all brokers die may never complete.
                consumer.commit(asynchronous=True)
                is_committing = True
            except KafkaException:
                # Nothing to commit, or the coordinator is unavailable: a later iteration retries.
                pass
    if not closes(consumer):
        tell("H")


threads = [threading.Thread(target=produce), threading.Thread(target=consume)]
for thread in threads:
    thread.start()
sys.stdin.read()
stopping.set()
for thread in threads:
    thread.join()
# Exits even if an abandoned consumer is still closing.
os._exit(0)
