// The partition replicas on this node. Owns their table and keeps it equal to the metadata image:
// opens logs, releases those without a replica (log-actions.ts), and passes each partition its
// role. Decides neither placement nor leadership, and leaves damaged logs to repairs.ts.

import type { Logger } from '@samsa/base/logger'
import {
  type BrokerId,
  isMirrored,
  isReservedDirectory,
  type MetadataDelta,
  type MetadataImage,
  type PartitionImage,
  type TopicId,
  type TopicImage,
} from '@samsa/controller/image'
import type { AlterPartition, AlterPartitionResult } from '@samsa/controller/requests'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { nodeCount } from '@samsa/proto/node-brokers'
import type { LogConfig } from '../../log/log-config.ts'
import type { LogActionOf, LogManager } from '../../log/log-manager.ts'
import type { Clock, Timers } from '../../runtime/clock.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { CommitTimeouts } from './commit-waits.ts'
import { IsrChanges } from './isr-changes.ts'
import { IsrReport } from './isr-report.ts'
import { logActionsIn } from './log-actions.ts'
import { Partition } from './partition.ts'
import type { PartitionContext } from './partition-context.ts'
import type { PeerLinks } from './peer-link.ts'
import { Repairs } from './repairs.ts'
import { ReplicaMetrics } from './replica-metrics.ts'

export interface LeadershipListener {
  /** The partition's log is open, and its leadership has started. */
  onElected(partition: Partition): void
  onResigned(partition: Partition): void
}

export interface ReplicaManagerOptions {
  readonly nodeId: BrokerId
  readonly logs: LogManager
  readonly topicConfig: (topic: string) => LogConfig & { readonly minInsyncReplicas: number }
  /** replica.lag.time.max.ms */
  readonly lagTimeMaxMs: () => number
  readonly image: () => MetadataImage
  /** Epoch of this process's registration; -1 before it. */
  readonly brokerEpoch: () => number
  /**
   * Whether the metadata contains this process's registration. Earlier metadata describes the
   * process before the restart, whose log may have been longer, so roles start only afterwards.
   */
  readonly isRegistered: () => boolean
  readonly alterPartition: (request: AlterPartition) => Promise<AlterPartitionResult[]>
  /** Topics that get no replica until the next start (closed-topics.ts), with their counts. */
  readonly closedTopics?: ReadonlyMap<TopicId, number> | undefined
  readonly links: PeerLinks
  readonly leadership: LeadershipListener
  readonly tiering?: PartitionContext['tiering']
  readonly raiseEpoch?: PartitionContext['raiseEpoch']
  /**
   * Whether the controller still counts this broker as alive, as far as it can know. If not, its
   * partitions may have new leaders.
   */
  readonly inContact: () => boolean
  /** See `ReplicaManager.untilSure`. */
  readonly untilSure?: (() => Promise<void> | null) | undefined
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
}

/** Whether this replica is in the ISR, eligible to lead, or last known to have been. */
function isInSyncOrEligible({ isr, elr, lastKnownElr }: PartitionImage, nodeId: BrokerId): boolean {
  return isr.includes(nodeId) || elr.includes(nodeId) || lastKnownElr.includes(nodeId)
}

/**
 * How long a follower may take to acknowledge and still count as following: the default
 * broker.session.timeout.ms of a cluster.
 */
const followerTimeoutMs = 1000

/** How often ISRs are checked for lagging members, and refused changes are repeated. */
const isrTickMs = 500

export class ReplicaManager {
  readonly logs: LogManager
  readonly metrics = new ReplicaMetrics()
  readonly #options: ReplicaManagerOptions
  readonly #context: PartitionContext
  readonly #timeouts: CommitTimeouts
  readonly #repairs: Repairs
  readonly #isrReport: IsrReport
  /** By topic id, then by partition index; undefined for partitions without a replica here. */
  readonly #partitions = new Map<TopicId, (Partition | undefined)[]>()
  /** Replicas in a log directory that is offline. */
  readonly #inOfflineDirectory = new Set<Partition>()
  /** Replicas removed by metadata older than this process's registration; judged again after it. */
  readonly #deferredReleases = new Set<Partition>()
  /** Replicas that wait for this process's registration to open their log: see #mayReplaceLog. */
  readonly #deferredOpenings = new Set<Partition>()
  /** Replicas whose log could not be created, as on a full disk; tried again with each tick. */
  readonly #notCreated = new Set<Partition>()
  readonly #closedTopics: Map<TopicId, number>
  #tick: { cancel(): void } | null = null
  #isClosed = false
  /** Whether the metadata contains this process's registration. */
  #mayBegin = false
  #logChangeCount = 0

