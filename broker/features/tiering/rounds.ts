// The recurring work of a broker with a bucket. Owns the table of led partitions, and knows whether
// the store is usable. Nothing that clients or elections need waits for it.

import { backoffMs } from '@samsa/base/backoff'
import { forEachLimited, LimitedTasks } from '@samsa/base/limited-tasks'
import type { MetadataImage } from '@samsa/controller/image'
import { offsetsTopic, shareStateTopic } from '@samsa/controller/topic-names'
import type { LocalLog } from '../../log/local-log.ts'
import { Throttle } from '../../log/maintenance/throttle.ts'
import type { DecompressBatch } from '../../log/partition-log.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { Partition } from '../../partition/replica/partition.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import type { NeededFrom } from '../../queues/backlog/finished.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { mapInTimeSlices } from '../../runtime/time-slices.ts'
import { Claim } from './claim.ts'
import type { Commits } from './commits.ts'
import { isLowestLiveBroker, modeOf, stateOf, type TieringContext } from './context.ts'
import { DeletedTopics } from './deleted-topics.ts'
import { LedPartition } from './led-partition.ts'
import {
  concurrentInspectionsMax,
  concurrentPartitionsMax,
  concurrentSweepsMax,
  expeditedRoundMs,
  inspectionBytesPerSecond,
  retryMs,
} from './limits.ts'
import { MetadataBackup } from './metadata-backup.ts'
import { Relatives } from './relatives.ts'
import { Undo } from './undo.ts'

export interface RoundsOptions extends TieringContext {
  readonly replicas: () => Pick<ReplicaManager, 'all' | 'onDamage' | 'inContact'>
  readonly commits: Commits
  readonly decompressorOf: (log: LocalLog) => DecompressBatch
}

type RoundTask = 'bucket' | 'keys' | 'metadata' | 'deleted topics' | 'retired clusters'

export class Rounds {
  readonly relatives: Relatives
  readonly undo: Undo
  readonly #options: RoundsOptions
  readonly #claim: Claim
  readonly #metadata: MetadataBackup
  readonly #deletedTopics: DeletedTopics
  readonly #uploads = new LimitedTasks(concurrentPartitionsMax)
  readonly #inspections = new LimitedTasks(concurrentInspectionsMax)
  /** Readings of all objects take hours, and must not hold up the others. */
  readonly #verifications = new LimitedTasks(concurrentInspectionsMax)
  readonly #readRate: Throttle
  #readBytesPerSecond = inspectionBytesPerSecond
  #led = new Map<Leading, LedPartition>()
  /** The topics at the last look, to know partitions that have had no records before it. */
  #seen: { readonly topics: MetadataImage['topicsById']; readonly atMs: number }[] = []
  readonly #problems = new Map<RoundTask, string>()
  #hasStore = false
  #unusableSinceMs: number | null = null
  #expeditedUntilMs = -1

  constructor(options: RoundsOptions) {
    this.#options = options
    this.relatives = new Relatives(options)
    this.#readRate = new Throttle(options.store, () => this.#readBytesPerSecond)
    this.undo = new Undo(options, {
      isUsable: () => this.#hasStore,
      unusableMs: () =>
        this.#unusableSinceMs === null ? 0 : options.store.monotonicMs() - this.#unusableSinceMs,
    })
    this.#claim = new Claim(options)
    this.#metadata = new MetadataBackup(options)
    this.#deletedTopics = new DeletedTopics(options, this.relatives)
  }

  get problem(): string | null {
    const problem = this.#problems.get('bucket') ?? this.#problems.values().next().value
    return problem ?? (this.#hasStore ? null : 'the bucket has not answered yet')
  }

  /** Resolves once the store is closed; rejects only for a bug. */
  async run(): Promise<void> {
    await Promise.all([
      this.#repeat(() => this.#uploadRound()),
      this.#repeat(async () => {
        await mapInTimeSlices(this.partitions(), (one) => one.expire(this.#hasStore))
      }),
      this.#repeat(async () => {
        await this.#refreshRelatives()
        await this.#onLowestLiveBroker('retired clusters', () => this.relatives.removeRetired())
        await forEachLimited(this.partitions(), concurrentSweepsMax, async (one) => {
          if (this.#hasStore) await one.sweep()
        })
        await this.#onLowestLiveBroker('deleted topics', () => this.#deletedTopics.round())
      }),
    ])
  }

