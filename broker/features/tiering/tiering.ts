// A broker's use of the bucket, as its replicas and protocols see it. Without a bucket it does
// nothing but refuse reads of tiered records that are not on this disk.

import { backoffMs } from '@samsa/base/backoff'
import type { RemoteLog } from '@samsa/controller/bucket/fields'
import type { BucketChange, BucketReport } from '@samsa/proto/kafka/bucket'
import type { LocalLog } from '../../log/local-log.ts'
import type { PartitionLog, TieredLog } from '../../log/partition-log.ts'
import type { Election, Led, PartitionTiering } from '../../partition/replica/partition-context.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { BucketError, ObjectError } from './bucket/bucket.ts'
import { catchUp, type Elected, mayBeBehind } from './catch-up.ts'
import { Commits } from './commits.ts'
import { orThrow, stateOf } from './context.ts'
import { catchUpRetryMsMax, commitGatherMs, restoreSettleMs, retryMs } from './limits.ts'
import { TwoTiers } from './log/tiered-log.ts'
import { reportOf } from './report.ts'
import { Rounds, type RoundsOptions } from './rounds.ts'
import type { Removal } from './undo.ts'

export interface TieringOptions extends Omit<RoundsOptions, 'commits' | 'replicas'> {
  /** samsa.bucket; null without one. */
  readonly url: string | null
  readonly replicas: () => Pick<ReplicaManager, 'all' | 'find' | 'onDamage' | 'inContact'>
  readonly brokerEpoch: () => number
  readonly isRegistered: () => boolean
  /** `Store.versioning`. */
  readonly versioning?: (() => Promise<string>) | undefined
}

export const withoutBucket = 'this broker has no bucket: set samsa.bucket on all nodes'

export class Tiering implements PartitionTiering {
  readonly rounds: Rounds
  readonly #options: TieringOptions
  readonly #commits: Commits
  /** Elected replicas that catch up, with the last failure of each. */
  readonly #catchingUp = new Map<Elected, string | null>()
  #warnedMs = Number.NEGATIVE_INFINITY

