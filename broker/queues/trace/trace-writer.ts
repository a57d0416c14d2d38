// Appends batches of trace events to the topic __message_trace, as one producer.
// After a lost response it may write the same events twice.

import { traceTopic } from '@samsa/controller/topic-names'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import type { AuditRecord } from '../../access/audit/topic-queue.ts'
import type { AppendedOnce, AppendOnceRequest } from '../../partition/io/append-once.ts'
import { BrokerError } from '../../runtime/errors.ts'

export interface TraceWriterOptions {
  readonly append: (request: AppendOnceRequest) => Promise<AppendedOnce>
  /** Undefined if the topic does not exist yet. */
  readonly topicId: () => Promise<string | undefined>
  readonly nextProducerId: () => Promise<number>
  readonly nowMs: () => number
}

export class TraceWriter {
  readonly #options: TraceWriterOptions
  #producerId: number | null = null
  #lastOffset = -1

  constructor(options: TraceWriterOptions) {
    this.#options = options
  }

  async write(records: readonly AuditRecord[]): Promise<void> {
    const topicId = await this.#options.topicId()
    if (topicId === undefined) {
      throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', `${traceTopic} is not known here yet`)
    }
    this.#producerId ??= await this.#options.nextProducerId()
    // After a lost response, the first attempt only learns this producer's last offset (see
    // partition/io/append-once.ts). The second one may then write the same events twice.
    if (await this.#append(topicId, records, this.#producerId)) return
    await this.#append(topicId, records, this.#producerId)
  }

  async #append(
    topicId: string,
    records: readonly AuditRecord[],
    producerId: number,
  ): Promise<boolean> {
    const timestampMs = this.#options.nowMs()
    const batch = encodeBatch(
      records.map((record) => ({ ...record, timestampMs })),
      { producerId, producerEpoch: 0, baseSequence: 0 },
    )
    const target = { topicId, partition: 0, afterOffset: this.#lastOffset }
    const { lastOffset, other } = await this.#options.append({ ...target, records: batch })
    this.#lastOffset = lastOffset
    return other === null
  }
}
