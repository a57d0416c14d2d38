// Samsa's own broker configs. All start with `samsa.`.

import { brokerPortStep, brokersPerNodeMax } from '@samsa/proto/node-brokers'
import { accepts, atLeast, between, hostAndPort, listOf, oneOf } from '../checks.ts'
import { type ConfigDefinition, flag, int, list, long, password, string } from '../definition.ts'

/** The kinds of audit events. */
export const auditKinds = ['log-in', 'failed-log-in', 'denied', 'allowed', 'change'] as const

const brokerCounts = accepts(`[auto, 1,...,${brokersPerNodeMax}]`, (value) =>
  value === 'auto' || (/^[1-9]\d*$/.test(String(value)) && Number(value) <= brokersPerNodeMax)
    ? undefined
    : `Value must be auto, or a number from 1 to ${brokersPerNodeMax}`,
)

export const samsaConfigs: readonly ConfigDefinition[] = [
  string('samsa.brokers', '1', 'high', {
    check: brokerCounts,
    effective:
      'The brokers that this node runs, each on a core of its own. With auto, the cores and the ' +
      'memory limit decide.',
  }),
  int('samsa.brokers.port.step', brokerPortStep, 'low', {
    check: atLeast(1),
    effective: 'What each further broker of the node adds to the ports that it cannot share.',
  }),
  list('samsa.brokers.advertised.listeners', [], 'low', {
    check: listOf({ empty: 'allowed' }),
    effective:
      "Other advertised addresses for the node's further brokers, as ID@LISTENER://host:port.",
  }),
  string('samsa.machine', null, 'medium', {
    effective:
      "Name of this broker's machine, used to place replicas on different machines. The " +
      'variable SAMSA_MACHINE also sets it.',
  }),
  flag('samsa.upgrade.finalize.enable', true, 'medium', {
    effective:
      "Whether a cluster's only node finalizes an upgrade when it starts. The variable " +
      'SAMSA_FINALIZE_UPGRADE also sets it.',
  }),
  list('samsa.listener.protocol.map', [], 'medium', {
    check: listOf({ empty: 'allowed' }),
    effective:
      'Listeners for other protocols, as NAME:grpc, :rest, :amqp, :stomp, :mqtt, :management, ' +
      ':rocketmq, :registry or :catalog.',
  }),
  list('samsa.proxy.protocol.listeners', [], 'medium', {
    check: listOf({ empty: 'allowed' }),
    effective: "Listeners whose connections must begin with a load balancer's PROXY header.",
  }),
  list('samsa.proxy.protocol.trusted.addresses', [], 'medium', {
    check: listOf({ empty: 'allowed' }),
    effective:
      'The only addresses and networks that may connect to samsa.proxy.protocol.listeners. Can ' +
      'also be set per listener.',
  }),
  flag('samsa.guest.enable', false, 'low', {
    effective:
      'Whether AMQP, STOMP and management listeners on loopback accept the user guest with the ' +
      'password guest.',
  }),
  list('samsa.websocket.allowed.origins', [], 'medium', {
    check: listOf({ empty: 'allowed' }),
    dynamic: 'cluster-wide',
    effective:
      'Origins of web pages that may connect by WebSocket, as https://HOST[:PORT]; * allows all.',
  }),
  string('samsa.http.listener', null, 'medium', {
    check: hostAndPort,
    effective:
      'The host:port for /healthz, /readyz and /metrics. When unset, these paths are not served.',
  }),
  string('samsa.http.bearer.token.file', null, 'medium', {
    effective:
      'File with the bearer tokens that may read /metrics, one per line. Reloaded when it changes.',
  }),
  flag('samsa.http.basic.auth.enable', false, 'medium', {
    effective: 'Whether SCRAM users with the permission Describe on the cluster may read /metrics.',
  }),
  flag('samsa.http.without.authentication.enable', false, 'medium', {
    effective:
      'Whether anyone may read /metrics without authentication, also beyond loopback or where ' +
      'clients log in.',
  }),
  string('samsa.grpc.listener', null, 'medium', {
    check: hostAndPort,
    effective:
      'The host:port for replication and the storage API. When unset, a cluster derives a port ' +
      'for replication only.',
  }),
  string('samsa.grpc.advertised.listener', null, 'medium', {
    check: hostAndPort,
    effective:
      'The host:port at which other nodes reach samsa.grpc.listener. Defaults to that ' +
      "listener's address.",
  }),
  string('samsa.replication.transport', 'builtin', 'low', {
    check: oneOf('builtin', 'grpc-js'),
    effective:
      'HTTP/2 implementation with which this broker follows leaders: builtin, or grpc-js, which ' +
      'uses more CPU time.',
  }),
  int('samsa.gateway.linger.ms', 2, 'low', {
    check: between(0, 100),
    dynamic: 'cluster-wide',
    effective:
      'How long a steady stream of AMQP, STOMP or MQTT messages is gathered, to save CPU time. ' +
      '0 is off, and 100 the most.',
  }),
  long('samsa.log.dir.reserve.bytes', 268_435_456, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective:
      'A log directory refuses writes when it has less free space than this. When unset, at ' +
      'most a tenth of the disk.',
  }),
  int('samsa.log.recovery.snapshot.interval.ms', 300_000, 'low', {
    check: atLeast(1),
    effective: 'Interval between the snapshots that shorten recovery after a crash.',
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
      'Speed of the background check that repeatedly reads all logs to find damage; 0 turns the ' +
      'check off.',
  }),
  flag('samsa.log.encryption.enable', false, 'medium', {
    effective: 'Whether new segments are encrypted with AES-256-GCM.',
  }),
  string('samsa.log.encryption.key.file', null, 'medium', {
    effective:
      'File with one key per line, as `id = 32 bytes in base64`. The first key encrypts new ' +
      'segments; all keys decrypt.',
  }),
  flag('samsa.compressed.records.check.enable', false, 'medium', {
    dynamic: 'cluster-wide',
    accepted: 'Compressed batches are always decompressed and checked record by record.',
  }),
  flag('samsa.nodes.without.tls.enable', false, 'medium', {
    effective:
      'Whether nodes on different machines may connect without certificates or a secret, so ' +
      'that anyone can act as one.',
  }),
  password('samsa.nodes.secret', null, 'medium', {
    effective:
      'How nodes without certificates prove themselves. Of a list, a node shows the first ' +
      'secret and accepts all.',
  }),
  password('samsa.bootstrap.scram', null, 'medium', {
    effective: 'Initial users of a new cluster, in the notation of kafka-storage.sh --add-scram.',
  }),
  flag('samsa.sasl.plain.without.tls.enable', false, 'low', {
    effective:
      'Whether listeners without TLS may accept passwords, for PLAIN, AMQP, STOMP, MQTT and the ' +
      'HTTP APIs.',
  }),
  flag('samsa.sasl.oauthbearer.without.tls.enable', false, 'low', {
    effective:
      'Whether SASL_PLAINTEXT listeners may offer OAUTHBEARER, which sends tokens unencrypted.',
  }),
  list('samsa.sasl.oauthbearer.allowed.urls', [], 'medium', {
    check: listOf({ empty: 'allowed' }),
    effective: 'Exact URLs from which the keys for verifying OAUTHBEARER tokens may be fetched.',
  }),
  list('samsa.audit.events', ['failed-log-in', 'denied'], 'medium', {
    check: listOf({ empty: 'allowed', of: auditKinds }),
    effective: 'Recorded events: log-in, failed-log-in, denied, allowed, change; none if empty.',
  }),
  flag('samsa.audit.topic.enable', false, 'medium', {
    effective: 'Whether the audit log is also written to the topic __samsa_audit.',
  }),
  flag('samsa.native.module.enable', true, 'low', {
    effective:
      "Whether Samsa's C module is used, if it is built. Without the module, a node uses more " +
      'CPU time.',
  }),
  string('samsa.log.level', 'info', 'low', {
    check: oneOf('trace', 'debug', 'info', 'warn', 'error', 'fatal'),
    dynamic: 'cluster-wide',
    effective: "Level of the node's log.",
  }),
]
