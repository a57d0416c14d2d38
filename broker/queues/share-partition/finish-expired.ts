// Finishes the expired records of a share partition that no member has, for a limited time.

import type { Clock } from '../../runtime/clock.ts'
import { aheadReadBytes, selectedBytesMax, settleMsMax } from './limits.ts'
import type { MemberReads, MemberReadsOptions, ReadsHost } from './member-reads.ts'
import type { ExpirySweep } from './select/expiry-sweep.ts'
import type { OffsetRange } from './types.ts'
import { noOwner } from './window.ts'

const allocateNew = (sizeBytes: number) => Buffer.allocUnsafe(sizeBytes)

export async function finishExpired(
  host: ReadsHost & { readonly reads: MemberReads },
  options: MemberReadsOptions,
  { sweep, stateEpoch }: { readonly sweep: ExpirySweep; readonly stateEpoch: number },
): Promise<void> {
  const { clock, partition, settings, queue } = options
  const endMs = clock.monotonicMs() + settleMsMax
  const { reads } = host
  await finishOldest(reads, clock, endMs)
  const [deliveries, { log, leaderEpoch }] = [host.deliveries, partition]
  if (deliveries === null || log === null || !queue().isEnabled) return
  const { filter, isReadCommitted: committed } = settings()
  await sweep.run({
    assumptions: [leaderEpoch, stateEpoch, queue().ttlMs, filter, committed],
    start: Math.max(deliveries.startOffset, log.logStartOffset),
    end: reads.visibleEnd,
    nowMs: clock.nowMs(),
    scan: async (offset) => {
      if (clock.monotonicMs() >= endMs || !deliveries.mayExpireAhead) return null
      const read = { offset, maxBytes: aheadReadBytes, minOneBatch: true, committed }
      // A fetch that makes the same read reports its error.
      const done = await reads.queueReads
        .read(log, { ...read, allocate: allocateNew })
        .catch(() => null)
      if (done === null || host.hasEnded) return null
      const { batches, end, nextExpiryMs } = done.found
      const expired = batches.filter(({ skipReason }) => skipReason === 'expired')
      const isAll = deliveries.finishExpired(expired, settings())
      host.afterRead()
      return { end, bytes: done.records.length, dueMs: isAll ? nextExpiryMs : 0 }
    },
  })
}

/**
 * For records of a queue that have met no consumer, so that a time to live of 0 is over. Makes one
 * read, and returns where to go on. What cannot be read or finished now expires at the head.
 */
export async function finishUndelivered(
  host: ReadsHost & { readonly reads: MemberReads },
  { partition: { log }, settings }: MemberReadsOptions,
  { first: offset, last }: OffsetRange,
): Promise<number> {
  const freshFrom = last + 1
  if (log === null || host.deliveries?.mayExpireAhead !== true) return freshFrom
  const read = { offset, maxBytes: aheadReadBytes, minOneBatch: true, committed: true, freshFrom }
  const done = await host.reads.queueReads
    .read(log, { ...read, isKept: true, allocate: allocateNew })
    .catch(() => null)
  if (done === null || done.found.end <= offset || host.hasEnded) return freshFrom
  const expired = done.found.batches.filter(
    (one) => one.skipReason === 'expired' && one.last >= offset,
  )
  host.deliveries.finishExpired(expired, settings())
  host.afterRead()
  return Math.min(done.found.end, freshFrom)
}

/** Reads without acquiring, which finishes all that lies before the next deliverable record. */
async function finishOldest(reads: MemberReads, clock: Clock, endMs: number): Promise<void> {
  for (let before = -1; clock.monotonicMs() < endMs && reads.isReady;) {
    const offset = reads.nextOffset
    if (offset === null || offset === before) break
    before = offset
    await reads.take({
      owner: noOwner,
      memberId: '',
      recordsMax: 0,
      batchSize: 1,
      isRecordLimited: true,
      maxBytes: selectedBytesMax,
      allocate: allocateNew,
      sendsFiles: false,
      isNeeded: () => true,
    })
  }
}
