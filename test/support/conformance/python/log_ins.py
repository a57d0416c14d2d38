# Runs the attempts of log-ins.ts with confluent-kafka (librdkafka), for each log-in method.
# Usage: log_ins.py < JSON, an object of configurations by user name
# Prints a JSON object: the outcome of each attempt, by user, as a Kafka error name.

import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, KafkaException, Producer
from confluent_kafka.admin import (
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    NewTopic,
    ResourceType,
)

ELSEWHERE = "elsewhere"


def outcome(action):
    try:
        action()
        return "NONE"
    except KafkaException as exception:
        return exception.args[0].name()


def create(admin, topic):
    [future] = admin.create_topics([NewTopic(topic, 1)]).values()
    return outcome(lambda: future.result(30))


def configure(admin, topic):
    entry = ConfigEntry("retention.ms", "3600000", incremental_operation=AlterConfigOpType.SET)
    resource = ConfigResource(ResourceType.TOPIC, topic, incremental_configs=[entry])
    [future] = admin.incremental_alter_configs([resource]).values()
    return outcome(lambda: future.result(30))


def produce(producer, topic):
    errors = []
    on_delivery = lambda error, _: errors.append(error)
    # produce() throws if the topic's metadata error arrived before the record got a partition.
    thrown = outcome(lambda: producer.produce(topic, b"by confluent", on_delivery=on_delivery))
    if thrown != "NONE":
        return thrown
    producer.flush(30)
    if not errors:
        return "NO ANSWER"
    return "NONE" if errors[0] is None else errors[0].name()


def consume(config, topic, group):
    """Polls until the first record or error."""
    consumer = Consumer({**config, "group.id": group, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    deadline = time.monotonic() + 60
    try:
        while time.monotonic() < deadline:
            message = consumer.poll(1)
            if message is not None:
                return "NONE" if message.error() is None else message.error().name()
        return "NO ANSWER"
    except KafkaException as exception:
        return exception.args[0].name()
    finally:
        consumer.close()


def attempt(user, config):
    # OIDC runs in the background once a client is polled or its first call blocks.
    admin = AdminClient(config)
    producer = Producer(config)
    own = f"{user}-confluent"
    return {
        "create a topic": create(admin, own),
        "configure it": configure(admin, own),
        "produce": produce(producer, own),
        "consume in a group": consume(config, own, own),
        "create a topic elsewhere": create(admin, f"{ELSEWHERE}-confluent"),
        "configure one elsewhere": configure(admin, ELSEWHERE),
        "produce elsewhere": produce(producer, ELSEWHERE),
        "consume elsewhere": consume(config, ELSEWHERE, own),
        "consume in a group elsewhere": consume(config, own, ELSEWHERE),
    }


configs = json.load(sys.stdin)
with ThreadPoolExecutor(len(configs)) as pool:
    print(json.dumps(dict(zip(configs, pool.map(attempt, configs.keys(), configs.values())))))
