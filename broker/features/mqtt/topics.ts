// The topics that MQTT creates for itself.

import { configOverrides, type MetadataImage } from '@samsa/controller/image'
import type { ReplicaTarget } from '@samsa/controller/replication/replica-targets'
import type { NewTopic } from '@samsa/controller/requests'
import { mqttRetainedTopic, mqttSessionsTopic, mqttTopic } from '@samsa/controller/topic-names'
import { queueReplicas } from '@samsa/controller/topology/state'
import { messageBytesDefault } from '@samsa/proto/mqtt/rules'
import {
  type InternalTopic,
  newTopic,
  type PresetTopic,
  type TopicDefaults,
  type TopicSettings,
} from '../../config/internal-topics.ts'

/** Few, because each matches all messages for its sessions. */
export const sessionPartitions = 3

const ofAll = { 'compression.type': 'producer', 'unclean.leader.election.enable': false }
const ofMessages = { ...ofAll, 'cleanup.policy': 'delete' }
/** Small segments are compacted early, and so loaded quickly. They also limit a batch. */
const ofState = { ...ofAll, 'cleanup.policy': 'compact', 'segment.bytes': 32 * 1024 * 1024 }

const kafkasMessageBytesMax = 1_048_588

function settingsOf(
  { values }: TopicDefaults,
  partitions: number,
  configs: TopicSettings['configs'],
): TopicSettings {
  return {
    partitions,
    replicationFactor: Math.max(queueReplicas, values.number('default.replication.factor')),
    configs: {
      ...configs,
      'min.insync.replicas': Math.max(2, values.number('min.insync.replicas')),
    },
  }
}

function messagesSettings(defaults: TopicDefaults): TopicSettings {
  const hasKafkasLimit = defaults.values.number('message.max.bytes') === kafkasMessageBytesMax
  const limit = hasKafkasLimit && { 'max.message.bytes': messageBytesDefault }
  return settingsOf(defaults, 1, { ...ofMessages, ...limit })
}

const messages: PresetTopic = {
  name: mqttTopic,
  syncsWithOneReplica: true,
  // A consumer may ask for it before the first device connects.
  settings: (defaults) =>
    [...defaults.listenerProtocols.values()].includes('mqtt') ? messagesSettings(defaults) : null,
}

const state = {
  syncsWithOneReplica: true,
  readRight: 'explicit, or no denial',
  writer: 'leader',
  // A tool could reach any subscriber.
  isRepairable: false,
  hasFixedPartitions: true,
  backup: 'like others',
} as const

const sessions: InternalTopic = {
  ...state,
  name: mqttSessionsTopic,
  contents: "MQTT's sessions",
  isMirrored: false,
  settings: (defaults) => settingsOf(defaults, sessionPartitions, ofState),
}

const retained: InternalTopic = {
  ...state,
  name: mqttRetainedTopic,
  contents: "MQTT's retained messages",
  isMirrored: true,
  settings: (defaults) => settingsOf(defaults, 1, ofState),
}

export const mqttTopics = [messages, sessions, retained]

/** All three, also on a node without a listener for MQTT. */
export function newMqttTopics(defaults: TopicDefaults, image: MetadataImage): NewTopic[] {
  return mqttTopics.map((row) =>
    newTopic(row, row.settings(defaults) ?? messagesSettings(defaults), image),
  )
}

export function usesMqtt({ topicsByName }: MetadataImage): boolean {
  return topicsByName.has(mqttSessionsTopic)
}

/** If the first client came before all brokers had joined, they get their other replicas later. */
export function mqttReplicaTargets(image: MetadataImage): ReplicaTarget[] {
  if (!usesMqtt(image)) return []
  const configs = configOverrides(image, 'topic', mqttTopic)
  // A user may have created it, with one replica on purpose.
  const wantsReplicas = Number(configs.get('min.insync.replicas')) > 1
  return mqttTopics
    .filter(({ name }) => wantsReplicas || name !== mqttTopic)
    .map(({ name }) => ({ topic: name, replicationFactor: queueReplicas }))
}
