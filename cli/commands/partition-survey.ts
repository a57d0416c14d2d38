// Collects the input for plans from the cluster: brokers, partitions, their sizes and traffic.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { type BrokerState, describeCluster } from '@samsa/kafka-client/nodes/cluster-state'
import { partitionTraffic } from '@samsa/kafka-client/nodes/load'
import { type BrokerSizes, replicaSizes } from '@samsa/kafka-client/nodes/log-dirs'
import { machinesOf } from '@samsa/kafka-client/nodes/machines'
import type { PlanBroker, PlanPartition } from '@samsa/kafka-client/plan/model'
import {
  describePartitions,
  type PartitionName,
  type PartitionState,
} from '@samsa/kafka-client/topics/partitions'
import type { PartitionChoice } from '../command/arguments.ts'
import { nearest } from '../command/nearest.ts'
import { CommandError } from '../errors.ts'

export interface Survey {
  readonly brokers: readonly (BrokerState & PlanBroker)[]
  readonly partitions: readonly PlanPartition[]
}

/** Fails if a partition's size is unknown because its brokers are up, but cannot be reached. */
export async function survey(cluster: Cluster): Promise<Survey> {
  const { brokers } = await describeCluster(cluster)
  const partitions = await describePartitions(cluster, null)
  const up = brokers.filter(({ fenced }) => !fenced).map(({ id }) => id)
  const sizes = await replicaSizes(cluster, up)
  for (const { topic, index, replicas } of partitions) {
    const requested = replicas.filter((id) => up.includes(id))
    if (requested.length === 0 || requested.some((id) => sizes.has(id))) continue
    throw new CommandError(
      `the size of ${topic}-${index} is unknown: broker ${requested.join(', ')} cannot be reached`,
    )
  }
  const machines = await machinesOf(cluster, [...sizes.keys()])
  const traffic = await partitionTraffic(cluster)
  return {
    brokers: brokers.map((broker) => ({ ...broker, machine: machines.get(broker.id) })),
    partitions: partitions.map((partition) => ({
      ...planned(partition, sizes),
      traffic: traffic.get(`${partition.topic}-${partition.index}`),
    })),
  }
}

function planned(
  { topic, index, replicas, leader, isr }: PartitionState,
  sizes: ReadonlyMap<number, BrokerSizes>,
): PlanPartition {
  // Use the largest replica: one that is behind is smaller than what must be copied.
  const known = replicas.map((id) => sizes.get(id)?.sizes.get(`${topic}-${index}`) ?? 0)
  return { topic, index, replicas, leader, inSync: isr, sizeBytes: Math.max(0, ...known) }
}

/** Throws when a selected topic or partition does not exist. */
export function checkChoices(
  partitions: readonly PartitionName[],
  choices: readonly PartitionChoice[],
): void {
  for (const { topic, indexes } of choices) {
    const found = partitions.filter((one) => one.topic === topic)
    if (found.length === 0) {
      const near = nearest(topic, [...new Set(partitions.map((one) => one.topic))])
      const hint = near === undefined ? '' : `; did you mean '${near}'?`
      throw new CommandError(`there is no topic ${topic}${hint}`)
    }
    for (const index of indexes ?? []) {
      if (!found.some((one) => one.index === index)) {
        throw new CommandError(`topic ${topic} has no partition ${index}`)
      }
    }
  }
}

/**
 * The brokers that may hold partitions: the named ones, or all. Fails when all are meant and one is
 * fenced, as the user must decide whether the plan fills or empties that broker.
 */
export function targetsOf(
  { brokers }: Survey,
  named: readonly number[] | undefined,
): readonly number[] {
  for (const id of named ?? []) {
    const broker = brokers.find((one) => one.id === id)
    if (broker === undefined) throw new CommandError(`there is no broker ${id}`)
    if (broker.fenced) throw new CommandError(`broker ${id} is fenced, and cannot take partitions`)
  }
  if (named !== undefined) return named
  const fenced = brokers.filter((broker) => broker.fenced).map(({ id }) => id)
  if (fenced.length === 0) return brokers.map(({ id }) => id)
  throw new CommandError(
    `broker ${fenced.join(', ')} is fenced: bring it back, or name by --brokers those that ` +
      'partitions may be on',
  )
}
