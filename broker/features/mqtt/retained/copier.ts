// Copies the retained messages of one partition, each batch together with the position after it.
// Owns that position, and the queries that wait for it. The partition's rules share its record.

import type { Logger } from '@samsa/base/logger'
import type { KeyValueRecord } from '../../../coordinator/partition-writer.ts'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { Waiters } from '../../../runtime/pause.ts'
import { pollMs, readBytesMax } from '../feed/limits.ts'
import type { Reader } from '../feed/reader.ts'
import { headerNames } from '../feed/records.ts'
import type { Routes } from '../feed/routes.ts'
import type { Page, SourceId } from '../feed/types.ts'
import type { RetainedMessages } from './messages.ts'
import { type Progress, progressRecord } from './records.ts'
import { RuleHistory, type RuleHistoryOptions } from './rule-history.ts'

/** Pause between two reads of a partition, unless a subscriber waits. */
const restMs = 100
/** Without retained messages, the position in a partition is stored this often. */
const progressMs = 10_000

export interface CopierOptions extends Pick<RuleHistoryOptions, 'retry'> {
  readonly routes: Routes
  readonly reader: Pick<Reader, 'page' | 'ends'>
  readonly messages: RetainedMessages
  readonly write: (records: readonly KeyValueRecord[]) => Promise<void>
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
}

const request = { maxBytes: readBytesMax, waitMs: pollMs, containing: headerNames.retain }

export class Copier {
  readonly origin: number
  readonly rules: RuleHistory
  readonly #id: SourceId
  readonly #options: CopierOptions
  #position: number
  #stored: { readonly position: number; readonly atMs: number }
  /** Reads that have waited in vain. */
  #idleCount = 0
  /** Called after the next read. */
  readonly #waiters = new Set<() => void>()
  readonly #resting: Waiters
  #isStopped = false

  constructor(id: SourceId, { origin, position, spans }: Progress, options: CopierOptions) {
    const { routes, reader, write } = options
    this.origin = origin
    this.#id = id
    this.#resting = new Waiters(options.timers)
    this.#options = options
    this.#position = position
    this.#stored = { position, atMs: options.clock.monotonicMs() }
    this.rules = new RuleHistory(spans, {
      ...options,
      filters: () => routes.filtersOf(routes.source(id)?.topic ?? ''),
      end: async () => (await reader.ends([id]))[id],
      save: () => write([this.#progressRecord()]),
    })
  }

  #progressRecord(): KeyValueRecord {
    const { origin, rules } = this
    return progressRecord(this.#id, { origin, position: this.#stored.position, spans: rules.spans })
  }

  /** One read; the caller repeats it. */
  async step(): Promise<void> {
    const page = await this.#options.reader.page(this.#id, { ...request, offset: this.#position })
    if (this.#isStopped) return
    if (page !== null) await this.#copy(page)
    if (page !== null && (page.hasMore || this.#waiters.size > 0)) return
    await this.#resting.wait(restMs)
  }

  async #copy({ from, to, messages: found }: Page): Promise<void> {
    const { routes, messages, write, clock, logger } = this.#options
    const [id, position, atMs] = [this.#id, this.#position, clock.monotonicMs()]
    if (from < position) messages.onTruncated(id)
    if (from > position) {
      const details = { ...routes.describe(id), records: from - position }
      logger.warn(details, 'records were deleted before MQTT had looked for retained messages')
    }
    const last = new Map(found.filter(({ retain }) => retain).map((one) => [one.name, one]))
    // They are served before they are stored: the next leader would copy them again.
    const records = Array.from(last.values(), (message) => messages.retain(message, id))
    this.#position = to
    if (to === position) this.#idleCount++
    for (const check of this.#waiters) check()
    const isDue = to !== this.#stored.position && atMs - this.#stored.atMs >= progressMs
    if (records.length === 0 && !isDue && from === position) return
    this.#stored = { position: to, atMs }
    await write([...records, this.#progressRecord()])
  }

  /** Rejects after a while, so that those who have given up are not kept. */
  async reach(position: number): Promise<void> {
    if (this.#position >= position) return
    // Positions are last stable offsets, and a new leader answers only when it has caught up. So if
    // a read that begins later finds nothing, the log has been truncated below the position.
    const idleCountMax = this.#idleCount + 2
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const fail = () => reject(new BrokerError('REQUEST_TIMED_OUT', 'retained messages are behind'))
    const timer = this.#options.timers.schedule(3 * pollMs, fail)
    const check = () => {
      if (this.#isStopped) fail()
      else if (this.#position >= position || this.#idleCount >= idleCountMax) resolve()
    }
    this.#waiters.add(check)
    this.#resting.wake()
    await promise.finally(() => {
      timer.cancel()
      this.#waiters.delete(check)
    })
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  stop(): void {
    this.#isStopped = true
    this.rules.stop()
    this.#resting.wake()
    for (const check of this.#waiters) check()
  }
}
