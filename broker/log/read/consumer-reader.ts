// Reads for consumers. Some clients advance only by records (kafkajs, Sarama, kafka-go) and would
// repeat a fetch without records forever. So a read skips batches without records visible to its
// consumer, up to the next batch that has some (control records count). It returns such a batch
// only at the end of the log, the last one, by which other clients reach the end, or where the
// search has reached its limit.

import {
  baseOffset,
  batchSize,
  isControl,
  isTransactional,
  producerId,
  recordCount,
} from '@samsa/proto/record/batch'
import type { AbortedTxn } from '../index/transaction-index.ts'
import { searchCostMax, searchPieceBytes, searchPieceCostMin } from '../limits.ts'
import type { LogRead, ReadOptions } from '../partition-log.ts'
import type { UnseenRuns } from './unseen-runs.ts'

/** Batches as they are stored. */
export interface StoredRead {
  readonly records: Buffer
  readonly nextOffset: number
  /** Whether some of the batches have no records. */
  readonly hasEmpty: boolean
  /** Aborted transactions of the range; null if not requested. */
  readonly aborted: readonly AbortedTxn[] | null
}

const noneAborted: readonly AbortedTxn[] = []

export type ReadStored = (options: ReadOptions) => Promise<StoredRead>

export async function readForConsumer(
  readStored: ReadStored,
  runs: UnseenRuns,
  options: ReadOptions,
): Promise<LogRead> {
  const { offset, upTo, abortedTransactions: committedOnly } = options
  const knownEnd = runs.endOf(offset, committedOnly)
  const read = await readStored({ ...options, offset: startAt(knownEnd, options) })
  if (read.records.length === 0 || firstSeen(read) >= 0) return seenOf(read, upTo)
  const end = await endOfRun(readStored, { ...options, offset: read.nextOffset })
  runs.note(offset, end, committedOnly)
  return seenOf(await readStored({ ...options, offset: startAt(end, options) }), upTo)
}

/**
 * The offset to read from after an invisible range that ends at `end`: `end` itself, or an offset
 * in the range's last batch if nothing follows.
 */
function startAt(end: number, { offset, upTo }: ReadOptions): number {
  return end < upTo ? end : Math.max(offset, upTo - 1)
}

/**
 * The start of the next batch with visible records, or the offset that the search has reached: it
 * is limited, and the next request continues there.
 */
async function endOfRun(readStored: ReadStored, options: ReadOptions): Promise<number> {
  let scratch = Buffer.alloc(0)
  const allocate = (size: number): Buffer => {
    if (scratch.length < size) scratch = Buffer.allocUnsafeSlow(size)
    return scratch.subarray(0, size)
  }
  let { offset } = options
  for (let cost = 0; offset < options.upTo && cost < searchCostMax;) {
    const limits = { maxBytes: searchPieceBytes, minOneBatch: true, allocate }
    const piece = await readStored({ ...options, ...limits, offset })
    if (piece.records.length === 0) break
    const first = firstSeen(piece)
    if (first >= 0) return baseOffset(piece.records, first)
    offset = piece.nextOffset
    cost += Math.max(searchPieceCostMin, piece.records.length)
  }
  return offset
}

/** Position of the first batch with visible records; -1 for none. */
function firstSeen({ records, aborted }: StoredRead): number {
  const ends = new AbortedEnds(aborted ?? noneAborted)
  for (let at = 0; at < records.length; at += batchSize(records, at)) {
    if (recordCount(records, at) > 0 && !ends.hides(records, at)) return at
  }
  return -1
}

/** Decides whether a batch belongs to an aborted transaction. Batches must be passed in order. */
class AbortedEnds {
  /** Sorted by first offset. */
  readonly #aborted: readonly AbortedTxn[]
  /** By producer id: the end of its latest aborted transaction that has begun. */
  readonly #ends = new Map<number, number>()
  #begun = 0

  constructor(aborted: readonly AbortedTxn[]) {
    this.#aborted = aborted
  }

  hides(records: Buffer, at: number): boolean {
    if (this.#aborted.length === 0) return false
    const offset = baseOffset(records, at)
    for (;;) {
      const txn = this.#aborted[this.#begun]
      if (txn === undefined || txn.firstOffset > offset) break
      this.#ends.set(txn.producerId, txn.lastOffset)
      this.#begun++
    }
    if (!isTransactional(records, at) || isControl(records, at)) return false
    return offset < (this.#ends.get(producerId(records, at)) ?? -1)
  }
}

function seenOf(read: StoredRead, upTo: number): LogRead {
  const { nextOffset, aborted } = read
  const first = firstSeen(read)
  const records =
    first < 0
      ? read.records.subarray(lastBatch(read.records))
      : withoutEmpty(read, first, nextOffset >= upTo)
  return { records, nextOffset, abortedTransactions: abortedSince(records, aborted) }
}

/**
 * Leaves out transactions that ended before these records: clients would also hide what the same
 * producer wrote later.
 */
export function abortedSince(
  records: Buffer,
  aborted: StoredRead['aborted'],
): LogRead['abortedTransactions'] {
  if (aborted === null) return null
  const first = records.length === 0 ? 0 : baseOffset(records, 0)
  return aborted
    .filter(({ lastOffset }) => lastOffset >= first)
    .map(({ producerId, firstOffset }) => ({ producerId, firstOffset }))
}

function lastBatch(records: Buffer): number {
  let last = 0
  for (let at = 0; at < records.length; at += batchSize(records, at)) last = at
  return last
}

/**
 * The batches from `first` on, without empty ones. At the end of the log the last batch is kept.
 */
function withoutEmpty({ records, hasEmpty }: StoredRead, first: number, isAtEnd: boolean): Buffer {
  if (!hasEmpty) return records.subarray(first)
  let to = first
  for (let at = first; at < records.length;) {
    const end = at + batchSize(records, at)
    const stays = recordCount(records, at) > 0 || (isAtEnd && end === records.length)
    if (stays) {
      if (to < at) records.copyWithin(to, at, end)
      to += end - at
    }
    at = end
  }
  return records.subarray(first, to)
}
