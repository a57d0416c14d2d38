"""Checks a broker with stomp.py. Arguments: host:port for the sender, and for the receiver.

Prints the name of each check that has passed.
"""

import queue
import sys
import traceback
import uuid

import stomp

PATIENCE_SECONDS = 40


class Client(stomp.ConnectionListener):
    def __init__(self, address, kind=stomp.Connection12):
        host, port = address.split(":")
        self.messages, self.answers = queue.Queue(), queue.Queue()
        self.on_message = self.messages.put
        self.on_receipt = self.on_error = self.answers.put
        options = {} if kind is stomp.Connection10 else {"vhost": "/"}
        self.connection = kind([(host, int(port))], auto_decode=False, **options)
        self.connection.set_listener("", self)
        self.connection.connect("guest", "guest", wait=True)

    def ask(self, command, *args, **headers):
        getattr(self.connection, command)(*args, receipt=unique(), **headers)
        return self.answers.get(timeout=PATIENCE_SECONDS)

    def do(self, command, *args, **headers):
        answer = self.ask(command, *args, **headers)
        assert answer.cmd == "RECEIPT", answer

    def gets(self, body):
        message = self.messages.get(timeout=PATIENCE_SECONDS)
        assert message.body == body, message
        return message.headers


def unique():
    return uuid.uuid4().hex


def headers_and_bytes(sender, receiver, name):
    sent = {"persistent": "true", "priority": "3", "correlation-id": "7", "mine": "a:b\nc\\"}
    sender.do("send", f"/queue/{name}", b"a\0b", content_type="x/y", **sent)
    receiver.do("subscribe", f"/amq/queue/{name}", "s")
    got = receiver.gets(b"a\0b")
    added = {"subscription": "s", "destination": f"/queue/{name}", "redelivered": "false"}
    wanted = {**sent, **added, "content-length": "3", "content-type": "x/y"}
    assert wanted.items() <= got.items() and "message-id" in got, got


def nacks_and_prefetch(sender, receiver, name):
    for body in "ab":
        sender.do("send", f"/queue/{name}", body)
    receiver.do("subscribe", f"/queue/{name}", "s", "client-individual", **{"prefetch-count": 1})
    receiver.do("nack", receiver.gets(b"a")["ack"])
    again = receiver.gets(b"a")
    assert again["redelivered"] == "true", again
    receiver.do("nack", again["ack"], requeue="false")
    receiver.gets(b"b")


def cumulative_acks(sender, receiver, name):
    for body in "abc":
        sender.do("send", f"/queue/{name}", body)
    receiver.do("subscribe", f"/queue/{name}", "s", "client")
    receiver.gets(b"a")
    receiver.do("ack", receiver.gets(b"b")["ack"])
    receiver.connection.disconnect()
    sender.do("subscribe", f"/queue/{name}", "s")
    sender.gets(b"c")


def topics(sender, receiver, name):
    receiver.do("subscribe", f"/topic/{name}.*", "s")
    sender.do("subscribe", f"/exchange/amq.topic/{name}.#", "s")
    sender.do("send", f"/topic/{name}.a", "a")
    for client in (sender, receiver):
        assert client.gets(b"a")["destination"] == f"/topic/{name}.a"


def durable_subscription(sender, receiver, name):
    durable = {"durable": "true", "auto-delete": "false"}
    receiver.do("subscribe", f"/topic/{name}", name, "client", **durable)
    receiver.connection.disconnect()
    sender.do("send", f"/topic/{name}", "a")
    sender.do("subscribe", f"/topic/{name}", name, **durable)
    sender.gets(b"a")


def replies(sender, receiver, name):
    receiver.do("subscribe", f"/queue/{name}", "s")
    sender.do("send", f"/queue/{name}", "a", **{"reply-to": "/temp-queue/mine"})
    reply_to = receiver.gets(b"a")["reply-to"]
    assert reply_to.startswith("/reply-queue/amq.gen-"), reply_to
    receiver.do("send", reply_to, "b")
    assert sender.gets(b"b")["subscription"] == "/temp-queue/mine"


def transactions(sender, receiver, name):
    receiver.do("subscribe", f"/queue/{name}", "s")
    for end in ("abort", "commit"):
        sender.do("begin", end)
        sender.connection.send(f"/queue/{name}", end, transaction=end)
    sender.do("send", f"/queue/{name}", "plain")
    for end in ("abort", "commit"):
        sender.do(end, end)
    receiver.gets(b"plain")
    receiver.gets(b"commit")


def older_versions(sender, _, name):
    for kind in (stomp.Connection10, stomp.Connection11):
        old, destination = Client(sys.argv[2], kind), f"/queue/{name}{kind.__name__}"
        old.do("subscribe", destination, "s", "client")
        sender.do("send", destination, "a")
        subscription = [] if kind is stomp.Connection10 else ["s"]
        old.do("ack", old.gets(b"a")["message-id"], *subscription)


def errors(sender, receiver, name):
    missing = receiver.ask("subscribe", f"/amq/queue/{name}", "s")
    assert missing.headers["message"] == "not_found", missing
    unknown = sender.ask("send", "/nowhere", "a")
    assert unknown.cmd == "ERROR" and "message" in unknown.headers, unknown


failures = 0
for check in (
    headers_and_bytes,
    nacks_and_prefetch,
    cumulative_acks,
    topics,
    durable_subscription,
    replies,
    transactions,
    older_versions,
    errors,
):
    try:
        check(Client(sys.argv[1]), Client(sys.argv[2]), unique())
        print(check.__name__)
    except (AssertionError, queue.Empty):
        traceback.print_exc()
        failures += 1
sys.exit(failures)
