// Remembers which batch of an idempotent producer was last refused with a retriable error, to tell
// an expected sequence gap from a real one. A producer has up to five batches in flight. If the
// first is refused, say because this broker is only about to lead, the next arrive behind a gap.
// Kafka answers OUT_OF_ORDER_SEQUENCE_NUMBER, upon which librdkafka takes a new epoch for all its
// partitions, and so duplicates batches that were written but not acknowledged. A retriable error
// makes it resend them in order. Each batch is excused once, so a real gap is still reported.

import { baseSequence, producerEpoch, producerId } from '@samsa/proto/record/batch'
import { LRUCache } from 'lru-cache'

export interface BatchKey {
  readonly topicId: string
  readonly partition: number
}

/** The oldest entries are dropped beyond this; their producers get OUT_OF_ORDER_SEQUENCE_NUMBER. */
const entriesMax = 10_000

export class RefusedBatches {
  /** First sequence of the last refused batch, by partition, producer and epoch. */
  readonly #sequences = new LRUCache<string, number>({ maxSize: entriesMax })

  /** `batch` is at least as long as a batch header. */
  add(key: BatchKey, batch: Buffer): void {
    if (producerId(batch, 0) < 0) return
    this.#sequences.set(keyOf(key, batch), baseSequence(batch, 0), { size: 1 })
  }

  /**
   * Whether the gap before this batch is expected: the producer's last refused batch has a lower
   * sequence. If so, this batch becomes the last refused one.
   */
  excuses(key: BatchKey, batch: Buffer): boolean {
    const refused = this.#sequences.peek(keyOf(key, batch))
    if (refused === undefined || refused >= baseSequence(batch, 0)) return false
    this.add(key, batch)
    return true
  }
}

function keyOf({ topicId, partition }: BatchKey, batch: Buffer): string {
  return `${topicId}/${partition}/${producerId(batch, 0)}/${producerEpoch(batch, 0)}`
}
