// The broker configs of the core, Kafka's and Samsa's, and the precedence of synonyms.
// broker-config.ts converts them to typed values.

import { ConfigTable } from './definition.ts'
import { groupCoordinatorConfigs } from './tables/broker-group-coordinator.ts'
import { topicDefaultConfigs } from './tables/broker-topic-defaults.ts'
import { nextGenerationGroupConfigs } from './tables/consumer-groups.ts'
import { controllerConfigs } from './tables/controller.ts'
import { logConfigs } from './tables/log.ts'
import { metricsConfigs } from './tables/metrics.ts'
import { networkConfigs } from './tables/network.ts'
import { nodeConfigs } from './tables/node.ts'
import { oauthConfigs } from './tables/oauth.ts'
import { quotaConfigs } from './tables/quotas.ts'
import { replicationConfigs } from './tables/replication.ts'
import { samsaConfigs } from './tables/samsa.ts'
import { saslConfigs } from './tables/sasl.ts'
import { shareGroupConfigs } from './tables/share-groups.ts'
import { sslConfigs } from './tables/ssl.ts'
import { tieredStorageConfigs } from './tables/tiered-storage.ts'
import { transactionConfigs } from './tables/transactions.ts'

export const coreConfigs = new ConfigTable([
  ...nodeConfigs,
  ...networkConfigs,
  ...topicDefaultConfigs,
  ...logConfigs,
  ...groupCoordinatorConfigs,
  ...nextGenerationGroupConfigs,
  ...shareGroupConfigs,
  ...replicationConfigs,
  ...controllerConfigs,
  ...transactionConfigs,
  ...quotaConfigs,
  ...metricsConfigs,
  ...tieredStorageConfigs,
  ...sslConfigs,
  ...saslConfigs,
  ...oauthConfigs,
  ...samsaConfigs,
])

/**
 * Can be set on a running broker but not in its file; Kafka describes them only if they are set.
 */
export const dynamicOnlyConfigs: readonly string[] = [
  'leader.replication.throttled.rate',
  'follower.replication.throttled.rate',
  'replica.alter.log.dirs.io.max.bytes.per.second',
]

const families: readonly (readonly string[])[] = [
  ['log.roll.ms', 'log.roll.hours'],
  ['log.roll.jitter.ms', 'log.roll.jitter.hours'],
  ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'],
]

/** The keys of the same setting, highest precedence first; `name` alone if it has no synonyms. */
export function brokerSynonyms(name: string): readonly string[] {
  // The scheduler's interval is the default of the flush interval, but a setting of its own.
  if (name === 'log.flush.interval.ms') return [name, 'log.flush.scheduler.interval.ms']
  const family = families.find((names) => names.includes(name))
  if (family !== undefined) return family
  const base = listenerBaseName(name)
  return base === undefined ? [name] : [name, base]
}

const listenerPrefix = /^listener\.name\.[^.]*\.(.*)$/

// These can also be set per mechanism: listener.name.<listener>.<mechanism>.<key>.
const mechanismConfigs: readonly string[] = [
  'sasl.jaas.config',
  'sasl.login.callback.handler.class',
  'sasl.login.class',
  'sasl.server.callback.handler.class',
  'connections.max.reauth.ms',
]
const oauthPrefix = /^oauthbearer\.(?=sasl\.oauthbearer\.)/

/** The plain key of a `listener.name.<listener>.` key; undefined for any other key. */
export function listenerBaseName(name: string): string | undefined {
  const rest = listenerPrefix.exec(name)?.[1]
  if (rest === undefined) return undefined
  return mechanismConfigs.find((base) => rest.endsWith(base)) ?? rest.replace(oauthPrefix, '')
}
