// Asks a cluster how busy its brokers are, and for the traffic of its partitions.

import { type ClusterLoad, describeLoadName } from '@samsa/proto/kafka/describe-load'
import { operate } from '../admin-operation.ts'
import type { Cluster } from '../cluster.ts'
import { leaderWeight } from '../plan/traffic.ts'

export type { BalanceStatus, PartitionTraffic } from '@samsa/proto/kafka/describe-load'

/** Null if the cluster does not measure it, as Apache Kafka does not. */
export async function describeLoad(cluster: Cluster): Promise<ClusterLoad | null> {
  return (await operate<ClusterLoad>(cluster, describeLoadName, {}, 'the load')) ?? null
}

/**
 * For plans, by `TOPIC-INDEX`. Empty unless all brokers have measured it: the partitions of the
 * others would seem idle, and be piled up.
 */
export async function partitionTraffic(cluster: Cluster): Promise<Map<string, number>> {
  const load = await describeLoad(cluster)
  if (load === null || load.unmeasured.length > 0) return new Map()
  const partitions = load.brokers.flatMap((broker) => broker.partitions)
  return new Map(partitions.map((one) => [`${one.topic}-${one.index}`, leaderWeight(one)]))
}
