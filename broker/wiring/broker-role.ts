// The broker of a node. Opens its logs, replicas, coordinators, sockets and controller session in
// the order in which they depend on each other, and passes metadata changes on to them.

import { endpointFields } from '@samsa/controller/endpoints'
import { supportedFeatures } from '@samsa/controller/features'
import {
  type Endpoint,
  type MetadataDelta,
  type MetadataImage,
  registeredDirectories,
} from '@samsa/controller/image'
import type { RegisterInit } from '@samsa/proto/grpc/gen/controller'
import type { Logger } from '@samsa/proto/logger'
import type { Audit } from '../access/audit/audit.ts'
import type { Authorizer } from '../access/authorization/authorizer.ts'
import { ClientQuotas } from '../access/quota/client-quotas.ts'
import { registerQuotaMetrics } from '../access/quota/metrics.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import { CurrentConfig } from '../config/current-config.ts'
import { registerGroupLag } from '../coordinator/group/group-lag.ts'
import { registerGroupMetrics } from '../coordinator/group/metrics.ts'
import { ProducerIds } from '../coordinator/producer-ids.ts'
import { nodeDisk } from '../disk/node-disk.ts'
import type { LogManager } from '../log/log-manager.ts'
import { registerLogMetrics } from '../log/metrics.ts'
import { registerNetworkMetrics } from '../network/metrics.ts'
import type { NetworkServer } from '../network/server.ts'
import { LookUps } from '../partition/io/look-up.ts'
import { registerPartitionMetrics } from '../partition/metrics.ts'
import { registerReplicaMetrics } from '../partition/replica/metrics.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import { LargeBatches } from '../partition/unpacking-thread/large-batches.ts'
import { BrokerClients } from '../peer/broker-clients.ts'
import { BrokerSession } from '../peer/broker-session.ts'
import { ClusterTime } from '../peer/cluster-time.ts'
import type { ControllerClient } from '../peer/controller-client.ts'
import { GrpcServer } from '../peer/grpc-server.ts'
import { isAlone } from '../peer/quorum-addresses.ts'
import { PublicServices } from '../protocols/grpc/public-services.ts'
import { FetchSessions } from '../protocols/kafka/fetch-sessions/fetch-sessions.ts'
import { registerFetchSessionMetrics } from '../protocols/kafka/fetch-sessions/metrics.ts'
import { handlers } from '../protocols/kafka/handlers/registry.ts'
import { advertised } from '../protocols/kafka/request/api-table.ts'
import type { Services } from '../protocols/kafka/services.ts'
import { ClientTelemetry } from '../protocols/kafka/telemetry/client-telemetry.ts'
import { TrafficMetrics } from '../protocols/shared/traffic-metrics.ts'
import type { HeldTopics } from '../queues/held/held-topics.ts'
import {
  registerShareCoordinatorMetrics,
  registerShareGroupMetrics,
} from '../queues/share-partition/metrics.ts'
import { collectAll } from '../runtime/garbage.ts'
import { registerMemoryMetrics } from '../runtime/memory-metrics.ts'
import { Patterns } from '../runtime/pattern-thread/patterns.ts'
import { registerProcessMetrics } from '../runtime/process-metrics.ts'
import type { MetricsRegistry } from '../runtime/prometheus.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'
import { NodeAudit } from './audit.ts'
import { makeClientServer } from './client-server.ts'
import type { ClusterLink } from './cluster-link.ts'
import { Coordinators } from './coordinators.ts'
import { makeDeadLetterTopics } from './dead-letter-topics.ts'
import { descriptorShares } from './descriptor-shares.ts'
import { makeEndOffsets, serveEndOffsets } from './end-offsets.ts'
import { brokerEndpoints } from './endpoints.ts'
import { holdRecords } from './held.ts'
import type { NodeIdentity } from './identity.ts'
import { openNodeLogs } from './logs.ts'
import type { OpenedKeys } from './node-keys.ts'
import { makeAppends, type OwnAppends } from './own-appends.ts'
import { Replication } from './replication.ts'
import {
  makeAuthorizer,
  makeDelegationTokens,
  makeLogIn,
  openListenerTls,
  type SecurityOptions,
} from './security.ts'
import {
  followShareVersion,
  makeSettleShares,
  makeSharePartitions,
  serveShareLeaders,
} from './share-partitions.ts'
import { type Traces, writeTraces } from './traces.ts'

