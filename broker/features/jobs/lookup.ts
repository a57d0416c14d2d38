// Finds and lists the jobs of a partition that this node leads, for one question.

import type { JobView, ListedState } from '@samsa/proto/jobs'
import { headerText } from '@samsa/proto/record/dead-letter'
import { jobGroupOf, jobIdHeader, placeNamedBy } from '@samsa/proto/record/jobs'
import { ttlHeader } from '@samsa/proto/record/queue-headers'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import type { ListedRecord } from '../../queues/held/index-entries.ts'
import { isExpired, ttlOf } from '../../queues/share-partition/select/expiry.ts'
import type { WindowView } from '../../queues/share-partition/window-view.ts'
import type { Answer } from './calls.ts'
import type { JobSearch } from './job-search.ts'
import { bytesOf, type Place, placeOf, placeOfRun, viewOf } from './job-view.ts'
import { pageBytesMax } from './limits.ts'
import { JobReader, readRanges, type StoredJob } from './log-reads.ts'
import { askIndex, type LedQueue } from './shares.ts'

/** A job that was delayed, or an offset that workers can get. */
export type Located = ListedRecord | { readonly offset: number; readonly record?: StoredJob }

export interface Found {
  readonly at: Located
  readonly job: JobView
}

interface LookupContext {
  readonly window: WindowView
  /** The notes in flight of jobs that the window has finished already. */
  readonly removals: ReadonlySet<Promise<unknown>>
  /** For the ids of AMQP's messages, which the index lacks. */
  readonly search: JobSearch
}

const highest = Number.MAX_SAFE_INTEGER

export class Lookup {
  /** A job that it has described as waiting is past its time to live. */
  hasMetExpired = false
  readonly #services: BrokerServices
  readonly #queue: LedQueue
  readonly #window: WindowView
  readonly #reader: JobReader
  readonly #removals: ReadonlySet<Promise<unknown>>
  readonly #search: JobSearch

  constructor(
    services: BrokerServices,
    queue: LedQueue,
    { window, removals, search }: LookupContext,
  ) {
    this.#search = search
    this.#removals = removals
    this.#services = services
    this.#queue = queue
    this.#window = window
    this.#reader = new JobReader(services, queue.leading)
  }

