// A topic that was deleted behind the back of its resource. An empty topic of the same name would
// stand in the way of its restore, so none is created while the bucket can bring it back.

import type { ClusterAdmin } from './admin.ts'

/** Set by users on a KafkaTopic or KafkaCluster: ids of vanished topics that may start empty. */
export const recreateAnnotation = 'samsa.io/recreate-topic'

export interface TopicLoss {
  readonly reason: 'TopicVanished' | 'TopicRecreated' | 'TopicReplaced'
  readonly note: string
}

interface Lost {
  readonly name: string
  readonly topicId: string
}

/** Null if the missing topic may be created again. */
export async function awaitedRestore(
  admin: ClusterAdmin,
  { name, topicId }: Lost,
  annotations: Readonly<Record<string, string>> | undefined,
  signal: AbortSignal,
): Promise<TopicLoss | null> {
  if (annotations?.[recreateAnnotation]?.split(',').includes(topicId) === true) return null
  const { deletedTopics = [], topics = [] } = (await admin.bucket(signal)) ?? {}
  // A broker that has not seen the deletion yet has it among its topics.
  if (![...deletedTopics, ...topics].some((one) => one.name === name)) return null
  const note =
    `topic ${name} was deleted, and the bucket still has it: bring it back by ` +
    `'samsa topic restore ${name} --execute', or start empty by the annotation ` +
    `${recreateAnnotation}=${topicId}`
  return { reason: 'TopicVanished', note }
}

export function recreated({ name, topicId }: Lost): TopicLoss {
  const note = `topic ${name} (${topicId}) was gone, and is created again without its records`
  return { reason: 'TopicRecreated', note }
}

export function replaced({ name, topicId }: Lost, newId: string): TopicLoss {
  const note =
    `topic ${name} has the id ${newId} instead of ${topicId}: it was deleted, and then restored ` +
    'or created again by someone else'
  return { reason: 'TopicReplaced', note }
}
