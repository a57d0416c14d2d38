// Produce (key 0), versions 3-13: appends one record batch to each given partition, in request
// order. KIP-98 idempotence, KIP-467 error messages (v8), KIP-951 leader hints (v10), KIP-516 topic
// ids (v13). KIP-890: a transactional batch is appended after its coordinator has confirmed the
// partition; from v12 on, the request itself adds it to the transaction. acks=1 returns when the
// batch is written (and flushed, if the topic requires it), acks=all when all in-sync replicas have
// it. Without a controller, a broker refuses writes unless all other replicas follow it.
// Differs from Kafka: a compressed batch may hold 32 MiB, or eight times max.message.bytes if more;
// invalid records are listed up to 1,000 per batch and 10,000 in all; over 250,000 topics and
// partitions close the connection; a sequence gap behind a batch that got a retriable error gets
// NOT_ENOUGH_REPLICAS once, and new producers get it while producers take half of a node's heap.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import {
  baseSequence,
  batchHeaderBytes,
  isTransactional,
  lastSequence,
  producerEpoch,
  producerId,
} from '@samsa/proto/record/batch'
import type { InternalTopic } from '../../../config/internal-topics.ts'
import type { Append, AppendOptions } from '../../../log/partition-log.ts'
import type { TransactionGuard } from '../../../log/producer/transaction-guards.ts'
import { type AckOptions, whenAcked } from '../../../partition/io/append.ts'
import type { Leading } from '../../../partition/replica/leading.ts'
import type { Partition } from '../../../partition/replica/partition.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { atOnce, inTimeSlices } from '../../../runtime/time-slices.ts'
import { onlyAuthor } from '../../shared/rules/appends.ts'
import type { Caller } from '../../shared/rules/caller.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestContext, RequestOf } from './handler.ts'
import { callerOf } from './shared/asking.ts'
import { producedAtOnceMax } from './shared/limits.ts'
import { emptyResult, type PartitionResult, ProduceResponse } from './shared/produce-response.ts'
import { joinError, joinTransaction } from './shared/transactional-appends.ts'

type TopicData = RequestOf<'produce'>['topicData'][number]

const acksAll = -1
const acksLeader = 1
const acksNone = 0

/**
 * First version with the "abortable" error, and first version that adds partitions to transactions.
 */
const abortableSince = 11
const implicitSince = 12

/** A partition's data must be exactly one batch, as in Kafka since magic 2. */
function oneBatch(records: Buffer | null): Buffer {
  if (records === null || records.length < batchHeaderBytes) {
    throw new BrokerError('INVALID_RECORD', 'a produce request must hold exactly one record batch')
  }
  return records
}

/** An append in progress, with the result to fill in. */
interface Started {
  readonly result: PartitionResult
  readonly leading: Leading
  readonly append: Append
}

interface PartitionData {
  /** Empty if the topic is unknown. */
  readonly topicId: string
  readonly records: Buffer | null
}

interface TransactionalBatch {
  readonly partition: Partition
  readonly batch: Buffer
  readonly result: PartitionResult
}

/** Producers retry this error without looking for another leader. */
const retriable: KafkaErrorName = 'NOT_ENOUGH_REPLICAS'

function guardOf({ log }: Leading, batch: Buffer): TransactionGuard | null {
  const producer = { producerId: producerId(batch, 0), epoch: producerEpoch(batch, 0) }
  const sequences = { sequence: baseSequence(batch, 0), lastSequence: lastSequence(batch, 0) }
  return log.guardFor({ ...producer, ...sequences })
}

class ProduceWork {
  readonly #services: Services
  readonly #caller: Caller
  readonly #ackOptions: AckOptions
  readonly #started: Started[] = []
  /** Appends that wait for a leadership that is just starting, and waiting transactional ones. */
  readonly #late: Promise<void>[] = []
  /** Large batches that are checked in another thread, and later ones of the same partition. */
  readonly #large: Promise<void>[] = []

  /** Transactional batches; all are of one producer. */
  readonly #transactional: TransactionalBatch[] = []
  readonly #transactionalId: string
  readonly #apiVersion: number
  readonly #response: ProduceResponse

  constructor(
    services: Services,
    request: RequestOf<'produce'>,
    context: RequestContext,
    response: ProduceResponse,
  ) {
    this.#services = services
    // acks=0 waits for the leader, too: a failed append is reported by closing the connection.
    const acks = request.acks === acksAll ? 'all' : 'leader'
    this.#ackOptions = { acks, timeoutMs: request.timeoutMs }
    this.#transactionalId = request.transactionalId ?? ''
    this.#apiVersion = context.apiVersion
    this.#caller = callerOf(services, context)
    this.#response = response
  }

