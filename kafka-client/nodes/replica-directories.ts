// Shows in which log directory each replica is (DescribeLogDirs) and moves replicas between
// directories (AlterReplicaLogDirs, KIP-113). Every broker is asked about its own replicas.

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Cluster } from '../cluster.ts'
import { KafkaError, throwIfError } from '../errors.ts'
import type { PartitionName, Refused } from '../topics/partitions.ts'

export interface DirectoryState {
  readonly broker: number
  readonly path: string
  readonly hasFailed: boolean
  /** Whether it accepts no new replicas. */
  readonly isCordoned: boolean
  /** Free bytes; null when the broker does not report them. */
  readonly usableBytes: number | null
}

export interface PlacedReplica extends PartitionName {
  readonly broker: number
  readonly path: string
  readonly sizeBytes: number
  /** The directory that the replica is being moved to, and the bytes copied so far. */
  readonly moving: { readonly to: string; readonly copiedBytes: number } | null
}

export interface ReplicaDirectories {
  readonly directories: readonly DirectoryState[]
  readonly replicas: readonly PlacedReplica[]
}

export async function describeReplicaDirectories(
  cluster: Cluster,
  brokers: readonly number[],
): Promise<ReplicaDirectories> {
  const found = await Promise.all(brokers.map((broker) => directoriesOn(cluster, broker)))
  return {
    directories: found.flatMap(({ directories }) => directories),
    replicas: found.flatMap(({ replicas }) => replicas),
  }
}

async function directoriesOn(cluster: Cluster, broker: number): Promise<ReplicaDirectories> {
  // Retried, as moves can take hours and a broker may restart meanwhile.
  const { response } = await cluster.retrying(async () => {
    return await cluster.toBroker(broker, 'describeLogDirs', { topics: null })
  })
  throwIfError(response.errorCode, `log directories of broker ${broker}`)
  const rows = response.results.flatMap(({ logDir: path, topics }) =>
    topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex: index, partitionSize: sizeBytes, isFutureKey }) => {
        return { topic, index, broker, path, sizeBytes, isFutureKey }
      }),
    ),
  )
  const nameOf = ({ topic, index }: PartitionName) => `${topic}-${index}`
  const futures = new Map(rows.filter((row) => row.isFutureKey).map((row) => [nameOf(row), row]))
  return {
    directories: response.results.map(({ logDir: path, errorCode, usableBytes, isCordoned }) => ({
      broker,
      path,
      isCordoned,
      hasFailed: errorCode !== errorCodes.NONE,
      usableBytes: usableBytes < 0 ? null : usableBytes,
    })),
    replicas: rows
      .filter((row) => !row.isFutureKey)
      .map((row) => {
        const future = futures.get(nameOf(row))
        const moving = future ? { to: future.path, copiedBytes: future.sizeBytes } : null
        const { topic, index, path, sizeBytes } = row
        return { topic, index, broker, path, sizeBytes, moving }
      }),
  }
}

/** `path`: the new directory of the replica. Returns the refused moves. */
export async function moveReplicas(
  cluster: Cluster,
  broker: number,
  requested: readonly (PartitionName & { readonly path: string })[],
): Promise<Refused[]> {
  const dirs = [...Map.groupBy(requested, ({ path }) => path)].map(([path, replicas]) => ({
    path,
    topics: [...Map.groupBy(replicas, ({ topic }) => topic)].map(([name, partitions]) => ({
      name,
      partitions: partitions.map(({ index }) => index),
    })),
  }))
  const { response } = await cluster.toBroker(broker, 'alterReplicaLogDirs', { dirs })
  return response.results.flatMap(({ topicName: topic, partitions }) =>
    partitions
      .filter(({ errorCode }) => errorCode !== errorCodes.NONE)
      .map(({ partitionIndex: index, errorCode }) => {
        const what = `replica of ${topic}-${index} on broker ${broker}`
        return { topic, index, error: new KafkaError(errorCode, what) }
      }),
  )
}
