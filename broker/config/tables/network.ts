// Broker configs: Listeners, connections and requests.

import { atLeast, listOf, oneOf } from '../checks.ts'
import { type ConfigDefinition, int, intMax, list, long, string } from '../definition.ts'

export const networkConfigs: readonly ConfigDefinition[] = [
  list('listeners', ['PLAINTEXT://:9092'], 'high', {
    check: listOf({}),
    effective:
      'Addresses to listen on, as NAME://host:port. An empty host, 0.0.0.0 or :: means all IPv4 ' +
      'and IPv6 addresses.',
  }),
  list('advertised.listeners', null, 'high', {
    check: listOf({}),
    effective: 'Addresses that clients are told to connect to. Defaults to listeners.',
  }),
  string(
    'listener.security.protocol.map',
    'SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT',
    'low',
    {
      effective: 'Security protocol of each listener name.',
    },
  ),
  list('early.start.listeners', null, 'high', {
    check: listOf({ empty: 'allowed' }),
    accepted: 'Listeners that may open before authorization is ready.',
  }),
  string('inter.broker.listener.name', null, 'medium', {
    effective:
      "Kafka's listener for other brokers. Samsa's brokers replicate over samsa.grpc.listener.",
  }),
  string('security.inter.broker.protocol', 'PLAINTEXT', 'medium', {
    check: oneOf('PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'),
    effective: 'Security protocol between brokers, when no listener is named for it.',
  }),
  int('socket.request.max.bytes', 104_857_600, 'high', {
    check: atLeast(1),
    effective: 'Maximum size of a request. When unset, less under a small memory limit.',
  }),
  int('socket.send.buffer.bytes', 102_400, 'high', {
    accepted: "Send buffer of a client socket. Samsa keeps the system's default.",
  }),
  int('socket.receive.buffer.bytes', 102_400, 'high', {
    accepted: "Receive buffer of a client socket. Samsa keeps the system's default.",
  }),
  int('socket.listen.backlog.size', 50, 'medium', {
    check: atLeast(1),
    effective:
      'Number of Kafka connections that may wait to be accepted. Other protocols use the ' +
      "system's limit.",
  }),
  long('socket.connection.setup.timeout.ms', 10_000, 'medium', {
    accepted: 'Initial timeout for opening an outgoing connection.',
  }),
  long('socket.connection.setup.timeout.max.ms', 30_000, 'medium', {
    accepted: 'Maximum timeout for opening an outgoing connection.',
  }),
  int('max.connections', intMax, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective:
      'Maximum number of open connections. When unset, 32 for each MiB of the memory limit, if ' +
      'there is a limit.',
  }),
  int('max.connections.per.ip', intMax, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: 'Maximum number of connections from a single IP address.',
  }),
  string('max.connections.per.ip.overrides', '', 'medium', {
    dynamic: 'cluster-wide',
    effective:
      'Connection limits for individual addresses or host names, as host:count,host:count.',
  }),
  int('max.connection.creation.rate', intMax, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective:
      'Maximum number of new connections per second. Further connections wait for up to ten ' +
      'seconds.',
  }),
  long('connections.max.idle.ms', 600_000, 'medium', {
    effective: 'A connection without traffic for this long is closed.',
  }),
  int('connection.failed.authentication.delay.ms', 100, 'low', {
    check: atLeast(0),
    effective: 'Delay before a connection is closed after a failed authentication.',
  }),
  int('queued.max.requests', 500, 'high', {
    check: atLeast(1),
    accepted: 'Number of requests in progress at which the broker stops reading.',
  }),
  long('queued.max.request.bytes', -1, 'medium', {
    effective:
      'Bytes of requests in progress at which the broker stops reading; -1 means 64 MiB, or ' +
      'less under a small memory limit.',
  }),
  int('num.network.threads', 3, 'high', {
    check: atLeast(1),
    dynamic: 'cluster-wide',
    accepted: 'Threads for network I/O. A Samsa node has a single event loop.',
  }),
  int('num.io.threads', 8, 'high', {
    check: atLeast(1),
    dynamic: 'cluster-wide',
    accepted: 'Threads for requests. A Samsa node has a single event loop.',
  }),
  int('max.request.partition.size.limit', 2000, 'medium', {
    check: atLeast(1),
    effective: 'Maximum number of partitions in a DescribeTopicPartitions response.',
  }),
  int('fetch.max.bytes', 57_671_680, 'medium', {
    check: atLeast(1024),
    effective: 'Maximum size of a fetch response.',
  }),
  int('max.incremental.fetch.session.cache.slots', 1000, 'medium', {
    check: atLeast(0),
    effective: 'Maximum number of fetch sessions, which let consumers send only changes (KIP-227).',
  }),
]
