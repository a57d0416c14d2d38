// Creates a topic for one benchmark, and deletes it afterwards. It deletes a topic only if the
// cluster has confirmed that this call has created it.

import { randomBytes } from 'node:crypto'
import { ClientError } from '@samsa/kafka-client/client-error'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { isRetriable, isUnknownTopic } from '@samsa/kafka-client/errors'
import {
  createTopics,
  deleteTopics,
  type NewTopic,
  waitForLeaders,
} from '@samsa/kafka-client/topics/topics'

export interface OwnTopicOptions extends Omit<NewTopic, 'assignments'> {
  /** Called with a sentence if the topic may be left behind. */
  readonly onLeft: (reason: string) => void
}

export function newTopicName(): string {
  return `samsa-bench-${randomBytes(6).toString('hex')}`
}

/** The cluster's signal must not abort meanwhile, or the topic cannot be deleted. */
export async function withOwnTopic<T>(
  cluster: Cluster,
  { onLeft, ...topic }: OwnTopicOptions,
  use: () => Promise<T>,
): Promise<T> {
  const { name } = topic
  const left = (reason: string) =>
    onLeft(`topic ${name} may be left behind (${reason}): 'samsa topic delete ${name}' deletes it`)
  try {
    const [outcome] = await createTopics(cluster, [{ ...topic, assignments: [] }], false)
    if (outcome === undefined) throw new ClientError(`the cluster has not created topic ${name}`)
    if (outcome.error !== undefined) throw outcome.error
  } catch (error) {
    if (isRetriable(error)) left('its creation was not confirmed')
    throw error
  }
  try {
    await waitForLeaders(cluster, [name])
    return await use()
  } finally {
    const error = await deleteTopics(cluster, [name]).then(
      ([outcome]) => outcome?.error,
      (failure: Error) => failure,
    )
    if (error !== undefined && !isUnknownTopic(error)) left(error.message)
  }
}
