// Limits the memory of the producers of all logs. Forgets only producers that have expired, by the
// broker's clock or, as in Kafka, by their timestamps: the retries of others would be appended
// twice. New ones are refused instead.

import type { Logger } from '@samsa/base/logger'
import { MemoryBudget } from '../../runtime/memory-budget.ts'
import { producerBytes, producersCountedForMs, producersHeapFraction } from '../limits.ts'

interface ProducersOfLog {
  readonly producerCount: number
  expireProducers(): void
  expireProducersByTimestamps(): void
}

export interface ProducerMemoryOptions {
  readonly logs: () => Iterable<ProducersOfLog>
  readonly heapBytesMax: number
  readonly logger: Logger
}

const hint =
  'find the clients that make a producer for each message and let them keep one, ' +
  'lower producer.id.expiration.ms (samsa config set --all-brokers), ' +
  'or give the node a larger heap (NODE_OPTIONS=--max-old-space-size=MiB)'

export class ProducerMemory extends MemoryBudget {
  #loadedAtMs = Number.NEGATIVE_INFINITY

  constructor({ logs, heapBytesMax, logger }: ProducerMemoryOptions) {
    super({
      bytesMax: Math.floor(heapBytesMax * producersHeapFraction),
      count: () => {
        let count = 0
        for (const log of logs()) count += log.producerCount
        return count * producerBytes
      },
      onFull: (shortage) => {
        logger.warn({ ...shortage, hint }, 'new producers are refused for lack of memory')
        for (const log of logs()) {
          // A lower producer.id.expiration.ms must not wait ten minutes for the next check.
          log.expireProducers()
          log.expireProducersByTimestamps()
        }
      },
    })
  }

  /** Whether a log has room for one more producer, within this fraction of the limit. */
  admitProducer(monotonicMs: number, fraction = 1): boolean {
    // Followers add their leaders' producers all the time, without asking.
    if (monotonicMs - this.#loadedAtMs >= producersCountedForMs) {
      this.#loadedAtMs = monotonicMs
      this.onLoaded()
    }
    return this.admit(producerBytes, { monotonicMs }, this.bytesMax * fraction)
  }
}
