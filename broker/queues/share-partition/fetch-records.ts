// Gets the records for one ShareFetch: tries the share partitions in turn, and waits if there is
// nothing to acquire. It does not poll; it is woken by newly visible records, acknowledgements,
// expired locks and members that leave.
//
// A response is filled from as few partitions as possible, where Kafka divides its bytes among all:
// each partition costs a read now, and a write of its state when the member acknowledges.

import type { Clock, Timers } from '../../runtime/clock.ts'
import type { AcquiredRecords, SharePartition, TakeRequest } from './share-partition.ts'
import type { Rotation } from './share-sessions.ts'
import type { WaitingFetch } from './waiting-fetches.ts'

export interface FetchRequest extends Omit<TakeRequest, 'maxBytes'> {
  readonly partitions: readonly SharePartition[]
  /** Advanced past the first partition that has records, so that busy ones starve no others. */
  readonly rotation: Rotation
  readonly minBytes: number
  readonly maxBytes: number
  readonly waitMaxMs: number
  /** Returns null if the memory budget is used up. */
  readonly allocatableBytes: () => number | null
  /** Frees the buffers of reads that acquired nothing: a waiting fetch must hold none. */
  readonly release: () => void
  readonly signal: AbortSignal
}

export type FetchedRecords = ReadonlyMap<SharePartition, AcquiredRecords>

/** Errors that a client can act on, and that therefore end the wait at once. */
const actionableErrors: ReadonlySet<unknown> = new Set([
  'NOT_LEADER_OR_FOLLOWER',
  'UNKNOWN_TOPIC_OR_PARTITION',
])

/** From this part of `maxBytes` on, another partition's first batch would likely exceed it. */
const nearlyFull = 7 / 8

export async function fetchRecords(
  request: FetchRequest,
  { clock, timers }: { readonly clock: Clock; readonly timers: Timers },
): Promise<FetchedRecords> {
  const { partitions, waitMaxMs, signal } = request
  const taken = new Map<SharePartition, AcquiredRecords>()
  if (partitions.length === 0) return taken
  // The common case: a busy consumer's fetches carry acknowledgements, and so have no wait time.
  if (waitMaxMs <= 0) {
    await takeRecords(request, true, taken)
    return taken
  }
  const endMs = clock.monotonicMs() + waitMaxMs
  const entry = new QueueEntry(partitions)
  let isDue = false
  const finish = () => {
    isDue = true
    entry.wake()
  }
  const timer = timers.schedule(waitMaxMs, finish)
  signal.addEventListener('abort', finish, { once: true })
  try {
    for (;;) {
      entry.begin()
      isDue ||=
        clock.monotonicMs() >= endMs || partitions.some(({ error }) => actionableErrors.has(error))
      // Read before the attempt: if the wait ends during it, one more attempt follows.
      const isLast = isDue
      await takeRecords(request, isLast, taken)
      if (taken.size === 0) request.release()
      // A fetch whose session has ended returns, and passes its wake-up on to the next.
      if (isLast || taken.size > 0 || !request.isNeeded()) return taken
      await entry.woken
    }
  } finally {
    timer.cancel()
    signal.removeEventListener('abort', finish)
    entry.leave()
  }
}

async function takeRecords(
  request: FetchRequest,
  isDue: boolean,
  taken: Map<SharePartition, AcquiredRecords>,
): Promise<void> {
  const { partitions, rotation, minBytes, maxBytes, recordsMax, allocatableBytes } = request
  if (!isDue && minBytes > 1 && (await bytesThere(partitions, minBytes)) < minBytes) return
  const first = rotation.next
  let [bytes, records] = [0, 0]
  for (let step = 0; step < partitions.length; step++) {
    if (records >= recordsMax || bytes >= maxBytes * nearlyFull) return
    const position = (first + step) % partitions.length
    const partition = partitions[position]
    if (partition?.isReady !== true) continue
    const allocatable = allocatableBytes()
    if (allocatable === null) return
    const found = await partition.take({
      ...request,
      recordsMax: recordsMax - records,
      maxBytes: Math.min(maxBytes - bytes, allocatable),
    })
    if (found.records === 0) continue
    if (taken.size === 0) rotation.next = position + 1
    taken.set(partition, found)
    records += found.records
    bytes += found.batches.length
  }
}

async function bytesThere(partitions: readonly SharePartition[], enough: number): Promise<number> {
  let bytes = 0
  for (const partition of partitions) {
    if (bytes >= enough) break
    bytes += await partition.bytesThere(enough - bytes)
  }
  return bytes
}

/** A fetch's entry in the wait queues of its share partitions. */
class QueueEntry implements WaitingFetch {
  readonly #partitions: readonly SharePartition[]
  #woken = Promise.withResolvers<void>()

  constructor(partitions: readonly SharePartition[]) {
    this.#partitions = partitions
  }

  /** Registers for the next wake-up. The fetch keeps its position in queues that still have it. */
  begin(): void {
    this.#woken = Promise.withResolvers()
    for (const { waiting } of this.#partitions) waiting.add(this)
  }

  get woken(): Promise<void> {
    return this.#woken.promise
  }

  wake(): void {
    this.#woken.resolve()
  }

  /** Leaves the queues and wakes the next fetches, in case records are left. */
  leave(): void {
    for (const { waiting } of this.#partitions) waiting.remove(this)
    for (const { waiting } of this.#partitions) waiting.wakeNext()
  }
}
