// Checks for a node that is given its cluster's id (CLUSTER_ID, or an import). Such an id outlives
// the controllers' disks, so unlike a random one it does not prove that the cluster is the same.

import { metadataLevelFeature } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { givingUp, otherFounding } from '@samsa/controller/recovery/quorum-id'
import type { BrokerConfig } from '../config/broker-config.ts'
import { ConfigError } from '../config/value.ts'

export function requireCluster(foundId: string, configuredId: string): void {
  if (foundId === configuredId) return
  throw new ConfigError(
    `the cluster id is set to ${configuredId}, but this node's data or controllers belong to ` +
      `${foundId}: correct CLUSTER_ID, or leave it out`,
  )
}

/** Before the broker opens its logs, all of which a new cluster would set aside. */
export function requireFounding(config: BrokerConfig, image: MetadataImage, atMs: number): void {
  const other = otherFounding(image, atMs, image.brokers.has(config.nodeId))
  if (other !== null) throw new ConfigError(`${other}. ${givingUp}`)
}

/** For a broker without a copy of the metadata: its partitions would start empty. */
export function requireImport({ nodeId, isBroker }: BrokerConfig, image: MetadataImage): void {
  const features = image.brokers.get(nodeId)?.features ?? []
  const isKafkas =
    features.length > 0 && features.every(({ name }) => name !== metadataLevelFeature)
  if (!isBroker || !isKafkas) return
  throw new ConfigError(
    `broker ${nodeId} was a broker of Apache Kafka, and its data has not been imported: run samsa ` +
      `import here. To give up its replicas instead, run samsa cluster unregister ${nodeId}`,
  )
}
