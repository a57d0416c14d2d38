// The typed configuration of a broker, with synonyms resolved. Immutable: a dynamic change creates
// a new one. Every broker key that is `effective` in tables/ is read here, by the files that this
// one calls, by a feature's section, in topic-configs.ts or in the table of internal topics.

import type { Endpoint } from '@samsa/controller/image'
import { plainAddress } from '../runtime/address.ts'
import type { ConfigSection } from './catalog.ts'
import { readFirstUsers } from './first-users.ts'
import { readHttpConfig } from './http.ts'
import { BrokerValues, type ConfigLayers, type Overrides, usableDynamic } from './layers.ts'
import { type ListenerSecurity, readListenerSecurity } from './listener-security.ts'
import { ListenerValues } from './listener-values.ts'
import { readListeners } from './listeners.ts'
import { type MemoryBudgets, memoryBudgets } from './memory-budgets.ts'
import { readNodeAddresses } from './node-addresses.ts'
import { readNodeSecrets, readNodeSecurity } from './node-security.ts'
import { readProxyListeners } from './proxy-protocol.ts'
import { shareCoordinatorFields, shareGroupFields } from './share-groups.ts'
import type { auditKinds } from './tables/samsa.ts'
import { ConfigError } from './value.ts'

export type BrokerConfig = ReturnType<typeof resolveBrokerConfig>

const msPerMinute = 60_000
const msPerHour = 3_600_000

/**
 * Throws a ConfigError for a value that cannot be parsed. Rules between keys are in
 * cross-checks.ts.
 */
export function resolveBrokerConfig(layers: ConfigLayers) {
  return brokerConfigOf(new BrokerValues(layers))
}

/** The configuration with dynamic changes applied. Returns a message for each dropped one. */
export function withDynamicConfigs(
  config: BrokerConfig,
  dynamic: { readonly broker: Overrides; readonly clusterDefault: Overrides },
): { config: BrokerConfig; warnings: string[] } {
  const broker = usableDynamic(config.catalog, dynamic.broker)
  const clusterDefault = usableDynamic(config.catalog, dynamic.clusterDefault)
  const warnings = [...broker.dropped, ...clusterDefault.dropped]
  const { layers } = config.values
  const resolved = (dynamicBroker: Overrides) =>
    resolvable({ ...layers, dynamicBroker, dynamicDefault: clusterDefault.usable })
  const all = resolved(broker.usable)
  if (!(all instanceof ConfigError)) return { config: all, warnings }
  // Each dynamic config is valid alone, but the file has changed since they were set. The node must
  // start nevertheless: one config of this broker is dropped if that is enough, otherwise all
  // dynamic configs are.
  for (const name of broker.usable.keys()) {
    const others = resolved(new Map([...broker.usable].filter(([other]) => other !== name)))
    if (others instanceof ConfigError) continue
    return { config: others, warnings: [...warnings, `${name} is ignored: ${all.message}`] }
  }
  const warning = `all that was set while nodes ran is ignored: ${all.message}`
  return { config, warnings: [...warnings, warning] }
}

function resolvable(layers: ConfigLayers): BrokerConfig | ConfigError {
  try {
    return resolveBrokerConfig(layers)
  } catch (error) {
    if (error instanceof ConfigError) return error
    throw error
  }
}

/** Exported for a test that compares it with the tables. */
export function brokerConfigOf(values: BrokerValues) {
  const { catalog, memoryLimitBytes = null } = values.layers
  const network = networkFields(values)
  const security = securityFields(values, network.listeners)
  const memory = memoryBudgets(memoryLimitBytes)
  const sections = new Map(catalog.sections.map((one) => [one, one.read(values, memory)]))
  return {
    catalog,
    internalTopics: catalog.internalTopics,
    /** The typed configs of a feature. */
    of: <Typed>(section: ConfigSection<Typed>) => sections.get(section) as Typed,
    /** All keys and layers: for DescribeConfigs and rules between keys. */
    values,
    ...nodeFields(values),
    ...network,
    ...memoryFields(values, memory),
    ...security,
    /** The HTTP port; null if there is none. */
    http: readHttpConfig(values, security.hasLogIns),
    ...topicFields(values),
    ...logFields(values),
    ...groupFields(values),
    ...transactionFields(values),
    ...clusterFields(values),
    ...samsaFields(values),
  }
}

