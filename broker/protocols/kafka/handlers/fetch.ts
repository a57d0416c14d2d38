// Fetch (key 1), versions 4-18: reads partitions from an offset, waiting for fetch.min.bytes.
// KIP-74 response limit, KIP-98 isolation, KIP-227 incremental fetches (v7), KIP-320 epochs (v9,
// v12), KIP-392 reads from followers, up to the high watermark known to them (v11), KIP-516 topic
// ids (v13), KIP-951 leader hints (v16).
// Differs from Kafka: a fetch session belongs to its principal. Batches emptied by compaction, and
// aborted records before the first visible ones, are skipped, so that clients that advance only by
// records can continue. A leader without contact to the controller returns NOT_LEADER_OR_FOLLOWER,
// not OFFSET_OUT_OF_RANGE, if its log ends before the client's offset.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { ended, RecordsWait } from '../../../partition/io/wait.ts'
import { inTimeSlices, TimeSlices } from '../../../runtime/time-slices.ts'
import type { Handler, ResponseOf } from './handler.ts'
import {
  bytesNeeded,
  type FetchWork,
  fetchWork,
  readRecords,
  responseOf,
} from './shared/fetch-work.ts'
import { lookAtChanged } from './shared/look-at-changed.ts'
import type { PartitionRead } from './shared/partition-read.ts'
import { isWhole, wholeFetch } from './shared/whole-fetch.ts'

/**
 * Longest wait of a fetch that finds only emptied batches at the end of a log. Clients that advance
 * only by records repeat such a fetch at this interval; other clients wait once.
 */
const emptyEndWaitMs = 500

export const fetch: Handler<'fetch'> = async (requested, services, context) => {
  const request = isWhole(requested) ? requested : await wholeFetch(requested, services, context)
  return fetched(fetchWork(request, services, context))
}

/** `waitMaxMs` is the remaining time, if the fetch has waited before. */
export async function fetched(
  work: FetchWork,
  waitMaxMs = work.request.maxWaitMs,
): Promise<ResponseOf<'fetch'>> {
  const { error } = work.request.fetched
  if (error !== null) return { errorCode: errorCodes[error], responses: [] }
  return inTimeSlices(responseOf(await readAll(work, waitMaxMs), work))
}

/** Reads; if there is less than the client wants, waits for more and reads again. */
async function readAll(work: FetchWork, waitMaxMs: number): Promise<readonly PartitionRead[]> {
  const { services } = work
  const beganMs = services.clock.monotonicMs()
  const end = { atMs: beganMs + waitMaxMs, beganMs }
  for (;;) {
    const wait = new RecordsWait()
    try {
      const reads = await readOnce(work, wait, end)
      if (reads !== null) return reads
    } finally {
      wait.end()
    }
  }
}

/** Null if it has waited for more records, and the partitions must be checked again. */
async function readOnce(
  work: FetchWork,
  wait: RecordsWait,
  end: { atMs: number; readonly beganMs: number },
): Promise<readonly PartitionRead[] | null> {
  const { services, context } = work
  const { clock, timers } = services
  const reads: PartitionRead[] = []
  // `wait` counts the bytes that arrive from now on, so they need not be looked up in the log.
  await inTimeSlices(lookAtChanged(work, reads, wait))
  for (const read of reads) {
    if (!read.needsLog) continue
    await read.openLog()
    read.check(services)
  }
  const required = bytesNeeded(work)
  const isDue = () => {
    const isOver = clock.monotonicMs() >= end.atMs
    return isOver || wait.watchesNone || reads.some(({ isUrgent }) => isUrgent)
  }
  let wasRead = false
  let bytes = isDue() || required <= 1 ? required : await bytesThere(reads, required)
  if (bytes >= required) {
    await readRecords(reads, work)
    bytes = reads.reduce((sum, read) => sum + read.countedBytes, 0)
    if (reads.some(({ isEmptyEnd }) => isEmptyEnd)) {
      end.atMs = Math.min(end.atMs, clock.monotonicMs() + emptyEndWaitMs)
    }
    // As in Kafka, even a fetch that wants no wait gives the bucket some time.
    const waitsForBucket = bytes === 0 && reads.some(({ isDownloading }) => isDownloading)
    if (waitsForBucket) {
      end.atMs = Math.max(end.atMs, end.beganMs + services.config().remoteFetchMaxWaitMs)
    }
    if ((bytes >= required && !waitsForBucket) || isDue()) return reads
    // Release the memory, because the client may wait for long.
    const { release } = context
    release?.()
    wasRead = release !== undefined
  }
  const waitMaxMs = end.atMs - clock.monotonicMs()
  await ended(wait, context.signal, { bytesMin: Math.max(1, required - bytes), waitMaxMs, timers })
  if (context.signal.aborted) return []
  const hasNothing = !wasRead && reads.every(({ readableBytes }) => readableBytes === 0)
  return hasNothing && !wait.hasReceived ? reads : null
}

/** Upper bound of the readable bytes; stops searching at `enough`. */
async function bytesThere(reads: readonly PartitionRead[], enough: number): Promise<number> {
  const slices = new TimeSlices()
  let bytes = 0
  for (const read of reads) {
    bytes += await read.bytesThere(enough - bytes)
    if (bytes >= enough) break
    if (slices.isOver) await slices.next()
  }
  return bytes
}
