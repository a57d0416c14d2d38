// A topic that was deleted, behind the back of its resource or with an earlier one. An empty topic
// of the same name would stand in the way of its restore, so none is created while the bucket has
// it.

import { isStillUploading } from '@samsa/kafka-client/bucket/status'
import type { ClusterAdmin } from './admin.ts'

/** Set by users on a KafkaTopic or KafkaCluster: ids of deleted topics that may start empty. */
export const recreateAnnotation = 'samsa.io/recreate-topic'

export interface TopicLoss {
  readonly reason:
    | 'TopicVanished'
    | 'TopicRestoring'
    | 'TopicRestored'
    | 'TopicRecreated'
    | 'TopicReplaced'
  readonly note: string
}

interface Lost {
  readonly name: string
  readonly topicId: string
}

type Annotations = Readonly<Record<string, string>> | undefined

function mayStartEmpty(annotations: Annotations, topicId: string): boolean {
  const named = annotations?.[recreateAnnotation]?.split(',') ?? []
  return named.includes(topicId) || named.includes('always')
}

interface Restorer {
  readonly admin: ClusterAdmin
  readonly annotations?: Annotations
  readonly nowMs: number
  readonly signal: AbortSignal
}

/** For a new resource, as after the revert of a prune. Null if its topic may start empty. */
export async function restoreDeleted(
  { admin, annotations, nowMs, signal }: Restorer,
  name: string,
): Promise<TopicLoss | null> {
  const status = await admin.bucket(signal)
  if (status === null) return null
  const deleted = status.deletedTopics.find((one) => one.name === name && !one.cause)
  if (mayStartEmpty(annotations, deleted?.topicId ?? 'always')) return null
  // A broker that has not seen the deletion yet has it among its topics.
  const isListed = status.topics.some((one) => one.name === name)
  if (isListed || (deleted && isStillUploading(deleted, nowMs))) {
    return {
      reason: 'TopicRestoring',
      note: `the last records of topic ${name} are on their way to the bucket`,
    }
  }
  if (deleted === undefined || deleted.remoteBytes === 0) return null
  const { topicId, expiredPercent, isWhole } = deleted
  // The bucket gives a topic back only once.
  if (expiredPercent > 50) {
    const note =
      `topic ${name} was deleted, and most of its records in the bucket would expire at once: ` +
      `bring it back by 'samsa topic restore ${name} --keep-all --execute', or start empty by the ` +
      `annotation ${recreateAnnotation}=${topicId}`
    return { reason: 'TopicVanished', note }
  }
  await admin.restoreTopic({ name, topicId }, signal)
  const lost = `its groups' positions${isWhole ? '' : ' and the records after its last upload'}`
  const note = `deleted topic ${name} (${topicId}) is restored from the bucket without ${lost}`
  return { reason: 'TopicRestored', note }
}

/** Null if the missing topic may be created again. */
export async function awaitedRestore(
  admin: ClusterAdmin,
  { name, topicId }: Lost,
  annotations: Annotations,
  signal: AbortSignal,
): Promise<TopicLoss | null> {
  if (mayStartEmpty(annotations, topicId)) return null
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