function nodeFields(values: BrokerValues) {
  const roles = values.list('process.roles')
  return {
    /** broker.id is equivalent. */
    nodeId: values.number('node.id'),
    /** The id of the node whose further broker this is; null for a node's first or only one. */
    parentNodeId: values.layers.parent?.nodeId ?? null,
    /** The brokers of the node. With `auto` it is 1 until node-brokers.ts has put in a number. */
    brokerCount: Number(values.string('samsa.brokers')) || 1,
    brokerPortStep: values.number('samsa.brokers.port.step'),
    brokersAdvertisedListeners: values.list('samsa.brokers.advertised.listeners'),
    isBroker: roles.includes('broker'),
    isController: roles.includes('controller'),
    brokerRack: values.string('broker.rack'),
    usesNativeModule: values.flag('samsa.native.module.enable'),
    machine: values.string('samsa.machine'),
    finalizesUpgrade: values.flag('samsa.upgrade.finalize.enable'),
    configProviders: values.list('config.providers'),
  }
}

function networkFields(values: BrokerValues) {
  const listeners = readListeners(values)
  const ofKafka = listeners.broker.filter(({ listener }) => !listeners.protocols.has(listener))
  const interBroker = interBrokerListenerName(values, ofKafka)
  return {
    listeners: listeners.broker,
    /** Of the listeners that are not for Kafka's clients, by name. */
    listenerProtocols: listeners.protocols,
    /** The trusted networks of the listeners that take the PROXY protocol, by name. */
    proxyListeners: readProxyListeners(values, listeners),
    ...readNodeAddresses(values, listeners, interBroker),
    nodeProtocols: listeners.nodeProtocols,
    /** Security of connections between nodes. */
    nodeSecurity: readNodeSecurity(values, listeners),
    advertisedListeners: listeners.advertised,
    advertisedOtherListeners: listeners.advertisedOthers,
    interBrokerListenerName: interBroker,
    socketListenBacklogSize: values.number('socket.listen.backlog.size'),
    maxConnectionsPerIp: values.number('max.connections.per.ip'),
    maxConnectionsPerIpOverrides: connectionOverrides(values),
    maxConnectionCreationRate: values.number('max.connection.creation.rate'),
    connectionsMaxIdleMs: values.number('connections.max.idle.ms'),
    maxRequestPartitionSizeLimit: values.number('max.request.partition.size.limit'),
    fetchMaxBytes: values.number('fetch.max.bytes'),
    remoteFetchMaxWaitMs: values.number('remote.fetch.max.wait.ms'),
    fetchSessionsMax: values.number('max.incremental.fetch.session.cache.slots'),
    telemetryMaxBytes: values.number('telemetry.max.bytes'),
    /** Limits of a single listener, in addition to the node's; null if it has none. */
    listenerConnections: listenerConnections(values, listeners.broker),
    quotaWindows: {
      samples: values.number('quota.window.num'),
      sampleSeconds: values.number('quota.window.size.seconds'),
    },
    controllerQuotaWindows: {
      samples: values.number('controller.quota.window.num'),
      sampleSeconds: values.number('controller.quota.window.size.seconds'),
    },
  }
}

/** The configs whose defaults follow from the node's memory. */
function memoryFields(values: BrokerValues, memory: MemoryBudgets) {
  const unlessSet = (name: string, most: number) => {
    const value = values.number(name)
    return values.isSet(name) ? value : Math.min(value, most)
  }
  const queuedBytes = values.number('queued.max.request.bytes')
  const requestBytes = Math.max(memory.requestBytes, 2 * values.number('message.max.bytes'))
  return {
    memory,
    maxConnections: unlessSet('max.connections', memory.connections),
    socketRequestMaxBytes: unlessSet('socket.request.max.bytes', requestBytes),
    /** Kafka's -1 is no limit; here everything received is limited. */
    queuedMaxRequestBytes: queuedBytes > 0 ? queuedBytes : memory.queuedRequestBytes,
    logCleanerDedupeBufferBytes: unlessSet(
      'log.cleaner.dedupe.buffer.size',
      memory.cleanerMapBytes,
    ),
  }
}

