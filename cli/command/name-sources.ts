// Lists the names of a cluster's queues, groups, subjects and MQTT clients, for patterns,
// suggestions and completion.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { IncompatibleError } from '@samsa/kafka-client/errors'
import { listGroups } from '@samsa/kafka-client/groups/groups'
import { callManagement, type QueueInfo } from '@samsa/kafka-client/queues/queues'
import type { SchemaRegistry } from '@samsa/kafka-client/schema-registry/registry'
import type { NameSource } from './named-things.ts'

/** Of all virtual hosts, without counts: those need a response of each queue's leader. */
export async function declaredQueues(cluster: Cluster): Promise<QueueInfo[]> {
  try {
    return await callManagement(cluster, 'GET', '/api/queues?disable_stats=true')
  } catch (error) {
    if (error instanceof IncompatibleError) return []
    throw error
  }
}

export function queueNames(cluster: Cluster, vhost: string): NameSource {
  const list = async () =>
    (await declaredQueues(cluster)).filter((one) => one.vhost === vhost).map(({ name }) => name)
  return { kind: 'queue', list }
}

export function groupNames(cluster: Cluster): NameSource {
  return { kind: 'group', list: async () => (await listGroups(cluster)).map((one) => one.groupId) }
}

export function subjectNames(registry: SchemaRegistry, deleted = false): NameSource {
  return { kind: 'subject', list: () => registry.subjects({ deleted }) }
}

/** `part`: only those that contain it are needed; a broker may have 100,000. */
export function mqttClientNames(cluster: Cluster, part = ''): NameSource {
  const list = async () => {
    const { mqttItems } = await import('@samsa/kafka-client/mqtt')
    const sessions = await mqttItems(cluster, 'sessions', part)
    // A shared subscription has a session, but is no client.
    return sessions.filter(({ principal }) => principal !== '').map(({ clientId }) => clientId)
  }
  return { kind: 'MQTT client', list }
}
