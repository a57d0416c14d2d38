// Reads the records of a part (the due records for one target partition, see journal.ts) from the
// log they wait in, and has the index thread (hold-indexes.ts) build the target's batch from them.

import type { PartitionLog } from '../../log/partition-log.ts'
import { readStored } from '../../partition/io/read.ts'
import type { SentPart } from './index-entries.ts'
import type { IndexFeed } from './index-feed.ts'
import { type Read, smallBatchBytes } from './locations.ts'
import type { StoredRecord } from './stored-offsets.ts'

export interface PartSource {
  readonly log: PartitionLog
  readonly feed: Pick<IndexFeed, 'path' | 'call'>
  /** The partition of the log. */
  readonly index: number
  readonly nowMs: number
  /** Aborts when the leadership ends. */
  readonly signal: AbortSignal
  /** As in the request `begin` of hold-indexes.ts. */
  readonly mayBeCarried?: boolean
  readonly toCarry?: readonly StoredRecord[]
}

/** Size of one read of whole batches, and of one message to the thread. */
const pieceBytes = 256 * 1024
/** A read counts as at least this size, which limits the number of pieces in a message. */
const readBytesMin = 1024
const concurrentReads = 4

/** Null if all records have been deleted from the log. Rejects if one of them is damaged. */
export async function readPart(part: SentPart, source: PartSource): Promise<Buffer | null> {
  const { log, feed, index, nowMs, signal, mayBeCarried, toCarry } = source
  const call: IndexFeed['call'] = (request) => {
    // A later leadership on this node may already be building a batch under the same key.
    signal.throwIfAborted()
    return feed.call(request)
  }
  const target = { path: feed.path, topicId: part.topicId, partition: part.partition }
  let missing = part.offsets.length
  const readAll = async (reads: readonly Read[]) => {
    const reader = readInPieces(log, reads)
    for (let read = await reader.next(); read.done !== true;) {
      // The next pieces are read while the thread copies the records out of these.
      const taking = call({ type: 'take', ...target, pieces: read.value })
      ;[missing, read] = await Promise.all([taking, reader.next()])
    }
  }
  const origin = { topic: log.topic, index, nowMs, isToItself: part.topicId === log.topicId }
  const begun = await call({ type: 'begin', ...target, part, ...origin, mayBeCarried, toCarry })
  await readAll(begun.reads)
  if (missing > 0) await readAll([{ offsets: begun.offsets.toSorted((a, b) => a - b) }])
  const built = await call({ type: 'build', ...target })
  return built === null ? null : Buffer.from(built.buffer, built.byteOffset, built.byteLength)
}

async function* readInPieces(log: PartitionLog, reads: readonly Read[]) {
  const waiting = [...reads]
  while (waiting.length > 0) {
    const pieces: { bytes: Buffer; isExcerpt: boolean }[] = []
    let size = 0
    while (size < pieceBytes && waiting.length > 0) {
      const reading = waiting.splice(0, concurrentReads).map(async (read) => {
        const isExcerpt = 'start' in read
        const bytes = await (isExcerpt ? log.readExcerpt(read) : readRun(log, read, waiting))
        return { bytes, isExcerpt }
      })
      for (const { bytes, isExcerpt } of await Promise.all(reading)) {
        if (bytes !== null) pieces.push({ bytes, isExcerpt })
        size += Math.max(bytes?.length ?? 0, readBytesMin)
      }
    }
    yield pieces
  }
}

/** Reads the first batches of a run, and adds the rest of it to `waiting`. */
async function readRun(
  log: PartitionLog,
  { offsets }: { readonly offsets: readonly number[] },
  waiting: Read[],
): Promise<Buffer | null> {
  const offset = offsets.find((one) => one >= log.logStartOffset)
  if (offset === undefined) return null
  const maxBytes = Math.min(pieceBytes, (offsets.length - 1) * smallBatchBytes + 1)
  const { records, nextOffset } = await readStored(log, { offset, maxBytes })
  if (records.length === 0) throw new Error(`nothing can be read at offset ${offset}`)
  const rest = offsets.filter((one) => one >= nextOffset)
  if (rest.length > 0) waiting.unshift({ offsets: rest })
  return records
}
