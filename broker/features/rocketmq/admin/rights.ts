// What lists may show to the caller. These checks leave nothing in the audit log.

import { configKey } from '@samsa/controller/image'
import { groupOfRetries, topicNameOf } from '../messages/names.ts'
import type { Call } from '../remoting/call.ts'
import { orderKey } from '../share-groups/settings.ts'

/** By RocketMQ's name of the topic. */
export function mayDescribe(call: Call, name: string): boolean {
  const group = groupOfRetries(name)
  if (group !== null) return call.caller.mayQuietly('DESCRIBE', 'GROUP', group)
  return call.caller.mayQuietly('DESCRIBE', 'TOPIC', topicNameOf(name))
}

/** With the name of a topic in the cluster: those that have offsets for it. */
export async function visibleGroups(call: Call, topic: string | null): Promise<string[]> {
  const used = await call.rocketMq.admin.groups(topic)
  const all = topic === null ? [...new Set([...used, ...configuredGroups(call)])].sort() : used
  if (call.caller.mayQuietly('DESCRIBE', 'CLUSTER')) return all
  return all.filter((group) => call.caller.mayQuietly('DESCRIBE', 'GROUP', group))
}

function configuredGroups({ rocketMq }: Call): string[] {
  const prefix = configKey('group', '')
  return [...rocketMq.services.metadata().configs].flatMap(([key, configs]) =>
    key.startsWith(prefix) && configs.has(orderKey) ? key.slice(prefix.length) : [],
  )
}
