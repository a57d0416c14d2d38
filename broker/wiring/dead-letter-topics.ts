// Dead-letter topics of share groups (KIP-1191): checks that a topic may be used, and creates a
// missing one. A group chooses its topic, so the topic must opt in with a config of its own.

import type { MetadataImage } from '@samsa/controller/image'
import type { Logger } from '@samsa/proto/logger'
import type { CurrentConfig } from '../config/current-config.ts'
import type { ControllerClient } from '../peer/controller-client.ts'
import type {
  DeadLetterTopic,
  DeadLetterTopics,
} from '../queues/share-partition/dead-letters/letter-writer.ts'

export interface DeadLetterTopicsOptions {
  readonly config: CurrentConfig
  readonly image: () => MetadataImage
  readonly controller: Pick<ControllerClient, 'createTopics'>
  readonly append: DeadLetterTopics['append']
  readonly events: Logger
}

const toldEveryMs = 60_000

export function makeDeadLetterTopics(options: DeadLetterTopicsOptions): DeadLetterTopics {
  const { config, image, append, events } = options
  const told = new Map<string, number>()
  return {
    append,
    find: (name) => findTopic(name, options),
    hasDeadLetters: (name) => {
      return image().topicsByName.has(name) && config.topic(name).takesDeadLetters
    },
    onProblem: (group, topic, problem) => {
      const nowMs = performance.now()
      for (const [one, ms] of told) if (nowMs - ms >= toldEveryMs) told.delete(one)
      if (told.has(group)) return
      told.set(group, nowMs)
      events.warn({ group, topic, problem }, 'the dead letters of a share group have to wait')
    },
  }
}

async function findTopic(
  name: string,
  { config, image, controller }: DeadLetterTopicsOptions,
): Promise<DeadLetterTopic | string> {
  const { topicPrefix, createsTopics } = config.broker.shareGroups.deadLetters
  // The prefix may have changed since the group was configured.
  if (!name.startsWith(topicPrefix)) return `the topic's name does not begin with ${topicPrefix}`
  const topic = image().topicsByName.get(name)
  if (topic === undefined) {
    if (!createsTopics) return 'the topic does not exist'
    return makeTopic(name, config, controller)
  }
  const { takesDeadLetters, maxMessageBytes } = config.topic(name)
  if (!takesDeadLetters) return 'the topic does not have errors.deadletterqueue.group.enable=true'
  return { id: topic.id, partitions: topic.partitions.length, batchBytesMax: maxMessageBytes }
}

/** The new topic is used on the next attempt, once it is in this node's metadata. */
async function makeTopic(
  name: string,
  { broker }: CurrentConfig,
  controller: DeadLetterTopicsOptions['controller'],
): Promise<string> {
  const configs = [
    { name: 'errors.deadletterqueue.group.enable', value: 'true' },
    { name: 'message.timestamp.type', value: 'CreateTime' },
  ]
  const topic = {
    name,
    numPartitions: broker.numPartitions,
    replicationFactor: broker.defaultReplicationFactor,
    assignments: [],
    configs,
  }
  const [made] = await controller.createTopics({ topics: [topic], validateOnly: false })
  const isThere = made?.error === 'NONE' || made?.error === 'TOPIC_ALREADY_EXISTS'
  return isThere ? 'the topic is being made' : `the topic cannot be made: ${made?.error}`
}
