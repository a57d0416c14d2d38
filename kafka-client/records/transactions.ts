// Lists and describes transactions, from their coordinators and from the partitions' leaders, and
// aborts those that no coordinator will end (KIP-664).

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Cluster } from '../cluster.ts'
import { KafkaError, throwIfError } from '../errors.ts'
import type { TopicPartition } from './offsets.ts'

const transactionKeyType = 1

export interface ListedTransaction {
  readonly transactionalId: string
  readonly producerId: number
  readonly state: string
  readonly coordinator: number
}

export interface TransactionFilter {
  readonly states: readonly string[]
  /** Only transactions open for longer than this; -1: all. */
  readonly longerThanMs: number
}

export async function listTransactions(
  cluster: Cluster,
  { states, longerThanMs }: TransactionFilter,
): Promise<ListedTransaction[]> {
  return await cluster.retrying(async () => {
    await cluster.refresh([])
    const lists = cluster.brokers.map(async ({ id }) => {
      const { response } = await cluster.toBroker(id, 'listTransactions', (version) => ({
        stateFilters: [...states],
        producerIdFilters: [],
        ...(version >= 1 && { durationFilter: longerThanMs }),
      }))
      throwIfError(response.errorCode, `transactions of broker ${id}`)
      return response.transactionStates.map(({ transactionState, ...rest }) => ({
        ...rest,
        state: transactionState,
        coordinator: id,
      }))
    })
    const found = (await Promise.all(lists)).flat()
    return found.sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1))
  })
}

export interface TransactionDescription {
  readonly transactionalId: string
  readonly coordinator: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly state: string
  readonly timeoutMs: number
  /** -1 before the first transaction. */
  readonly startMs: number
  readonly partitions: readonly TopicPartition[]
}

export async function describeTransaction(
  cluster: Cluster,
  transactionalId: string,
): Promise<TransactionDescription> {
  return await cluster.retrying(async () => {
    const what = `transactional id ${transactionalId}`
    const { response: found } = await cluster.toAny('findCoordinator', (version) => ({
      keyType: transactionKeyType,
      ...(version >= 4 ? { coordinatorKeys: [transactionalId] } : { key: transactionalId }),
    }))
    const keeper = found.coordinators[0] ?? found
    throwIfError(keeper.errorCode, what, keeper.errorMessage)
    if (cluster.brokers.every(({ id }) => id !== keeper.nodeId)) await cluster.refresh([])
    const { response } = await cluster.toBroker(keeper.nodeId, 'describeTransactions', {
      transactionalIds: [transactionalId],
    })
    const [state] = response.transactionStates
    if (state === undefined) throw new KafkaError(errorCodes.TRANSACTIONAL_ID_NOT_FOUND, what)
    throwIfError(state.errorCode, what)
    return {
      transactionalId,
      coordinator: keeper.nodeId,
      producerId: state.producerId,
      producerEpoch: state.producerEpoch,
      state: state.transactionState,
      timeoutMs: state.transactionTimeoutMs,
      startMs: state.transactionStartTimeMs,
      partitions: state.topics.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      ),
    }
  })
}

/** An open transaction in a partition, as its leader reports it. */
export interface OpenTransaction {
  readonly producerId: number
  readonly producerEpoch: number
  readonly coordinatorEpoch: number
  readonly startOffset: number
}

export interface OpenInPartition extends OpenTransaction {
  /** Timestamp of the producer's last record; -1 when unknown. */
  readonly lastTimestampMs: number
}

/** The transactions that are open in a partition. */
export async function openTransactionsIn(
  cluster: Cluster,
  leader: number,
  { topic, partition }: TopicPartition,
): Promise<OpenInPartition[]> {
  const { response } = await cluster.toBroker(leader, 'describeProducers', {
    topics: [{ name: topic, partitionIndexes: [partition] }],
  })
  const row = response.topics[0]?.partitions[0]
  throwIfError(row?.errorCode ?? 0, `${topic}-${partition}`, row?.errorMessage ?? null)
  return (row?.activeProducers ?? [])
    .filter(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0)
    .map(({ currentTxnStartOffset, lastTimestamp, ...producer }) => {
      const lastTimestampMs = Number(lastTimestamp)
      return { ...producer, startOffset: currentTxnStartOffset, lastTimestampMs }
    })
}

/** Undefined when no transaction begins at this offset. */
export async function openTransactionAt(
  cluster: Cluster,
  leader: number,
  { topic, partition }: TopicPartition,
  startOffset: number,
): Promise<OpenTransaction | undefined> {
  const open = await openTransactionsIn(cluster, leader, { topic, partition })
  return open.find((one) => one.startOffset === startOffset)
}

/** Writes an abort marker, as the coordinator would. */
export async function abortAt(
  cluster: Cluster,
  leader: number,
  { topic, partition }: TopicPartition,
  open: OpenTransaction,
): Promise<void> {
  const { producerId, producerEpoch, coordinatorEpoch } = open
  const { response } = await cluster.toBroker(leader, 'writeTxnMarkers', {
    markers: [
      {
        producerId,
        producerEpoch,
        // -1 means that the leader has no coordinator epoch for this producer; it then accepts 0.
        coordinatorEpoch: Math.max(0, coordinatorEpoch),
        transactionResult: false,
        topics: [{ name: topic, partitionIndexes: [partition] }],
      },
    ],
  })
  const row = response.markers[0]?.topics[0]?.partitions[0]
  throwIfError(row?.errorCode ?? 0, `${topic}-${partition}`)
}
