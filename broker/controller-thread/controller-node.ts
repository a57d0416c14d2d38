// The controller of a node: its metadata log, its decisions, and the gRPC server for brokers and
// other controllers. Runs in its own thread, independent of the broker.

import type { MessagePort } from 'node:worker_threads'
import type { Logger } from '@samsa/base/logger'
import { withTimeout } from '@samsa/base/with-timeout'
import type { QuorumLeader } from '@samsa/controller/metadata-log'
import { PeriodicTask } from '@samsa/controller/periodic-task'
import { controllerLevels } from '@samsa/controller/quorum/peers'
import type { RaftMetadataLog } from '@samsa/controller/quorum/raft-metadata-log'
import { QuorumController } from '@samsa/controller/quorum-controller'
import { copyOf, type MetadataCopy } from '@samsa/controller/recovery/copy'
import { type QuorumIdentity, quorumReplaced, replaces } from '@samsa/controller/recovery/quorum-id'
import { ReplicaGrowth } from '@samsa/controller/replica-growth'
import { hasAllReplicas, hasLostReplicas } from '@samsa/controller/replication/replica-targets'
import { BrokerSessions } from '@samsa/controller/service/broker-sessions'
import {
  ControllerService,
  controllerServiceMethods,
} from '@samsa/controller/service/controller-service'
import { MetadataFeed } from '@samsa/controller/service/metadata-feed'
import { TappedLog } from '@samsa/controller/service/tapped-log'
import { defaultSessionOptions } from '@samsa/controller/sessions/events'
import type { Address } from '@samsa/proto/address'
import { Raft } from '@samsa/proto/grpc/gen/raft'
import { voterId } from '@samsa/raft/core/types'
import { probe } from '@samsa/raft/grpc/probe'
import { applyChanges, replaceOverrides } from '../config/alter.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import { coreReplicaTargets } from '../config/tables/internal-topics.ts'
import type { DirectoryLock } from '../disk/disk.ts'
import type { DirectoryLease } from '../disk/lease/directory-lease.ts'
import { lockAndLease, waitingForLease } from '../disk/lease/leased-disk.ts'
import { nodeDisk } from '../disk/node-disk.ts'
import { features } from '../features/table.ts'
import { controllerEndpoints } from '../node/endpoints.ts'
import { firstCredentials } from '../node/first-credentials.ts'
import { heapBytesMax } from '../node/heap-limit.ts'
import { metadataLogPath } from '../node/metadata-log-path.ts'
import type { OpenedKeys } from '../node/node-keys.ts'
import { ControllerAddresses } from '../peer/controller-addresses.ts'
import type { ControllerCaller } from '../peer/controller-caller.ts'
import { GrpcServer } from '../peer/grpc-server.ts'
import { serveMetadataCopy } from '../peer/metadata-copies.ts'
import { brokerCopyFile } from '../recovery/copy-file.ts'
import { EventLoopDelay } from '../runtime/event-loop-delay.ts'
import { collectAll } from '../runtime/garbage.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'
import { randomUuid } from '../runtime/uuid.ts'
import { firstMetadata } from './imported-quorum.ts'
import type { ControllerStatus } from './messages.ts'
import { OwnBroker } from './own-broker.ts'
import { makeQuorumLog } from './quorum-log.ts'
import { Registrar } from './registrar.ts'
import { queryQuorums, watchQuorums } from './rivals.ts'
import { Succession } from './succession.ts'
import { checkVoterMark } from './voter-mark.ts'

export interface ControllerNodeOptions {
  readonly config: BrokerConfig
  readonly clusterId: string | null
  readonly directoryId: string
  readonly incarnationId: string
  /** The port for calls of the broker in this process, if there is one. */
  readonly calls: MessagePort | null
  readonly keys: OpenedKeys
  readonly logger: Logger
  /** Learns of every refused certificate. */
  readonly onRefused: (host: string, reason: string) => void
  readonly onFault: (error: Error) => void
}