export interface ListenerConnections {
  readonly connectionsMax: number | null
  /** New connections per second. */
  readonly creationRate: number | null
}

function listenerConnections(
  values: BrokerValues,
  listeners: readonly Endpoint[],
): ReadonlyMap<string, ListenerConnections> {
  const own = (listener: ListenerValues, name: string) =>
    listener.keyOf(name) === name ? null : listener.number(name)
  const limitsOf = ({ listener }: Endpoint): [string, ListenerConnections] => {
    const ofListener = new ListenerValues(values, listener)
    const connectionsMax = own(ofListener, 'max.connections')
    const creationRate = own(ofListener, 'max.connection.creation.rate')
    return [listener, { connectionsMax, creationRate }]
  }
  return new Map(listeners.map(limitsOf))
}

/** The listeners on which clients have to log in. */
type LogIns = 'none' | 'some' | 'all'

function securityFields(values: BrokerValues, listeners: readonly Endpoint[]) {
  const byListener = new Map<string, ListenerSecurity>(
    listeners.map((endpoint) => [endpoint.listener, readListenerSecurity(values, endpoint)]),
  )
  const isAuthorized = (values.string('authorizer.class.name') ?? '') !== ''
  const closed = [...byListener.values()].filter(
    ({ sasl, tls }) => sasl !== null || tls?.clientAuth === 'required',
  )
  const logIns: LogIns =
    closed.length === 0 ? 'none' : closed.length < byListener.size ? 'some' : 'all'
  const hasLogIns = isAuthorized || logIns !== 'none'
  return {
    /** Whether the node tells its clients apart. No other port may then be a way around that. */
    hasLogIns,
    logIns,
    nodeSecrets: readNodeSecrets(values, hasLogIns),
    /** For the listeners of this node; throws for others. */
    listenerSecurity: (listener: string): ListenerSecurity => {
      const found = byListener.get(listener)
      if (found === undefined) throw new Error(`there is no listener ${listener}`)
      return found
    },
    isAuthorized,
    superUsers: new Set((values.string('super.users') ?? '').split(';').map((user) => user.trim())),
    allowEveryoneIfNoAclFound: values.flag('allow.everyone.if.no.acl.found'),
    connectionFailedAuthenticationDelayMs: values.number(
      'connection.failed.authentication.delay.ms',
    ),
    /** The first users of a cluster that this node founds. */
    firstUsers: readFirstUsers(values.string('samsa.bootstrap.scram') ?? ''),
    nodesWithoutTls: values.flag('samsa.nodes.without.tls.enable'),
    delegationTokens: {
      /** Null: delegation tokens are disabled. */
      secretKey: values.string('delegation.token.secret.key'),
      expiryTimeMs: values.number('delegation.token.expiry.time.ms'),
      maxLifetimeMs: values.number('delegation.token.max.lifetime.ms'),
      checkIntervalMs: values.number('delegation.token.expiry.check.interval.ms'),
    },
    guestEnable: values.flag('samsa.guest.enable'),
    allowedOrigins: values.list('samsa.websocket.allowed.origins'),
    saslPlainWithoutTls: values.flag('samsa.sasl.plain.without.tls.enable'),
    saslOauthbearerWithoutTls: values.flag('samsa.sasl.oauthbearer.without.tls.enable'),
  }
}

/** The configured listener, or the first one with the configured protocol. */
function interBrokerListenerName(
  values: BrokerValues,
  listeners: ReturnType<typeof readListeners>['broker'],
): string {
  const named = values.string('inter.broker.listener.name')
  if (named !== null) return named.toUpperCase()
  const protocol = values.string('security.inter.broker.protocol') ?? 'PLAINTEXT'
  return listeners.some(({ listener }) => listener === protocol)
    ? protocol
    : (listeners.find(({ securityProtocol }) => securityProtocol === protocol)?.listener ??
        protocol)
}

/** Limits by host. Invalid entries are refused by cross-checks.ts. */
function connectionOverrides(values: BrokerValues): ReadonlyMap<string, number> {
  const limits = new Map<string, number>()
  for (const entry of (values.string('max.connections.per.ip.overrides') ?? '').split(',')) {
    const separator = entry.lastIndexOf(':')
    const count = Number(entry.slice(separator + 1))
    if (separator > 0 && Number.isInteger(count))
      limits.set(plainAddress(entry.slice(0, separator).trim()), count)
  }
  return limits
}

