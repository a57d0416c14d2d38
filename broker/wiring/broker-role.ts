// The broker of a node: opens its parts in the order in which they depend on each other, keeps its
// session with the controller, and closes them in reverse.

import { endpointFields } from '@samsa/controller/endpoints'
import { registeredFeatures } from '@samsa/controller/features'
import { type Endpoint, registeredDirectories } from '@samsa/controller/image'
import type { RegisterInit } from '@samsa/proto/grpc/gen/controller'
import { nodeOf } from '@samsa/proto/node-brokers'
import { nodeDisk } from '../disk/node-disk.ts'
import { features } from '../features/table.ts'
import type { LogManager } from '../log/log-manager.ts'
import type { NetworkServer } from '../network/server.ts'
import { descriptorLimits } from '../node/descriptor-limits.ts'
import { brokerEndpoints } from '../node/endpoints.ts'
import type { NodeIdentity } from '../node/identity.ts'
import { openNodeLogs } from '../node/logs.ts'
import { type ClosedTopics, closedTopicsOf } from '../partition/replica/closed-topics.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import { BrokerSession } from '../peer/broker-session.ts'
import { untilGroupsHandedOver } from '../peer/misplaced-groups.ts'
import { watchBacklogs } from '../queues/backlog/backlog-checks.ts'
import type { HeldTopics } from '../queues/held/held-topics.ts'
import { expireInBackground } from '../queues/share-groups/expiry.ts'
import { collectAll } from '../runtime/garbage.ts'
import { thisProcess, trimAfterBursts } from '../runtime/memory-trimmer.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'
import { makeClientServer } from './client-server.ts'
import { nodeDescription } from './describe-node.ts'
import { Features } from './features.ts'
import { grpcPortsOf, openGrpc } from './grpc.ts'
import { holdRecords } from './held.ts'
import { MetadataChanges } from './metadata-changes.ts'
import { keepMetadataCopies, serveCurrentCopy } from './metadata-copy.ts'
import { registerBrokerMetrics } from './metrics.ts'
import { Opened } from './opened.ts'
import { type BrokerParts, makeParts, type PartsOptions } from './parts.ts'
import { Replication } from './replication.ts'
import { openListenerTls } from './security.ts'
import { makeServices, type NodeServices } from './services.ts'
import { followMetadata } from './share-partitions.ts'
import { keepSidePorts } from './side-ports.ts'
import { writeTraces } from './traces.ts'
import { raiseLevels, refuseOlderBrokers } from './upgrade.ts'

/** Time for requests in progress to be answered when the node stops. */
const drainGraceMs = 2_000
/** How long a stopping broker waits for its leaderships to move to others. */
const controlledShutdownMs = 5_000
/** How long a broker without peers waits to report its shutdown to the controller. */
const leaveMs = 500
/** Delay before the start's garbage is collected, which is skipped if a client is connected. */
const settledMs = 10_000
const namedTopicsMax = 20

type ReplicaCounts = ClosedTopics['replicaCounts']

export interface BrokerRoleOptions extends PartsOptions {
  readonly identity: NodeIdentity
  readonly onLogLevel: (level: string) => void
  readonly onFault: (error: Error) => void
}

export interface OpenedPorts {
  /** The port of each client listener, by its name. */
  readonly ports: ReadonlyMap<string, number>
  readonly grpcPort: number | null
  readonly restoreReport: readonly string[]
}

export class BrokerRole {
  readonly #options: BrokerRoleOptions
  readonly #parts: BrokerParts
  readonly #changes: MetadataChanges
  readonly #session: BrokerSession
  readonly #opened: Opened
  readonly #features: Features
  #logs: LogManager | null = null
  #replication: Replication | null = null
  #held: HeldTopics | null = null
  #services: NodeServices | null = null
  #server: NetworkServer | null = null
  #tls: Awaited<ReturnType<typeof openListenerTls>> = new Map()
  #endpoints: readonly Endpoint[] = []
  #grpcPorts: ReturnType<typeof grpcPortsOf> = []
  /** Description of the current phase of the start or shutdown; null while the broker serves. */
  #phase: string | null = 'the logs are being opened'