/** A probe without a response by then is inconclusive. */
const probeTimeoutMs = 250
/** How long to wait for another voter to take over at shutdown. */
const handOverMs = 1_000
/** Time for calls in progress to finish; then streams are ended. */
const closeGraceMs = 200
/** Interval of heartbeats to the brokers that follow the metadata. */
const feedTickMs = 250
/**
 * A standalone node (no other can join it) has no failover to be quick about, and each wake-up
 * costs 0.15 ms of CPU.
 */
const standaloneFeedTickMs = 500
const standaloneTicks = { restMs: 1_000, stallMs: 1_250 }
/** Delay before the garbage of the start is collected. */
const settledMs = 10_000
/** Interval of checks whether internal topics can have more replicas. */
const replicasCheckMs = 1_000

function later(delayMs: number, call: () => void): () => void {
  const timer = systemTimers.schedule(delayMs, call)
  return () => timer.cancel()
}

export class ControllerNode {
  readonly #options: ControllerNodeOptions
  readonly #log: RaftMetadataLog
  readonly #controller: QuorumController
  readonly #feed: MetadataFeed
  readonly #sessions: BrokerSessions
  readonly #server: GrpcServer
  readonly #ownBroker: OwnBroker | null
  /** Addresses of the other controllers. */
  readonly #addresses: ControllerAddresses
  readonly #rebalancer: PeriodicTask | null
  readonly #sweeper: PeriodicTask
  readonly #replicationIncreaser: PeriodicTask
  readonly #delay = new EventLoopDelay()
  readonly #succession: Succession
  readonly #closing = new AbortController()
  #isStarted = false
  #isReplaced = false
  #registrar: Registrar | null = null
  #leader: QuorumLeader = { leaderId: -1, epoch: -1 }
  #port = 0
  #damageCount = 0
  #stopTicks = () => {}
  #cancelCollection = () => {}
  #lock: DirectoryLock | null = null
  #lease: DirectoryLease | null = null