  constructor(options: TieringOptions) {
    this.#options = options
    this.#commits = new Commits(options, options.brokerEpoch)
    this.rounds = new Rounds({ ...options, commits: this.#commits })
  }

  opened(log: PartitionLog): void {
    ;(log as LocalLog).tierBy(this.#tier)
    const { url, replicas, logger } = this.#options
    if (url === null) return
    const { undo } = this.rounds
    const keep = async (removal: Removal) => {
      const leading = replicas().find(log.topicId, log.partition)?.leading
      if (leading) await undo.keep(leading, removal)
    }
    log.undo = {
      holds: () => undo.holds(log as LocalLog),
      beforeTrim: ({ offset, waitMs }) => keep({ cause: 'trim', waitMs, neededEnd: offset }),
      purged: () => {
        keep({ cause: 'purge', waitMs: Infinity, neededEnd: log.lastStableOffset }).catch(
          (error: unknown) => {
            logger.warn({ topic: log.topic, error }, 'this purge cannot be undone')
          },
        )
      },
    }
  }

  deleted(leading: Led): void {
    if (this.#options.url !== null) this.rounds.undo.deleted(leading)
  }

  afterLeaving: PartitionTiering['afterLeaving'] = (leadership, work) =>
    this.rounds.undo.afterLeaving(leadership, work)

  readonly #tier = (log: LocalLog): TieredLog => {
    const { store, image, replicas, isRegistered: isCurrent } = this.#options
    const { topicId, partition } = log
    const replica = () => replicas().find(topicId, partition)
    // Asked for each append and fetch.
    let known = { offset: -1, state: undefined as RemoteLog | undefined }
    const state = () => {
      const { offset } = image()
      if (known.offset !== offset) known = { offset, state: stateOf({ image, log }) }
      return known.state?.isTiered ? known.state : undefined
    }
    const raiseStart = async (startOffset: number) => {
      const leadership = { topicId, partition, leaderEpoch: replica()?.leading?.leaderEpoch ?? -1 }
      const start = { isTiered: true, startOffset, completeAtMs: -1, upload: null }
      await this.#commits.commit({ ...leadership, ...start })
      replica()?.wakeReaders()
    }
    const wake = () => replica()?.wakeReaders()
    const onError = (error: Error) => {
      const leading = replica()?.leading
      if (leading && error instanceof ObjectError) this.rounds.suspect(leading, error.key)
      this.#onReadError(log, error)
    }
    return new TwoTiers({ log, store, state, isCurrent, raiseStart, wake, onError })
  }

  #onReadError({ topic, partition }: LocalLog, error: Error): void {
    const { store, logger } = this.#options
    if (store.aborted || store.monotonicMs() - this.#warnedMs < catchUpRetryMsMax) return
    this.#warnedMs = store.monotonicMs()
    logger.warn({ topic, partition, reason: error.message }, 'a read from the bucket failed')
  }

  catchUp(log: PartitionLog, election: Election): Promise<void> | null {
    const { image, url } = this.#options
    // A cluster may give up its bucket if that has only backups.
    if (image().remoteLogs.size === 0 || (url === null && !log.tiered)) return null
    const elected = { ...this.#options, ...election, log: log as LocalLog }
    return mayBeBehind(elected) ? this.#catchUp(elected, election) : null
  }

  async #catchUp(elected: Elected, { isOver }: Election): Promise<void> {
    const { store, logger, log } = elected
    this.#catchingUp.set(elected, null)
    for (let retries = 0; !isOver() && mayBeBehind(elected); retries++) {
      try {
        await catchUp(elected)
        break
      } catch (error) {
        if (store.aborted) throw error
        const { topic, partition } = log
        const { message: reason } = error as Error
        if (this.#catchingUp.get(elected) === null && !isOver()) {
          logger.error(
            { topic, partition, reason },
            'a new leader lacks records, and needs the bucket',
          )
        }
        this.#catchingUp.set(elected, `${topic}-${partition} is offline: ${reason}`)
        await store.pause(backoffMs(retries, [retryMs, catchUpRetryMsMax]))
      }
    }
    this.#catchingUp.delete(elected)
  }

  /** Resolves with the report of the restore; empty if none was due. */
  async restore(onPhase: (phase: string) => void): Promise<readonly string[]> {
    const { store, image, url } = this.#options
    if (url === null && image().backup.formerClusters.length === 0) return []
    const { needsOrigin, restoreCluster } = await import('./restore.ts')
    if (!needsOrigin(this.#options)) return []
    await restoreCluster(this.#options, onPhase)
    await Promise.all(Array.from(this.#options.replicas().all(), ({ ready }) => ready))
    // Spares the first clients their retries.
    const endMs = store.monotonicMs() + restoreSettleMs
    while (this.#catchingUp.size > 0 && store.monotonicMs() < endMs && !store.aborted) {
      await store.pause(commitGatherMs)
    }
    return image().backup.restoreReport
  }

  get problem(): string | null {
    return [...this.#catchingUp.values()].find((problem) => problem !== null) ?? this.rounds.problem
  }

  async report(topics: readonly string[]): Promise<BucketReport> {
    const { url, store } = this.#options
    if (url === null) return {}
    const report = await reportOf(
      { ...this.#options, partitions: this.rounds.partitions() },
      topics,
    )
    const [nowMs, { notes }] = [Math.floor(store.clock.nowMs()), this.rounds.relatives]
    return { ...report, bucket: url, nowMs, problem: this.problem, notes }
  }

  /** Rejects with a BrokerError or a ControllerError. */
  async change(request: BucketChange): Promise<BucketReport> {
    const { action, topicId, name, sinceMs, bytesPerSecond, keepsAll } = request
    const { url, store, controller } = this.#options
    if (url === null) throw new BrokerError('INVALID_REQUEST', withoutBucket)
    // Records of this very millisecond are wanted, too.
    const nowMs = Math.floor(store.clock.nowMs()) + 1
    try {
      if (action === 'positions' || action === 'records') await this.rounds.expedite(action, nowMs)
      else if (action === 'metadata') await this.rounds.backUpMetadata()
      else if (action === 'verify')
        await this.rounds.verify(Math.min(sinceMs || nowMs, nowMs), bytesPerSecond)
      else if (action === 'verify-metadata') await this.rounds.backUpMetadata({ isVerified: true })
      else if (action === 'erase')
        orThrow(await controller.expireTopic({ topicId, isEmptied: false }))
      else if (action === 'claim') await this.rounds.claim()
      else if (action === 'restore-topic')
        orThrow(await controller.restoreTopic({ topicId, name, keepsAll }))
      else throw new BrokerError('INVALID_REQUEST', 'the action on the bucket is unknown')
    } catch (error) {
      if (!(error instanceof BucketError)) throw error
      throw new BrokerError('KAFKA_STORAGE_ERROR', error.message, { cause: error })
    }
    const versioning = action === 'erase' ? await this.#versioning() : ''
    return { ...(await this.report([])), nowMs, versioning }
  }

  /** Empty if the store does not tell, as to credentials without that right. */
  async #versioning(): Promise<string> {
    try {
      return (await this.#options.versioning?.()) ?? ''
    } catch (error) {
      if (error instanceof BucketError) return ''
      throw error
    }
  }
}
