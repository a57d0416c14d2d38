// Model of the topic that records are delivered to. Appends like append-once.ts, and checks each
// arriving record: not early, not duplicated, not cancelled, and ordered by due time.

import type { AppendedOnce, AppendOnceRequest } from '@samsa/broker/partition/io/append-once'
import { producerId } from '@samsa/proto/record/batch'
import { decodeRecords } from '@samsa/proto/record/records'
import { Violation } from '../shared/violation.ts'

/** A record sent by a client. */
export interface Sent {
  readonly number: number
  readonly name: string | null
  readonly key: string | null
  /** Its name counts for all keys: it is a cancel without a key, or an earlier release took it. */
  readonly matchesAnyKey: boolean
  /** Due time by the true clock; 0 means immediately. */
  readonly dueMs: number
  /** Due time according to the log; later than `dueMs` if the leader's clock was ahead. */
  orderMs: number
  /** When it was committed, and when it was cancelled or replaced. */
  committedMs: number
  cancelledMs: number
  deliveredMs: number
}

interface PartitionModel {
  /** By producer id. */
  readonly lastOffsets: Map<number, number>
  count: number
  latest: Sent | null
}

export class TargetModel {
  readonly #partitions: PartitionModel[]
  readonly #sent: ReadonlyMap<number, Sent>

  constructor(partitionCount: number, sent: ReadonlyMap<number, Sent>) {
    this.#sent = sent
    this.#partitions = Array.from({ length: partitionCount }, () => {
      return { lastOffsets: new Map(), count: 0, latest: null }
    })
  }

  append(request: AppendOnceRequest, nowMs: number): AppendedOnce {
    const { partition: index, records, afterOffset } = request
    const partition = this.#partitions[index]
    if (partition === undefined) throw new Error(`there is no partition ${index}`)
    const id = producerId(records, 0)
    const last = partition.lastOffsets.get(id) ?? -1
    if (last !== afterOffset) return { lastOffset: last, other: Buffer.alloc(0) }
    for (const { value } of decodeRecords(records)) {
      const sent = this.#sent.get(Number(value))
      if (sent === undefined) throw new Violation(`a record that nobody sent: ${String(value)}`)
      check(sent, partition.latest, nowMs)
      sent.deliveredMs = nowMs
      partition.latest = sent
      partition.count++
    }
    partition.lastOffsets.set(id, partition.count - 1)
    return { lastOffset: partition.count - 1, other: null }
  }
}

function check(sent: Sent, before: Sent | null, nowMs: number): void {
  const { number, dueMs, orderMs, deliveredMs, cancelledMs, committedMs } = sent
  if (nowMs < dueMs) throw new Violation(`record ${number} is ${dueMs - nowMs} ms early`)
  if (deliveredMs >= 0) throw new Violation(`record ${number} comes twice`)
  if (cancelledMs < dueMs) throw new Violation(`record ${number} was cancelled in time`)
  // Order is not required if this record was committed after the previous one was due.
  if (before === null || committedMs >= before.orderMs || orderMs >= before.orderMs) return
  throw new Violation(`record ${number} was due before ${before.number}, and comes after it`)
}
