# Closes a confluent-kafka consumer with a timeout. While all brokers are down, librdkafka 2.16 can
# lose all of them for good: it has no connection and opens none, so commit and close never return.
# (Its stacks show every broker thread waiting for work that never arrives.)

import threading

close_timeout_s = 30


def closes(consumer):
    """False if close() hangs. The consumer is then abandoned, and only os._exit() ends the process."""
    closing = threading.Thread(target=consumer.close, daemon=True)
    closing.start()
    closing.join(close_timeout_s)
    return not closing.is_alive()
