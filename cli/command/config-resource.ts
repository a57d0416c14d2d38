// The options of `samsa config` that select a resource: a topic, a broker, all brokers, a group, or
// a client metrics subscription.

import type { ConfigResource } from '@samsa/kafka-client/topics/configs'
import { UsageError } from '../errors.ts'
import { flag, integer, type OptionTable, text, type Values } from './options.ts'

export const resourceOptions = {
  topic: text('NAME', 'The configs of a topic.'),
  broker: integer('ID', 'The configs of one broker.'),
  allBrokers: flag('The dynamic defaults of all brokers.'),
  group: text('NAME', 'The configs of a consumer group.'),
  clientMetrics: text('NAME', 'A subscription: the metrics that clients push to the brokers.'),
} satisfies OptionTable

export function resourceOf(options: Values<typeof resourceOptions>): ConfigResource {
  const provided: ConfigResource[] = []
  if (options.topic !== undefined) provided.push({ type: 'topic', name: options.topic })
  if (options.broker !== undefined) provided.push({ type: 'broker', name: String(options.broker) })
  if (options.allBrokers) provided.push({ type: 'broker', name: '' })
  if (options.group !== undefined) provided.push({ type: 'group', name: options.group })
  if (options.clientMetrics !== undefined) {
    provided.push({ type: 'client-metrics', name: options.clientMetrics })
  }
  const [resource] = provided
  if (resource !== undefined && provided.length === 1) return resource
  throw new UsageError('give one of --topic, --broker, --all-brokers, --group, --client-metrics')
}