  start(
    partition: Partition | KafkaErrorName,
    { topicId, records }: PartitionData,
    result: PartitionResult,
  ): void {
    const refuse = (error: unknown) => {
      this.#services.appends.onRefused({ topicId, partition: result.index }, records, error)
      this.#response.fail(result, error)
    }
    try {
      if (typeof partition === 'string') throw new BrokerError(partition, partition)
      const batch = oneBatch(records)
      if (isTransactional(batch, 0)) return this.#addTransactional({ partition, batch, result })
      const leading = partition.lead()
      if (!(leading instanceof Promise)) return this.#append(leading, batch, result)
      this.#late.push(leading.then((begun) => this.#append(begun, batch, result)).catch(refuse))
    } catch (error) {
      refuse(error)
    }
  }

  #addTransactional(one: TransactionalBatch): void {
    const { batch } = this.#transactional[0] ?? one
    if (this.#transactionalId === '') {
      throw new BrokerError(
        'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
        'the batch is a part of a transaction, the request names no transactional id',
      )
    }
    if (producerId(one.batch, 0) !== producerId(batch, 0)) {
      throw new BrokerError('INVALID_PRODUCER_ID_MAPPING', 'one request has several producers')
    }
    this.#transactional.push(one)
  }

  /** Call after all batches are started. Keeps the order of the producer's requests. */
  startTransactional(): void {
    const [first] = this.#transactional
    if (first === undefined) return
    const { transactionJoins } = this.#services
    const late = transactionJoins.inOrder(producerId(first.batch, 0), () => {
      const rest = this.#transactional.filter((one) => !this.#appendIfOpen(one))
      if (rest.length > 0) return this.#joinAndAppend(rest).then(() => this.#decompressed())
      return this.#large.length === 0 ? undefined : this.#decompressed()
    })
    if (late !== undefined) this.#late.push(late)
  }

  /**
   * The usual case: the transaction is open in the partition, so the coordinator need not be asked.
   * Returns whether the batch was appended or refused.
   */
  #appendIfOpen(one: TransactionalBatch): boolean {
    const leading = one.partition.leading
    try {
      if (leading === null || guardOf(leading, one.batch) !== null) return false
      this.#append(leading, one.batch, one.result, { guard: null })
    } catch (error) {
      this.#refuse(one, error)
    }
    return true
  }

  async #joinAndAppend(batches: readonly TransactionalBatch[]): Promise<void> {
    const begun: [TransactionalBatch, Leading, TransactionGuard | null][] = []
    for (const one of batches) {
      try {
        const leading = await one.partition.lead()
        begun.push([one, leading, guardOf(leading, one.batch)])
      } catch (error) {
        this.#refuse(one, error)
      }
    }
    const [first] = begun
    if (first === undefined) return
    const errorOf = await joinTransaction(this.#services, {
      transactionalId: this.#transactionalId,
      producerId: producerId(first[0].batch, 0),
      producerEpoch: producerEpoch(first[0].batch, 0),
      joins: this.#apiVersion >= implicitSince,
      partitions: begun.filter(([, , guard]) => guard !== null).map(([{ partition }]) => partition),
    })
    for (const [one, leading, guard] of begun) {
      const { topic, index } = one.partition
      const error = guard === null ? 'NONE' : this.#joinError(errorOf(topic, index))
      if (error === 'NONE') this.#appendGuarded(one, leading, guard)
      else
        this.#refuse(
          one,
          new BrokerError(error, 'the partition is not known to be in a transaction'),
        )
    }
  }

  /**
   * Remembers a retriable error, so that the producer's later batches in flight get one, too
   * (partition/io/client-appends.ts).
   */
  #refuse({ partition, batch, result }: TransactionalBatch, error: unknown): void {
    const topicPartition = { topicId: partition.topicId, partition: partition.index }
    this.#services.appends.onRefused(topicPartition, batch, error)
    this.#response.fail(result, error)
  }

  #joinError(found: KafkaErrorName): KafkaErrorName {
    const error = joinError(found, { knowsAbortable: this.#apiVersion >= abortableSince })
    switch (error) {
      case 'CONCURRENT_TRANSACTIONS':
        return this.#apiVersion >= implicitSince ? error : retriable
      case 'NETWORK_EXCEPTION':
      case 'NOT_COORDINATOR':
      case 'COORDINATOR_NOT_AVAILABLE':
      case 'COORDINATOR_LOAD_IN_PROGRESS':
        return retriable
      default:
        return error
    }
  }

  #appendGuarded(
    { batch, result }: TransactionalBatch,
    leading: Leading,
    guard: TransactionGuard | null,
  ): void {
    try {
      this.#append(leading, batch, result, { guard })
    } catch (error) {
      this.#response.fail(result, error)
    }
  }

  #append(
    leading: Leading,
    batch: Buffer,
    result: PartitionResult,
    checks: Pick<AppendOptions, 'guard'> = {},
  ): void {
    const { acks } = this.#ackOptions
    const author = onlyAuthor(this.#services, this.#caller, leading.log.topic)
    const append = this.#services.appends.append(leading, {
      batch,
      acks,
      checks: { ...checks, author },
    })
    const start = (begun: Append) => void this.#started.push({ result, leading, append: begun })
    if (!(append instanceof Promise)) return start(append)
    this.#large.push(append.then(start, (error) => this.#response.fail(result, error)))
  }

  async #decompressed(): Promise<void> {
    await Promise.all(this.#large.splice(0))
  }

  /** Waits until all appends are acknowledged or have failed. */
  async finish(): Promise<void> {
    if (this.#late.length > 0) await Promise.all(this.#late)
    if (this.#large.length > 0) await this.#decompressed()
    let left = this.#started.length
    if (left === 0) return
    const { promise, resolve } = Promise.withResolvers<void>()
    for (const { result, leading, append } of this.#started) {
      const onAck = (failure: Error | null) => {
        if (failure === null) this.#response.appended(result, append)
        else this.#response.fail(result, failure)
        if (--left === 0) resolve()
      }
      whenAcked(leading, append, this.#ackOptions, { onAck })
    }
    await promise
  }
}

export const produce: Handler<'produce'> = async (request, services, context) => {
  const { acks, topicData } = request
  const refusal = refusalOf(acks)
  const count = topicData.reduce((sum, { partitionData }) => sum + 1 + partitionData.length, 0)
  // The connection's next request waits for a wide one (request/wide-produces.ts).
  const isWide = count > producedAtOnceMax
  const response = new ProduceResponse()
  const work = new ProduceWork(services, request, context, response)
  function* startAll(): Generator<void, void, void> {
    for (const topic of topicData) {
      const image = findTopic(topic, services, context)
      const internal = image && services.config().internalTopics.get(image.name)
      const closed = isOpenTo(context, internal) ? null : 'INVALID_TOPIC_EXCEPTION'
      const partitionResponses: PartitionResult[] = []
      for (const { index, records } of topic.partitionData) {
        const result = emptyResult(index)
        const unknownId = image === undefined && context.apiVersion >= 13
        const found = unknownId ? 'UNKNOWN_TOPIC_ID' : services.replicas.writable(image, index)
        work.start(refusal ?? closed ?? found, { topicId: image?.id ?? '', records }, result)
        partitionResponses.push(result)
        if (isWide) yield
      }
      response.topics.push({ name: topic.name, topicId: topic.topicId, partitionResponses })
      if (isWide) yield
    }
  }
  if (isWide) await inTimeSlices(startAll())
  else atOnce(startAll())
  work.startTransactional()
  await work.finish()
  if (acks !== acksNone) return response.response(services, context)
  const failed = response.firstFailure
  // With acks=0 there is no response: closing the connection makes the client refresh its metadata.
  if (failed !== undefined) throw new BrokerError('UNKNOWN_SERVER_ERROR', failed.errorMessage ?? '')
  return null
}

/** Kafka's tools that repair internal topics use this client id. */
function isOpenTo({ clientId }: RequestContext, internal: InternalTopic | undefined): boolean {
  return internal === undefined || (clientId === '__admin_client' && internal.isRepairable)
}

function refusalOf(acks: number): KafkaErrorName | null {
  return acks === acksAll || acks === acksLeader || acks === acksNone
    ? null
    : 'INVALID_REQUIRED_ACKS'
}

function findTopic(topic: TopicData, services: Services, { apiVersion }: RequestContext) {
  const image = services.metadata()
  return apiVersion >= 13 ? image.topicsById.get(topic.topicId) : image.topicsByName.get(topic.name)
}
