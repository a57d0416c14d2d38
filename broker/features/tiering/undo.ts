// A leader's part in keeping removed records restorable: it holds them on its disk until they are
// uploaded. Every wait is bounded, so that records can be deleted while the store is down.

import { LimitedTasks } from '@samsa/base/limited-tasks'
import type { DeletedTopic } from '@samsa/controller/bucket/fields'
import { usesBucket } from '@samsa/controller/bucket/state'
import { configCauses, versionsOf } from '@samsa/controller/bucket/undo'
import { ControllerError } from '@samsa/controller/errors'
import type { LocalLog } from '../../log/local-log.ts'
import type { Led } from '../../partition/replica/partition-context.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { Commits } from './commits.ts'
import { type LedLog, modeOf, orThrow, type TieringContext } from './context.ts'
import { findDamage, uploadRest } from './last-upload.ts'
import { concurrentPartitionsMax, retryMs, undoTimeouts } from './limits.ts'

interface UndoOptions extends TieringContext {
  readonly commits: Commits
  readonly decompressorOf: (log: LocalLog) => LedLog['decompressBatch']
}

interface StoreHealth {
  isUsable(): boolean
  /** For how long it has not been. */
  unusableMs(): number
}

interface Deadline {
  /** The end of the records that are removed; by default that is all. */
  readonly neededEnd?: number
  /** An upload gives up at the earlier of these two. The first moves on with each commit. */
  stallMs: number
  endMs: number
}

export interface Removal {
  readonly cause: 'trim' | 'purge'
  readonly waitMs: number
  readonly neededEnd: number
}

interface Leaving {
  readonly goal: Deadline
  /** In order. */
  readonly waiting: (() => void)[]
}

export class Undo {
  readonly #options: UndoOptions
  readonly #health: StoreHealth
  readonly #uploads = new LimitedTasks(concurrentPartitionsMax)
  /** The latest upload of each log that has one; it never rejects. */
  readonly #busy = new Map<LocalLog, Promise<void>>()
  /** The logs of deleted topics, by name and partition. */
  readonly #leaving = new Map<string, Leaving>()
  #waiting = { topics: null as unknown, bySource: new Map<string, DeletedTopic[]>() }

  constructor(options: UndoOptions, health: StoreHealth) {
    this.#options = options
    this.#health = health
  }

  /** Whether retention must wait. */
  holds(log: LocalLog): boolean {
    return this.#busy.has(log) || this.#afterConfigs(log).length > 0
  }

