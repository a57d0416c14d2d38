// The topics on which an acknowledgement means two replicas, or with only one its disk. A restore
// onto one node must keep that promise. Pure.

import type { RestorePart } from '@samsa/controller/bucket/fields'
import { configOverrides, type MetadataImage } from '@samsa/controller/image'
import { mqttTopic } from '@samsa/controller/topic-names'
import type { InternalTopics } from '../../config/internal-topics.ts'

type Topic = RestorePart['topics'][number]

const sync = { name: 'flush.messages', value: '1' }

/** Returns what makes a topic of the backup sync each write, if it must. */
export function syncsAlone(
  backup: MetadataImage,
  nodeCount: number,
  internalTopics: InternalTopics,
): (topic: Topic) => Topic {
  const names = new Set(
    internalTopics.all().flatMap((row) => (row.syncsWithOneReplica ? row.name : [])),
  )
  // A user may have created it, without that promise.
  const inSyncMin = configOverrides(backup, 'topic', mqttTopic).get('min.insync.replicas')
  if (Number(inSyncMin) > 1) names.add(mqttTopic)
  return (topic) => {
    const isAlone = nodeCount === 1 && topic.replicationFactor > 1 && names.has(topic.name)
    if (!isAlone || topic.configs.some(({ name }) => name === sync.name)) return topic
    return { ...topic, configs: [...topic.configs, sync] }
  }
}
