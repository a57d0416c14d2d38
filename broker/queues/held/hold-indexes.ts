// Answers requests to a node's indexes of undelivered records (hold-index.ts), one for each hold
// log (held-topics.ts), and builds the batches that deliver them. Runs in a worker thread, because
// SQLite, decompression and checksums would block the event loop. Owns the open indexes.

import { assertNever } from '../../runtime/assert.ts'
import type { TraceEvent } from '../trace/event.ts'
import type { DueQuery } from './due-search.ts'
import { type FoldOptions, fold } from './fold.ts'
import { setYielding, yieldProcessor } from './give-way.ts'
import type { HoldIndex } from './hold-index.ts'
import { HoldTrace, type Traced } from './hold-trace.ts'
import type { HoldPosition, ListedRecord, SentPart } from './index-entries.ts'
import type { Flow, FlowQuery } from './job-flows.ts'
import type { LastJob, Offsets } from './job-ids.ts'
import type { RepeatsPage } from './job-repeats.ts'
import type { NotedJob, NotesQuery } from './job-states.ts'
import { type Location, planReads, type Read } from './locations.ts'
import { nameDigest } from './names.ts'
import { OpenIndexes } from './open-indexes.ts'
import { Outgoing } from './outgoing.ts'
import { isFull, type PlannedPart, planParts, type Room } from './plan-parts.ts'
import type { CarryQuery, StoredRecord } from './stored-offsets.ts'
import type { Counted } from './topic-changes.ts'

export interface IndexStatus {
  readonly position: HoldPosition
  /** It has no file yet, and nothing to forget. */
  readonly isBlank: boolean
  readonly pending: number
  readonly cancelled: number
  /** Earliest due time of the delayed records not known to be delivered; null if there are none. */
  readonly firstDueMs: number | null
  /** The log must keep this record and all that follow; null if it need not keep any. */
  readonly firstOffset: number | null
  /** Records whose removal the leader must write to the journal (overtaken.ts). */
  readonly removed: readonly number[]
}

export interface ListQuery {
  /** Lists only records with this x-delay-id; null lists all. */
  readonly name: string | null
  readonly limit: number
}

type IndexLocation = { readonly path: string } & Pick<SentPart, 'topicId' | 'partition'>

interface Responses {
  open: IndexStatus
  /** `hasSettled`: the batches tell an outcome for which the log has kept earlier ones. */
  fold: IndexStatus & { readonly events: readonly TraceEvent[]; readonly hasSettled: boolean }
  plan: { readonly parts: readonly PlannedPart[]; readonly nextDueMs: number | null }
  parts: readonly SentPart[]
  /** The reads to do, and the offsets at which the part's records are stored. */
  begin: { readonly reads: readonly Read[]; readonly offsets: readonly number[] }
  /** How many records are still missing. */
  take: number
  build: Uint8Array | null
  drop: null
  list: readonly ListedRecord[]
  count: number
  waitingAmong: readonly number[]
  jobs: readonly LastJob[]
  hasJobIds: boolean
  notedJobs: readonly NotedJob[]
  delayedJob: ListedRecord | null
  delayedJobs: readonly ListedRecord[]
  parents: readonly ListedRecord[]
  flow: Flow
  repeats: RepeatsPage
  /** Bytes. */
  weigh: number
  toCarry: readonly StoredRecord[]
  close: null
}

/** What features/jobs asks. */
export type JobsQuestion =
  | { readonly type: 'jobs'; readonly ids: readonly string[] }
  | ({ readonly type: 'hasJobIds' } & Offsets)
  | ({ readonly type: 'notedJobs' } & NotesQuery)
  | { readonly type: 'repeats'; readonly after: number; readonly limit: number }
  | ({ readonly type: 'flow' } & FlowQuery)
  | { readonly type: 'delayedJob'; readonly offset: number }
  | { readonly type: 'parents'; readonly from: number; readonly limit: number }
  | {
      readonly type: 'delayedJobs'
      readonly after: Pick<ListedRecord, 'dueMs' | 'offset'>
      readonly limit: number
    }

