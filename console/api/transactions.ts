// Routes that list transactions and abort hanging ones: those that are open in a partition and that
// no coordinator will end. They block read_committed consumers (KIP-664).

import { text, wholeNumber } from '@samsa/base/json-shape'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { KafkaError } from '@samsa/kafka-client/errors'
import { logEnds, type PartitionWithLeader } from '@samsa/kafka-client/records/log-ends'
import { latestTimestamp } from '@samsa/kafka-client/records/offsets'
import {
  abortAt,
  describeTransaction,
  listTransactions,
  openTransactionAt,
  openTransactionsIn,
  type TransactionDescription,
} from '@samsa/kafka-client/records/transactions'
import { HttpError } from '../http/errors.ts'
import { fieldsOf } from '../http/fields.ts'
import { type Call, change, get, type Route } from '../http/routes.ts'
import type { OpenRow, TransactionRow, TransactionsView } from '../model.ts'

export const transactionRoutes: readonly Route[] = [
  get('/api/transactions', view),
  change(
    '/api/transactions/abort',
    { action: 'abort-transaction', fields: ['topic', 'partition', 'startOffset'] },
    abort,
  ),
]

/** Maximum transactions that are described with their partitions; further ones are only listed. */
const describedMax = 100
/** Maximum partitions whose producers are requested. */
const requestedMax = 200
/** Partitions per request for end offsets; a request stays in memory until it is answered. */
const partitionsPerRequestMax = 1_000
const idle = new Set(['Empty', 'CompleteCommit', 'CompleteAbort', 'Dead'])
/** Kafka's default of transaction.max.timeout.ms: coordinators end all older transactions. */
const oldMs = 15 * 60_000

type Open = Omit<OpenRow, 'transactionalId' | 'isHanging'>

/**
 * Aborting a transaction that its coordinator may still commit would lose part of it. So this asks
 * the partitions, then the coordinators, then the partitions again: a transaction hangs if it was
 * open both times and its coordinator does not have it open. If no coordinator lists its producer,
 * its last record must also be `oldMs` old.
 */
async function view({ cluster, seen }: Call): Promise<TransactionsView> {
  const { held, unread } = await seen.listings.run(async () => await heldPartitions(cluster))
  const open = await openIn(cluster, held)
  const transactions = await known(cluster, new Set(open.map(({ producerId }) => producerId)))
  const owners = new Map(transactions.map((one) => [one.producerId, one]))
  const suspects = open.filter((one) => !mayEnd(one, owners.get(one.producerId)))
  const partitions = held.filter(({ topic, partition }) => {
    return suspects.some((one) => one.topic === topic && one.partition === partition)
  })
  const still = new Set((await openIn(cluster, partitions)).map(keyOf))
  const hanging = new Set(suspects.map(keyOf).filter((key) => still.has(key)))
  return {
    transactions,
    unread,
    open: open.map((one): OpenRow => {
      const transactionalId = owners.get(one.producerId)?.transactionalId ?? null
      return { ...one, transactionalId, isHanging: hanging.has(keyOf(one)) }
    }),
  }
}

function keyOf({ topic, partition, producerId, startOffset }: Open): string {
  return `${topic}-${partition} ${producerId} ${startOffset}`
}

/** Whether a coordinator may know the transaction, and so will end it. */
function mayEnd({ topic, partition, lastMs }: Open, owner: TransactionRow | undefined): boolean {
  // Its transactional id has expired, or this user may not see it.
  if (owner === undefined) return Date.now() - lastMs < oldMs
  if (idle.has(owner.state)) return false
  // The transaction was not described, or it includes this partition.
  return (
    owner.timeoutMs === null ||
    owner.partitions.some((one) => one.topic === topic && one.partition === partition)
  )
}

/** `writing`: producers whose transactions are described first. */
async function known(
  cluster: Cluster,
  writing: ReadonlySet<number>,
): Promise<readonly TransactionRow[]> {
  const listed = await listTransactions(cluster, { states: [], longerThanMs: -1 })
  const open = listed
    .filter(({ state }) => !idle.has(state))
    .toSorted((a, b) => Number(writing.has(b.producerId)) - Number(writing.has(a.producerId)))
  const described = new Map<string, TransactionDescription>()
  for (const { transactionalId } of open.slice(0, describedMax)) {
    const found = await unlessRefused(describeTransaction(cluster, transactionalId), undefined)
    if (found !== undefined) described.set(transactionalId, found)
  }
  return listed.map((one): TransactionRow => {
    const found = described.get(one.transactionalId)
    return {
      transactionalId: one.transactionalId,
      producerId: one.producerId,
      state: found?.state ?? one.state,
      startMs: found === undefined || found.startMs < 0 ? null : found.startMs,
      timeoutMs: found?.timeoutMs ?? null,
      partitions: found?.partitions ?? [],
    }
  })
}

/**
 * The first `requestedMax` partitions whose last stable offset is below their end offset, and the
 * number of those for which that is not known.
 */
async function heldPartitions(
  cluster: Cluster,
): Promise<{ held: PartitionWithLeader[]; unread: number }> {
  let unread = 0
  const all = await allPartitions(cluster)
  const held: PartitionWithLeader[] = []
  for (
    let from = 0;
    from < all.length && held.length < requestedMax;
    from += partitionsPerRequestMax
  ) {
    const led = all.slice(from, from + partitionsPerRequestMax)
    const stable = await logEnds(cluster, led, latestTimestamp, 'read_committed')
    const ends = await logEnds(cluster, led, latestTimestamp)
    for (const one of led) {
      const key = `${one.topic}-${one.partition}`
      if (!ends.offsets.has(key)) unread++
      else if ((stable.offsets.get(key) ?? 0) < (ends.offsets.get(key) ?? 0)) held.push(one)
    }
  }
  return { held: held.slice(0, requestedMax), unread }
}

/** A separate function, so that the far larger metadata can be freed while the caller waits. */
async function allPartitions(cluster: Cluster): Promise<PartitionWithLeader[]> {
  return (await cluster.listTopics()).flatMap(({ name, partitions }) =>
    partitions.map(({ index, leader }) => ({ topic: name, partition: index, leader })),
  )
}

async function openIn(
  cluster: Cluster,
  partitions: readonly PartitionWithLeader[],
): Promise<Open[]> {
  const pending = partitions.map(async ({ topic, partition, leader }) => {
    const found = await openTransactionsIn(cluster, leader, { topic, partition })
    return found.map(({ producerId, startOffset, lastTimestampMs }): Open => {
      return { topic, partition, producerId, startOffset, lastMs: lastTimestampMs }
    })
  })
  return (await Promise.all(pending.map((rows) => unlessRefused(rows, [])))).flat()
}

async function unlessRefused<T>(pending: Promise<T>, otherwise: T): Promise<T> {
  try {
    return await pending
  } catch (error) {
    if (error instanceof KafkaError) return otherwise
    throw error
  }
}

async function abort({ cluster, fields }: Call): Promise<void> {
  const { topic, partition, startOffset } = fieldsOf(fields, {
    topic: text,
    partition: wholeNumber,
    startOffset: wholeNumber,
  })
  const topicPartition = { topic, partition }
  await cluster.refresh([topic])
  const leader = await cluster.leaderOf(topic, partition)
  const open = await openTransactionAt(cluster, leader, topicPartition, startOffset)
  if (open === undefined) throw new HttpError(409, 'this transaction has already ended')
  await abortAt(cluster, leader, topicPartition, open)
}
