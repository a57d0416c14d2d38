"""Prints the records of the topic `greetings` until Ctrl-C. The next run continues after them."""

import os

from confluent_kafka import Consumer, KafkaException

consumer = Consumer({
    'bootstrap.servers': os.environ.get('SAMSA_BOOTSTRAP_SERVER', 'localhost:9092'),
    'group.id': 'python-example',
    'auto.offset.reset': 'earliest',
})
consumer.subscribe(['greetings'])

try:
    while True:
        record = consumer.poll(1.0)
        if record is None:
            continue
        if record.error():
            raise KafkaException(record.error())
        key, value = record.key() or b'', record.value() or b''
        print(f'{key.decode()}: {value.decode()}', flush=True)
except KeyboardInterrupt:
    pass
finally:
    # Closing commits the offsets and leaves the group.
    consumer.close()
