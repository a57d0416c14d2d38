// Samsa's own broker configs. All start with `samsa.`.

import { atLeast, hostAndPort, listOf, oneOf } from '../checks.ts'
import { type ConfigDefinition, flag, int, list, long, password, string } from '../definition.ts'

/** The kinds of audit events. */
export const auditKinds = ['log-in', 'failed-log-in', 'denied', 'allowed', 'change'] as const

export const samsaConfigs: readonly ConfigDefinition[] = [
  string('samsa.machine', null, 'medium', {
    effective:
      'Machine that this broker runs on, to keep replicas on different ones; also set by the ' +
      'variable SAMSA_MACHINE.',
  }),
  list('samsa.listener.protocol.map', [], 'medium', {
    check: listOf({ empty: 'allowed' }),
    effective:
      'Listeners for other protocols, as NAME:amqp, :stomp, :mqtt, :management or :registry.',
  }),
  list('samsa.proxy.protocol.listeners', [], 'medium', {
    check: listOf({ empty: 'allowed' }),
    effective: "Listeners whose connections must begin with a load balancer's PROXY header.",
  }),
  list('samsa.proxy.protocol.trusted.addresses', [], 'medium', {
    check: listOf({ empty: 'allowed' }),
    effective:
      'Addresses and networks that alone may connect to those listeners; also per listener.',
  }),
  flag('samsa.guest.enable', false, 'low', {
    effective: 'Whether guest/guest logs in on AMQP, STOMP and management listeners on loopback.',
  }),
  list('samsa.websocket.allowed.origins', [], 'medium', {
    check: listOf({ empty: 'allowed' }),
    dynamic: 'cluster-wide',
    effective: 'Web pages that may connect by WebSocket, as https://HOST[:PORT]; * for all.',
  }),
  string('samsa.http.listener', null, 'medium', {
    check: hostAndPort,
    effective: 'host:port of /healthz, /readyz and /metrics; not served when unset.',
  }),
  string('samsa.http.bearer.token.file', null, 'medium', {
    effective: 'File with the tokens, one a line, that open /metrics; read again when it changes.',
  }),
  flag('samsa.http.basic.auth.enable', false, 'medium', {
    effective: 'Whether SCRAM users with the right to describe the cluster may read /metrics.',
  }),
  flag('samsa.http.without.authentication.enable', false, 'medium', {
    effective:
      'Whether /metrics is open to other machines while nothing is set that opens it to some.',
  }),
  string('samsa.grpc.listener', null, 'medium', {
    check: hostAndPort,
    effective:
      'host:port for replication and the storage API; when unset, a cluster derives one for replication.',
  }),
  string('samsa.grpc.advertised.listener', null, 'medium', {
    check: hostAndPort,
    effective: 'host:port at which other nodes reach samsa.grpc.listener; the same when unset.',
  }),
  string('samsa.replication.transport', 'builtin', 'low', {
    check: oneOf('builtin', 'grpc-js'),
    effective:
      "How this broker follows leaders: by Samsa's own HTTP/2, or by grpc-js, which costs more.",
  }),
  long('samsa.log.dir.reserve.bytes', 268_435_456, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective:
      'Free space of a log directory below which it refuses writes. Unless set, at most a tenth of the disk.',
  }),
  int('samsa.log.recovery.snapshot.interval.ms', 300_000, 'low', {
    check: atLeast(1),
    effective: 'Time between two rounds of the snapshots that shorten recovery after a crash.',
  }),
  long('samsa.log.recovery.snapshot.min.bytes', 8_388_608, 'low', {
    check: atLeast(1),
    dynamic: 'cluster-wide',
    effective: 'Growth of an active segment after which it is flushed for a recovery snapshot.',
  }),
  long('samsa.log.scrub.bytes.per.second', 4_194_304, 'low', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective:
      'How fast logs at rest are read, again and again, to find bits that flipped; 0: not at all.',
  }),
  flag('samsa.log.encryption.enable', false, 'medium', {
    effective: 'Whether segments of logs that begin from now on are encrypted, by AES-256-GCM.',
  }),
  string('samsa.log.encryption.key.file', null, 'medium', {
    effective:
      'File with a key a line, `id = 32 bytes in base64`: the first for new segments, all to read.',
  }),
  flag('samsa.compressed.records.check.enable', false, 'medium', {
    dynamic: 'cluster-wide',
    accepted: 'Compressed batches are always unpacked and checked record by record.',
  }),
  flag('samsa.nodes.without.tls.enable', false, 'medium', {
    effective:
      'Whether nodes may talk to each other in the clear beyond this machine, and to anybody else.',
  }),
  password('samsa.bootstrap.scram', null, 'medium', {
    effective:
      'Users that a new cluster begins with, in the notation of kafka-storage.sh --add-scram.',
  }),
  flag('samsa.sasl.plain.without.tls.enable', false, 'low', {
    effective:
      'Whether listeners without TLS may take passwords: PLAIN, AMQP, STOMP, MQTT, HTTP APIs.',
  }),
  flag('samsa.sasl.oauthbearer.without.tls.enable', false, 'low', {
    effective: 'Whether SASL_PLAINTEXT listeners may offer OAUTHBEARER: tokens are sent in clear.',
  }),
  list('samsa.sasl.oauthbearer.allowed.urls', [], 'medium', {
    check: listOf({ empty: 'allowed' }),
    effective: 'URLs, letter by letter, that keys of OAUTHBEARER tokens may be fetched from.',
  }),
  list('samsa.audit.events', ['failed-log-in', 'denied'], 'medium', {
    check: listOf({ empty: 'allowed', of: auditKinds }),
    effective: 'Recorded events: log-in, failed-log-in, denied, allowed, change; none if empty.',
  }),
  flag('samsa.audit.topic.enable', false, 'medium', {
    effective: 'Whether the audit log is also written to the topic __samsa_audit.',
  }),
  flag('samsa.native.module.enable', true, 'low', {
    effective: "Whether Samsa's C module is used if it is built; without it a node costs more.",
  }),
  string('samsa.log.level', 'info', 'low', {
    check: oneOf('trace', 'debug', 'info', 'warn', 'error', 'fatal'),
    dynamic: 'cluster-wide',
    effective: "Level of the node's log.",
  }),
]
