// How the partitions of a fetch share its size limit and the memory.

import { receiveBytesMin } from '@samsa/broker/network/limits'
import {
  type FetchWork,
  readRecords,
} from '@samsa/broker/protocols/kafka/handlers/shared/fetch-work'
import type {
  PartitionRead,
  ReadLimits,
} from '@samsa/broker/protocols/kafka/handlers/shared/partition-read'
import { expect, it } from 'vitest'

const megabyte = 1024 * 1024
/** The defaults of Java's consumer. */
const [maxBytes, partitionMaxBytes] = [50 * megabyte, megabyte]

interface Setting {
  readonly partitions: number
  /** Bytes that the client has not read yet in each partition, at the end of its log. */
  readonly unreadBytes: number
  readonly logBytes?: number
  readonly allocatable?: (readCount: number) => number | null
}

/** The limits of the reads, and the bytes that they have found. */
async function fetchFrom(setting: Setting) {
  const {
    partitions,
    unreadBytes,
    logBytes = 1024 * megabyte,
    allocatable = () => Infinity,
  } = setting
  let [running, runningMax] = [0, 0]
  const limits: ReadLimits[] = []
  const reads = Array.from({ length: partitions }, () => ({
    requested: { partitionMaxBytes },
    readableBytes: logBytes,
    countedBytes: 0,
    async read(given: ReadLimits) {
      limits.push(given)
      runningMax = Math.max(runningMax, ++running)
      await Promise.resolve()
      running--
      this.countedBytes = Math.min(unreadBytes, given.maxBytes)
    },
  }))
  const work = {
    request: { maxBytes },
    services: { config: () => ({ fetchMaxBytes: Infinity }), quotas: { enforced: false } },
    context: { allocatableBytes: () => allocatable(limits.length) },
  }
  await readRecords(reads as unknown as PartitionRead[], work as unknown as FetchWork)
  return { limits, runningMax, bytes: reads.reduce((sum, read) => sum + read.countedBytes, 0) }
}

it('reads all partitions that have a few bytes each', async () => {
  const { limits, bytes } = await fetchFrom({ partitions: 500, unreadBytes: 100 })
  expect(bytes).toBe(500 * 100)
  expect(limits.filter(({ minOneBatch }) => minOneBatch)).toHaveLength(1)
})

it('reads thousands of small logs a few at a time, and all that fit', async () => {
  const small = { partitions: 20_000, unreadBytes: 100, logBytes: 100 }
  expect(await fetchFrom(small)).toMatchObject({ runningMax: 64, bytes: 20_000 * 100 })
})

it('fills the limit of the response, and no more', async () => {
  const { bytes } = await fetchFrom({ partitions: 500, unreadBytes: 300_000 })
  expect(bytes).toBe(maxBytes)
})

it('reads only what fits for a client that is far behind', async () => {
  const { limits } = await fetchFrom({ partitions: 500, unreadBytes: 9 * megabyte })
  expect(limits).toHaveLength(maxBytes / partitionMaxBytes)
})

it.each([0, null])('reads no further once the free memory is %s', async (left) => {
  const allocatable = (readCount: number) => (readCount === 0 ? Infinity : left)
  const { limits } = await fetchFrom({ partitions: 500, unreadBytes: 100, allocatable })
  expect(limits).toHaveLength(maxBytes / partitionMaxBytes)
})

it('counts the whole buffer that a read of a few bytes holds', async () => {
  const allocatable = () => 20 * receiveBytesMin
  const { limits } = await fetchFrom({ partitions: 500, unreadBytes: 100, allocatable })
  expect(limits).toHaveLength(20)
})
