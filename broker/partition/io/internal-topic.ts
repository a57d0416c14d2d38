// Writes and reads the partitions of an internal topic for the coordinator that keeps its state
// there. Does not interpret the records. An append resolves once it is committed, and a read
// returns all records that were committed before it.

import type { TopicImage } from '@samsa/controller/image'
import { isControl, isTransactional, producerId } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { batchPositions } from '@samsa/proto/record/batches'
import {
  decodeEndTransactionMarker,
  encodeEndTransactionMarker,
} from '@samsa/proto/record/control-batch'
import { batchRecords } from '@samsa/proto/record/records'
import type {
  AppendedAs,
  KeyValueRecord,
  MarkerBatch,
  PartitionWriter,
  RecordVisitor,
  TransactionalBatch,
} from '../../coordinator/partition-writer.ts'
import { wholeLog } from '../../log/partition-log.ts'
import { backgroundSlices } from '../../runtime/background-slices.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { Leading } from '../replica/leading.ts'
import type { ReplicaManager } from '../replica/replica-manager.ts'
import { acked, appendTo } from './append.ts'
import { committedBatches, readStored } from './read.ts'

/** offsets.commit.timeout.ms by default: how long a write waits for the replicas. */
const commitTimeoutMsDefault = 5000
/** The wait still ends when the leadership does. */
const noTimeoutMs = 2 ** 31

export class InternalTopic implements PartitionWriter {
  readonly #topic: () => TopicImage | undefined
  readonly #replicas: () => ReplicaManager

  readonly #commitTimeoutMs: number

  /**
   * `commitTimeoutMs`: how long a write may wait for the replicas. A write that timed out may still
   * be committed.
   */
  constructor(
    topic: () => TopicImage | undefined,
    replicas: () => ReplicaManager,
    commitTimeoutMs = commitTimeoutMsDefault,
  ) {
    this.#topic = topic
    this.#replicas = replicas
    this.#commitTimeoutMs = commitTimeoutMs
  }

  #lead(index: number): Leading | Promise<Leading> {
    const partition = this.#replicas().leader(this.#topic(), index)
    if (typeof partition === 'string') throw new BrokerError(partition, partition)
    return partition.lead()
  }

  async append(index: number, records: readonly KeyValueRecord[], as: AppendedAs) {
    const { timestampMs, kind, leaderEpoch } = as
    const leading = await this.#lead(index)
    if (leaderEpoch !== undefined && leading.leaderEpoch !== leaderEpoch) {
      throw new BrokerError('NOT_LEADER_OR_FOLLOWER', `leader epoch ${leaderEpoch} is over`)
    }
    const { batch, checks } =
      kind?.type === 'marker'
        ? markerAppend(kind, timestampMs)
        : recordsAppend(records, kind, timestampMs)
    const append = appendTo(leading, { batch, checks, origin: 'coordinator', acks: 'all' })
    await acked(leading, append, { acks: 'all', timeoutMs: this.#commitTimeoutMs })
    return append.lastOffset
  }

  /** Deletes the records before `offset`, which must all be committed. */
  async deleteBefore(index: number, offset: number): Promise<void> {
    const leading = await this.#lead(index)
    await wholeLog(leading.log).deleteRecords(offset)
    leading.logStartMoved()
  }

  /** Waits for this leader's timed-out writes, too: they are in the log and will be committed. */
  async #allCommitted(leading: Leading): Promise<void> {
    const lastOffset = leading.log.logEndOffset - 1
    const error = await leading.committed({ lastOffset }, noTimeoutMs)
    if (error !== null) throw new BrokerError(error, 'the log is not known to be committed')
  }

  async readAll(index: number, visitor: RecordVisitor, signal: AbortSignal): Promise<void> {
    const leading = await this.#lead(index)
    // Writes that former leaders acknowledged may still be above the high watermark.
    const error = await leading.whenCaughtUp()
    if (error !== null) throw new BrokerError(error, 'the partition is not led here any more')
    await this.#allCommitted(leading)
    for await (const records of committedBatches(leading.log, signal)) {
      await backgroundSlices.run(visitBatches(visitor, records, signal))
    }
  }

  /** Reads the batch with that committed offset; the next one if compaction has removed it. */
  async readBatch(index: number, offset: number, visitor: RecordVisitor): Promise<void> {
    const { log } = await this.#lead(index)
    const { records } = await readStored(log, { offset, maxBytes: 1 })
    if (records.length > 0) visitBatch(visitor, records, 0)
  }
}

/** Builds the append of a marker, which ends the producer's transaction in a partition. */
export function markerAppend(marker: MarkerBatch, timestampMs: number) {
  const { producerId: id, producerEpoch, coordinatorEpoch, isCommit, transactionVersion } = marker
  const batch = encodeEndTransactionMarker(
    { type: isCommit ? 'commit' : 'abort', coordinatorEpoch },
    { producerId: id, producerEpoch, timestampMs },
  )
  return { batch, checks: { transactionVersion } }
}

function recordsAppend(
  records: readonly KeyValueRecord[],
  kind: TransactionalBatch | undefined,
  timestampMs: number,
) {
  const batch = encodeBatch(
    records.map(({ key, value }) => ({ key, value, timestampMs })),
    kind === undefined ? {} : transactional(kind),
  )
  return { batch, checks: kind === undefined ? {} : { guard: kind.guard } }
}

function transactional({ producerId: id, producerEpoch }: TransactionalBatch) {
  return { producerId: id, producerEpoch, isTransactional: true }
}

function* visitBatches(visitor: RecordVisitor, records: Buffer, signal: AbortSignal) {
  for (const position of batchPositions(records)) {
    signal.throwIfAborted()
    visitBatch(visitor, records, position)
    yield
  }
}

export function visitBatch(visitor: RecordVisitor, records: Buffer, position: number): void {
  if (isControl(records, position)) visitMarker(visitor, records, position)
  else visitRecords(visitor, records, position)
}

function visitMarker(visitor: RecordVisitor, records: Buffer, position: number): void {
  const marker = decodeEndTransactionMarker(records, position)
  if (marker === undefined) return
  visitor.onMarker?.(producerId(records, position), marker.type === 'commit')
}

function visitRecords(visitor: RecordVisitor, records: Buffer, position: number): void {
  const transactionOf = isTransactional(records, position) ? producerId(records, position) : null
  for (const { key, value, offset, timestampMs } of batchRecords(records, position)) {
    if (key === null) continue
    visitor.onRecord({ key, value }, { offset, timestampMs: Number(timestampMs), transactionOf })
  }
}
