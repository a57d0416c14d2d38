// Appends batches of clients, for Kafka's requests and the storage API. A leader that may have been
// replaced refuses them, and those that are large when decompressed are checked in another thread.
// A partition's batches are appended in call order, however long their checks or a handover take.

import {
  baseSequence,
  batchField,
  batchHeaderBytes,
  producerEpoch,
  producerId,
} from '@samsa/proto/record/batch'
import { LRUCache } from 'lru-cache'
import { LargeBatchError } from '../../log/append/batch-check.ts'
import type { HoldContext, LogConfig } from '../../log/log-config.ts'
import type { Admit, Append, AppendOptions, PartitionLog } from '../../log/partition-log.ts'
import { BrokerError, isRetriable } from '../../runtime/errors.ts'
import type { LargeBatches } from '../decompression-thread/large-batches.ts'
import type { Leading } from '../replica/leading.ts'
import { type AppendRequest, appendTo } from './append.ts'

/** The oldest entries are dropped beyond this; their producers get OUT_OF_ORDER_SEQUENCE_NUMBER. */
const entriesMax = 10_000

export interface ClientAppendsOptions {
  readonly largeBatches: Pick<LargeBatches, 'check'>
  /** False if another node may have become the leader. */
  readonly mayWrite: (leading: Leading) => boolean
  /** Null unless that is about to turn out. */
  readonly untilSure?: () => Promise<void> | null
  readonly onProduced: (topic: string, bytes: number, records: number) => void
  /** Called only for topics that hold records. */
  readonly holdContext?: (config: LogConfig) => HoldContext
  /** Undefined unless the partition has a limit on its length. */
  readonly admitOf?: (log: PartitionLog, isCopy: boolean) => Admit | undefined
  /** Throws a BrokerError if clients may not write to the topic. */
  readonly checkTopic?: (topic: string) => void
  /** Called if the topic or its delivery.target demands schemas. Rejects with a BrokerError. */
  readonly checkSchemas?: ((log: PartitionLog, batch: Buffer) => Promise<void>) | undefined
}

export interface ClientAppend extends Pick<AppendRequest, 'batch' | 'acks'> {
  readonly checks?: Pick<AppendOptions, 'guard' | 'isBackground' | 'afterSerial' | 'author'>
}

const outOfOrder = 'OUT_OF_ORDER_SEQUENCE_NUMBER'

/** Interrupts the append of a batch that the log would take. */
class UncheckedSchemas extends BrokerError {
  readonly batch: Buffer

  constructor(batch: Buffer) {
    super('UNKNOWN_SERVER_ERROR', 'the schemas of the batch are not checked yet')
    this.batch = batch
  }
}

/** As the log's last check: a repeated batch is confirmed, whatever has become of its schemas. */
const stopForSchemas: Admit = (batch) => {
  throw new UncheckedSchemas(batch)
}

/** What a batch has passed: no check, those of the log, or also that of its schemas. */
type Passed = 'none' | 'log' | 'all'

export class ClientAppends {
  readonly #options: ClientAppendsOptions
  /** The last pause or batch in the line of each partition that has one. */
  readonly #waiting = new WeakMap<Leading, Promise<unknown>>()
  readonly #refused = new RefusedBatches()

  constructor(options: ClientAppendsOptions) {
    this.#options = options
  }

  /**
   * Appends synchronously if possible, otherwise after the pending checks. Throws or rejects with a
   * BrokerError if the batch is refused.
   */
  append(leading: Leading, request: ClientAppend): Append | Promise<Append> {
    const before = this.#waiting.get(leading)
    const append =
      before === undefined
        ? this.#advance(leading, request, request.batch, 'none')
        : before.then(() => this.#advance(leading, request, request.batch, 'none'))
    return append instanceof Promise ? this.#before(leading, append) : append
  }

  /** Runs `work`, which must end soon, while no batch of a client is appended to the partition. */
  pause<T>(leading: Leading, work: () => Promise<T>): Promise<T> {
    return this.#before(leading, this.#waiting.get(leading)?.then(work) ?? work())
  }

  /**
   * Remembers a batch that was refused with a retriable error (RefusedBatches). Call it for
   * batches that are refused before they get to `append`, as when this node does not lead.
   */
  onRefused(key: BatchKey, batch: Buffer | null, error: unknown): void {
    if (batch === null || batch.length < batchHeaderBytes) return
    if (isRetriable(error)) this.#refused.add(key, batch)
  }

  /** The error for the client. */
  #refusal({ log }: Leading, batch: Buffer, error: unknown): unknown {
    const isGap = error instanceof BrokerError && error.kafkaError === outOfOrder
    if (isGap && this.#refused.excuses(log, batch)) {
      // Clients retry this error in order, and without looking for another leader.
      return new BrokerError(
        'NOT_ENOUGH_REPLICAS',
        `${error.message}: an earlier batch was refused`,
      )
    }
    this.onRefused(log, batch, error)
    return error
  }