  /** The recent versions that a change of configs has left for the log to complete. */
  #afterConfigs({ topicId, partition }: LocalLog): DeletedTopic[] {
    const { image, store } = this.#options
    const { restorableTopics: topics } = image()
    if (this.#waiting.topics !== topics) {
      const open = [...topics.values()].filter(
        (one) => configCauses.includes(one.cause) && one.pending.length > 0 && !one.expiredAtMs,
      )
      this.#waiting = { topics, bySource: Map.groupBy(open, ({ sourceId }) => sourceId) }
    }
    return (this.#waiting.bySource.get(topicId) ?? []).filter(
      ({ pending, beganAtMs }) =>
        Math.abs(store.clock.nowMs() - beganAtMs) < undoTimeouts.retentionMs &&
        pending.some((one) => one.partition === partition),
    )
  }

  /** Call in each round, for each leadership. */
  observe(leading: Led): void {
    const log = leading.log as LocalLog
    const [topic] = this.#afterConfigs(log)
    if (topic === undefined || this.#busy.has(log) || !leading.isCaughtUp) return
    const deadline = this.#deadline(undoTimeouts.retentionMs)
    // It reports its own errors.
    void this.#inTurn(log, () => this.#complete(leading, topic, deadline))
  }

  /** Before records are removed. Rejects if not even what the bucket has can be kept. */
  async keep(leading: Led, removal: Removal): Promise<void> {
    const { cause, waitMs, neededEnd } = removal
    const { image, store, controller, nodeId: brokerId, logger } = this.#options
    const log = leading.log as LocalLog
    if (!usesBucket(image()) || !this.#isNeeded(log)) return
    const { topicId, index: partition, leaderEpoch } = leading
    const deadline = { ...this.#deadline(Math.min(waitMs, undoTimeouts.clientMs)), neededEnd }
    await this.#inTurn(log, async () => {
      const leadership = { topicId, partition, brokerId, leaderEpoch }
      const outcome = await controller
        .keepTopic({ ...leadership, cause, localStartOffset: log.logStartOffset })
        .catch((error: unknown) => {
          if (!(error instanceof ControllerError)) throw error
          throw new BrokerError('REQUEST_TIMED_OUT', error.message, { cause: error })
        })
      if (outcome.error === 'POLICY_VIOLATION') {
        return logger.warn(
          { topic: log.topic, reason: outcome.message },
          `this ${cause} cannot be undone`,
        )
      }
      orThrow(outcome)
      const topic = versionsOf(image(), topicId).find(
        (one) => one.cause === cause && one.pending.some((own) => own.partition === partition),
      )
      if (topic === undefined || store.aborted) return
      // After a start or one failed request the store may answer any moment.
      if (this.#health.unusableMs() < undoTimeouts.stallMs)
        await this.#complete(leading, topic, deadline)
    })
  }

  #isNeeded(log: LocalLog): boolean {
    const { deletedTopicMs } = this.#options.store.config()
    return deletedTopicMs > 0 && modeOf(this.#options, log.topic, log.config) !== null
  }

  /** The topic was deleted. Its log stays until `afterLeaving` says so. */
  deleted(leading: Led): void {
    const log = leading.log as LocalLog
    const topic = this.#options.image().restorableTopics.get(leading.topicId)
    const name = `${log.topic}/${leading.index}`
    if (!topic?.pending.some(({ partition }) => partition === leading.index)) return
    const leaving = { goal: this.#deadline(Number.POSITIVE_INFINITY), waiting: [] }
    this.#leaving.set(name, leaving)
    // It reports its own errors.
    void this.#inTurn(log, () => this.#complete(leading, topic, leaving.goal)).then(() => {
      const waiting = this.#leaving.get(name)?.waiting ?? []
      this.#leaving.delete(name)
      for (const work of waiting) work()
    })
  }

  /** Runs at once, unless a deleted log of that name is being uploaded. `isUrgent` cuts that short. */
  afterLeaving<T>(
    { topic, index, isUrgent }: { topic: string; index: number; isUrgent: boolean },
    work: () => Promise<T>,
  ): Promise<T> {
    const leaving = this.#leaving.get(`${topic}/${index}`)
    if (leaving === undefined) return work()
    const { goal: deadline, waiting } = leaving
    if (isUrgent)
      deadline.endMs = Math.min(deadline.endMs, this.#deadline(undoTimeouts.clientMs).endMs)
    return new Promise((resolve) => waiting.push(() => resolve(work())))
  }

  #deadline(waitMs: number): Deadline {
    const nowMs = this.#options.store.monotonicMs()
    return { stallMs: nowMs + undoTimeouts.stallMs, endMs: nowMs + waitMs }
  }

  #inTurn(log: LocalLog, work: () => Promise<void>): Promise<void> {
    const working = (this.#busy.get(log) ?? Promise.resolve()).then(work)
    const settled: Promise<void> = Promise.allSettled([working]).then(() => {
      if (this.#busy.get(log) === settled) this.#busy.delete(log)
    })
    this.#busy.set(log, settled)
    return working
  }

  /** Never rejects. A partition that it gives up stays pending, which the status shows. */
  async #complete(leading: Led, topic: DeletedTopic, deadline: Deadline): Promise<void> {
    const { store, logger } = this.#options
    const isLate = () =>
      store.aborted || store.monotonicMs() >= Math.min(deadline.stallMs, deadline.endMs)
    const failure = { reason: 'the bucket has not answered in time', isEnded: false }
    const isOver = () => failure.isEnded || isLate() || !this.#isPending(topic, leading.index)
    const uploading = this.#upload(leading, topic, { goal: deadline, isOver, failure })
    // A request to the store can take minutes.
    while (!isOver()) await Promise.race([uploading, store.pause(retryMs)])
    failure.isEnded = true
    if (store.aborted || !this.#isPending(topic, leading.index)) return
    const fields = { topic: topic.name, partition: leading.index, reason: failure.reason }
    if (!configCauses.includes(topic.cause))
      logger.warn(fields, 'the last records cannot be restored')
  }

  #isPending({ topicId }: DeletedTopic, index: number): boolean {
    const now = this.#options.image().restorableTopics.get(topicId)
    return now?.expiredAtMs === 0 && now.pending.some(({ partition }) => partition === index)
  }

  async #upload(
    leading: Led,
    topic: DeletedTopic,
    run: {
      goal: Deadline
      isOver: () => boolean
      failure: { reason: string; isEnded: boolean }
    },
  ): Promise<void> {
    const { store, commits } = this.#options
    const { goal: deadline, isOver, failure } = run
    const leadership = {
      topicId: topic.topicId,
      partition: leading.index,
      leaderEpoch: leading.leaderEpoch,
    }
    const led = this.#ledLog(leading, leadership, isOver)
    const { log } = led
    const has = (name: string, value: RegExp) =>
      topic.configs.some((one) => one.name === name && value.test(one.value))
    // The log of a deleted topic may have lost its configs by now.
    const hadBucket = has('remote.storage.enable', /true/i) || has('cleanup.policy', /compact/)
    const isNeeded = this.#isNeeded(log) || (hadBucket && store.config().deletedTopicMs > 0)
    const range = { from: log.logStartOffset, to: log.lastStableOffset }
    const isWhole = leading.isCaughtUp && range.to >= (deadline.neededEnd ?? log.highWatermark)
    const step = async () => {
      led.signal.throwIfAborted()
      if (!this.#health.isUsable()) throw new Error('the bucket cannot be used')
      return uploadRest(led, topic, range)
    }
    let end = has('remote.log.copy.disable', /true/i) ? 'its uploads are paused' : null
    while (end === null && !isOver()) {
      try {
        const result = isNeeded ? await this.#uploads.run(step) : 'done'
        deadline.stallMs = store.monotonicMs() + undoTimeouts.stallMs
        if (result === 'more') continue
        if (result === 'gap') end = 'they have left the disk'
        else if (isNeeded && !isWhole) end = 'a transaction is open, or the leader is new'
        else {
          const nothing = { isTiered: false, startOffset: 0, completeAtMs: -1, upload: null }
          await commits.commit({ ...leadership, ...nothing }, { isLast: true })
          end = 'the metadata is behind'
        }
      } catch (error) {
        if (!isOver()) failure.reason = (error as Error).message
        await store.pause(retryMs)
      }
    }
    Object.assign(failure, { reason: end ?? failure.reason, isEnded: true })
  }

  #ledLog(
    leading: Led,
    leadership: { topicId: string; partition: number; leaderEpoch: number },
    isOver: () => boolean,
  ): LedLog {
    const { commits, decompressorOf } = this.#options
    const log = leading.log as LocalLog
    let damage: Promise<Error | null> | undefined
    return {
      ...this.#options,
      log,
      signal: {
        throwIfAborted() {
          if (isOver()) throw new Error('the upload was given up')
        },
      },
      commit: (change) => commits.commit({ ...change, ...leadership }),
      findDamage: () => (damage ??= findDamage(log, isOver)),
      decompressBatch: decompressorOf(log),
      dropped: { bytes: 0, objects: 0 },
    }
  }
}
