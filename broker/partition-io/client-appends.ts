// Appends batches of clients, for Kafka's requests and the storage API. A leader that may have been
// replaced refuses them, and those that are large when decompressed are checked in another thread.
// A partition's batches are appended in call order, however long their checks take.

import { batchField } from '@samsa/proto/record/batch'
import { BrokerError } from '../errors.ts'
import { type BatchCheck, LargeBatchError } from '../log/batch-check.ts'
import type { Append, AppendOptions } from '../log/partition-log.ts'
import type { Leading } from '../replica/leading.ts'
import type { LargeBatches } from '../unpacking-thread/large-batches.ts'
import { type AppendRequest, appendTo } from './append.ts'

export interface ClientAppendsOptions {
  readonly largeBatches: Pick<LargeBatches, 'check'>
  /** False if another node may have become the leader. */
  readonly mayWrite: (leading: Leading) => boolean
  readonly onProduced: (topic: string, bytes: number, records: number) => void
}

export interface ClientAppend extends Pick<AppendRequest, 'batch' | 'acks'> {
  readonly checks?: Pick<AppendOptions, 'guard'>
}

export class ClientAppends {
  readonly #options: ClientAppendsOptions
  /** Partitions with a batch in the unpacking thread; later batches wait for it. */
  readonly #waiting = new WeakMap<Leading, Promise<unknown>>()

  constructor(options: ClientAppendsOptions) {
    this.#options = options
  }

  /**
   * Appends synchronously if possible, otherwise after the pending checks. Throws or rejects with a
   * BrokerError if the batch is refused.
   */
  append(leading: Leading, request: ClientAppend): Append | Promise<Append> {
    const before = this.#waiting.get(leading)
    if (before !== undefined) return before.then(() => this.append(leading, request))
    try {
      return this.#append(leading, request, request.batch, 'small')
    } catch (error) {
      if (error instanceof LargeBatchError) return this.#appendLarge(leading, request, error.check)
      throw error
    }
  }

  /** `sound` is the batch to append: the result of the check if that is done, else the original. */
  #append(
    leading: Leading,
    { batch, acks, checks }: ClientAppend,
    sound: Buffer,
    check: 'small' | 'done',
  ): Append {
    // Checked here even if the caller did: the batch may have waited for its check or transaction.
    if (!this.#options.mayWrite(leading)) {
      throw new BrokerError('NOT_LEADER_OR_FOLLOWER', 'this broker has lost the controllers')
    }
    const append = appendTo(leading, {
      batch: sound,
      origin: 'client',
      acks,
      checks: { ...checks, check },
    })
    if (!append.duplicate) {
      const recordCount = batch.readInt32BE(batchField.recordCount)
      this.#options.onProduced(leading.log.topic, batch.length, recordCount)
    }
    return append
  }

  #appendLarge(leading: Leading, request: ClientAppend, check: BatchCheck): Promise<Append> {
    const appended = this.#options.largeBatches
      .check(request.batch, check)
      .then((batch) => this.#append(leading, request, batch, 'done'))
    const settled = appended.catch(() => undefined)
    this.#waiting.set(leading, settled)
    void settled.then(() => this.#waiting.delete(leading))
    return appended
  }
}
