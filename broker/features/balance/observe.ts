// Joins the brokers' reports with the metadata, to what a decision may rely on. Pure.

import { configOverrides, type MetadataImage } from '@samsa/controller/image'
import { isActive } from '@samsa/controller/replication/partition-context'
import { isReassigning } from '@samsa/controller/replication/reassignments'
import { balanceConfig } from '@samsa/controller/topic-names'
import type { Observation } from './decider.ts'
import type { Stats } from './meter.ts'
import { isThrottled } from './throttles.ts'
import type { BrokerFacts, PartitionFacts } from './types.ts'

export interface Report {
  readonly stats: Stats | null
  readonly spareBytes: number
}

export function hasReassignments({ topicsById }: MetadataImage): boolean {
  return [...topicsById.values()].some(({ partitions }) => partitions.some(isReassigning))
}

/** A new leader of an internal topic would make groups, transactions and sessions start again. */
export function observe(
  image: MetadataImage,
  reports: ReadonlyMap<number, Report>,
  isInternal: (topic: string) => boolean,
): Omit<Observation, 'round'> {
  const brokers: BrokerFacts[] = []
  const partitions: PartitionFacts[] = []
  for (const { id, parentNodeId, rack, machine } of image.brokers.values()) {
    const { stats, spareBytes = 0 } = reports.get(id) ?? {}
    if (!stats || !image.replicasByBroker.has(id)) continue
    const { cpuFraction, busyFraction } = stats
    const mayCopy = !isThrottled(configOverrides(image, 'broker', String(id)))
    const space = { spareBytes: mayCopy ? spareBytes : 0 }
    brokers.push({ id, parentNodeId, rack, machine, cpuFraction, busyFraction, ...space })
    for (const traffic of stats.partitions) {
      const { topic, index } = traffic
      const partition = image.topicsByName.get(topic)?.partitions[index]
      if (partition?.leader !== id) continue
      const { replicas, isr, partitionEpoch } = partition
      const configs = configOverrides(image, 'topic', topic)
      const isPinned = configs.get(balanceConfig)?.trim().toLowerCase() === 'false'
      const isFixed = isPinned || isInternal(topic) || replicas[0] !== id
      const free = isThrottled(configs) ? 'leaders' : 'replicas'
      const freedom = isFixed ? 'none' : free
      partitions.push({ ...traffic, replicas, isr, leader: id, partitionEpoch, freedom })
    }
  }
  const epochs = Array.from(image.brokers.values(), ({ id, epoch }) => `${id}:${epoch}`)
  const membership = [image.controllerId, ...epochs].join()
  return { brokers, partitions, membership, obstacle: obstacleOf(image, reports) }
}

function obstacleOf(image: MetadataImage, reports: ReadonlyMap<number, Report>): string | null {
  if (image.controllerId < 0) return 'there is no active controller'
  for (const broker of image.brokers.values()) {
    const { id } = broker
    if (!isActive(broker)) {
      return `broker ${id} is down; start it, or remove it by samsa cluster unregister`
    }
    if (!reports.get(id)?.stats) return `broker ${id} reports no load`
  }
  return hasReassignments(image) ? 'partitions are being reassigned' : null
}