  constructor(options: ControllerNodeOptions) {
    const { config, directoryId, logger, onFault } = options
    this.#options = options
    this.#server = new GrpcServer(options.onRefused)
    const image = () => this.#controller.image()
    const ownAddress = () => this.#ownAddress()
    const onDamage = () => {
      this.#damageCount++
    }
    const credentials = options.keys.toControllers
    const isNode: GrpcServer['isNode'] = (call, nodeId) => this.#server.isNode(call, nodeId)
    const lease = () => this.#lease
    const shared = { config, directoryId, image, ownAddress, onDamage, onFault, logger, lease }
    const quorum = () => this.#quorum
    const onReplaced = (by: QuorumIdentity) => void this.#leaveFor(by).catch(options.onFault)
    this.#log = makeQuorumLog({ ...shared, credentials, isNode, quorum, onReplaced })
    this.#succession = new Succession(metadataLogPath(config), this.#log.id, logger)
    this.#controller = this.#makeController()
    this.#addresses = new ControllerAddresses({
      own: null,
      voters: config.staticVoters,
      bootstrap: [],
      credentials,
      clock: systemClock,
    })
    const leader = () => this.#leaderAndAddress()
    this.#feed = new MetadataFeed({ image, leader })
    const controller = this.#controller
    this.#sessions = new BrokerSessions({
      nodeId: config.nodeId,
      controller,
      session: {
        ...defaultSessionOptions,
        ...(config.isStandalone && standaloneTicks),
        sessionTimeoutMs: config.brokerSessionTimeoutMs,
      },
      clock: {
        nowMs: systemClock.monotonicMs,
        wallMs: systemClock.nowMs,
        after: later,
      },
      isRefused: async (address) => (await probe(address, probeTimeoutMs)) === 'refused',
      leader,
      quorum: this.#log,
      logger,
    })
    this.#rebalancer = config.autoLeaderRebalanceEnable ? this.#makeRebalancer() : null
    this.#sweeper = this.#makeSweeper()
    this.#replicationIncreaser = this.#createReplicationIncreaser()
    const [feed, sessions] = [this.#feed, this.#sessions]
    const onWitness = (nodeId: number) => this.#log.witnessed(nodeId)
    const parts = { controller, feed, sessions, leader, logger, isNode, onWitness }
    const service = new ControllerService(parts)
    this.#server.add(controllerServiceMethods, service.handlers())
    this.#server.add(Raft, this.#log.service)
    serveMetadataCopy(this.#server, async () => this.#copy())
    const { calls } = options
    this.#ownBroker = calls === null ? null : new OwnBroker(calls, service)
  }

  /** Resolves with the port, or 0, once the controller takes requests; its quorum forms later. */
  async listen(): Promise<number> {
    const path = metadataLogPath(this.#options.config)
    await nodeDisk.makeDirectory(path)
    // Two processes on one log would be one voter with two votes.
    const { logger, onFault } = this.#options
    const { lock, lease } = await lockAndLease(nodeDisk, path, {
      onWait: (directory, holder) => logger.warn({ directory, holder }, waitingForLease),
    })
    this.#lock = lock
    this.#lease = lease
    void lock.lost.then(onFault)
    await this.#succession.yieldProcessor(this.#options.directoryId, () => this.#queryQuorums())
    await this.#succession.open()
    await checkVoterMark(nodeDisk, { folder: path, directoryId: this.#options.directoryId })
    const { nodeId, logDirs, controllerListeners } = this.#options.config
    for (const directory of logDirs) {
      // The broker of this process would call too late. It reports an unreadable directory.
      const names = await nodeDisk.list(directory).catch((): string[] => [])
      if (names.includes(brokerCopyFile)) this.#log.witnessed(nodeId)
    }
    const [listener] = controllerListeners
    // The broker of this process needs no port.
    if (listener === undefined) return 0
    this.#port = await this.#server.start(listener, this.#options.keys.ofControllers)
    if (!this.#options.config.isOnlyController) this.#server.prepare()
    return this.#port
  }

  /** Resolves once the local metadata is read and the controller takes part in the quorum. */
  async start(): Promise<void> {
    const { config, directoryId, incarnationId, logger } = this.#options
    const { nodeId } = config
    this.#registrar = new Registrar({
      controller: this.#controller,
      registration: {
        nodeId,
        directoryId,
        incarnationId,
        endpoints: controllerEndpoints(config, this.#port),
        heapBytes: heapBytesMax(''),
      },
      leader: () => this.#leaderCaller(),
      timers: systemTimers,
      logger,
    })
    this.#scheduleTick()
    // A full collection pauses the thread for 50 to 80 ms: other nodes might think it has failed.
    if (config.isOnlyController) this.#cancelCollection = later(settledMs, collectAll)
    if (!(await this.#foundIfImported())) return
    if (this.#quorum.recoveredAtMs > 0) {
      await this.#leaveIfReplaced()
      if (this.#isReplaced) return
      watchQuorums(this.#closing.signal, async () => {
        if (this.#isActive) await this.#leaveIfReplaced().catch(this.#options.onFault)
      })
    }
    await this.#controller.start()
    this.#isStarted = true
    this.#lock?.settled()
    this.#registrar.check()
  }

  /** False if the node was closed meanwhile. */
  async #foundIfImported(): Promise<boolean> {
    const { config, keys, logger, onFault } = this.#options
    const { imported } = this.#succession
    if (imported === null) return true
    const { signal } = this.#closing
    const callOptions = { config, credentials: keys.toControllers, logger, signal }
    const first = await firstMetadata(imported, callOptions).catch((error: unknown) => {
      if (signal.aborted) return null
      throw error
    })
    if (first !== null && !signal.aborted) await this.#succession.found(first)
    this.#controller.subscribe(({ offset }) => {
      if (offset >= 0) this.#succession.forgetImport().catch(onFault)
    })
    return !signal.aborted
  }

  get #quorum(): QuorumIdentity {
    return this.#succession.quorum ?? this.#controller.image()
  }

  #queryQuorums(): Promise<QuorumIdentity[]> {
    const { config, keys } = this.#options
    return queryQuorums({ config, credentials: keys.toControllers, signal: this.#closing.signal })
  }

  async #leaveIfReplaced(): Promise<void> {
    const later = (await this.#queryQuorums()).find((other) => replaces(other, this.#quorum))
    if (later !== undefined) await this.#leaveFor(later)
  }

  async #leaveFor(quorum: QuorumIdentity): Promise<void> {
    if (this.#isReplaced || this.#closing.signal.aborted) return
    this.#isReplaced = true
    await this.#succession.leaveFor(quorum)
    const replaced = new Error('a recovered quorum has replaced that of this controller')
    this.#options.logger.warn(quorum, `${replaced.message}: the node starts again to join it`)
    this.#options.onFault(Object.assign(replaced, { code: quorumReplaced }))
  }

  #copy(): MetadataCopy {
    if (!this.#isStarted) throw new Error('the controller is starting')
    const { leaderId, epoch, voters } = this.#log.status()
    const header = {
      nodeId: this.#options.config.nodeId,
      epoch,
      voter: this.#log.isDamaged ? '' : this.#log.id,
      voters: voters.map(({ replicaId, directoryId }) => voterId(replicaId, directoryId)),
      hasLeader: leaderId >= 0,
    }
    return this.#succession.imported ?? copyOf(this.#controller.image(), header)
  }

  #scheduleTick(): void {
    const tickMs = this.#options.config.isStandalone ? standaloneFeedTickMs : feedTickMs
    const timer = systemTimers.schedule(tickMs, () => {
      this.#feed.tick()
      this.#scheduleTick()
    })
    this.#stopTicks = () => timer.cancel()
  }

  status(): ControllerStatus {
    const { leaderId, epoch, highWatermark, voters } = this.#log.status()
    const { max: eventLoopDelayMaxMs } = this.#delay.take()
    return {
      isActive: this.#isActive,
      leaderId,
      epoch,
      highWatermark,
      voterCount: voters.length,
      isLogEmpty: this.#isStarted && voters.length === 0,
      connectedBrokers: this.#sessions.counts().connected,
      followers: this.#feed.followerCount,
      sessionTimeoutMs: this.#sessions.sessionTimeoutMs,
      electionTimeoutMs: this.#log.electionTimeoutMs,
      slowBrokerFencings: this.#sessions.slowFencingCount,
      damageCount: this.#damageCount,
      eventLoopDelayMaxMs,
    }
  }

  /** Limited in time. Hands over the leadership before closing. */
  async close(): Promise<void> {
    this.#closing.abort()
    await this.#handOver()
    this.#registrar?.close()
    this.#rebalancer?.close()
    this.#sweeper.close()
    this.#replicationIncreaser.close()
    this.#stopTicks()
    this.#cancelCollection()
    this.#sessions.close()
    this.#ownBroker?.close()
    await this.#server.close(closeGraceMs)
    await this.#controller.close()
    this.#addresses.close()
    this.#options.keys.close()
    this.#delay.close()
    await this.#lock?.release()
  }

  #makeRebalancer(): PeriodicTask {
    const { config, logger } = this.#options
    return new PeriodicTask({
      round: async () => {
        const { elections: count, more } = await this.#controller.rebalanceLeaders()
        return { count, more }
      },
      intervalMs: config.leaderImbalanceCheckIntervalMs,
      after: later,
      onChanged: (partitions) =>
        logger.info({ partitions }, 'leadership went back to preferred replicas'),
      onError: (error) => logger.warn({ error }, 'leadership could not go back'),
    })
  }

  #makeSweeper(): PeriodicTask {
    const { config, logger } = this.#options
    return new PeriodicTask({
      round: async () => {
        const count = await this.#controller.removeExpiredTokens()
        return { count, more: count > 0 }
      },
      intervalMs: config.delegationTokens.checkIntervalMs,
      after: later,
      onChanged: (tokens) =>
        logger.info({ tokens }, 'delegation tokens that had ended are removed'),
      onError: (error) => logger.warn({ error }, 'ended delegation tokens could not be removed'),
    })
  }

  #createReplicationIncreaser(): PeriodicTask {
    const { config, logger } = this.#options
    const desired = () => {
      const image = this.#controller.image()
      return [
        ...coreReplicaTargets(config.values),
        ...features.flatMap((feature) => feature.replicaTargets?.(image) ?? []),
      ]
    }
    const rounds = new ReplicaGrowth({
      image: () => this.#controller.image(),
      hasAllReplicas: (image) => hasAllReplicas(image, desired()),
      hasLostReplicas: (before, after) => hasLostReplicas(before, after, desired()),
      grow: () => this.#controller.growInternalTopics(desired()),
    })
    return new PeriodicTask({
      round: () => rounds.round(),
      intervalMs: replicasCheckMs,
      after: later,
      onChanged: (partitions) =>
        logger.info({ partitions }, 'partitions of internal topics get more copies'),
      onError: (error) => logger.warn({ error }, 'internal topics could not get more copies'),
    })
  }

  get #isActive(): boolean {
    return this.#leader.leaderId === this.#options.config.nodeId
  }

  async #handOver(): Promise<void> {
    if (!this.#isActive || this.#log.status().voters.length < 2) return
    const handedOver = this.#log.transferLeadership(null).catch((error: unknown) => {
      this.#options.logger.info({ error }, 'the leadership of the quorum was not handed over')
    })
    await withTimeout(handedOver, handOverMs, systemTimers)
  }

  #leaderChanged(leader: QuorumLeader): void {
    this.#leader = leader
    const { leaderId, epoch } = leader
    this.#options.logger.info({ leaderId, epoch }, 'new quorum leader')
    this.#feed.leaderChanged()
    this.#sessions.leaderChanged(leader)
    this.#registrar?.check()
  }

  #ownAddress(): Address {
    const [{ host, port }] = controllerEndpoints(this.#options.config, this.#port)
    return { host, port }
  }

  #leaderAddress(): Address | null {
    const { leaderId } = this.#leader
    if (this.#isActive) return this.#ownAddress()
    return this.#addresses.of(leaderId, this.#controller.image())
  }

  #leaderAndAddress() {
    const { leaderId, epoch } = this.#leader
    const address = this.#leaderAddress()
    const { recoveredAtMs } = this.#quorum
    return { leaderId, epoch, recoveredAtMs, host: address?.host ?? '', port: address?.port ?? 0 }
  }

  #leaderCaller(): ControllerCaller | null {
    const address = this.#leaderAddress()
    return address === null ? null : this.#addresses.caller(address)
  }

  #makeController(): QuorumController {
    const { config, clusterId, logger, onFault } = this.#options
    return new QuorumController({
      nodeId: config.nodeId,
      clusterId,
      log: new TappedLog(this.#log, {
        onReplaced: () => this.#feed.replaced(),
        onCommitted: (batch) => this.#feed.committed(batch),
        onLeader: (leader) => this.#leaderChanged(leader),
      }),
      controllerLevels: () =>
        controllerLevels(this.#controller.image(), this.#log.status(), {
          nodeId: config.nodeId,
          credentials: this.#options.keys.toControllers,
        }),
      firstUsers: () => firstCredentials(config.firstUsers),
      newUuid: randomUuid,
      nowMs: systemClock.nowMs,
      configRules: {
        isInternalTopic: (name) => config.internalTopics.has(name),
        change: (...change) => applyChanges(config, ...change),
        replace: (...replacement) => replaceOverrides(config, ...replacement),
      },
      numPartitionsDefault: config.numPartitions,
      replicationFactorDefault: config.defaultReplicationFactor,
      topicDefaults: {
        minInsyncReplicas: config.minInsyncReplicas,
        uncleanLeaderElection: config.uncleanLeaderElectionEnable,
      },
      onFault,
      onSnapshotError: (error) => logger.error({ error }, 'no metadata snapshot was written'),
    })
  }
}
