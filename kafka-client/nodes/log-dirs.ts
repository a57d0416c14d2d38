// Sizes of replicas, stray logs and free disk space, from each broker (DescribeLogDirs).

import type { Cluster } from '../cluster.ts'
import { ConnectionError, throwIfError } from '../errors.ts'

/** Replica sizes in bytes on one broker, by partition, such as 'orders-3'. */
export type ReplicaSizes = ReadonlyMap<string, number>

/** A log that a broker keeps but does not serve; see docs/operating/stray-logs.md. */
export interface StrayLog {
  readonly broker: number
  readonly path: string
  readonly topic: string
  readonly partition: number
  readonly topicId: string
  readonly reason: string
  readonly sizeBytes: number
  readonly logStartOffset: number
  /** -1 if unknown, like the epoch. */
  readonly logEndOffset: number
  readonly latestEpoch: number
  /** The config by which records have waited in it; empty if none has. */
  readonly heldBy: string
}

/** The disk of a working log directory. */
export interface DiskUse {
  readonly path: string
  /** -1 if the broker does not report it, like `usableBytes`. */
  readonly totalBytes: number
  readonly usableBytes: number
  /** Whether it refuses writes; only Samsa reports that. */
  readonly isFull: boolean
}

/** Twice the largest fraction that brokers reserve by default, so that a warning comes first. */
const freeFractionMin = 0.2

export function isFilling({ totalBytes, usableBytes }: DiskUse): boolean {
  return totalBytes > 0 && usableBytes < totalBytes * freeFractionMin
}

export function usedPercent({ totalBytes, usableBytes }: DiskUse): number {
  return Math.floor((100 * (totalBytes - usableBytes)) / totalBytes)
}

export interface BrokerSizes {
  readonly sizes: ReplicaSizes
  readonly usedBytes: number
  /** Free bytes of all disks together; null when the broker does not report it. */
  readonly usableBytes: number | null
  readonly disks: readonly DiskUse[]
  readonly failedDirs: readonly string[]
  readonly strays: readonly StrayLog[]
}

export interface TopicPartitions {
  readonly topic: string
  readonly partitions: readonly number[]
}

/**
 * Sizes on these brokers, of all partitions or some; unreachable brokers are left out. A timeout is
 * an error: a plan would take a slow broker for an empty one.
 */
export async function replicaSizes(
  cluster: Cluster,
  brokers: readonly number[],
  topics: readonly TopicPartitions[] | null = null,
): Promise<Map<number, BrokerSizes>> {
  const responses = brokers.map(async (broker): Promise<[number, BrokerSizes][]> => {
    try {
      return [[broker, await sizesOf(cluster, broker, topics)]]
    } catch (error) {
      if (error instanceof ConnectionError) return []
      throw error
    }
  })
  return new Map((await Promise.all(responses)).flat())
}

async function sizesOf(
  cluster: Cluster,
  broker: number,
  topics: readonly TopicPartitions[] | null,
): Promise<BrokerSizes> {
  const { response } = await cluster.toBroker(broker, 'describeLogDirs', { topics })
  throwIfError(response.errorCode, `log directories of broker ${broker}`)
  const sizes = new Map<string, number>()
  const disks: DiskUse[] = []
  const failedDirs: string[] = []
  let usedBytes = 0
  let usableBytes: number | null = 0
  for (const directory of response.results) {
    if (directory.errorCode !== 0) {
      failedDirs.push(directory.logDir)
      continue
    }
    const { logDir: path, totalBytes, samsaIsFull: isFull } = directory
    disks.push({ path, totalBytes, usableBytes: directory.usableBytes, isFull })
    if (directory.usableBytes < 0) usableBytes = null
    else if (usableBytes !== null) usableBytes += directory.usableBytes
    for (const { name, partitions } of directory.topics) {
      for (const { partitionIndex, partitionSize, isFutureKey } of partitions) {
        usedBytes += partitionSize
        if (!isFutureKey) sizes.set(`${name}-${partitionIndex}`, partitionSize)
      }
    }
  }
  const strays = response.results.flatMap(({ samsaStrays }) =>
    samsaStrays.map((log) => ({ broker, ...log })),
  )
  return { sizes, usedBytes, usableBytes, disks, failedDirs, strays }
}
