// Reads that were planned with the same free memory do not all take it.

import { memoryBudgets } from '@samsa/broker/config/memory-budgets'
import type { ReadOptions } from '@samsa/broker/log/partition-log'
import { ChunkPool } from '@samsa/broker/network/chunk-pool'
import type { Connection } from '@samsa/broker/network/connection'
import type { Partition } from '@samsa/broker/partition/replica/partition'
import type { FetchedPartition } from '@samsa/broker/protocols/kafka/fetch-sessions/fetch-session'
import { PartitionRead } from '@samsa/broker/protocols/kafka/handlers/shared/partition-read'
import { ConnectionRequestContext } from '@samsa/broker/protocols/kafka/request/request-context'
import { expect, it } from 'vitest'
import { batchOf } from '../../../../../../support/disk/log-fixture.ts'

const MiB = 1024 * 1024
const { network } = memoryBudgets(256 * MiB)
const records = batchOf(['one'])

/** A read of a fetch of its own, which takes chunks of these sizes, each after a look-up. */
async function read(pool: ChunkPool, minOneBatch: boolean, sizes = [MiB]): Promise<PartitionRead> {
  const log = {
    highWatermark: 1,
    async read({ allocate }: ReadOptions) {
      for (const size of sizes) allocate?.(await Promise.resolve(size))
      return { records, nextOffset: 1, abortedTransactions: null }
    },
  }
  const requested = { fetchOffset: 0 } as FetchedPartition
  const settings = { committed: false, fromFollower: false, rack: '' }
  const one = new PartitionRead(requested, 'id', { log } as unknown as Partition, settings)
  const connection = { sendsFiles: false } as Connection
  const context = new ConnectionRequestContext({ apiVersion: 17, clientId: '', connection, pool })
  await one.read({ maxBytes: MiB, minOneBatch }, context)
  return one
}

it.each([
  ['first', true, network.largeBytes],
  ['further', false, network.ampleBytes],
])('the %s reads of fetches beyond their budget find nothing', async (_, isFirst, bytesMax) => {
  const pool = new ChunkPool(network)
  const reads = await Promise.all(Array.from({ length: 100 }, () => read(pool, isFirst)))
  expect(pool.usedBytes).toBe(Math.ceil(bytesMax / MiB) * MiB)
  expect(reads.filter(({ newBytes }) => newBytes > 0)).toHaveLength(pool.usedBytes / MiB)
  expect(reads.filter(({ error }) => error !== null)).toEqual([])
})

it('a first read that fills the memory by itself is completed', async () => {
  const { newBytes } = await read(new ChunkPool(network), true, [network.largeBytes, MiB])
  expect(newBytes).toBe(records.length)
})
