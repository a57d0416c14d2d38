// Finds the open transactions of partitions, and what their coordinators know of them (KIP-664).
// Asks the partitions, then the coordinators, then the partitions again, so that a transaction
// which ends meanwhile is not taken for one that its coordinator has forgotten.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { KafkaError } from '@samsa/kafka-client/errors'
import {
  describeTransaction,
  listTransactions,
  openTransactionsIn,
  type TransactionDescription,
} from '@samsa/kafka-client/records/transactions'
import { keyOf, type Offsets, type PartitionOffsets } from './collect-offsets.ts'
import { transactionPartitionsMax } from './limits.ts'
import type { OpenTransactionSnapshot, TransactionsSnapshot } from './snapshot.ts'

const idleStates = ['Empty', 'CompleteCommit', 'CompleteAbort', 'Dead']

type Open = Omit<OpenTransactionSnapshot, 'owner'>

export async function collectTransactions(
  cluster: Cluster,
  { byPartition }: Offsets,
): Promise<TransactionsSnapshot> {
  // The longer a transaction hangs, the more records wait behind it.
  const blocked = [...byPartition.values()]
    .filter(({ stable, end }) => stable < end)
    .toSorted((a, b) => b.end - b.stable - (a.end - a.stable))
  const requested = blocked.slice(0, transactionPartitionsMax)
  const unread = new Set(blocked.slice(transactionPartitionsMax).map(keyOf))
  const before = await openIn(cluster, requested, unread)
  const owners = await ownersOf(cluster, new Set(before.map(({ producerId }) => producerId)))
  const idOf = (one: Open) => `${keyOf(one)} ${one.producerId} ${one.startOffset}`
  const after = new Set(
    before.length > 0 ? (await openIn(cluster, requested, unread)).map(idOf) : [],
  )
  const open = before
    .filter((one) => after.has(idOf(one)))
    .map((one) => ({ ...one, owner: ownerOf(one, owners.get(one.producerId)) }))
  const gap =
    `the producers of ${counted(unread.size, 'partition')} were not read: that needs Read on ` +
    `the topic, and is limited to ${transactionPartitionsMax} partitions`
  return { open, gaps: unread.size === 0 ? [] : [gap] }
}

function ownerOf(open: Open, described: TransactionDescription | undefined) {
  if (described === undefined) return null
  const { transactionalId, state, startMs, partitions } = described
  const isOpen = !idleStates.includes(state) && partitions.some((one) => keyOf(one) === keyOf(open))
  return { transactionalId, isOpen, startMs }
}

async function ownersOf(cluster: Cluster, producerIds: ReadonlySet<number>) {
  const owners = new Map<number, TransactionDescription>()
  if (producerIds.size === 0) return owners
  const listed = await listTransactions(cluster, { states: [], longerThanMs: -1 })
  for (const { producerId, transactionalId } of listed) {
    if (!producerIds.has(producerId)) continue
    owners.set(producerId, await describeTransaction(cluster, transactionalId))
  }
  return owners
}

/** Adds the partitions that answer with an error to `unread`. */
async function openIn(
  cluster: Cluster,
  partitions: readonly PartitionOffsets[],
  unread: Set<string>,
): Promise<Open[]> {
  const responses = partitions.map(async ({ topic, partition, leader }) => {
    try {
      const found = await openTransactionsIn(cluster, leader, { topic, partition })
      return found.map(({ producerId, startOffset, lastTimestampMs }) => {
        return { topic, partition, producerId, startOffset, lastTimestampMs }
      })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      unread.add(keyOf({ topic, partition }))
      return []
    }
  })
  return (await Promise.all(responses)).flat()
}
