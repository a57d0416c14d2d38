// Access to the latest survey (history/survey.ts), and filters for the names in it. The console's
// own user, that of --command-config, may see more or less than a logged-in user, who is shown only
// the topics and groups that they may see.

import { AuthenticationError, KafkaError } from '@samsa/kafka-client/errors'
import { listReassignments } from '@samsa/kafka-client/topics/partitions'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { type Survey, takeSurvey } from '../history/survey.ts'
import type { Call } from '../http/routes.ts'
import type { Event } from '../model.ts'
import { groupsOf } from './outage.ts'

export interface Visibility {
  readonly topic: (name: string) => boolean
  readonly group: (groupId: string) => boolean
}

const everything: Visibility = { topic: () => true, group: () => true }

export async function visibilityOf(call: Call): Promise<Visibility> {
  if (!call.isOther) return everything
  const topics = await call.seen.topics()
  const groups = new Set((await groupsOf(call)).map(({ groupId }) => groupId))
  return { topic: (name) => topics.has(name), group: (groupId) => groups.has(groupId) }
}

/**
 * The latest survey of the cluster. Undefined if the console has no user of its own, or if it has a
 * log-in and the brokers refuse the survey. Views then lack what only surveys provide, such as
 * rates, events, topic sizes and the lag in lists.
 */
export async function latestSurvey({ watch, isOther }: Call): Promise<Survey | undefined> {
  try {
    return await watch?.latest()
  } catch (error) {
    const isRefused = error instanceof AuthenticationError || error instanceof KafkaError
    if (isOther && isRefused) return undefined
    throw error
  }
}

/**
 * The survey for a view of the whole cluster, which needs Describe on it. Without a shared survey,
 * the cluster is surveyed as the requesting user.
 */
export async function clusterSurvey(call: Call): Promise<{ survey: Survey; isShared: boolean }> {
  const shared = await latestSurvey(call)
  await refuseWithoutDescribe(call, shared)
  if (shared !== undefined) return { survey: shared, isShared: true }
  const own = { cluster: call.cluster, prompt: call.cluster, silent: new Set<number>() }
  return { survey: await takeSurvey(own, Date.now(), new Map()), isShared: false }
}

/**
 * Throws if the user may not describe the cluster. The request goes to the controller, so it is not
 * sent if a survey by the same user has the response.
 */
export async function refuseWithoutDescribe(call: Call, survey: Survey | undefined): Promise<void> {
  const isKnown = !call.isOther && survey !== undefined && survey.controller !== 'refuses'
  if (isKnown) return
  if (survey?.controller !== 'silent') return void (await listReassignments(call.cluster))
  // Brokers list a user's operations on the cluster only if Describe is among them.
  const body = { includeClusterAuthorizedOperations: true }
  const { response } = await call.cluster.toAny('describeCluster', body)
  if (response.clusterAuthorizedOperations <= 0) {
    throw new KafkaError(errorCodes.CLUSTER_AUTHORIZATION_FAILED, 'the cluster')
  }
}

/** Whether a group's lag over time may be shown: it is kept only as the sum of all its topics. */
export async function maySeeTrend(
  { watch, seen, isOther }: Call,
  groupId: string,
): Promise<boolean> {
  const read = isOther ? watch?.summary?.lags.get(groupId) : undefined
  if (read === undefined) return true
  const topics = await seen.topics()
  return read.every(({ topic }) => topics.has(topic))
}

export function maySee(visibility: Visibility, { subject }: Event): boolean {
  if (subject === null) return true
  return subject.kind === 'topic' ? visibility.topic(subject.name) : visibility.group(subject.name)
}
