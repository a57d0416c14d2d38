// "Did you mean": finds the topic, group or config whose name was mistyped. Runs only after
// something was not found, and never hides that error by one of its own.

import { ClientError } from '@samsa/kafka-client/client-error'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { KafkaError } from '@samsa/kafka-client/errors'
import { listGroups } from '@samsa/kafka-client/groups/groups'
import type { ConfigResource } from '@samsa/kafka-client/topics/configs'
import { MistypedNameError } from '../errors.ts'
import { nearest } from './nearest.ts'

/** The words of Samsa's brokers, and of Kafka's. */
const unknownConfig =
  /Unknown (topic|group|broker|client metrics) config\w*(?: names?)?: \[?([^\s,\]]+)/

/** The error, with a suggestion in place of its general advice if there is one. */
export async function withSuggestion(cluster: Cluster, error: unknown): Promise<unknown> {
  if (!(error instanceof KafkaError)) return error
  const near = await meantBy(cluster, error)
  if (near === undefined) return error
  return new MistypedNameError(error.reason, near, error)
}

async function meantBy(
  cluster: Cluster,
  { kafkaError, about, reason }: KafkaError,
): Promise<string | undefined> {
  if (kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION' && about.startsWith('topic ')) {
    return await nearestTopic(cluster, about.slice('topic '.length))
  }
  if (kafkaError === 'GROUP_ID_NOT_FOUND' && about.startsWith('group ')) {
    const names = (await listGroups(cluster).catch(none)).map(({ groupId }) => groupId)
    return nearestOther(about.slice('group '.length), names)
  }
  const [, type, name] = unknownConfig.exec(reason) ?? []
  if (type === undefined || name === undefined) return undefined
  return await nearestConfig(type.replace(' ', '-') as ConfigResource['type'], name)
}

/** Another topic than this one, which may have been created meanwhile. */
export async function nearestTopic(cluster: Cluster, name: string): Promise<string | undefined> {
  const names = (await cluster.listTopics().catch(none)).map((topic) => topic.name)
  // Topics that differ only in their numbers, as orders-1 and orders-2, are a series.
  const others = names.filter((one) => withoutDigits(one) !== withoutDigits(name))
  return nearest(name, others)
}

/** Undefined also for a name that is right. */
export async function nearestConfig(
  type: ConfigResource['type'],
  name: string,
): Promise<string | undefined> {
  const names = (await import('./config-names.ts')).configNames(type)
  if (names.includes(name)) return undefined
  // A topic's retention.ms is a broker's log.retention.ms.
  const sibling = names.find((one) => one === `log.${name}` || `log.${one}` === name)
  return sibling ?? nearest(name, names)
}

function nearestOther(name: string, names: readonly string[]): string | undefined {
  return names.includes(name) ? undefined : nearest(name, names)
}

function withoutDigits(name: string): string {
  return name.replaceAll(/\d+/g, '0')
}

function none(error: unknown): never[] {
  if (error instanceof ClientError) return []
  throw error
}
