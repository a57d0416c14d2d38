// Applies the batches of a hold log (held-topics.ts) to its index of undelivered records
// (hold-index.ts): new records, replacements and cancels by name (x-delay-id), half messages
// (docs/guides/delayed-messages.md), transactions, the journal of deliveries (journal.ts), and
// records that were carried forward (carried.ts). The same log and options always give the same
// held records. The ids and notes of jobs (job-ids.ts, job-notes.ts) are folded here, too.

import {
  baseOffset,
  hasKeyedNames,
  hasLogAppendTime,
  isCarried,
  isControl,
  isHolding,
  isTransactional,
  lastOffset,
  leaderEpoch,
  maxTimestamp,
  producerId,
} from '@samsa/proto/record/batch'
import { batchPositions } from '@samsa/proto/record/batches'
import { decodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { type Delay, dueMs, isHeldBack, knownDelay } from '@samsa/proto/record/delay'
import { awaitsOf } from '@samsa/proto/record/flows'
import { murmur2 } from '@samsa/proto/record/murmur2'
import type { RecordCursor } from '@samsa/proto/record/record-cursor'
import { RecordError } from '@samsa/proto/record/record-error'
import { recordCursor } from '@samsa/proto/record/records'
import { carriedIn } from './carried.ts'
import type { HoldIndex } from './hold-index.ts'
import type { HeldEntry, QuestionTimes } from './index-entries.ts'
import { type IdRules, mayHaveJobIds } from './job-ids.ts'
import { isOfChild, notesIn } from './job-notes.ts'
import { journalParts } from './journal.ts'
import { type Location, locator } from './locations.ts'
import { keyedName } from './names.ts'

export interface FoldOptions {
  /**
   * The topic delivers to itself (queue.enable): only records hidden from consumers are indexed.
   */
  readonly isOwn: boolean
  readonly questions: QuestionTimes
  /** Set for a job queue, whose ids are indexed. */
  readonly ids?: IdRules | undefined
  readonly logStartOffset?: number
}

/** `batches` must be whole, committed, and follow the index's position. */
export function fold(index: HoldIndex, batches: Buffer, options: FoldOptions): void {
  const { isOwn, ids, logStartOffset = 0 } = options
  let position = index.position
  for (const at of batchPositions(batches)) {
    position = { offset: lastOffset(batches, at) + 1, leaderEpoch: leaderEpoch(batches, at) }
  }
  index.change(position, () => {
    for (const at of batchPositions(batches)) {
      index.watcher?.onBatch(Number(maxTimestamp(batches, at)))
      if (isControl(batches, at)) foldControl(index, batches, at, options)
      else if (isCarried(batches, at)) foldCarried(index, batches, at)
      else {
        if (!isOwn || isHolding(batches, at)) foldRecords(index, batches, at, options)
        if (ids && mayHaveJobIds(batches, at, ids)) foldJobIds(index, batches, at, ids)
      }
    }
    if (ids) index.jobIds.forget(ids, logStartOffset)
    index.jobStates.forget(logStartOffset)
    index.jobFlows.forget()
  })
}

function foldJobIds(index: HoldIndex, batches: Buffer, at: number, { nowMs }: IdRules): void {
  const appendedMs = Number(maxTimestamp(batches, at))
  // A producer's clock may be ahead.
  const timeMs = Math.min(appendedMs, nowMs)
  for (const cursor of readable(batches, at)) {
    const headers = cursor.headers()
    const delay = isHolding(batches, at) ? knownDelay(headers) : null
    const offset = baseOffset(batches, at) + cursor.offsetDelta
    if (delay === null || !isHeldBack(delay, appendedMs))
      index.jobIds.fold(headers, { offset, timeMs })
    else if (awaitsOf(headers) !== null) index.jobFlows.addParent(offset)
    else index.jobRepeats.fold(headers)
  }
}

function foldControl(
  index: HoldIndex,
  batches: Buffer,
  at: number,
  { questions }: FoldOptions,
): void {
  const marker = decodeEndTransactionMarker(batches, at)
  if (marker !== undefined) {
    index.endTransaction(producerId(batches, at), marker.type === 'commit')
    return
  }
  const atMs = Number(maxTimestamp(batches, at))
  for (const part of journalParts(batches, at) ?? []) {
    index.send(part, part.postponed, { atMs, ...questions })
  }
  for (const note of notesIn(batches, at)) {
    if (note.kind === 'promoted') index.makeDue(note.offset)
    else if (note.kind === 'purged')
      index.jobIds.freeWhenFinished({ first: note.offset, last: note.offset + note.attempt - 1 })
    else if (isOfChild(note)) index.jobFlows.addChild(note, baseOffset(batches, at))
    else index.jobStates.fold(note, baseOffset(batches, at))
    if (note.kind !== 'removed') continue
    index.jobIds.free(note.offset)
    index.jobRepeats.remove(note.id)
  }
}

function foldRecords(index: HoldIndex, batches: Buffer, at: number, options: FoldOptions): void {
  const producer = isTransactional(batches, at) ? producerId(batches, at) : null
  const appendedMs = Number(maxTimestamp(batches, at))
  const firstOffset = baseOffset(batches, at)
  const locate = locator(batches, at)
  const { firstMs } = options.questions
  const isKeyed = hasKeyedNames(batches, at)
  // With delivery.target every batch gets its append time and none hides records, so the others
  // are the topic's history.
  const onlyHeld = options.isOwn || isHolding(batches, at) || !hasLogAppendTime(batches, at)
  for (const cursor of readable(batches, at)) {
    const delay = cursor.headerCount === 0 ? null : knownDelay(cursor.headers())
    if (onlyHeld && (delay === null || !isHeldBack(delay, appendedMs))) continue
    const offset = firstOffset + cursor.offsetDelta
    const position = { offset, appendedMs, firstMs, isKeyed, location: locate(cursor) }
    const entry = entryOf(cursor, delay, position)
    if (producer === null) index.add(entry)
    else index.addOpen(producer, entry)
  }
}

function foldCarried(index: HoldIndex, batches: Buffer, at: number): void {
  const firstOffset = baseOffset(batches, at)
  const locate = locator(batches, at)
  const originals = new Set<number>()
  for (const cursor of readable(batches, at)) {
    const carried = carriedIn(cursor.headers())
    if (carried === null) continue
    const offset = firstOffset + cursor.offsetDelta
    const position = { offset, appendedMs: 0, firstMs: 0, isKeyed: true, location: locate(cursor) }
    index.carry(entryOf(cursor, knownDelay(cursor.headers()), position), carried)
    index.jobRepeats.fold(cursor.headers())
    originals.add(carried.offset)
  }
  index.forgetPartsWith(originals)
}

/** Yields the records before the first unreadable one, which could not be delivered either. */
function* readable(batches: Buffer, at: number): Generator<RecordCursor, void> {
  try {
    const cursor = recordCursor(batches, at)
    while (cursor.next()) yield cursor
  } catch (error) {
    if (!(error instanceof RecordError)) throw error
  }
}

interface RecordPosition {
  readonly offset: number
  readonly appendedMs: number
  readonly firstMs: number
  /** Names count per key. The batch says so, because all replicas and releases must agree. */
  readonly isKeyed: boolean
  readonly location: Location | null
}

function entryOf(
  cursor: RecordCursor,
  delay: Delay | null,
  { offset, appendedMs, firstMs, isKeyed, location }: RecordPosition,
): HeldEntry {
  const key = cursor.key()
  const facts = {
    offset,
    location,
    sizeBytes: cursor.recordEnd - cursor.recordStart,
    keyHash: key === null ? null : murmur2(key) & 0x7fff_ffff,
  }
  if (delay === null) return { ...facts, dueMs: 0, name: null, kind: 'record' }
  const { half, id, isCancel } = delay
  const kind = half?.kind ?? (isCancel ? 'cancel' : 'record')
  const provided = half === null ? id : Buffer.concat([halfNames, half.id])
  return {
    ...facts,
    // For a half message this is the time of the first question; a decision applies at once.
    dueMs: half === null ? dueMs(delay, appendedMs) : appendedMs + firstMs,
    name: provided === null ? null : keyedName(provided, key),
    matchesAnyKey: !isKeyed || (key === null && kind !== 'record' && kind !== 'half'),
    kind,
  }
}

/** Stored indexes have this prefix in the names of half messages. A delay id may have it, too. */
const halfNames = Buffer.from('half message ')