function topicFields(values: BrokerValues) {
  return {
    autoCreateTopicsEnable: values.flag('auto.create.topics.enable'),
    numPartitions: values.number('num.partitions'),
    defaultReplicationFactor: values.number('default.replication.factor'),
    deleteTopicEnable: values.flag('delete.topic.enable'),
    messageMaxBytes: values.number('message.max.bytes'),
    minInsyncReplicas: values.number('min.insync.replicas'),
    uncleanLeaderElectionEnable: values.flag('unclean.leader.election.enable'),
    autoLeaderRebalanceEnable: values.flag('auto.leader.rebalance.enable'),
    leaderImbalanceCheckIntervalMs: values.number('leader.imbalance.check.interval.seconds') * 1000,
    compressionType: values.string('compression.type') ?? 'producer',
    compressionGzipLevel: values.number('compression.gzip.level'),
    compressionLz4Level: values.number('compression.lz4.level'),
    compressionZstdLevel: values.number('compression.zstd.level'),
  }
}

function logFields(values: BrokerValues) {
  const dirs = values.list('log.dirs')
  const logDirs = dirs.length > 0 ? dirs : values.list('log.dir')
  return {
    logDirs,
    metadataLogDir: values.string('metadata.log.dir') ?? logDirs[0] ?? '',
    logCleanupPolicy: values.list('log.cleanup.policy'),
    /** -1: no limit. */
    logRetentionMs: retentionMs(values),
    logRetentionBytes: values.number('log.retention.bytes'),
    logRetentionCheckIntervalMs: values.number('log.retention.check.interval.ms'),
    logSegmentBytes: values.number('log.segment.bytes'),
    logRollMs: values.numberOrNull('log.roll.ms') ?? values.number('log.roll.hours') * msPerHour,
    logRollJitterMs:
      values.numberOrNull('log.roll.jitter.ms') ??
      values.number('log.roll.jitter.hours') * msPerHour,
    logIndexSizeMaxBytes: values.number('log.index.size.max.bytes'),
    logIndexIntervalBytes: values.number('log.index.interval.bytes'),
    logFlushIntervalMessages: values.number('log.flush.interval.messages'),
    logFlushIntervalMs:
      values.numberOrNull('log.flush.interval.ms') ??
      values.number('log.flush.scheduler.interval.ms'),
    logFlushSchedulerIntervalMs: values.number('log.flush.scheduler.interval.ms'),
    logFlushOffsetCheckpointIntervalMs: values.number('log.flush.offset.checkpoint.interval.ms'),
    logFlushStartOffsetCheckpointIntervalMs: values.number(
      'log.flush.start.offset.checkpoint.interval.ms',
    ),
    logSegmentDeleteDelayMs: values.number('log.segment.delete.delay.ms'),
    logPreallocate: values.flag('log.preallocate'),
    /** '*' means all. */
    cordonedLogDirs: values.list('cordoned.log.dirs'),
    /** Null: the number of log directories. */
    numReplicaAlterLogDirsThreads: values.numberOrNull('num.replica.alter.log.dirs.threads'),
    replicaAlterLogDirsIoMaxBytesPerSecond: values.number(
      'replica.alter.log.dirs.io.max.bytes.per.second',
    ),
    logMessageTimestampType: values.string('log.message.timestamp.type') ?? 'CreateTime',
    logMessageTimestampBeforeMaxMs: values.number('log.message.timestamp.before.max.ms'),
    logMessageTimestampAfterMaxMs: values.number('log.message.timestamp.after.max.ms'),
    ...cleanerFields(values),
  }
}

function retentionMs(values: BrokerValues): number {
  const minutes = values.numberOrNull('log.retention.minutes')
  const ms =
    values.numberOrNull('log.retention.ms') ??
    (minutes === null ? values.number('log.retention.hours') * msPerHour : minutes * msPerMinute)
  return ms < 0 ? -1 : ms
}

