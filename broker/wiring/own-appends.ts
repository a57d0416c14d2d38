// Appends to partitions: batches of clients to those led here, and batches of the node itself to
// any partition, through its leader.

import { hasHeldVersion } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import type { InternalTopics } from '../config/internal-topics.ts'
import type { LogConfig } from '../log/log-config.ts'
import type { LargeBatches } from '../partition/decompression-thread/large-batches.ts'
import { ClientAppends, type ClientAppendsOptions } from '../partition/io/client-appends.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import type { BrokerCalls } from '../peer/broker-calls.ts'
import { OwnAppends } from '../peer/own-appends.ts'
import type { TrafficMetrics } from '../protocols/shared/traffic-metrics.ts'

export interface AppendsOptions
  extends Pick<ClientAppendsOptions, 'admitOf' | 'checkSchemas' | 'checkTopic'> {
  readonly internalTopics: InternalTopics
  readonly nodeId: number
  readonly image: () => MetadataImage
  readonly topicConfig: (topic: string) => LogConfig
  readonly replicas: ReplicaManager
  readonly calls: BrokerCalls
  readonly largeBatches: LargeBatches
  readonly metrics: Pick<TrafficMetrics, 'onProduced'>
}

/** Also serves the appends of other nodes. */
export function makeAppends(options: AppendsOptions) {
  const { replicas, metrics, image, topicConfig } = options
  const appends = new ClientAppends({
    ...options,
    mayWrite: (leading) => replicas.mayWrite({ leading }),
    onProduced: (topic, bytes, records) => metrics.onProduced(topic, bytes, records),
    holdContext: ({ deliveryTarget }) => ({
      target: deliveryTarget === '' ? null : topicConfig(deliveryTarget),
      hasKeyedNames: hasHeldVersion(image()),
    }),
  })
  return { appends, ownAppends: new OwnAppends({ ...options, appends }) }
}
