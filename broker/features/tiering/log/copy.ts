// Copies a range of a log to data objects. Checks every batch on the way, because all replicas will
// delete theirs, and derives the producers and epochs at the range's end.

import {
  baseOffset,
  batchSize,
  lastOffset,
  leaderEpoch,
  recordCount,
} from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { checkCrc } from '@samsa/proto/record/batches'
import { latestTimestampWithin } from '@samsa/proto/record/records'
import type { Timestamp } from '@samsa/proto/record/timestamp'
import { inlineDecompressedBytesMax } from '../../../log/limits.ts'
import { batchAt, type LocalLog } from '../../../log/local-log.ts'
import type { DecompressBatch } from '../../../log/partition-log.ts'
import type { ProducerState } from '../../../log/producer/producer-state.ts'
import { latestInside } from '../../../log/read/hidden-times.ts'
import { TimeSlices } from '../../../runtime/time-slices.ts'
import {
  type DataIndex,
  type DataObject,
  type Entry,
  encodeData,
  type Manifest,
  padded,
} from './formats.ts'
import { indexIntervalBytes } from './limits.ts'
import type { RemoteStore } from './remote-store.ts'

export interface CopyOptions {
  readonly log: LocalLog
  readonly store: RemoteStore
  readonly from: number
  /** At most the last stable offset, so that the outcome of every transaction is known. */
  readonly to: number
  readonly objectsMax: number
  readonly newKey: (name: string) => string
  /** As they are at `from`; both are advanced. */
  readonly producers: ProducerState
  readonly epochs: Manifest['epochs']
  readonly decompressBatch: DecompressBatch
  /** From that offset on some have no records, or a header is damaged. Rejects to end the copy. */
  readonly onGap: (offset: number) => Promise<void>
  readonly signal: Pick<AbortSignal, 'throwIfAborted'>
}

/** Settles when no upload is in progress any more. */
export async function copyRange(options: CopyOptions): Promise<Entry[]> {
  const { store, to, objectsMax, signal } = options
  const entries: Entry[] = []
  const errors: unknown[] = []
  const uploads: Promise<unknown>[] = []
  const next = () => entries.at(-1)?.endOffset ?? options.from
  while (next() < to && entries.length < objectsMax && errors.length === 0) {
    // Objects are read in order, and uploaded side by side.
    const isRead = Promise.withResolvers<void>()
    const upload = store.uploads.run(async () => {
      signal.throwIfAborted()
      const { entry, object } = await readObject(next(), options)
      await store.copyRate.pay(entry.bytes)
      entries.push(entry)
      isRead.resolve()
      entry.keyIds.push((await store.bucket.put(entry.key, encodeData(object))) ?? '')
    })
    uploads.push(upload.catch((error: unknown) => errors.push(error)).finally(isRead.resolve))
    await isRead.promise
  }
  await Promise.all(uploads)
  if (errors.length > 0) throw errors[0]
  return entries
}

async function readObject(
  offset: number,
  options: CopyOptions,
): Promise<{ entry: Entry; object: DataObject }> {
  const { log, store, to } = options
  const read = await log.readStored({
    offset,
    upTo: to,
    maxBytes: store.layout.objectBytes,
    minOneBatch: true,
    abortedTransactions: true,
    checkOrder: true,
    allocate: (size) => Buffer.allocUnsafeSlow(size),
  })
  const records = read.records.length > 0 ? read.records : await emptyBatchBefore(to, log)
  const { positions, endOffset, maxTimestamp, lastGap } = await scan(records, offset, options)
  // No earlier check can vouch for batches that overlap.
  if (read.isOutOfOrder === true) await options.onGap(Number.POSITIVE_INFINITY)
  else if (lastGap >= 0) await options.onGap(lastGap)
  const retainedMs =
    maxTimestamp < 0
      ? Math.floor(store.clock.nowMs())
      : Math.min(Number(maxTimestamp), Number.MAX_SAFE_INTEGER)
  const span = { endOffset, bytes: records.length, objectCount: 1, maxTimestamp, retainedMs }
  return {
    entry: {
      key: options.newKey(`data-${padded(offset)}`),
      baseOffset: offset,
      ...span,
      keyIds: [],
    },
    object: { records, positions, aborted: [...(read.aborted ?? [])] },
  }
}

/** A log that was truncated within a gap has no batch at that end. */
async function emptyBatchBefore(end: number, log: LocalLog): Promise<Buffer> {
  const offset = end - 1
  if ((await batchAt(log, offset)) !== null) throw new Error(`offset ${end} lies within a batch`)
  const epoch = log.epochForOffset(offset)
  return encodeBatch([], { baseOffset: offset, lastOffset: offset, leaderEpoch: epoch })
}

async function scan(records: Buffer, offset: number, options: CopyOptions) {
  const { log, producers, epochs } = options
  const nowMs = options.store.clock.nowMs()
  const slices = new TimeSlices()
  const positions: DataIndex['positions'] = []
  let [endOffset, lastGap] = [offset, -1]
  let maxTimestamp: Timestamp = -1
  for (let at = 0; at < records.length; at += batchSize(records, at)) {
    checkCrc(records, at)
    const [first, next] = [baseOffset(records, at), lastOffset(records, at) + 1]
    if (first !== endOffset || recordCount(records, at) !== next - first) lastGap = endOffset
    // The log's start can lie within a batch, which the producers have already.
    if (first >= offset) producers.apply(records, at, nowMs)
    const known = epochs.at(-1)?.epoch ?? -1
    if (leaderEpoch(records, at) !== known) {
      // The checksum does not cover the batch's epoch.
      const epoch = log.epochForOffset(next - 1)
      if (epoch > known) epochs.push({ epoch, startOffset: first })
    }
    const latest =
      latestTimestampWithin(records, at, inlineDecompressedBytesMax) ??
      (await latestInside(
        records.subarray(at, at + batchSize(records, at)),
        options.decompressBatch,
      ))
    if (latest > maxTimestamp) maxTimestamp = latest
    endOffset = next
    if (at - (positions.at(-1)?.position ?? 0) < indexIntervalBytes) continue
    positions.push({ offset: first, position: at })
    if (slices.isOver) await slices.next()
  }
  producers.onHighWatermark(endOffset)
  return { positions, endOffset, maxTimestamp, lastGap }
}