export type IndexRequest =
  /** `path` is the index's file, and identifies it. `isNew` replaces the file with an empty one. */
  | { readonly type: 'open'; readonly path: string; readonly isNew: boolean }
  /** Applies the next batches of the log, and the current log start offset. */
  | ({
      readonly type: 'fold'
      readonly path: string
      readonly batches: Uint8Array | null
      /** A position to skip to: no batch before it changes the index. */
      readonly passed: HoldPosition | null
      readonly logStartOffset: number
      /** Asks for the trace events of these batches. */
      readonly traced?: Traced | null
    } & FoldOptions)
  | ({ readonly type: 'plan'; readonly path: string } & Pick<DueQuery, 'nowMs' | 'isQuestion'> &
      Room)
  | { readonly type: 'parts'; readonly path: string }
  /** `begin`, `take` and `build` make the batch of a part: see read-part.ts. */
  | (IndexLocation & {
      readonly type: 'begin'
      readonly part: SentPart
      /** The partition that the records wait in. */
      readonly topic: string
      readonly index: number
      readonly nowMs: number
      readonly isToItself?: boolean
      /** Fails without the index, which alone knows where carried records are. */
      readonly mayBeCarried?: boolean | undefined
      /** The part's records, to be carried forward instead of delivered. */
      readonly toCarry?: readonly StoredRecord[] | undefined
    })
  | (IndexLocation & {
      readonly type: 'take'
      readonly pieces: readonly { readonly bytes: Uint8Array; readonly isExcerpt: boolean }[]
    })
  | (IndexLocation & { readonly type: 'build' })
  /** Drops the batches that were begun and not built. */
  | { readonly type: 'drop'; readonly path: string }
  | ({ readonly type: 'list'; readonly path: string } & ListQuery)
  | { readonly type: 'count'; readonly path: string; readonly which: Counted }
  | { readonly type: 'waitingAmong'; readonly path: string; readonly offsets: readonly number[] }
  | (JobsQuestion & { readonly path: string })
  /** What carrying the records before the offset would write, and the next ones to carry. */
  | { readonly type: 'weigh'; readonly path: string; readonly beforeOffset: number }
  | ({ readonly type: 'toCarry'; readonly path: string } & CarryQuery)
  | { readonly type: 'close'; readonly path: string }

export type IndexResponse<Type extends IndexRequest['type']> = Responses[Type]

/** Records in one plan: a few milliseconds of work. */
const plannedMax = 2_000
/** More than the journal entry of any plan; a larger fold indexes new records in bulk. */
const shortFoldBytesMax = 32 * 1024

export class HoldIndexes {
  readonly #open: OpenIndexes
  /** Batches under construction, by index path and target partition. */
  readonly #outgoing = new Map<string, Map<string, Outgoing>>()
  /** Paths of the indexes whose last plan could not take all due records. */
  readonly #bursting = new Set<string>()

  constructor(connectedMax = Number.POSITIVE_INFINITY) {
    this.#open = new OpenIndexes(connectedMax)
  }

  respond(request: IndexRequest): IndexResponse<IndexRequest['type']> {
    const isBulk = request.type === 'fold' && (request.batches?.length ?? 0) > shortFoldBytesMax
    setYielding(isBulk || this.#bursting.has(request.path))
    // Waking this thread may have preempted the thread that sent the request.
    yieldProcessor()
    try {
      return this.#respond(request)
    } catch (error) {
      if (isDamage(error)) this.#discard(request.path)
      throw error
    }
  }

  #respond(request: IndexRequest): IndexResponse<IndexRequest['type']> {
    switch (request.type) {
      case 'open':
        return this.#reopen(request)
      case 'fold': {
        const index = this.#open.forChanging(request.path)
        const { batches, passed, traced = null } = request
        const trace = traced === null ? null : new HoldTrace(traced)
        index.watcher = trace
        const { settled } = index.overtaken
        if (passed !== null) index.change(passed, () => {})
        if (batches !== null) fold(index, bufferOf(batches), request)
        index.forgetBefore(request.logStartOffset)
        const hasSettled = index.overtaken.settled > settled
        return { ...statusOf(index), events: trace?.events ?? [], hasSettled }
      }
      case 'plan':
        return this.#plan(request)
      case 'parts':
        return this.#of(request.path).parts()
      case 'begin':
        return this.#begin(request)
      case 'take':
        return this.#take(request)
      case 'build': {
        const outgoing = this.#begun(request)
        this.#outgoing.get(request.path)?.delete(keyOf(request))
        return outgoing.build()
      }
      case 'drop':
        this.#outgoing.delete(request.path)
        return null
      case 'list': {
        const { path, name, limit } = request
        return this.#of(path).list(name === null ? null : nameDigest(name), limit)
      }
      case 'count':
        return this.#of(request.path).countWaiting(request.which)
      case 'waitingAmong':
        return this.#of(request.path).stored.among(request.offsets)
      case 'jobs': {
        const { jobIds } = this.#of(request.path)
        return request.ids.map((id) => jobIds.find(id))
      }
      case 'hasJobIds':
        return this.#of(request.path).jobIds.hasAny(request)
      case 'notedJobs':
        return this.#of(request.path).jobStates.find(request)
      case 'delayedJob':
        return this.#of(request.path).delayedAt(request.offset)
      case 'delayedJobs':
        return this.#of(request.path).listAfter(request.after, request.limit)
      case 'parents':
        return this.#of(request.path).jobFlows.list(request.from, request.limit)
      case 'repeats':
        return this.#of(request.path).jobRepeats.list(request.after, request.limit)
      case 'flow':
        return this.#of(request.path).jobFlows.find(request)
      case 'weigh':
        return this.#of(request.path).stored.bytesBefore(request.beforeOffset)
      case 'toCarry': {
        const index = this.#of(request.path)
        const inFlight = new Set(index.parts().flatMap(({ offsets }) => offsets))
        return index.stored.toCarry(request, inFlight)
      }
      case 'close':
        this.#forget(request.path)
        this.#open.close(request.path)
        return null
      default:
        return assertNever(request)
    }
  }