function cleanerFields(values: BrokerValues) {
  return {
    logCleanerMinCleanableRatio: values.number('log.cleaner.min.cleanable.ratio'),
    logCleanerMinCompactionLagMs: values.number('log.cleaner.min.compaction.lag.ms'),
    logCleanerMaxCompactionLagMs: values.number('log.cleaner.max.compaction.lag.ms'),
    logCleanerDeleteRetentionMs: values.number('log.cleaner.delete.retention.ms'),
    logCleanerEnable: values.flag('log.cleaner.enable') && values.number('log.cleaner.threads') > 0,
    logCleanerBackoffMs: values.number('log.cleaner.backoff.ms'),
    /** Half of it is for reading, as in Kafka. */
    logCleanerIoBufferBytes: Math.floor(values.number('log.cleaner.io.buffer.size') / 2),
    logCleanerIoBufferLoadFactor: values.number('log.cleaner.io.buffer.load.factor'),
    logCleanerIoMaxBytesPerSecond: values.number('log.cleaner.io.max.bytes.per.second'),
  }
}

/** A config of groups, and the limits for a group's own value. */
function groupBounds(values: BrokerValues, kind: 'consumer' | 'streams') {
  return (rest: string) => ({
    default: values.number(`group.${kind}.${rest}`),
    min: values.number(`group.${kind}.min.${rest}`),
    max: values.number(`group.${kind}.max.${rest}`),
  })
}

function streamsGroupFields(values: BrokerValues) {
  const bounds = groupBounds(values, 'streams')
  return {
    maxSize: values.number('group.streams.max.size'),
    sessionTimeoutMs: bounds('session.timeout.ms'),
    heartbeatIntervalMs: bounds('heartbeat.interval.ms'),
    assignmentIntervalMs: bounds('assignment.interval.ms'),
    initialRebalanceDelayMs: values.number('group.streams.initial.rebalance.delay.ms'),
    standbyReplicas: values.number('group.streams.num.standby.replicas'),
    standbyReplicasMax: values.number('group.streams.max.standby.replicas'),
  }
}

function consumerGroupFields(values: BrokerValues) {
  const bounds = groupBounds(values, 'consumer')
  return {
    maxSize: values.number('group.consumer.max.size'),
    assignors: values.list('group.consumer.assignors'),
    migrationPolicy: (values.string('group.consumer.migration.policy') ?? '').toUpperCase(),
    regexRefreshIntervalMs: values.number('group.consumer.regex.refresh.interval.ms'),
    sessionTimeoutMs: bounds('session.timeout.ms'),
    heartbeatIntervalMs: bounds('heartbeat.interval.ms'),
    assignmentIntervalMs: bounds('assignment.interval.ms'),
  }
}

function groupFields(values: BrokerValues) {
  return {
    consumerGroups: consumerGroupFields(values),
    streamsGroups: streamsGroupFields(values),
    shareGroups: shareGroupFields(values),
    shareCoordinator: shareCoordinatorFields(values),
    groupMinSessionTimeoutMs: values.number('group.min.session.timeout.ms'),
    groupMaxSessionTimeoutMs: values.number('group.max.session.timeout.ms'),
    groupInitialRebalanceDelayMs: values.number('group.initial.rebalance.delay.ms'),
    groupMaxSize: values.number('group.max.size'),
    offsetMetadataMaxBytes: values.number('offset.metadata.max.bytes'),
    offsetsRetentionMs: values.number('offsets.retention.minutes') * msPerMinute,
    offsetsRetentionCheckIntervalMs: values.number('offsets.retention.check.interval.ms'),
    offsetsTopicNumPartitions: values.number('offsets.topic.num.partitions'),
    offsetsTopicReplicationFactor: values.number('offsets.topic.replication.factor'),
    offsetsTopicSegmentBytes: values.number('offsets.topic.segment.bytes'),
  }
}