  constructor(options: ReplicaManagerOptions) {
    const { clock, timers, logs } = options
    this.#options = options
    this.logs = logs
    this.#closedTopics = new Map(options.closedTopics)
    this.#timeouts = new CommitTimeouts(clock, timers)
    this.#context = this.#makeContext()
    this.#isrReport = new IsrReport(this.#context)
    this.#repairs = new Repairs(this.#context, logs, (partition) => this.#open(partition))
    logs.onDirectoryFailure(() => {
      for (const partition of this.all()) if (partition.log?.online === false) partition.fail()
    })
  }

  #makeContext(): PartitionContext {
    const { nodeId, clock, timers, logger, links, lagTimeMaxMs, topicConfig } = this.#options
    const { image, brokerEpoch, alterPartition } = this.#options
    const epochOf = (brokerId: BrokerId) => image().brokers.get(brokerId)?.epoch ?? -1
    const isr = new IsrChanges({ nodeId, brokerEpoch, alterPartition, logger })
    return {
      nodeId,
      clock,
      timers,
      logger,
      links,
      lagTimeMaxMs,
      isRegistered: this.#options.isRegistered,
      timeouts: this.#timeouts,
      tiering: this.#options.tiering,
      raiseEpoch: this.#options.raiseEpoch,
      metrics: this.metrics,
      minInsyncReplicas: (topic) => topicConfig(topic).minInsyncReplicas,
      isMirrored: (topic) => isMirrored(image(), topic),
      cutOf: (topic, index) =>
        image()
          .mirrorTopics.get(topic)
          ?.cuts.find(({ partition }) => partition === index),
      brokers: {
        epochOf,
        nodesAmong: (ids) => nodeCount(ids.map((id) => image().brokers.get(id) ?? { id })),
        isActive: (brokerId) => {
          const broker = image().brokers.get(brokerId)
          return broker !== undefined && !broker.fenced && !broker.inControlledShutdown
        },
      },
      setAside: (topicId, index) => {
        const partition = this.find(topicId, index)
        if (partition !== undefined) this.#repairs.setAside(partition)
      },
      requestIsrChange: (leading, proposal) => {
        const { topicId, index: partitionIndex } = leading
        const onResponse = (error: KafkaErrorName) => leading.onResponse(proposal, error)
        isr.request({ topicId, partitionIndex, proposal, onResponse })
      },
    }
  }

  /** The partition if this node leads it, else the Kafka error for the client. */
  leader(topic: TopicImage | undefined, index: number): Partition | KafkaErrorName {
    const partition = this.replica(topic, index)
    if (typeof partition === 'string') return partition
    return partition.isLeader ? partition : 'NOT_LEADER_OR_FOLLOWER'
  }

  /** The partition if this node has a replica, else the Kafka error for the client. */
  replica(topic: TopicImage | undefined, index: number): Partition | KafkaErrorName {
    if (topic === undefined || index < 0 || index >= topic.partitions.length) {
      return 'UNKNOWN_TOPIC_OR_PARTITION'
    }
    const partition = this.#partitions.get(topic.id)?.[index]
    return partition === undefined || partition.isCatchingUp ? 'NOT_LEADER_OR_FOLLOWER' : partition
  }

  find(topicId: TopicId, index: number): Partition | undefined {
    return this.#partitions.get(topicId)?.[index]
  }

  /** False if the partitions that this broker leads may have new leaders. */
  get inContact(): boolean {
    return this.#options.inContact()
  }

  /**
   * Null unless the contact has only just lapsed, as after a pause of this node or the controller.
   * What a former leader must not do waits for this, and then asks `mayWrite`. Never rejects.
   */
  untilSure(): Promise<void> | null {
    return this.#options.untilSure?.() ?? null
  }

  /**
   * Whether a leader takes records, if only to wait with them `untilSure`. Without contact to the
   * controller it does as long as all other replicas follow it: so a cluster stays writable while
   * all controllers are down.
   */
  mayWrite({ leading }: Pick<Partition, 'leading'>): boolean {
    if (this.inContact || this.untilSure() !== null) return true
    return leading?.isFollowedByAll(followerTimeoutMs) === true
  }

  /** The partition if this node leads it and may append, else the Kafka error for the client. */
  writable(topic: TopicImage | undefined, index: number): Partition | KafkaErrorName {
    const found = this.leader(topic, index)
    return typeof found === 'string' || this.mayWrite(found) ? found : 'NOT_LEADER_OR_FOLLOWER'
  }

  /** Whether this node refuses writes to some partition it leads, for lack of a controller. */
  get isCutOff(): boolean {
    if (this.inContact) return false
    for (const partition of this.all()) {
      if (partition.isLeader && !this.mayWrite(partition)) return true
    }
    return false
  }

  /**
   * Rises when a log was opened or found damaged, with each tick while one is damaged, and when a
   * repair ends.
   */
  get logChangeCount(): number {
    return this.#logChangeCount
  }

  /** The replicas that are offline for lack of memory; `all` does not have them. */
  get closedCount(): number {
    return this.#closedTopics.values().reduce((sum, count) => sum + count, 0)
  }

  *all(): Generator<Partition> {
    for (const partitions of this.#partitions.values()) {
      for (const partition of partitions) if (partition !== undefined) yield partition
    }
  }

  /**
   * Opens the logs of the first image. Resolves once each is open or has failed to open. The roles
   * start when the metadata contains this process's registration.
   */
  async start(image: MetadataImage): Promise<void> {
    this.#mayBegin = this.#options.isRegistered()
    const actionOf = this.#logActionsIn(image)
    this.#releaseUnassigned(actionOf)
    for (const topic of image.topicsById.values()) this.#applyTopic(topic, actionOf)
    await Promise.all([...this.all()].map(({ ready }) => ready))
    if (this.#isClosed) return
    this.#scheduleTick()
  }

  #scheduleTick(): void {
    this.#tick = this.#options.timers.schedule(isrTickMs, () => {
      for (const partition of this.all()) partition.tick()
      for (const partition of this.#repairs.damaged()) this.#recover(partition)
      if (this.#repairs.forgetKnownReplacements()) this.#logChangeCount++
      for (const partition of this.#notCreated) {
        if (partition.openError !== null) this.#open(partition)
      }
      this.#scheduleTick()
    })
  }

  /** Ends all roles; the logs stay open. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#tick?.cancel()
    this.#timeouts.close()
    for (const partition of this.all()) partition.drop()
    this.#partitions.clear()
  }

  apply(image: MetadataImage, delta: MetadataDelta): void {
    const actionOf = this.#logActionsIn(image)
    for (const topic of delta.deletedTopics) this.#dropTopic(topic, actionOf)
    for (const topicId of delta.changedTopics) {
      const topic = image.topicsById.get(topicId)
      if (topic !== undefined) this.#applyTopic(topic, actionOf)
    }
    this.#isrReport.flush()
    if (this.#mayBegin || !this.#options.isRegistered()) return
    this.#mayBegin = true
    this.#releaseUnassigned(this.#logActionsIn(image))
    for (const partition of this.#deferredOpenings) this.#open(partition)
    this.#deferredOpenings.clear()
    for (const partition of this.all()) {
      this.#markAssigned(partition)
      partition.begin()
      if (partition.openError !== null) this.#recover(partition)
    }
  }

  #applyTopic(topic: TopicImage, actionOf: LogActionOf): void {
    if (this.#closedTopics.has(topic.id)) return
    const { nodeId } = this.#options
    const held = this.#partitions.get(topic.id) ?? []
    this.#partitions.set(topic.id, held)
    for (const image of topic.partitions) {
      const known = held[image.index]
      const isHere = image.replicas.includes(nodeId)
      if (known === undefined) {
        if (isHere) held[image.index] = this.#add(topic, image)
      } else if (isHere) {
        this.#isrReport.note(topic.name, known.image, image)
        known.update(image)
        this.#markAssigned(known)
        if (known.openError !== null || this.#repairs.isDamaged(known)) this.#recover(known)
      } else {
        held[image.index] = undefined
        this.#drop(known, actionOf)
      }
    }
  }

  #add(topic: TopicImage, image: PartitionImage): Partition {
    const identity = { topic: topic.name, topicId: topic.id, index: image.index }
    const partition = new Partition(identity, image, this.#context, this.#options.leadership)
    if (this.#mayReplaceLog(partition)) this.#open(partition)
    else this.#deferredOpenings.add(partition)
    return partition
  }

  /**
   * Opening a replica sets any other log of its name aside. With metadata older than this process's
   * registration, that may be the log of a later topic.
   */
  #mayReplaceLog({ topic, topicId, index }: Partition): boolean {
    if (this.#mayBegin) return true
    return (this.#stored(topic, index)?.topicId ?? topicId) === topicId
  }

  /** The log of that name, even if it is unusable. */
  #stored(topic: string, index: number): { readonly topicId: TopicId | null } | undefined {
    return this.logs.get(topic, index) ?? this.logs.getDamaged(topic, index)
  }

  #open(partition: Partition): void {
    const { logs, topicConfig } = this.#options
    const { topic, topicId, index } = partition
    if (this.#isInOfflineDirectory(partition)) {
      this.#inOfflineDirectory.add(partition)
      partition.open(Promise.reject(new BrokerError('KAFKA_STORAGE_ERROR', 'its disk is offline')))
    } else {
      const assignedEpoch = this.#mayBegin ? partition.leaderEpoch : -1
      const create = () =>
        logs.getOrCreate(topic, topicId, index, topicConfig(topic), assignedEpoch)
      partition.open(
        this.#options.tiering?.afterLeaving({ topic, index, isUrgent: true }, create) ?? create(),
      )
    }
    void partition.opened.then(() => {
      this.#logChangeCount++
      this.#markAssigned(partition)
      const isReported = this.#notCreated.delete(partition)
      if (partition.openError === null || partition.isGone) return
      if (!isReported) this.#reportUnusable(partition)
      const isMissing = this.#stored(topic, index) === undefined
      if (isMissing && !this.#inOfflineDirectory.has(partition)) this.#notCreated.add(partition)
      this.#recover(partition)
    })
  }

  /**
   * A replica that returns may find its former log, if this broker has missed the removal. Only
   * current metadata counts: an earlier epoch would let a removal delete what came after it.
   */
  #markAssigned({ log, image, isGone }: Partition): void {
    if (!this.#mayBegin || log === null || isGone) return
    const isAdded = image.addingReplicas.includes(this.#options.nodeId)
    if (isAdded || log.assignedEpoch === -1) this.logs.markAssigned(log, image.leaderEpoch)
  }

  /**
   * Whether the replica is in an offline log directory and may be needed from there. If it were
   * started anew in another directory, its empty log could be elected.
   */
  #isInOfflineDirectory({ topic, index, image }: Partition): boolean {
    const { nodeId, logs } = this.#options
    const home = image.directories[image.replicas.indexOf(nodeId)]
    if (home === undefined || isReservedDirectory(home)) return false
    if (logs.onlineDirectoryIds.includes(home) || logs.get(topic, index) !== undefined) return false
    return !this.#mayBegin || isInSyncOrEligible(image, nodeId)
  }

  /** Tries to give the replica a usable log: out of an offline directory, or by a repair. */
  #recover(partition: Partition): void {
    this.#logChangeCount++
    if (this.#inOfflineDirectory.has(partition) && !this.#isInOfflineDirectory(partition)) {
      this.#inOfflineDirectory.delete(partition)
      this.#open(partition)
    } else if (this.#mayBegin) {
      this.#repairs.repair(partition)
    }
  }

  /** Whether the controller should count this replica as lost, because its log is damaged. */
  givesUp(partition: Partition): boolean {
    return this.#repairs.givesUp(partition)
  }

  /** Damage was found in stored records. */
  onDamage(partition: Partition, error: Error, { blocksFollowers = false } = {}): void {
    if (this.#repairs.noteDamage(partition, error, { blocksFollowers })) this.#recover(partition)
  }

  #dropTopic(topic: TopicImage, actionOf: LogActionOf): void {
    for (const partition of this.#partitions.get(topic.id) ?? []) {
      if (partition?.leading) this.#options.tiering?.deleted(partition.leading)
      if (partition !== undefined) this.#drop(partition, actionOf)
    }
    this.#partitions.delete(topic.id)
    if (!this.#closedTopics.delete(topic.id)) return
    for (const { index } of topic.partitions) {
      if (this.logs.getDamaged(topic.name, index)) this.#release(topic.name, index, actionOf)
    }
  }

  /** Its topic is gone from the metadata, or the replica was moved. */
  #drop(partition: Partition, actionOf: LogActionOf): void {
    this.#inOfflineDirectory.delete(partition)
    this.#deferredOpenings.delete(partition)
    this.#notCreated.delete(partition)
    this.#repairs.forget(partition)
    partition.drop()
    this.#release(partition.topic, partition.index, actionOf)
    if (!this.#mayBegin) this.#deferredReleases.add(partition)
  }

  #logActionsIn(image: MetadataImage): LogActionOf {
    return logActionsIn(image, { nodeId: this.#options.nodeId, isCurrent: this.#mayBegin })
  }

  /** For what has happened while this broker was down. */
  #releaseUnassigned(actionOf: LogActionOf): void {
    for (const log of [...this.logs.all(), ...this.logs.damaged]) {
      if (actionOf(log) !== 'keep') this.#release(log.topic, log.partition, actionOf)
    }
    // Their logs may still be being created.
    for (const { topic, index } of this.#deferredReleases) this.#release(topic, index, actionOf)
    this.#deferredReleases.clear()
  }

  /** Starts synchronously: a replica that is added again right away gets its log afterwards. */
  #release(topic: string, partition: number, actionOf: LogActionOf): void {
    const release = () => this.logs.release(topic, partition, actionOf)
    const topicPartition = { topic, index: partition, isUrgent: false }
    const released = this.#options.tiering?.afterLeaving(topicPartition, release) ?? release()
    released.catch((error: unknown) => {
      const fields = { topic, partition, error }
      this.#options.logger.error(fields, 'a log could not be removed or set aside')
    })
  }

  #reportUnusable({ topic, index, openError }: Partition): void {
    this.#options.logger.error(
      { topic, partition: index, error: openError },
      'partition is offline: its log is unusable',
    )
  }
}
