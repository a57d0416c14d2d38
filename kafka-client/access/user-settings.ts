// What Samsa keeps of a user for RabbitMQ's clients, beside passwords and ACLs.

import type { Cluster } from '../cluster.ts'
import { isSamsa } from '../nodes/cluster-state.ts'
import { callManagement } from '../queues/queues.ts'

export type UserSetting = { readonly vhost: string | null; readonly key: string } & (
  | { readonly kind: 'tags'; readonly tags: readonly string[] }
  | { readonly kind: 'limit'; readonly value: number }
  | { readonly kind: 'ban' }
  | { readonly kind: 'topicPermission'; readonly write: string; readonly read: string }
)

export async function userSettings(cluster: Cluster, user: string): Promise<UserSetting[]> {
  return (await isSamsa(cluster)) ? callManagement(cluster, 'GET', urlOf(user)) : []
}

export async function removeUserSettings(cluster: Cluster, user: string): Promise<void> {
  if (await isSamsa(cluster)) await callManagement(cluster, 'DELETE', urlOf(user))
}

function urlOf(user: string): string {
  return `/api/user-settings/${encodeURIComponent(user)}`
}