function transactionFields(values: BrokerValues) {
  return {
    producerIdExpirationMs: values.number('producer.id.expiration.ms'),
    producerIdExpirationCheckIntervalMs: values.number('producer.id.expiration.check.interval.ms'),
    transactionMaxTimeoutMs: values.number('transaction.max.timeout.ms'),
    transactionalIdExpirationMs: values.number('transactional.id.expiration.ms'),
    transactionAbortTimedOutIntervalMs: values.number(
      'transaction.abort.timed.out.transaction.cleanup.interval.ms',
    ),
    transactionRemoveExpiredIntervalMs: values.number(
      'transaction.remove.expired.transaction.cleanup.interval.ms',
    ),
    transactionPartitionVerificationEnable: values.flag(
      'transaction.partition.verification.enable',
    ),
    addPartitionsToTxnRetryBackoffMs: values.number('add.partitions.to.txn.retry.backoff.ms'),
    addPartitionsToTxnRetryBackoffMaxMs: values.number(
      'add.partitions.to.txn.retry.backoff.max.ms',
    ),
    transactionStateLogNumPartitions: values.number('transaction.state.log.num.partitions'),
    transactionStateLogReplicationFactor: values.number('transaction.state.log.replication.factor'),
    transactionStateLogMinIsr: values.number('transaction.state.log.min.isr'),
    transactionStateLogSegmentBytes: values.number('transaction.state.log.segment.bytes'),
  }
}

function clusterFields(values: BrokerValues) {
  // Null if not set: the tables have Kafka's defaults, and shorter ones apply below. Kafka's are
  // longer because it detects a failure only by timeout.
  const ifSet = (name: string) => {
    const value = values.number(name)
    return values.isSet(name) ? value : null
  }
  const isStandalone =
    values.list('process.roles').includes('controller') &&
    readListeners(values).controller.length === 0
  const heartbeatMs = ifSet('broker.heartbeat.interval.ms')
  const sessionMs = ifSet('broker.session.timeout.ms')
  // No other broker could take over, so frequent heartbeats would only cost processor time.
  const isRelaxed = isStandalone && heartbeatMs === null && sessionMs === null
  return {
    /** A controller without a listener: no other node can join it. */
    isStandalone,
    controllerQuorumVoters: values.list('controller.quorum.voters'),
    controllerQuorumAutoJoinEnable: values.flag('controller.quorum.auto.join.enable'),
    /** A voter starts an election when it has not heard from a leader for this long. */
    electionTimeoutMinMs: ifSet('controller.quorum.fetch.timeout.ms') ?? 300,
    /** Plus a random time up to this, so that not all voters start together. */
    electionTimeoutSpreadMs: ifSet('controller.quorum.election.backoff.max.ms') ?? 300,
    brokerHeartbeatIntervalMs: heartbeatMs ?? (isRelaxed ? 1_000 : 200),
    brokerSessionTimeoutMs: sessionMs ?? (isRelaxed ? 5_000 : 1_000),
    followsByGrpcJs: values.string('samsa.replication.transport') === 'grpc-js',
    replicaLagTimeMaxMs: values.number('replica.lag.time.max.ms'),
    replicaSelectorClass: values.string('replica.selector.class'),
    leaderReplicationThrottledRate: values.number('leader.replication.throttled.rate'),
    followerReplicationThrottledRate: values.number('follower.replication.throttled.rate'),
    replicaHighWatermarkCheckpointIntervalMs: values.number(
      'replica.high.watermark.checkpoint.interval.ms',
    ),
  }
}

function samsaFields(values: BrokerValues) {
  return {
    logDirReserveBytes: values.isSet('samsa.log.dir.reserve.bytes')
      ? values.number('samsa.log.dir.reserve.bytes')
      : null,
    gatewayLingerMs: values.number('samsa.gateway.linger.ms'),
    logRecoverySnapshotIntervalMs: values.number('samsa.log.recovery.snapshot.interval.ms'),
    logRecoverySnapshotBytesMin: values.number('samsa.log.recovery.snapshot.min.bytes'),
    logScrubBytesPerSecond: values.number('samsa.log.scrub.bytes.per.second'),
    auditEvents: new Set(values.list('samsa.audit.events')) as ReadonlySet<
      (typeof auditKinds)[number]
    >,
    auditTopicEnable: values.flag('samsa.audit.topic.enable'),
    logEncryption: {
      isOn: values.flag('samsa.log.encryption.enable'),
      keyFile: values.string('samsa.log.encryption.key.file'),
    },
    logLevel: values.string('samsa.log.level') ?? 'info',
  }
}
