// Dead-letter topics of share groups (KIP-1191): checks that a topic may be used, and creates a
// missing one. A group chooses its topic, so the topic must opt in with a config of its own.

import type { Logger } from '@samsa/base/logger'
import { configOverrides, type MetadataImage } from '@samsa/controller/image'
import { isNameForDeadLetters } from '@samsa/controller/topic-names'
import type { CurrentConfig } from '../../../config/current-config.ts'
import type { ControllerClient } from '../../../peer/controller-client.ts'
import type { DeadLetterTopic, DeadLetterTopics } from './letter-writer.ts'

export interface DeadLetterTopicsOptions {
  readonly config: CurrentConfig
  readonly image: () => MetadataImage
  readonly controller: Pick<ControllerClient, 'createTopics'>
  readonly append: DeadLetterTopics['append']
  readonly logger: Logger
}

const logIntervalMs = 60_000
const allowingConfig = 'errors.deadletterqueue.group.enable'

export function makeDeadLetterTopics(options: DeadLetterTopicsOptions): DeadLetterTopics {
  const { image, append, logger } = options
  const warned = new Map<string, number>()
  let reached: { image: MetadataImage; names: ReadonlySet<string> } | null = null
  return {
    append,
    find: (name) => findTopic(name, options),
    hasDeadLetters: (name) => {
      if (reached?.image !== image()) reached = { image: image(), names: reachedByLetters(options) }
      return reached.names.has(name)
    },
    onProblem: (group, topic, problem) => {
      const nowMs = performance.now()
      for (const [one, ms] of warned) if (nowMs - ms >= logIntervalMs) warned.delete(one)
      if (warned.has(group)) return
      warned.set(group, nowMs)
      logger.warn({ group, topic, problem }, 'the dead letters of a share group have to wait')
    },
  }
}

/** The dead-letter topics, and those that they forward to by delivery.target. */
function reachedByLetters({ config, image }: DeadLetterTopicsOptions): ReadonlySet<string> {
  const now = image()
  const names = new Set<string>()
  for (const name of now.topicsByName.keys()) {
    const isMarked = configOverrides(now, 'topic', name).has(allowingConfig)
    if (isMarked && config.topic(name).takesDeadLetters) names.add(name)
  }
  // The loop also visits the targets that it adds.
  for (const name of names) {
    const { deliveryTarget } = config.topic(name)
    if (now.topicsByName.has(deliveryTarget)) names.add(deliveryTarget)
  }
  return names
}

async function findTopic(
  name: string,
  { config, image, controller }: DeadLetterTopicsOptions,
): Promise<DeadLetterTopic | string> {
  const { topicPrefix, createsTopics } = config.broker.shareGroups.deadLetters
  // The prefix may have changed since the group was configured.
  if (!isNameForDeadLetters(name, topicPrefix)) {
    return `the topic's name does not begin with ${topicPrefix}`
  }
  const topic = image().topicsByName.get(name)
  if (topic === undefined) {
    if (!createsTopics) return 'the topic does not exist'
    return makeTopic(name, config, controller)
  }
  const {
    takesDeadLetters,
    maxMessageBytes: batchBytesMax,
    holdsRecords: isQueue,
  } = config.topic(name)
  if (!takesDeadLetters) return 'the topic does not have errors.deadletterqueue.group.enable=true'
  return { id: topic.id, partitions: topic.partitions.length, batchBytesMax, isQueue }
}

/** The new topic is used on the next attempt, once it is in this node's metadata. */
async function makeTopic(
  name: string,
  { broker }: CurrentConfig,
  controller: DeadLetterTopicsOptions['controller'],
): Promise<string> {
  const configs = [
    { name: allowingConfig, value: 'true' },
    { name: 'message.timestamp.type', value: 'CreateTime' },
  ]
  const topic = {
    name,
    numPartitions: broker.numPartitions,
    replicationFactor: broker.defaultReplicationFactor,
    assignments: [],
    configs,
  }
  const [result] = await controller.createTopics({ topics: [topic], validateOnly: false })
  const isThere = result?.error === 'NONE' || result?.error === 'TOPIC_ALREADY_EXISTS'
  return isThere ? 'the topic is being made' : `the topic cannot be made: ${result?.error}`
}