/** Time for requests in progress to be answered when the node stops. */
const drainGraceMs = 2_000
/** How long a stopping broker waits for its leaderships to move to others. */
const controlledShutdownMs = 5_000
/** How long a broker without peers waits to report its shutdown to the controller. */
const leaveMs = 500
/** Short, because followers have already been told to disconnect. */
const grpcGraceMs = 100
/** Delay before the start's garbage is collected, which is skipped if a client is connected. */
const settledMs = 10_000

export interface BrokerRoleOptions {
  readonly file: BrokerConfig
  readonly identity: NodeIdentity
  readonly incarnationId: string
  readonly cluster: ClusterLink
  readonly keys: OpenedKeys
  readonly registry: MetricsRegistry
  readonly heapBytesMax: number
  readonly events: Logger
  readonly auditEvents: Logger
  readonly onLogLevel: (level: string) => void
  readonly onFault: (error: Error) => void
}

type NodeServices = Services & { readonly ownAppends: OwnAppends }

export interface OpenedPorts {
  /** The port of each client listener, by its name. */
  readonly ports: ReadonlyMap<string, number>
  readonly grpcPort: number | null
}

export class BrokerRole {
  readonly #options: BrokerRoleOptions
  readonly #file: BrokerConfig
  readonly #events: Logger
  readonly #client: ControllerClient
  readonly #config: CurrentConfig
  readonly #metrics: TrafficMetrics
  readonly #authorizer: Authorizer | null
  readonly #producerIds: ProducerIds
  readonly #brokers: BrokerClients
  readonly #coordinators: Coordinators
  readonly #audit: NodeAudit
  readonly #telemetry: ClientTelemetry
  readonly #quotas: ClientQuotas
  readonly #fetchSessions: FetchSessions
  readonly #largeBatches = new LargeBatches(systemTimers)
  readonly #patterns = new Patterns(systemTimers)
  readonly #time = new ClusterTime(systemClock)
  readonly #session: BrokerSession
  readonly #grpc = new GrpcServer()
  /** Functions that close what was opened, in the order of opening. */
  readonly #opened: (() => Promise<void>)[] = []
  #logs: LogManager | null = null
  #replication: Replication | null = null
  #held: HeldTopics | null = null
  #server: NetworkServer | null = null
  #endpoints: readonly Endpoint[] = []
  #closed = false
  /** Description of the current phase of the start or shutdown; null while the broker serves. */
  #phase: string | null = 'the logs are being opened'

