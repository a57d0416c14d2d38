// Hands the records that a queue has given up to its dispatcher, which routes them, a batch at a
// time and until that succeeds. The share partition archives the records afterwards.

import {
  deadLetterBytesMax,
  deadLetterRetryMsMax,
  deadLettersPerBatchMax,
  retryMs,
} from '../limits.ts'
import type { DeadRecord, QueueUser } from '../queue-terms.ts'
import type { OffsetRange } from '../terms.ts'
import {
  type DeadLetterWriterOptions,
  type Due,
  type LetterWriter,
  sizeOf,
} from './letter-writer.ts'
import { originals } from './originals.ts'

export class QueueLetters implements LetterWriter {
  readonly #options: DeadLetterWriterOptions
  readonly #user: QueueUser
  #isClosed = false
  #endPause = () => {}

  constructor(options: DeadLetterWriterOptions, user: QueueUser) {
    this.#options = options
    this.#user = user
  }

  async write(runs: readonly Due[]): Promise<readonly OffsetRange[]> {
    const { key, topic, topics, metrics, timers } = this.#options
    // Copied, because the window keeps changing its runs.
    const due = runs.slice(0, deadLettersPerBatchMax).map((run) => ({ ...run }))
    for (let delayMs = retryMs; !this.#isClosed; delayMs *= 2) {
      if (!this.#user.settings().hasDeadLetters) return due
      metrics.of(key.groupId).deadLetterWrites++
      try {
        return await this.#attempt(due)
      } catch (error) {
        if (this.#isClosed) break
        metrics.of(key.groupId).failedDeadLetterWrites++
        topics.onProblem(key.groupId, topic, String(error))
      }
      await new Promise<void>((resolve) => {
        const timer = timers.schedule(Math.min(delayMs, deadLetterRetryMsMax), resolve)
        this.#endPause = () => resolve(timer.cancel())
      })
    }
    return []
  }

  async #attempt(due: readonly Due[]): Promise<OffsetRange[]> {
    const { key, log, unpack, metrics } = this.#options
    const records: DeadRecord[] = []
    let [index, bytes, end] = [0, 0, Infinity]
    for await (const [offset, original] of originals(log, due, unpack, { committed: true })) {
      if (bytes >= deadLetterBytesMax || records.length === deadLettersPerBatchMax) {
        end = offset
        break
      }
      while ((due[index]?.last ?? offset) < offset) index++
      const { deliveries = 0, reason = null } = due[index] ?? {}
      records.push({ ...original, offset, deliveries, reason: reason ?? 'rejected' })
      bytes += sizeOf(original)
    }
    if (this.#isClosed) return []
    if (records.length > 0) await this.#user.writeDeadLetters(records)
    metrics.of(key.groupId).deadLetters += records.length
    return due
      .filter(({ first }) => first < end)
      .map(({ first, last }) => ({ first, last: Math.min(last, end - 1) }))
  }

  close(): void {
    this.#isClosed = true
    this.#endPause()
  }
}