  constructor(options: BrokerRoleOptions) {
    const { staticConfig, logger, cluster } = options
    this.#options = options
    this.#parts = makeParts(options, () => this.#replicas())
    this.#changes = new MetadataChanges(this.#parts, options.onLogLevel)
    this.#opened = new Opened('broker', logger)
    this.#session = new BrokerSession({
      addresses: cluster.addresses,
      follower: this.#parts.client.follower,
      registration: () => this.#registration(),
      heartbeatMs: staticConfig.brokerHeartbeatIntervalMs,
      sessionTimeoutMs: staticConfig.brokerSessionTimeoutMs,
      clock: systemClock,
      time: this.#parts.time,
      timers: this.#parts.promptTimers,
      logger,
    })
    this.#features = this.#makeFeatures()
  }

  #makeFeatures(): Features {
    const { config, image, client, time, ...parts } = this.#parts
    const services = () => {
      if (this.#services === null) throw new Error('the services are not there yet')
      return this.#services
    }
    return new Features({
      ...parts,
      config: () => config.broker,
      topicConfig: (topic) => config.topic(topic),
      metadata: image,
      controller: client,
      brokerEpoch: () => this.#session.epoch,
      isRegistered: () => this.#isRegistered(),
      reachedMs: () => time.reachedMs(),
      onFault: this.#options.onFault,
      replicas: () => this.#replicas(),
      services,
      loadGateway: () => services().gateway.load(),
    })
  }

  /**
   * Resolves once the broker is unfenced and serves clients. Other nodes can connect before it
   * registers, clients only when it is unfenced: before that, its metadata would lack this broker
   * and current leaders.
   */
  async start(): Promise<OpenedPorts> {
    const [parts, opened] = [this.#parts, this.#opened]
    const { staticConfig, logger } = parts
    const cluster = { controller: parts.client, metadata: parts.image, timers: systemTimers }
    await refuseOlderBrokers(cluster, staticConfig)
    this.#changes.refreshConfig()
    await this.#features.create(features, opened)
    const descriptors = await descriptorLimits(nodeDisk)
    const closedTopics = this.#chooseClosedTopics()
    const logs = await this.#openLogs(descriptors.logFiles, closedTopics)
    this.#phase = 'the partitions are being opened'
    const replication = await this.#startReplication(logs, closedTopics)
    const { patterns, coordinators, brokers, auditTopic, largeBatches } = parts
    for (const part of [patterns, coordinators, brokers, auditTopic, largeBatches]) {
      await opened.add(() => part.close())
    }
    const services = makeServices(parts, {
      replicas: replication.replicas,
      held: () => this.#held,
      features: this.#features,
      describe: () => nodeDescription(this.#tls, this.#options.keys),
      grpcPorts: () => this.#grpcPorts,
    })
    this.#services = services
    await opened.add(() => services.readCache.clear())
    await this.#startQueues(services)
    const tls = await openListenerTls(parts.security)
    this.#tls = tls
    await opened.add(() => {
      for (const listener of tls.values()) listener.close()
    })
    serveCurrentCopy(parts, logs)
    coordinators.serve(services)
    const isReady = () => this.notReady() === null
    const ofFeatures = this.#features.services.flatMap((one) => one.grpcService?.() ?? [])
    const { keys } = this.#options
    const grpc = await openGrpc(parts, { services, ofFeatures, keys, opened, isReady })
    const grpcPort = grpc.nodePort
    await opened.add(() => replication.closeService())
    await opened.add(() => this.#leave())
    for (const part of [services.gateway, ...this.#features.services]) {
      await opened.add(() => part.close?.())
    }
    const server = makeClientServer({
      config: staticConfig,
      tls,
      services,
      protocolServers: new Map([...grpc.protocolServers, ...this.#features.protocolServers()]),
      metrics: parts.traffic,
      logger,
      descriptors,
      logFiles: logs.openFiles,
    })
    this.#server = server
    await opened.add(() => server.close(drainGraceMs))
    await opened.add(() => services.sharePartitions.beginStopping())
    registerBrokerMetrics(parts, services, server)
    const ports = await server.ports()
    this.#endpoints = brokerEndpoints(staticConfig, ports, grpcPort)
    this.#grpcPorts = grpcPortsOf(staticConfig, ports, this.#endpoints)
    this.#phase = null
    this.#session.start()
    await this.#session.unfenced()
    await raiseLevels(parts.client, staticConfig, logger)
    // No client may see a cluster that is half restored.
    const restoreReport = (await this.#features.remoteStorage?.restore()) ?? []
    await untilGroupsHandedOver(parts, coordinators, { clock: systemClock, timers: systemTimers })
    for (const service of this.#features.services) await service.start?.()
    await server.open()
    const sidePorts = this.#features.sidePorts(server.listeners, ports)
    await opened.add(await keepSidePorts(parts, server, sidePorts))
    await opened.add(keepMetadataCopies(parts, logs))
    await this.#collectStartupGarbage(server)
    const trimmed = thisProcess()
    if (trimmed !== null) await opened.add(trimAfterBursts(trimmed, systemTimers))
    return { ports, grpcPort, restoreReport }
  }

  #isRegistered(): boolean {
    const { image, nodeId } = this.#parts
    return image().brokers.get(nodeId)?.incarnationId === this.#options.incarnationId
  }

  /** Collects the garbage of the start, which V8 would keep while the node is idle. */
  async #collectStartupGarbage(server: NetworkServer): Promise<void> {
    const timer = systemTimers.schedule(settledMs, () => {
      if (server.connectionCount === 0) collectAll()
    })
    await this.#opened.add(() => timer.cancel())
  }

  /** The reason why the broker is not ready to serve all its partitions; null if it is. */
  notReady(): string | null {
    if (this.#phase !== null) return this.#phase
    const notServing = this.#features.notReady() ?? this.#session.notServing()
    if (notServing !== null) return notServing
    if (this.#server?.isOpen !== true) return 'the listeners are being opened'
    if (this.#replication?.replicas.isCutOff === true) return 'the broker has lost the controllers'
    let offline = 0
    for (const partition of this.#replication?.replicas.all() ?? []) {
      // One that is still being created keeps no client from the other topics.
      const isOpening = partition.log === null && partition.openError === null
      if (!partition.online && !isOpening) offline++
    }
    return offline === 0 ? null : `${offline} partitions are offline`
  }

  certificatesText(): string {
    return [...this.#tls].map(([name, { fingerprint }]) => `${name} ${fingerprint}\n`).join('')
  }

  /** Metrics pushed by clients, as Prometheus text. */
  telemetryText(): string {
    return this.#parts.telemetry.text()
  }

  /** The broker counts as ready without them: otherwise no client could reach it to delete any. */
  #chooseClosedTopics(): ReplicaCounts {
    const { nodeId: id, image, staticConfig, logger } = this.#parts
    const broker = { id, heapBytes: this.#options.heapBytesMax }
    const closed = closedTopicsOf(image(), broker, (name) => staticConfig.internalTopics.has(name))
    if (closed === null) return new Map()
    const { replicaCounts, remedy } = closed
    const ids = [...replicaCounts.keys()].slice(-namedTopicsMax)
    const largest = ids.map((topicId) => image().topicsById.get(topicId)?.name)
    const fix = `delete topics, or ${remedy}; then start the node again`
    logger.error(
      { topicCount: replicaCounts.size, largest, fix },
      'the partitions do not fit into memory: the largest topics are offline, their files are kept',
    )
    return replicaCounts
  }

  async #openLogs(openFilesMax: number, closedTopics: ReplicaCounts): Promise<LogManager> {
    const image = () => this.#parts.image()
    const { staticConfig, config: current, logger } = this.#parts
    const clock = { ...systemClock, latestMs: () => this.#parts.time.latestMs() }
    const staysClosed = (topicId: string) => closedTopics.has(topicId)
    const limits = { heapBytesMax: this.#options.heapBytesMax, openFilesMax, staysClosed }
    const logs = await openNodeLogs({ staticConfig, current, image, clock, ...limits, logger })
    await this.#opened.add(() => logs.close({ brokerEpoch: this.#session.epoch }))
    this.#logs = logs
    logs.onDirectoryFailure((directoryId, error) => {
      logger.error({ directoryId, error }, 'a log directory failed and is offline')
      if (logs.onlineDirectoryIds.length === 0) this.#options.onFault(error)
      else this.#session.update()
    })
    return logs
  }

  async #startReplication(logs: LogManager, closedTopics: ReplicaCounts): Promise<Replication> {
    const { nodeId, config, image, client, coordinators, grpc, logger } = this.#parts
    const replication = new Replication({
      nodeId,
      logs,
      closedTopics,
      config,
      image,
      brokerEpoch: () => this.#session.epoch,
      isRegistered: () => this.#isRegistered(),
      tiering: this.#features.remoteStorage?.partitions,
      alterPartition: (request) => client.alterPartition(request),
      assignDirectories: (request) => client.assignDirectories(request),
      raiseLeaderEpoch: (request) => client.raiseLeaderEpoch(request),
      inContact: () => this.#inContact(),
      untilSure: () => (this.#inContact() ? null : this.#session.untilSure()),
      timers: this.#parts.timers,
      leadership: coordinators,
      failovers: this.#parts.failovers,
      grpc,
      secure: this.#options.keys.secureToBroker,
      credentials: this.#options.keys.toBrokers,
      logger,
    })
    this.#replication = replication
    const { started, stop } = this.#changes.follow(replication)
    await this.#opened.add(() => {
      stop()
      return replication.close()
    })
    await started
    return replication
  }

  /** Whether the controller counts this broker as alive. Always true for a cluster's only broker. */
  #inContact(): boolean {
    return this.#parts.image().brokers.size <= 1 || !this.#session.isFencedFromCluster()
  }

  #replicas(): ReplicaManager {
    if (this.#replication === null) throw new Error('the replicas are not there yet')
    return this.#replication.replicas
  }

  async #startQueues(services: NodeServices): Promise<void> {
    await this.#opened.add(followMetadata(this.#parts.client, services.sharePartitions))
    const { remoteStorage: tiering, neededFrom } = this.#features
    await this.#opened.add(watchBacklogs({ ...services, tiering, neededFrom }, this.#parts.logger))
    await this.#opened.add(expireInBackground(services, this.#parts))
    const traces = writeTraces(services, this.#parts)
    await this.#opened.add(traces.close)
    const { held, close } = holdRecords(services, { ...this.#parts, traceSink: traces.emit })
    this.#held = held
    await this.#opened.add(close)
  }

  #registration(): RegisterInit {
    const { staticConfig } = this.#parts
    const { nodeId, brokerRack, machine, parentNodeId, brokerCount } = staticConfig
    return {
      clusterId: this.#parts.image().clusterId,
      foundedAtMs: this.#parts.image().foundedAtMs,
      brokerId: nodeId,
      incarnationId: this.#options.incarnationId,
      endpoints: this.#endpoints.map(endpointFields),
      rack: brokerRack,
      machine,
      heapBytes: this.#options.heapBytesMax,
      ...(parentNodeId === null ? { brokerCount } : { parentNodeId }),
      logDefaults: [
        { name: 'retention.ms', value: String(staticConfig.logRetentionMs) },
        { name: 'retention.bytes', value: String(staticConfig.logRetentionBytes) },
        { name: 'cleanup.policy', value: staticConfig.logCleanupPolicy.join() },
      ],
      logDirs: registeredDirectories({
        onlineIds: this.#logs?.onlineDirectoryIds ?? [],
        configuredCount: staticConfig.logDirs.length,
        incarnationId: this.#options.incarnationId,
      }),
      features: registeredFeatures,
      previousBrokerEpoch: this.#options.identity.previousBrokerEpoch,
    }
  }

  /**
   * Moves leaderships first, while clients are still answered and can learn the new leaders here.
   * Then closes everything in reverse order; the broker leaves the cluster after its last response.
   * Bounded in time.
   */
  async close(): Promise<void> {
    this.#opened.seal()
    for (const service of this.#features.services) await service.drain?.()
    if (this.#hasPeers()) await this.#session.shutDown(controlledShutdownMs)
    this.#phase = 'the node is stopping'
    await this.#opened.close()
  }

  /** Reports the shutdown, so that the controller need not probe this broker. */
  async #leave(): Promise<void> {
    if (!this.#hasPeers()) await this.#session.shutDown(leaveMs)
    await this.#session.close()
  }

  /** Whether another node has an unfenced broker, which could take over partitions. */
  #hasPeers(): boolean {
    const { nodeId, parentNodeId } = this.#parts.staticConfig
    return [...this.#parts.image().brokers.values()].some(
      (broker) => !broker.fenced && nodeOf(broker) !== (parentNodeId ?? nodeId),
    )
  }
}
