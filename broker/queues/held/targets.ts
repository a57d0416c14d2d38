// Sends batches of due delayed records to their target partitions, and retries until each is
// appended or permanently refused. Does not know which nodes lead the partitions.

import { backoffMs } from '@samsa/base/backoff'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { AppendedOnce, AppendOnceRequest } from '../../partition/io/append-once.ts'
import type { Timers } from '../../runtime/clock.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { freeBuffer } from '../../runtime/free-buffer.ts'
import type { SendResult, TopicIdPartition } from './deliveries.ts'

export interface TargetsOptions {
  /**
   * Rejects if the batch is refused or the outcome is unknown. Does not use the batch once it has
   * resolved.
   */
  readonly append: (request: AppendOnceRequest) => Promise<AppendedOnce>
  /** Whether the partition is in this node's metadata. */
  readonly exists: (topicPartition: TopicIdPartition) => boolean
  readonly timers: Timers
}

/** Permanent errors: a retry of the same batch fails, too, unless the topic changes. */
const refusals: readonly KafkaErrorName[] = [
  'CORRUPT_MESSAGE',
  'INVALID_RECORD',
  'INVALID_TIMESTAMP',
  'INVALID_TOPIC_EXCEPTION',
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
  'UNSUPPORTED_COMPRESSION_TYPE',
]
/**
 * Permanent only if the partition is also missing from this node's metadata, which had it when the
 * part was planned. Another node's metadata may be behind, even though an earlier attempt has
 * appended the batch.
 */
const absences: readonly KafkaErrorName[] = ['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID']

const retryMsMin = 10
const retryMsMax = 1_000

export class Targets {
  readonly #options: TargetsOptions

  constructor(options: TargetsOptions) {
    this.#options = options
  }

  /** Rejects if aborted. */
  async deliver(
    request: AppendOnceRequest,
    signal: AbortSignal,
    onRefused: (error: KafkaErrorName) => void,
  ): Promise<SendResult> {
    let { afterOffset } = request
    let mayArrive = false
    for (let retries = 0; ; retries++) {
      signal.throwIfAborted()
      const response = await this.#try({ ...request, afterOffset })
      if (typeof response !== 'string') {
        const { lastOffset, other } = response
        // The producer id is not shared, so a newer batch can only be this one.
        const isOlder = lastOffset < Math.max(afterOffset, 0) || lastOffset === request.afterOffset
        if (other === null || !isOlder) return { lastOffset }
        // Replicas expire the producer id at different times, after a day without a write, and an
        // unclean election can remove batches.
        afterOffset = lastOffset
        continue
      }
      const isGone = absences.includes(response) && !this.#options.exists(request)
      if (isGone || refusals.includes(response)) {
        onRefused(response)
        return mayArrive && !isGone ? 'abandoned' : 'refused'
      }
      mayArrive = true
      await this.#pause(backoffMs(retries, [retryMsMin, retryMsMax]), signal)
    }
  }

  async #try(request: AppendOnceRequest): Promise<AppendedOnce | KafkaErrorName> {
    try {
      // Copied: the log modifies the buffer, and may still do so when the next attempt begins.
      const records = Buffer.from(request.records)
      const response = await this.#options.append({ ...request, records })
      freeBuffer(records)
      return response
    } catch (error) {
      return error instanceof BrokerError ? error.kafkaError : 'UNKNOWN_SERVER_ERROR'
    }
  }

  #pause(delayMs: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const finish = () => {
        timer.cancel()
        signal.removeEventListener('abort', finish)
        resolve()
      }
      const timer = this.#options.timers.schedule(delayMs, finish)
      signal.addEventListener('abort', finish, { once: true })
    })
  }
}