  constructor(options: BrokerRoleOptions) {
    const { file, events, cluster, registry } = options
    this.#options = options
    this.#file = file
    this.#events = events
    this.#client = cluster.client
    this.#config = new CurrentConfig(file, () => this.#client.image())
    this.#metrics = new TrafficMetrics(registry, systemClock.monotonicMs)
    this.#authorizer = makeAuthorizer({ file, image: () => cluster.client.image() })
    this.#producerIds = new ProducerIds(file.nodeId, this.#client)
    this.#brokers = new BrokerClients(() => this.#client.image(), options.keys.toBrokers)
    this.#coordinators = new Coordinators({
      nodeId: file.nodeId,
      config: this.#config,
      image: () => this.#client.image(),
      replicas: () => this.#replicas(),
      authorizer: this.#authorizer,
      patterns: this.#patterns,
      producerIds: this.#producerIds,
      brokers: this.#brokers,
      heapBytesMax: options.heapBytesMax,
      events,
    })
    this.#audit = new NodeAudit({
      file,
      client: this.#client,
      brokers: this.#brokers,
      replicas: () => this.#replicas(),
      registry,
      events,
      auditEvents: options.auditEvents,
    })
    this.#telemetry = new ClientTelemetry({
      image: () => this.#client.image(),
      monotonicMs: systemClock.monotonicMs,
      bytesMax: () => this.#config.broker.telemetryMaxBytes,
    })
    this.#quotas = new ClientQuotas({
      clientWindows: file.quotaWindows,
      controllerWindows: file.controllerQuotaWindows,
    })
    this.#fetchSessions = new FetchSessions({
      slots: () => this.#config.broker.fetchSessionsMax,
      random: Math.random,
    })
    registerFetchSessionMetrics(registry, this.#fetchSessions)
    registerGroupMetrics(registry, this.#coordinators.groups)
    registerShareCoordinatorMetrics(registry, {
      groups: this.#coordinators.groups.led,
      states: this.#coordinators.shareState.coordinator.led,
    })
    registerQuotaMetrics(registry, this.#quotas, systemClock.monotonicMs)
    this.#session = new BrokerSession({
      addresses: cluster.addresses,
      follower: this.#client.follower,
      registration: () => this.#registration(),
      heartbeatMs: file.brokerHeartbeatIntervalMs,
      sessionTimeoutMs: file.brokerSessionTimeoutMs,
      clock: systemClock,
      time: this.#time,
      timers: systemTimers,
      events,
    })
  }

  /**
   * Resolves once the broker is unfenced and serves clients. Other nodes can connect before it
   * registers, clients only when it is unfenced: before that, its metadata would lack this broker
   * and current leaders.
   */
  async start(): Promise<OpenedPorts> {
    this.#refreshConfig()
    const descriptors = await descriptorShares(nodeDisk)
    const logs = await this.#openLogs(descriptors.logFiles)
    this.#phase = 'the partitions are being opened'
    const replication = this.#makeReplication(logs)
    const { replicas } = replication
    await this.#startReplicas(replication)
    await this.#own(() => this.#patterns.close())
    await this.#own(async () => this.#coordinators.close())
    await this.#own(async () => this.#brokers.close())
    await this.#own(() => this.#audit.close())
    await this.#own(() => this.#largeBatches.close())
    const services = this.#services(replicas)
    await this.#own(followShareVersion(this.#client, services.sharePartitions))
    const traces = this.#writeTraces(services)
    await this.#own(traces.close)
    await this.#own(this.#holdRecords(services, traces))
    const tls = await openListenerTls(this.#security())
    await this.#own(async () => {
      for (const listener of tls.values()) listener.close()
    })
    this.#coordinators.serve(services, this.#grpc)
    this.#audit.serve(this.#grpc)
    serveShareLeaders(services, this.#grpc)
    serveEndOffsets(services, this.#grpc)
    const grpcPort = await this.#openGrpc(services)
    await this.#own(async () => replication.closeService())
    await this.#own(() => this.#leave())
    const server = makeClientServer({
      config: this.#file,
      tls,
      services,
      metrics: this.#metrics,
      events: this.#events,
      descriptors,
      logFiles: logs.openFiles,
    })
    this.#server = server
    await this.#own(() => server.close(drainGraceMs))
    this.#registerMetrics(services, server)
    const ports = await server.ports()
    this.#endpoints = brokerEndpoints(this.#file, ports, grpcPort)
    this.#phase = null
    this.#session.start()
    await this.#session.unfenced()
    await server.open()
    await this.#tidyUpAfterStart(server)
    return { ports, grpcPort }
  }

  #registerMetrics(services: Services, server: NetworkServer): void {
    const { registry } = this.#options
    const { replicas, groups, transactions } = services
    registerNetworkMetrics(registry, server)
    registerLogMetrics(registry, replicas.logs)
    registerPartitionMetrics(registry, replicas)
    registerReplicaMetrics(registry, replicas)
    registerProcessMetrics(registry)
    registerMemoryMetrics(registry, {
      ...groups.memory,
      transactional_ids: transactions.memory,
      producers: replicas.logs.producerMemory,
    })
    registerShareGroupMetrics(registry, services.sharePartitions, systemClock.monotonicMs)
    registerGroupLag(registry, {
      committed: () => groups.committed(),
      image: () => this.#client.image(),
      endOffsets: services.endOffsets,
      timers: systemTimers,
    })
  }

  /** Collects the garbage of the start, which V8 would keep while the node is idle. */
  async #tidyUpAfterStart(server: NetworkServer): Promise<void> {
    const timer = systemTimers.schedule(settledMs, () => {
      if (server.connectionCount === 0) collectAll()
    })
    await this.#own(async () => timer.cancel())
  }

  /** The reason why the broker is not ready to serve all its partitions; null if it is. */
  notReady(): string | null {
    if (this.#phase !== null) return this.#phase
    const notServing = this.#session.notServing()
    if (notServing !== null) return notServing
    if (this.#server?.isOpen !== true) return 'the listeners are being opened'
    if (this.#replication?.replicas.isCutOff === true) return 'the broker has lost the controllers'
    let offline = 0
    for (const partition of this.#replication?.replicas.all() ?? []) {
      if (!partition.online) offline++
    }
    return offline === 0 ? null : `${offline} partitions are offline`
  }

  get audit(): Audit {
    return this.#audit.audit
  }

  /** Metrics pushed by clients, as Prometheus text. */
  telemetryText(): string {
    return this.#telemetry.text()
  }

  async #openLogs(openFilesMax: number): Promise<LogManager> {
    const { clusterId } = this.#client.image()
    const [file, current, events] = [this.#file, this.#config, this.#events]
    const clock = { ...systemClock, latestMs: () => this.#time.latestMs() }
    const limits = { heapBytesMax: this.#options.heapBytesMax, openFilesMax }
    const logs = await openNodeLogs({ file, current, clusterId, clock, ...limits, events })
    await this.#own(() => logs.close({ brokerEpoch: this.#session.epoch }))
    this.#logs = logs
    logs.onDirectoryFailure((directoryId, error) => {
      events.error({ directoryId, error }, 'a log directory failed and is offline')
      if (logs.onlineDirectoryIds.length === 0) this.#options.onFault(error)
      else this.#session.update()
    })
    return logs
  }

  #makeReplication(logs: LogManager): Replication {
    const replication = new Replication({
      nodeId: this.#file.nodeId,
      logs,
      config: this.#config,
      image: () => this.#client.image(),
      brokerEpoch: () => this.#session.epoch,
      isRegistered: () => {
        const registered = this.#client.image().brokers.get(this.#file.nodeId)
        return registered?.incarnationId === this.#options.incarnationId
      },
      alterPartition: (request) => this.#client.alterPartition(request),
      assignDirectories: (request) => this.#client.assignDirectories(request),
      inContact: () => this.#inContact(),
      leadership: this.#coordinators,
      grpc: this.#grpc,
      secure: this.#options.keys.secureToBroker,
      events: this.#events,
    })
    this.#replication = replication
    return replication
  }

  /** Whether the controller counts this broker as alive. Always true for a cluster's only broker. */
  #inContact(): boolean {
    return this.#client.image().brokers.size <= 1 || !this.#session.isFencedFromCluster()
  }

  /** Subscribes before it waits for the replicas, so that no change of the metadata is missed. */
  async #startReplicas(replication: Replication): Promise<void> {
    this.#refreshConfig()
    this.#coordinators.start(this.#client.image())
    this.#quotas.update(this.#client.image().clientQuotas, systemClock.monotonicMs())
    const started = replication.replicas.start(this.#client.image())
    const unsubscribe = this.#client.subscribe((image, delta) => this.#onMetadata(image, delta))
    await this.#own(async () => {
      unsubscribe()
      await replication.close()
    })
    await started
  }

  #replicas(): ReplicaManager {
    if (this.#replication === null) throw new Error('the replicas are not there yet')
    return this.#replication.replicas
  }

  #onMetadata(image: MetadataImage, delta: MetadataDelta): void {
    this.#refreshConfig()
    this.#coordinators.onMetadata(image, delta)
    if (delta.quotasChanged) this.#quotas.update(image.clientQuotas, systemClock.monotonicMs())
    this.#replication?.onMetadata(image, delta)
    const changed = [...delta.changedConfigs].flatMap((key) => {
      const [type, name] = [key.slice(0, key.indexOf(':')), key.slice(key.indexOf(':') + 1)]
      return type === 'topic' && image.topicsByName.has(name) ? [name] : []
    })
    if (changed.length > 0) this.#configureLogs(changed)
    if (delta.deletedTopics.length === 0) return
    for (const { name } of delta.deletedTopics) {
      this.#config.forget(name)
      this.#metrics.onTopicDeleted(name)
    }
    this.#coordinators.onTopicsDeleted(delta)
  }

  /** Applies changed broker configs, also to the logs of all topics. */
  #refreshConfig(): void {
    const { changed, warnings } = this.#config.refresh()
    for (const warning of warnings) this.#events.warn({ warning }, 'a dynamic config was ignored')
    if (!changed) return
    this.#options.onLogLevel(this.#config.broker.logLevel)
    this.#configureLogs([...this.#client.image().topicsByName.keys()])
  }

  #configureLogs(topics: readonly string[]): void {
    this.#logs?.updateConfigs(new Map(topics.map((name) => [name, this.#config.topic(name)])))
  }

  #services(replicas: ReplicaManager): NodeServices {
    const { nodeId } = this.#file
    const delegationTokens = makeDelegationTokens(this.#security())
    const { audit } = this.#audit
    const { groups, transactions, shareState } = this.#coordinators
    const { persister } = shareState
    const image = () => this.#client.image()
    const lookUps = new LookUps(this.#largeBatches)
    const appends = makeAppends({
      nodeId,
      image,
      replicas,
      brokers: this.#brokers,
      grpc: this.#grpc,
      largeBatches: this.#largeBatches,
      metrics: this.#metrics,
    })
    const sharePartitions = makeSharePartitions(this.#config, {
      image,
      replicas,
      lookUps,
      persister,
      deadLetters: makeDeadLetterTopics({
        config: this.#config,
        image,
        controller: this.#client,
        append: appends.ownAppends.append,
        events: this.#events,
      }),
      events: this.#events,
    })
    return {
      nodeId,
      config: () => this.#config.broker,
      topicConfig: (topic) => this.#config.topic(topic),
      metadata: image,
      controller: this.#client,
      replicas,
      ...appends,
      lookUps,
      endOffsets: makeEndOffsets({ nodeId, brokers: this.#brokers, replicas, lookUps }),
      matchPattern: this.#patterns.match,
      groups,
      audit,
      authorizer: () => this.#authorizer,
      delegationTokens,
      logIn: makeLogIn(this.#security(), delegationTokens, audit),
      transactions: transactions.coordinator,
      transactionJoins: transactions.joins,
      shareCoordinator: shareState.coordinator,
      sharePersister: persister,
      producerIds: this.#producerIds,
      fetchSessions: this.#fetchSessions,
      sharePartitions,
      settleShares: makeSettleShares({ nodeId, brokers: this.#brokers, image, sharePartitions }),
      held: () => this.#held,
      quotas: this.#quotas,
      clock: systemClock,
      timers: systemTimers,
      metrics: this.#metrics,
      telemetry: this.#telemetry,
      advertisedApis: advertised(handlers),
      supportedFeatures,
    }
  }

  /** Starts the delivery of delayed records; returns the function that stops it. */
  #holdRecords(services: NodeServices, traces: Traces): () => Promise<void> {
    const { held, close } = holdRecords(services, {
      client: this.#client,
      time: this.#time,
      registry: this.#options.registry,
      events: this.#events,
      tellTrace: traces.tell,
    })
    this.#held = held
    return close
  }

  #writeTraces(services: NodeServices): Traces {
    return writeTraces(services, {
      file: this.#file,
      client: this.#client,
      registry: this.#options.registry,
      events: this.#events,
    })
  }

  #security(): SecurityOptions {
    return {
      file: this.#file,
      current: () => this.#config.broker,
      image: () => this.#client.image(),
      events: this.#events,
    }
  }

  async #openGrpc(services: Services): Promise<number | null> {
    const { grpcListener } = this.#file
    if (grpcListener === null) return null
    const storage = new PublicServices({
      services,
      credentials: this.#options.keys.toBrokers,
      isReady: () => this.notReady() === null,
      onFault: (error) => this.#events.error({ error }, 'a gRPC call failed unexpectedly'),
    })
    storage.addTo(this.#grpc)
    const port = await this.#grpc.start(grpcListener, this.#options.keys.ofBrokers)
    await this.#own(() => this.#grpc.close(grpcGraceMs))
    if (!isAlone(this.#file)) this.#grpc.prepare()
    await this.#own(async () => storage.close())
    return port
  }

  #registration(): RegisterInit {
    const { nodeId, brokerRack } = this.#file
    return {
      clusterId: this.#client.image().clusterId,
      brokerId: nodeId,
      incarnationId: this.#options.incarnationId,
      endpoints: this.#endpoints.map(endpointFields),
      rack: brokerRack,
      logDirs: registeredDirectories({
        onlineIds: this.#logs?.onlineDirectoryIds ?? [],
        configuredCount: this.#file.logDirs.length,
        incarnationId: this.#options.incarnationId,
      }),
      features: supportedFeatures,
      previousBrokerEpoch: this.#options.identity.previousBrokerEpoch,
    }
  }

  /**
   * Moves leaderships first, while clients are still answered and can learn the new leaders here.
   * Then closes everything in reverse order; the broker leaves the cluster after its last response.
   * Bounded in time.
   */
  async close(): Promise<void> {
    this.#closed = true
    if (this.#hasPeers()) await this.#session.shutDown(controlledShutdownMs)
    this.#phase = 'the node is stopping'
    for (const close of this.#opened.splice(0).toReversed()) {
      try {
        await close()
      } catch (error) {
        this.#events.error({ error }, 'a part of the broker did not close cleanly')
      }
    }
  }

  /** Reports the shutdown, so that the controller need not probe this broker. */
  async #leave(): Promise<void> {
    if (!this.#hasPeers()) await this.#session.shutDown(leaveMs)
    await this.#session.close()
  }

  /** Registers a function to call at close; calls it at once if the broker was closed meanwhile. */
  async #own(close: () => Promise<void>): Promise<void> {
    if (!this.#closed) {
      this.#opened.push(close)
      return
    }
    await close()
    throw new Error('the broker was closed while it started')
  }

  /** Whether there is another unfenced broker. */
  #hasPeers(): boolean {
    const { nodeId } = this.#file
    return [...this.#client.image().brokers.values()].some(({ id, fenced }) => {
      return id !== nodeId && !fenced
    })
  }
}
