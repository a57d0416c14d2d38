"""Sends three records to the topic `greetings`."""

import os

from confluent_kafka import KafkaException, Producer

producer = Producer({
    'bootstrap.servers': os.environ.get('SAMSA_BOOTSTRAP_SERVER', 'localhost:9092'),
    'enable.idempotence': True,
    # This partitioner sends a key to the same partition as the Java client does.
    'partitioner': 'murmur2_random',
})


def on_delivery(error, record):
    if error:
        raise KafkaException(error)
    print(f'stored in partition {record.partition()} at offset {record.offset()}')


for number in (1, 2, 3):
    producer.produce('greetings', key='python', value=f'hello {number}', on_delivery=on_delivery)
producer.flush()
