// What one broker has to do for one table, and how that is going: which job is due, the last
// failure and the lag. A leader writes its own partitions. One broker, the owner, does the rest.

import { backoffMs } from '@samsa/base/backoff'
import type { Table } from '@samsa/controller/tables/fields'
import { tableOffsetOf } from '@samsa/controller/tables/state'
import type { Leading } from '../../partition/replica/leading.ts'
import type { FeatureContext } from '../feature.ts'
import { tablesConfig } from './config.ts'
import { needsCopy } from './location.ts'
import type { Job, JobResult } from './types.ts'

const retryPausesMs = [500, 30_000] as const
/** Small files are merged after this many intervals of commits. */
const commitsPerMerge = 10

export type JobKind = Job['kind']

interface Schedule {
  /** By the monotonic clock. */
  ranAtMs: number
  isUrgent: boolean
  failures: number
  problem: string
}

export class Duty {
  readonly topic: string
  readonly totals = { rows: 0, errorRows: 0, compactedOffsets: 0 }
  /** Empty unless the topic has table.enable. */
  led: readonly Leading[] = []
  isOwner = false
  /** Why no job of this broker runs at all; else empty. */
  obstacle = ''
  readonly #node: FeatureContext
  readonly #table: () => Table | undefined
  readonly #schedules = new Map<JobKind, Schedule>()
  /** The table has all that was committed before this time. */
  #completeAtMs: number

  constructor(node: FeatureContext, topic: string, table: () => Table | undefined) {
    this.#node = node
    this.topic = topic
    this.#table = table
    const committedAtMs = table()?.progress.committedAtMs
    const ageMs = committedAtMs ? Math.max(0, node.services().clock.nowMs() - committedAtMs) : 0
    this.#completeAtMs = this.#nowMs - ageMs
  }

  get problem(): string {
    return (
      this.obstacle ||
      (this.#kinds()
        .map((kind) => this.#of(kind).problem)
        .find(Boolean) ??
        '')
    )
  }

  get lagOffsets(): number {
    return this.led.reduce((sum, leading) => sum + this.lagOf(leading), 0)
  }

  get lagMs(): number {
    return this.lagOffsets === 0 ? 0 : this.#nowMs - this.#completeAtMs
  }

  /** Of the whole table, so that a gap that is found right after a start shows as an increase. */
  get skippedOffsets(): number {
    return (this.#table()?.progress.skippedOffsets ?? 0) + this.totals.compactedOffsets
  }

  lagOf({ log }: Leading): number {
    const offset = tableOffsetOf(this.#node.metadata(), log) ?? (log.tiered ?? log).logStartOffset
    return Math.max(0, log.lastStableOffset - offset)
  }

  /** Called often. */
  update(led: readonly Leading[], isOwner: boolean): void {
    // A new leader's log may have lost records that the table has, though no lag shows it.
    if (led.some((leading, at) => leading !== this.led[at])) this.expedite()
    this.led = led
    this.isOwner = isOwner
    if (this.lagOffsets === 0) this.#completeAtMs = this.#nowMs
  }

  expedite(): void {
    this.#of('append').isUrgent = true
  }

  /** The job that has waited longest, and since when; null if none is due. */
  due(): { kind: JobKind; sinceMs: number } | null {
    const due = this.#kinds()
      .map((kind) => ({ kind, sinceMs: this.#dueAtMs(kind) }))
      .filter(({ sinceMs }) => sinceMs <= this.#nowMs)
    return due.sort((a, b) => a.sinceMs - b.sinceMs)[0] ?? null
  }

  /** Never rejects. */
  async run(kind: JobKind, work: () => Promise<JobResult>): Promise<void> {
    const { logger } = this.#node
    const [schedule, { topic }, startedMs] = [this.#of(kind), this, this.#nowMs]
    schedule.isUrgent = false
    try {
      const { hasMore, appended, keptUrls = [] } = await work()
      for (const url of keptUrls) {
        logger.warn({ topic, url }, 'a dropped table leaves files, which another table may need')
      }
      if (schedule.failures > 0) logger.info({ topic }, "the topic's table is written again")
      schedule.failures = 0
      schedule.problem = ''
      schedule.isUrgent ||= hasMore
      if (kind === 'append' && !hasMore) this.#completeAtMs = startedMs
      this.totals.rows += appended?.rows ?? 0
      this.totals.errorRows += appended?.errorRows ?? 0
      for (const gap of appended?.gaps ?? []) this.reportGap(gap)
    } catch (error) {
      const problem = (error as Error).message
      if (schedule.failures++ === 0)
        logger.warn({ topic, job: kind, problem }, "the topic's table waits")
      schedule.problem = problem
    }
    schedule.ranAtMs = this.#nowMs
  }

  reportGap(gap: { partition: number; from: number; to: number }): void {
    const text = 'the log has deleted or compacted offsets before its table had them'
    this.#node.logger.warn({ topic: this.topic, ...gap }, text)
  }

  get #nowMs(): number {
    return this.#node.services().clock.monotonicMs()
  }

  #kinds(): JobKind[] {
    const table = this.#table()
    if (table?.isDropped) return this.isOwner ? ['drop'] : []
    if (table && needsCopy(this.#node, table)) return this.isOwner ? ['copy'] : []
    if (this.led.length === 0) return []
    const maintains = this.isOwner && this.#node.topicConfig(this.topic).table?.isMaintained
    return maintains && table?.progress.sequence ? ['append', 'merge', 'sweep'] : ['append']
  }

  #dueAtMs(kind: JobKind): number {
    const { ranAtMs, isUrgent, failures } = this.#of(kind)
    const { sweepIntervalMs } = this.#node.config().of(tablesConfig)
    const commitMs = this.#node.topicConfig(this.topic).table?.commitIntervalMs ?? 0
    if (failures > 0) return ranAtMs + backoffMs(isUrgent ? 0 : failures - 1, retryPausesMs)
    if (isUrgent || kind === 'copy' || kind === 'drop') return ranAtMs
    if (kind === 'sweep') return ranAtMs + sweepIntervalMs
    if (kind === 'merge') return ranAtMs + Math.min(commitsPerMerge * commitMs, sweepIntervalMs)
    // An idle topic costs no request to the store.
    const isIdle = this.led.every(
      ({ log }) => tableOffsetOf(this.#node.metadata(), log) === log.lastStableOffset,
    )
    return isIdle ? Number.POSITIVE_INFINITY : ranAtMs + commitMs
  }

  #of(kind: JobKind): Schedule {
    const first = () => ({ ranAtMs: this.#nowMs, isUrgent: false, failures: 0, problem: '' })
    return this.#schedules.getOrInsertComputed(kind, first)
  }
}
