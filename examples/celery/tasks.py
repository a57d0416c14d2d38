"""The Celery application. The worker runs its tasks, and call.py sends them."""

import os

from celery import Celery

broker = os.environ.get('AMQP_URL', 'amqp://guest:guest@localhost:5672//')
# With rpc://, results come back through the broker, so no database is needed.
app = Celery('tasks', broker=broker, backend='rpc://')
# A call returns only after the broker has stored the task.
app.conf.broker_transport_options = {'confirm_publish': True}


# With acks_late, another worker gets the task if this worker dies in the middle.
@app.task(acks_late=True)
def count_words(text):
    return len(text.split())
