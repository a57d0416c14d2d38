// Checks batches that are large when decompressed in a separate thread, because each would block
// the event loop for up to 100 ms. The thread is shared fairly by producer id; all producers
// without an id count as one.

import { producerId } from '@samsa/proto/record/batch'
import { BadRecordsError } from '@samsa/proto/record/record-error'
import type { BatchCheck } from '../../log/append/batch-check.ts'
import type { Timers } from '../../runtime/clock.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { OnDemandThread, ThreadEndedError } from '../../runtime/on-demand-thread.ts'
import { threadEntry } from '../../runtime/thread-entry.ts'
import { inTimeSlices } from '../../runtime/time-slices.ts'
import { FairQueue } from './fair-queue.ts'
import type { FromDecompressionThread, ToDecompressionThread } from './messages.ts'

const entry = threadEntry(import.meta.url, 'decompression-thread')

const copiedAtOnceBytes = 64 * 1024

export class LargeBatches {
  readonly #thread: OnDemandThread<ToDecompressionThread, FromDecompressionThread>
  readonly #queue = new FairQueue()

  constructor(timers: Timers) {
    const moved = ({ batch }: ToDecompressionThread) => [batch.buffer]
    this.#thread = new OnDemandThread({ entry, name: 'decompression', timers, moved })
  }

  /** Returns the batch to append. Rejects with a BrokerError if it is refused. */
  async check(batch: Buffer, check: BatchCheck): Promise<Buffer> {
    let response: FromDecompressionThread
    try {
      // Copied, one batch at a time, because it is in memory shared with other requests.
      const task = { client: producerId(batch, 0), cost: batch.length }
      response = await this.#queue.run(task, () =>
        this.#thread.call(async () => ({ batch: await copyOf(batch), check })),
      )
    } catch (error) {
      throw error instanceof ThreadEndedError ? refusal(error) : error
    }
    if (response.type === 'sound') return Buffer.from(response.batch.buffer)
    const { error, message } = response
    if (response.type === 'refused') throw new BrokerError(error, message)
    throw new BrokerError(error, message, {
      cause: new BadRecordsError(response.error, message, response.records),
    })
  }

  /** Pending and later checks fail. */
  close(): Promise<void> {
    return this.#thread.close()
  }
}

/** Copies in time slices, because 12 MB take 5 ms. */
async function copyOf(batch: Buffer): Promise<Uint8Array<ArrayBuffer>> {
  const copy = new Uint8Array(batch.length)
  await inTimeSlices(copyParts(batch, copy))
  return copy
}

function* copyParts(from: Buffer, to: Uint8Array): Generator<void, void, void> {
  for (let at = 0; at < from.length; at += copiedAtOnceBytes) {
    yield to.set(from.subarray(at, at + copiedAtOnceBytes), at)
  }
}

function refusal({ wasClosed }: ThreadEndedError): BrokerError {
  // The producer retries with the next leader.
  if (wasClosed) return new BrokerError('NOT_LEADER_OR_FOLLOWER', 'this broker is stopping')
  return new BrokerError('UNKNOWN_SERVER_ERROR', 'the check of the batch was broken off')
}
