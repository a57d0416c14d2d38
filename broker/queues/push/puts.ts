// Carries records to the queues in the memory of one node, in a batch for each queue and iteration
// of the event loop. What finds no room there is sent again, in order; a batch whose link is lost
// has failed. The caller limits the records that wait for their results.

import { BatchBuilder, type RecordInput } from '@samsa/proto/record/batch-builder'
import { batchRecords } from '@samsa/proto/record/records'
import type { Timers } from '../../runtime/clock.ts'
import { atIterationEnd } from '../../runtime/iteration-end.ts'
import { putBatchBytes, putRetryMsMax, putRetryMsMin } from './limits.ts'
import type { PushLink } from './messages.ts'
import type { PutResult } from './types.ts'

export interface PutWaiter {
  readonly onDone: (result: PutResult) => void
  /** Whether the record waits for room. */
  readonly isBlocking: boolean
}

interface Batch {
  /** Built once it takes no more records. */
  records: BatchBuilder | Buffer
  readonly waiters: PutWaiter[]
}

/** The batches of one queue. */
interface Lane {
  readonly queueId: string
  unsent: Batch[]
  /** They go before `unsent`, once all answers have come. */
  refused: Batch[]
  inFlight: number
  /** 0 unless the queue has lacked room; then one batch is sent at a time. */
  retryMs: number
  pause: { cancel(): void } | null
}

export class Puts {
  readonly #link: () => PushLink
  readonly #timers: Timers
  readonly #lanes = new Map<string, Lane>()
  /** Those that may have a batch to send, in the order of their turns. */
  readonly #due = new Set<Lane>()

  constructor(link: () => PushLink, timers: Timers) {
    this.#link = link
    this.#timers = timers
  }

  add(queueId: string, record: RecordInput, waiter: PutWaiter): void {
    let lane = this.#lanes.get(queueId)
    if (lane === undefined) {
      lane = { queueId, unsent: [], refused: [], inFlight: 0, retryMs: 0, pause: null }
      this.#lanes.set(queueId, lane)
    }
    if (lane.retryMs > 0 && !waiter.isBlocking) return waiter.onDone('crowded')
    append(lane.unsent, record, waiter)
    this.#sendSoon(lane)
  }

  #sendSoon(lane: Lane): void {
    if (this.#due.size === 0) atIterationEnd(() => this.flush())
    this.#due.add(lane)
  }

  /** Call also when the link has room again, or is lost. */
  flush(): void {
    // The loop also visits the lanes that it adds again.
    for (const lane of this.#due) {
      const link = this.#link()
      if (!link.hasRoom && !link.isLost) return
      this.#due.delete(lane)
      if (lane.pause !== null || (lane.retryMs > 0 && lane.inFlight > 0)) continue
      const batch = lane.unsent.shift()
      if (batch !== undefined) this.#send(link, lane, batch)
      if (lane.unsent.length > 0) this.#due.add(lane)
    }
  }

  #send(link: PushLink, lane: Lane, batch: Batch): void {
    const isFirst = lane.inFlight++ === 0
    link.call({ type: 'put', queueId: lane.queueId, isFirst, bytes: [bytesOf(batch)] }).then(
      ({ results = [] }) => this.#onResponse(lane, batch, (index) => results[index] ?? 'deleted'),
      () => this.#onResponse(lane, batch, () => 'failed'),
    )
  }

  #onResponse(lane: Lane, batch: Batch, resultOf: (index: number) => PutResult): void {
    const { waiters } = batch
    const refusedAt = waiters.findIndex((_, index) => resultOf(index) === 'crowded')
    const answered = refusedAt < 0 ? waiters : waiters.slice(0, refusedAt)
    const nonBlocking: PutWaiter[] = []
    lane.inFlight--
    if (refusedAt >= 0) {
      lane.refused.push(...blockingPart(batch, refusedAt, nonBlocking))
      if (lane.retryMs === 0)
        lane.unsent = lane.unsent.flatMap((one) => blockingPart(one, 0, nonBlocking))
      const longerMs = refusedAt > 0 ? 0 : 2 * lane.retryMs
      lane.retryMs = Math.min(Math.max(longerMs, putRetryMsMin), putRetryMsMax)
    } else if (lane.refused.length === 0) lane.retryMs = 0
    if (lane.inFlight === 0) this.#proceed(lane)
    for (const [index, { onDone }] of answered.entries()) onDone(resultOf(index))
    for (const { onDone } of nonBlocking) onDone('crowded')
  }

  #proceed(lane: Lane): void {
    if (lane.refused.length > 0) lane.unsent = [...lane.refused.splice(0), ...lane.unsent]
    if (lane.unsent.length === 0) this.#lanes.delete(lane.queueId)
    else if (lane.retryMs === 0) this.#sendSoon(lane)
    else {
      lane.pause = this.#timers.schedule(lane.retryMs, () => {
        lane.pause = null
        this.#sendSoon(lane)
      })
    }
  }

  close(): void {
    for (const { pause, refused, unsent } of this.#lanes.values()) {
      pause?.cancel()
      const batches = [...refused.splice(0), ...unsent.splice(0)]
      for (const { onDone } of batches.flatMap(({ waiters }) => waiters)) onDone('failed')
    }
  }
}

function append(batches: Batch[], record: RecordInput, waiter: PutWaiter): void {
  const last = batches.at(-1)
  if (last?.records instanceof BatchBuilder && last.records.sizeBytes < putBatchBytes) {
    last.records.append(record)
    last.waiters.push(waiter)
    return
  }
  const records = new BatchBuilder()
  records.append(record)
  batches.push({ records, waiters: [waiter] })
}

function bytesOf(batch: Batch): Buffer {
  if (batch.records instanceof BatchBuilder) batch.records = batch.records.build()
  return batch.records
}

/** The records from `start` on that wait for room. The waiters of the others join `nonBlocking`. */
function blockingPart(batch: Batch, start: number, nonBlocking: PutWaiter[]): Batch[] {
  if (start === 0 && batch.waiters.every(({ isBlocking }) => isBlocking)) return [batch]
  const parts: Batch[] = []
  for (const [index, { key, value, headers }] of [...batchRecords(bytesOf(batch))].entries()) {
    const waiter = batch.waiters[index]
    if (waiter === undefined || index < start) continue
    if (waiter.isBlocking) append(parts, { key, value, headers }, waiter)
    else nonBlocking.push(waiter)
  }
  return parts
}
