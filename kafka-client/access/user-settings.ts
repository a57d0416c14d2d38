// What Samsa keeps of a user for RabbitMQ's clients, beside passwords and ACLs.

import type { Cluster } from '../cluster.ts'
import { finalizedFeatures } from '../nodes/cluster-state.ts'
import { callManagement } from '../queues/queues.ts'

export type UserSetting = { readonly vhost: string | null; readonly key: string } & (
  | { readonly kind: 'tags'; readonly tags: readonly string[] }
  | { readonly kind: 'limit'; readonly value: number }
  | { readonly kind: 'ban' }
  | { readonly kind: 'topicPermission'; readonly write: string; readonly read: string }
)

export async function userSettings(cluster: Cluster, user: string): Promise<UserSetting[]> {
  return (await mayHaveSettings(cluster)) ? callManagement(cluster, 'GET', urlOf(user)) : []
}

export async function removeUserSettings(cluster: Cluster, user: string): Promise<void> {
  if (await mayHaveSettings(cluster)) await callManagement(cluster, 'DELETE', urlOf(user))
}

/** Kafka and earlier versions know no such request, and it makes a node load RabbitMQ's model. */
async function mayHaveSettings(cluster: Cluster): Promise<boolean> {
  const features = await finalizedFeatures(cluster)
  return features.some(({ name, level }) => name === 'samsa.queue.version' && level >= 2)
}

function urlOf(user: string): string {
  return `/api/user-settings/${encodeURIComponent(user)}`
}