  #plan(request: IndexRequest & { type: 'plan' }): Responses['plan'] {
    const { path, nowMs, isQuestion, partitionCount, only } = request
    const index = this.#of(path)
    const busy = only === null ? request.busy : []
    const bytesMax = request.bytesMax * (only === null ? partitionCount - busy.length : 1)
    const due = isFull(request) ? [] : index.due({ ...request, busy, limit: plannedMax, bytesMax })
    const parts = planParts(due, request)
    const planned = parts.reduce((sum, { offsets }) => sum + offsets.length, 0)
    if (planned < due.length || due.length === plannedMax) this.#bursting.add(path)
    // A plan for the free partitions, or of questions, says nothing about the other records.
    else if (request.busy.length === 0 && !isQuestion) this.#bursting.delete(path)
    return { parts, nextDueMs: index.nextDueMs(nowMs, isQuestion) }
  }

  #begin(request: IndexRequest & { type: 'begin' }): Responses['begin'] {
    const { path, part, mayBeCarried = false } = request
    const index = mayBeCarried || this.#open.has(path) ? this.#of(path) : undefined
    const located = index?.locate(part.offsets) ?? new Map<number, Location>()
    const offsets = index?.stored.of(part.offsets) ?? part.offsets
    const outgoing = new Outgoing({ ...part, offsets }, request, located)
    const begun = this.#outgoing.get(path) ?? new Map<string, Outgoing>()
    this.#outgoing.set(path, begun.set(keyOf(request), outgoing))
    return { reads: planReads(offsets, located), offsets }
  }

  #take(request: IndexRequest & { type: 'take' }): number {
    const outgoing = this.#begun(request)
    for (const { bytes, isExcerpt } of request.pieces) {
      if (isExcerpt) outgoing.takeExcerpt(bufferOf(bytes))
      else outgoing.takeBatches(bufferOf(bytes))
    }
    return outgoing.missingCount
  }

  #begun(location: IndexLocation): Outgoing {
    const outgoing = this.#outgoing.get(location.path)?.get(keyOf(location))
    if (outgoing !== undefined) return outgoing
    throw new Error('the batch was dropped, or begun by a thread that has ended')
  }

  #of(path: string): HoldIndex {
    return this.#open.forReading(path)
  }

  #forget(path: string): void {
    this.#outgoing.delete(path)
    this.#bursting.delete(path)
  }

  /** The next `open` begins with an empty index. */
  #discard(path: string): void {
    this.#forget(path)
    this.#open.discard(path)
  }

  #reopen({ path, isNew }: IndexRequest & { type: 'open' }): IndexStatus {
    if (isNew) this.#discard(path)
    this.#open.open(path)
    return { ...statusOf(this.#of(path)), isBlank: this.#open.isBlank(path) }
  }
}

/** SQLITE_CORRUPT and SQLITE_NOTADB. Extended result codes add detail in the upper bits. */
const damageCodes = [11, 26]

function isDamage(error: unknown): boolean {
  const code = error instanceof Error && 'errcode' in error ? Number(error.errcode) : 0
  return damageCodes.includes(code & 0xff)
}

function keyOf({ topicId, partition }: IndexLocation): string {
  return `${topicId}/${partition}`
}

function statusOf(index: HoldIndex): IndexStatus {
  const { position, pending, cancelled, firstDueMs, firstOffset } = index
  return {
    position,
    isBlank: false,
    pending,
    cancelled,
    firstDueMs,
    firstOffset,
    removed: index.overtaken.removed(),
  }
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}
