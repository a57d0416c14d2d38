// Produce, Fetch and other requests about records, producers and transactions.

import { type BatchOptions, encodeBatch } from '@samsa/proto/record/batch-builder'
import { pendingOffsets, producerOf, topics, type World } from '../world.ts'
import { type Asks, idOf } from './ask.ts'

/** The version from which a request names topics by their ids. */
const idsFrom = { produce: 13, fetch: 13 }
const replicaStateFrom = 15
const manyTransactionsFrom = 4
/** A producer id that was never assigned. */
const producerId = 1_000_000_000

function produce(
  version: number,
  world: World,
  options: { transactionalId?: string; batch?: BatchOptions; acks?: number } = {},
) {
  const { transactionalId = null, acks = -1, batch = {} } = options
  const records = encodeBatch([{ key: null, value: Buffer.from('v'), timestampMs: 1 }], batch)
  const index = batch.isTransactional === true ? 0 : 1
  return {
    transactionalId,
    acks,
    timeoutMs: 10_000,
    topicData: topics.map((name) => ({
      ...(version >= idsFrom.produce ? { topicId: idOf(world, name) } : { name }),
      partitionData: [{ index, records }],
    })),
  }
}

/** Reuses a sequence that was already written, so the batch is a duplicate. */
function transactional(world: World, transactionalId: string) {
  return { ...producerOf(world, transactionalId), baseSequence: 0, isTransactional: true }
}

function fetch(version: number, world: World, replicaId: number) {
  return {
    ...(version >= replicaStateFrom
      ? { replicaState: { replicaId, replicaEpoch: -1 } }
      : { replicaId }),
    maxWaitMs: 0,
    minBytes: 0,
    sessionEpoch: -1,
    topics: topics.map((topic) => ({
      ...(version >= idsFrom.fetch ? { topicId: idOf(world, topic) } : { topic }),
      partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }],
    })),
  }
}

function addPartitions(version: number, verifyOnly: boolean) {
  const named = topics.map((name) => ({ name, partitions: [0] }))
  if (version < manyTransactionsFrom) {
    if (verifyOnly) return undefined
    return {
      v3AndBelowTransactionalId: 'mine',
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: 0,
      v3AndBelowTopics: named,
    }
  }
  const producer = { producerId, producerEpoch: 0, verifyOnly, topics: named }
  return { transactions: topics.map((transactionalId) => ({ transactionalId, ...producer })) }
}

export const ofRecords: Asks = {
  produce: {
    plain: produce,
    unanswered: (version, world) => produce(version, world, { acks: 0 }),
    idempotent: (version, world) =>
      produce(version, world, { batch: { producerId, producerEpoch: 0, baseSequence: 0 } }),
    transactional: (version, world) =>
      produce(version, world, {
        transactionalId: 'mine-open',
        batch: transactional(world, 'mine-open'),
      }),
    'transactional of others': (version, world) =>
      produce(version, world, {
        transactionalId: 'theirs-open',
        batch: transactional(world, 'theirs-open'),
      }),
    'transactional without an id': (version, world) =>
      produce(version, world, { batch: transactional(world, 'mine-open') }),
    'with the id of others': (version, world) =>
      produce(version, world, { transactionalId: 'theirs-open' }),
  },
  fetch: {
    plain: (version, world) => fetch(version, world, -1),
    'as a replica': (version, world) => fetch(version, world, 7),
  },
  listOffsets: {
    plain: () => ({
      replicaId: -1,
      topics: topics.map((name) => ({ name, partitions: [{ partitionIndex: 0, timestamp: -2 }] })),
    }),
  },
  deleteRecords: {
    plain: () => ({
      topics: topics.map((name) => ({ name, partitions: [{ partitionIndex: 0, offset: 0 }] })),
      timeoutMs: 10_000,
    }),
  },
  offsetForLeaderEpoch: {
    plain: () => ({
      replicaId: -1,
      topics: topics.map((topic) => ({ topic, partitions: [{ partition: 0, leaderEpoch: 0 }] })),
    }),
  },
  describeProducers: {
    plain: () => ({ topics: topics.map((name) => ({ name, partitionIndexes: [0] })) }),
  },
  initProducerId: {
    idempotent: () => ({ transactionalId: null, transactionTimeoutMs: 1_000 }),
    transactional: () => ({ transactionalId: 'mine', transactionTimeoutMs: 1_000 }),
  },
  addPartitionsToTxn: {
    plain: (version) => addPartitions(version, false),
    'to verify': (version) => addPartitions(version, true),
  },
  addOffsetsToTxn: {
    plain: () => ({ transactionalId: 'mine', producerId, producerEpoch: 0, groupId: 'mine' }),
  },
  endTxn: {
    plain: () => ({ transactionalId: 'mine', producerId, producerEpoch: 0, committed: true }),
  },
  writeTxnMarkers: {
    plain: (version) => ({
      markers: [
        {
          producerId: producerId + version,
          producerEpoch: 0,
          transactionResult: false,
          topics: topics.map((name) => ({ name, partitionIndexes: [1] })),
          coordinatorEpoch: 0,
        },
      ],
    }),
  },
  txnOffsetCommit: {
    plain: (_, world) => pendingOffsets(world),
    'of others': (_, world) => ({ ...pendingOffsets(world), groupId: 'theirs' }),
  },
  describeTransactions: {
    plain: () => ({ transactionalIds: ['mine-open', 'theirs-open', 'mine-none'] }),
  },
  listTransactions: { plain: () => ({ stateFilters: [], producerIdFilters: [] }) },
}