  /** `rest` is set if the page was full before all were looked at. */
  async find(ids: readonly string[], { withoutValues = false } = {}) {
    const { index: partition } = this.#queue.leading
    const last = await askIndex(this.#services, this.#queue, { type: 'jobs', ids })
    const located: Located[] = []
    for (const [at, id] of ids.entries()) {
      const named = placeNamedBy(id)
      const known = last[at]
      if (known) located.push(known)
      else if (named?.partition === partition) located.push(...(await this.#unnamed(named.offset)))
      else located.push(...(await this.#ofAmqp(id)))
    }
    return this.#describe(located, withoutValues)
  }

  /** A job with an id is not found by its place, and so not after its removal. */
  async #unnamed(offset: number): Promise<Located[]> {
    const visible = await this.#reader.record(offset)
    const question = { type: 'delayedJob', offset } as const
    const delayed = visible === null ? await askIndex(this.#services, this.#queue, question) : null
    const record = delayed === null ? visible : await this.recordOf(delayed)
    const hasId = record !== null && headerText(record.headers, jobIdHeader) !== null
    return hasId ? [] : [delayed ?? { offset }]
  }

  /** The last message with this `messageId`. That reads the log, so other queues are spared it. */
  async #ofAmqp(id: string): Promise<Located[]> {
    const { topic, leading } = this.#queue
    if (!this.#services.metadata().queuesByGroup.has(jobGroupOf(topic.name))) return []
    const from = Math.min(this.#window.startOffset, leading.log.logStartOffset)
    const offsets = await this.#search.find(leading, { id, from })
    return offsets.slice(-1).map((offset) => ({ offset }))
  }

  /** Failed jobs are dead letters (dead-jobs.ts). */
  async list(state: ListedState, after: readonly number[], limit: number): Promise<Answer> {
    const { located, next, cursorOf } = await this.#candidates(state, after, limit)
    const { found, rest } = await this.#describe(located, false)
    const jobs = found.map(({ job }) => job).filter((job) => job.state === state)
    return { jobs, next: rest === undefined ? next : cursorOf(rest) }
  }

  /**
   * A cursor names the first job of the next page. That of delayed jobs is `[offset]` among those
   * that wait for a retry, and then `[due time, offset]`.
   */
  async #candidates(state: ListedState, cursor: readonly number[], limit: number) {
    const [services, queue] = [this.#services, this.#queue]
    const cursorOf = (one: Located) => ('dueMs' in one ? [one.dueMs, one.offset] : [one.offset])
    const pageOf = (all: readonly Located[]) => {
      const following = all[limit]
      return { located: all.slice(0, limit), next: following && cursorOf(following), cursorOf }
    }
    const [first, second] = cursor
    if (state === 'completed') {
      const ranges = [{ first: 0, last: first ?? highest }]
      const query = { type: 'notedJobs', ranges, kinds: [state], limit: limit + 1 } as const
      return pageOf(await askIndex(services, queue, query))
    }
    if (state === 'waiting-children') {
      const query = { type: 'parents', from: second ?? 0, limit: limit + 1 } as const
      return pageOf(await askIndex(services, queue, query))
    }
    if (second !== undefined) {
      const after = { dueMs: first ?? 0, offset: second - 1 }
      const query = { type: 'delayedJobs', after, limit: limit + 1 } as const
      return pageOf(await askIndex(services, queue, query))
    }
    const ranges = this.#rangesOf(state, first ?? 0)
    const { records, next } = await readRanges(services, queue.leading.log, ranges, { limit })
    const located = records.map((record) => ({ offset: record.offset, record }))
    const following = state === 'delayed' ? [0, 0] : undefined
    return { located, next: next === null ? following : [next], cursorOf }
  }

  #rangesOf(state: ListedState, from: number) {
    const { runs, endOffset } = this.#window
    const fitting = runs.filter((run) => {
      const place = placeOfRun(run)
      return place.state === state || (place.heeds === 'all' && state === 'active')
    })
    return [...fitting, ...(state === 'waiting' ? [{ first: endOffset, last: highest }] : [])]
      .filter(({ last }) => last >= from)
      .map(({ first, last }) => ({ first: Math.max(first, from), last }))
  }

  async #describe(located: readonly Located[], withoutValues: boolean) {
    // Before the notes are read: a job that is finished by now has its note by then.
    const places = located.map((one): Place => {
      if (!('dueMs' in one)) return placeOf(this.#window, one.offset)
      const isDue = one.isOnItsWay || one.dueMs === 0
      const runAt = isDue ? null : one.dueMs
      return { state: isDue ? 'waiting' : 'delayed', heeds: 'none', attempts: 0, runAt }
    })
    await Promise.allSettled(this.#removals)
    const ranges = located.map(({ offset }) => ({ first: offset, last: offset }))
    const rows = await askIndex(this.#services, this.#queue, { type: 'notedJobs', ranges })
    const noted = new Map(rows.map((row) => [row.offset, row]))
    const found: Found[] = []
    let bytes = 0
    for (const [index, at] of located.entries()) {
      if (bytes >= pageBytesMax) return { found, rest: at }
      const row = noted.get(at.offset)
      const notes = row === undefined ? [] : await this.#reader.notes(row)
      const record = await this.recordOf(at)
      const whole = viewOf(record, places[index] as Place, notes)
      if (whole === null) continue
      if (whole.state === 'waiting' && record !== null) this.hasMetExpired ||= this.#isLate(record)
      const job = withoutValues ? { ...whole, valueBase64: null } : whole
      found.push({ at, job })
      bytes += bytesOf(job)
    }
    return { found, rest: undefined }
  }

  #isLate({ headers, timestampMs }: StoredJob): boolean {
    const { queue } = this.#services.topicConfig(this.#queue.topic.name)
    const ttlMs = Math.min(ttlOf(headerText(headers, ttlHeader)), queue.ttlMs)
    return isExpired(timestampMs, ttlMs, this.#services.clock.nowMs())
  }

  async recordOf(at: Located): Promise<StoredJob | null> {
    if (!('dueMs' in at)) return at.record ?? this.#reader.record(at.offset)
    return this.#reader.record(at.carriedTo ?? at.offset, { isStored: true })
  }
}