  /** A round that resolves with false is repeated sooner. */
  async #repeat(round: () => Promise<boolean | void>): Promise<void> {
    const { store } = this.#options
    for (let failures = 0; !store.aborted;) {
      failures = (await round()) === false ? failures + 1 : 0
      const { intervalMs, backupLagMs } = store.config()
      const soonerMs = failures === 0 ? intervalMs : backoffMs(failures - 1, [retryMs, intervalMs])
      await store.pause(Math.min(intervalMs, backupLagMs / 10, soonerMs))
    }
  }

  async #uploadRound(): Promise<boolean> {
    const { image, store } = this.#options
    const seen = { topics: image().topicsById, atMs: Math.floor(store.clock.nowMs()) }
    this.#seen = [...this.#seen.slice(-1), seen]
    await this.#check()
    await this.#startUploads()
    for (const { leading } of this.#options.replicas().all())
      if (leading) this.undo.observe(leading)
    await this.#onLowestLiveBroker('metadata', async () => {
      if (this.#metadata.isDue) await this.#metadata.upload()
    })
    return this.#hasStore
  }

  async #check(): Promise<void> {
    const { store } = this.#options
    await this.#attempt('keys', async () => {
      store.keyIds = await store.bucket.keyIds()
    })
    this.#hasStore = await this.#attempt('bucket', () => this.#claim.check())
    this.#unusableSinceMs = this.#hasStore ? null : (this.#unusableSinceMs ?? store.monotonicMs())
  }

  async #refreshRelatives(): Promise<void> {
    if (!this.#hasStore) return
    const { store, logger } = this.#options
    // Only for the status: a deletion looks again, and reports its failure.
    await this.relatives.look(store.config().backupLagMs / 4).catch((error: unknown) => {
      logger.debug({ error }, 'the backups of other clusters cannot be listed')
    })
  }

  async #onLowestLiveBroker(task: RoundTask, work: () => Promise<void>): Promise<void> {
    if (!isLowestLiveBroker(this.#options)) this.#problems.delete(task)
    else if (this.#hasStore && this.#options.replicas().inContact) await this.#attempt(task, work)
  }

  async #attempt(task: RoundTask, work: () => Promise<void>): Promise<boolean> {
    const { logger, store, image } = this.#options
    // Brokers of a new cluster wait for the first one.
    const shouldLog = image().backup.sequence > 0 || isLowestLiveBroker(this.#options)
    try {
      await work()
      if (this.#problems.delete(task)) logger.info({ duty: task }, 'the bucket is in use')
      return true
    } catch (error) {
      const { message } = error as Error
      if (this.#problems.get(task) !== message && shouldLog && !store.aborted) {
        logger.warn(
          { duty: task, reason: message },
          'work on the bucket failed, and will be repeated',
        )
      }
      this.#problems.set(task, message)
      return false
    }
  }

  async #startUploads(): Promise<void> {
    await mapInTimeSlices(this.partitions(), (partition) => {
      // They report their own errors.
      if (partition.observe() && !partition.isUploading) void this.#upload(partition)
      if (partition.needsInspection && !partition.isInspecting) void this.#inspect(partition)
    })
  }

  async #inspect(partition: LedPartition): Promise<void> {
    const { requestedMs, verified } = partition.inspector
    const tasks = requestedMs > verified.atMs ? this.#verifications : this.#inspections
    partition.isInspecting = true
    await tasks.run(async () => this.#hasStore && partition.needsInspection && partition.inspect())
    partition.isInspecting = false
    if (partition.observe() && !partition.isUploading) await this.#upload(partition)
  }

  /** Begins to read all objects of the logs that have not been read since that time. */
  async verify(sinceMs: number, bytesPerSecond: number): Promise<void> {
    await this.#requireStore()
    this.#readBytesPerSecond = bytesPerSecond > 0 ? bytesPerSecond : inspectionBytesPerSecond
    for (const { inspector } of this.partitions()) {
      inspector.requestedMs = Math.max(inspector.requestedMs, sinceMs)
    }
    await this.#startUploads()
  }

  suspect(leading: Leading, key: string): void {
    this.#led.get(leading)?.inspector.suspect(key)
  }

  async #upload(partition: LedPartition): Promise<void> {
    const { store } = this.#options
    partition.isUploading = true
    const beganMs = store.clock.nowMs()
    const step = async () => this.#hasStore && partition.observe() && (await partition.upload())
    // Each step queues anew, so that partitions take turns. Later records wait for the next round.
    while (await this.#uploads.run(step)) {
      if (!partition.observe() || partition.uploader.completeAtMs >= beganMs) break
    }
    partition.isUploading = false
  }

  async expire(leading: Leading, finished: number, neededFrom: NeededFrom): Promise<void> {
    await this.#led.get(leading)?.expire(this.#hasStore, { finished, neededFrom })
  }

  /** Those that have, or will have, something in the bucket. */
  partitions(): LedPartition[] {
    const { replicas, image } = this.#options
    const led = new Map<Leading, LedPartition>()
    for (const partition of replicas().all()) {
      const { leading } = partition
      if (leading === null) continue
      const log = leading.log as LocalLog
      const mode = modeOf(this.#options, log.topic, log.config)
      if (mode === null && stateOf({ image, log }) === undefined) continue
      const known = this.#led.get(leading)
      led.set(leading, known?.mode === mode ? known : this.#lead(partition, leading, log))
    }
    this.#led = led
    return [...led.values()]
  }

  #lead(partition: Partition, leading: Leading, log: LocalLog): LedPartition {
    const { commits, store, replicas, decompressorOf } = this.#options
    const { topicId, index, leaderEpoch } = leading
    const isLed = () => partition.leading === leading && !store.aborted
    const before = this.#seen.findLast(({ topics }) => !topics.get(topicId)?.partitions[index])
    return new LedPartition({
      ...this.#options,
      relatives: this.relatives,
      readRate: this.#readRate,
      log,
      leading,
      isLed,
      inContact: () => replicas().inContact,
      signal: {
        throwIfAborted() {
          if (!isLed()) throw new BrokerError('NOT_LEADER_OR_FOLLOWER', 'the leadership has ended')
        },
      },
      commit: (change) => commits.commit({ ...change, topicId, partition: index, leaderEpoch }),
      findDamage: () => leading.findDamage(),
      onDamage: (error) => replicas().onDamage(partition, error, { blocksFollowers: true }),
      decompressBatch: decompressorOf(log),
      dropped: { bytes: 0, objects: 0 },
      emptyAtMs: before?.atMs ?? -1,
    })
  }

  /** Begins to upload all that was committed before that time. */
  async expedite(what: 'positions' | 'records', requestedMs: number): Promise<void> {
    const { store } = this.#options
    await this.#requireStore()
    for (const { led, uploader } of this.partitions()) {
      const isPosition = led.log.topic === offsetsTopic || led.log.topic === shareStateTopic
      if (isPosition === (what === 'positions')) uploader.requestedMs = requestedMs
    }
    const isRunning = store.monotonicMs() < this.#expeditedUntilMs
    this.#expeditedUntilMs = store.monotonicMs() + store.config().intervalMs
    // Uploads report their own errors.
    if (!isRunning) void this.#expeditedRounds()
    else await this.#startUploads()
  }

  /** For transactions that were open, and leaders that had not caught up. */
  async #expeditedRounds(): Promise<void> {
    const { store } = this.#options
    const isBehind = ({ uploader }: LedPartition) => uploader.completeAtMs < uploader.requestedMs
    while (!store.aborted && store.monotonicMs() < this.#expeditedUntilMs) {
      await this.#startUploads()
      await store.pause(expeditedRoundMs)
      if (![...this.#led.values()].some(isBehind)) this.#expeditedUntilMs = -1
    }
  }

  async backUpMetadata({ isVerified = false } = {}): Promise<void> {
    await this.#requireStore()
    await this.#startUploads()
    await (isVerified ? this.#metadata.verify() : this.#metadata.upload())
    this.#problems.delete('metadata')
  }

  async claim(): Promise<void> {
    if (isLowestLiveBroker(this.#options)) await this.#claim.accept()
    for (const { uploader } of this.partitions()) uploader.noteLoss()
  }

  async #requireStore(): Promise<void> {
    await this.#check()
    if (!this.#hasStore) throw new BrokerError('KAFKA_STORAGE_ERROR', String(this.problem))
  }
}