  /** Appends the batch, or starts the check that it needs next. */
  #advance(
    leading: Leading,
    request: ClientAppend,
    checked: Buffer,
    passed: Passed,
  ): Append | Promise<Append> {
    const unsure = this.#options.untilSure?.()
    // The followers of a former leader confirm nothing, so what needs them need not wait for that.
    const waits = unsure && (request.acks !== 'all' || leading.isr.length === 1)
    const pause = waits ? unsure : leading.handover?.pause
    if (pause) return pause.then(() => this.#advance(leading, request, checked, passed))
    try {
      return this.#append(leading, request, checked, passed)
    } catch (error) {
      return this.#checkFirst(leading, request, error)
    }
  }

  #checkFirst(leading: Leading, request: ClientAppend, stop: unknown): Promise<Append> {
    const { largeBatches, checkSchemas } = this.#options
    const refuse = (error: unknown): never => {
      throw this.#refusal(leading, request.batch, error)
    }
    if (stop instanceof LargeBatchError) {
      const next = (batch: Buffer) => this.#advance(leading, request, batch, 'log')
      return largeBatches.check(request.batch, stop.check).then(next, refuse)
    }
    if (!(stop instanceof UncheckedSchemas) || checkSchemas === undefined) return refuse(stop)
    const next = () => this.#advance(leading, request, stop.batch, 'all')
    return checkSchemas(leading.log, stop.batch).then(next, refuse)
  }

  /** `checked` is the batch to append: the check's result if that is done, else the original. */
  #append(
    leading: Leading,
    { batch, acks, checks }: ClientAppend,
    checked: Buffer,
    passed: Passed,
  ): Append {
    // Checked here even if the caller did: the batch may have waited for its check or transaction.
    if (!this.#options.mayWrite(leading)) {
      throw new BrokerError('NOT_LEADER_OR_FOLLOWER', 'this broker has lost the controllers')
    }
    const { config, topic } = leading.log
    this.#options.checkTopic?.(topic)
    const hold = config.holdsRecords ? this.#options.holdContext?.(config) : undefined
    const check = passed === 'none' ? 'small' : 'done'
    const demand = config.schemaValidation ?? hold?.target?.schemaValidation
    const admit =
      demand && passed !== 'all'
        ? stopForSchemas
        : this.#options.admitOf?.(leading.log, checks?.isBackground === true)
    const append = appendTo(leading, {
      batch: checked,
      origin: 'client',
      acks,
      checks: { ...checks, check, hold, admit },
    })
    if (!append.duplicate) {
      const recordCount = batch.readInt32BE(batchField.recordCount)
      this.#options.onProduced(topic, batch.length, recordCount)
    }
    return append
  }

  /** Makes the partition's later batches wait until `work` has settled. */
  #before<T>(leading: Leading, work: Promise<T>): Promise<T> {
    const settled = work.catch(() => undefined)
    this.#waiting.set(leading, settled)
    void settled.then(() => {
      if (this.#waiting.get(leading) === settled) this.#waiting.delete(leading)
    })
    return work
  }
}

interface BatchKey {
  readonly topicId: string
  readonly partition: number
}

/**
 * Remembers which batch of an idempotent producer was last refused with a retriable error, to tell
 * an expected sequence gap from a real one. A producer has up to five batches in flight. If the
 * first is refused, say because this broker is only about to lead, the next arrive behind a gap.
 * Kafka answers OUT_OF_ORDER_SEQUENCE_NUMBER, upon which librdkafka takes a new epoch for all its
 * partitions, and so duplicates batches that were written but not acknowledged. A retriable error
 * makes it resend them in order. Each batch is excused once, so a real gap is still reported.
 */
class RefusedBatches {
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
