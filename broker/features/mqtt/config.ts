// The broker configs of MQTT.

import {
  clusterMetadataTopic,
  mqttTopic,
  schemasTopic,
  topicNameProblem,
} from '@samsa/controller/topic-names'
import {
  type ExchangeRule,
  exchangeRulesConfig,
  parseExchangeRules,
  parseRules,
  RuleError,
  rulesConfig,
} from '@samsa/proto/mqtt/rules'
import type { ConfigSection } from '../../config/catalog.ts'
import { accepts, atLeast, type Check, listOf } from '../../config/checks.ts'
import { type ConfigDefinition, list, long } from '../../config/definition.ts'
import type { InternalTopics } from '../../config/internal-topics.ts'
import { scaledBudget } from '../../config/memory-budgets.ts'

export interface MqttConfig {
  readonly anonymousListeners: readonly string[]
  readonly exchangeRules: readonly ExchangeRule[]
  /** Those that store messages. */
  readonly topics: ReadonlySet<string>
  /** Of a partition, beyond its retention. */
  readonly queuedBytesMax: number
  /** -1: never. */
  readonly sessionExpiryMs: number
  readonly retainedBytesMax: number
  /** For the reads of all partitions together, and again for their cache. */
  readonly readBytesMax: number
}

const retainedBytesKey = 'samsa.mqtt.retained.max.bytes'
const readBytesMax = 16 * 1024 * 1024

export const mqttConfig: ConfigSection<MqttConfig> = {
  keys,
  read(values, memory) {
    const retainedBytes = values.number(retainedBytesKey)
    const anonymous = values.list('samsa.mqtt.anonymous.listeners')
    const rules = parseRules(values.list(rulesConfig).join())
    return {
      topics: new Set([mqttTopic, ...rules.map(({ topic }) => topic)]),
      queuedBytesMax: values.number('samsa.mqtt.queued.max.bytes'),
      anonymousListeners: anonymous.map((name) => name.toUpperCase()),
      exchangeRules: parseExchangeRules(values.list(exchangeRulesConfig).join()),
      sessionExpiryMs: values.number('samsa.mqtt.session.expiry.ms'),
      retainedBytesMax: values.isSet(retainedBytesKey)
        ? retainedBytes
        : scaledBudget(memory, retainedBytes),
      readBytesMax: scaledBudget(memory, readBytesMax),
    }
  },
  keepsTopic: ({ topics }, topic) => topics.has(topic),
  check(_, values, demand) {
    demand(
      !values.isSetForNode(rulesConfig),
      `${rulesConfig} must be the same on all nodes: set it for the cluster, by samsa mqtt rules`,
    )
  },
}

function keys(internalTopics: InternalTopics): ConfigDefinition[] {
  return [
    list('samsa.mqtt.anonymous.listeners', [], 'medium', {
      check: listOf({ empty: 'allowed' }),
      effective: 'MQTT listeners that accept clients without authentication, as User:ANONYMOUS.',
    }),
    list('samsa.mqtt.rules', [], 'medium', {
      check: rulesCheck((text) => targetProblem(text, internalTopics)),
      dynamic: 'cluster-wide',
      effective:
        'Rules that store MQTT messages in Kafka topics, as FILTER=TOPIC[:LEVEL+LEVEL]. Works ' +
        'only as a dynamic config.',
    }),
    list('samsa.mqtt.exchange.rules', [], 'medium', {
      check: rulesCheck((text) => void parseExchangeRules(text)),
      dynamic: 'cluster-wide',
      effective:
        'Rules that connect MQTT topic filters with exchanges in both directions, as ' +
        'FILTER=EXCHANGE[@VHOST].',
    }),
    long('samsa.mqtt.session.expiry.ms', -1, 'medium', {
      check: atLeast(-1),
      dynamic: 'cluster-wide',
      effective:
        'How long the session of an offline MQTT client is kept if the client set no expiry; -1 ' +
        'means forever.',
    }),
    long('samsa.mqtt.queued.max.bytes', 1_073_741_824, 'medium', {
      check: atLeast(0),
      dynamic: 'cluster-wide',
      effective:
        'How much a partition keeps beyond retention.ms for MQTT sessions. Those that need more ' +
        'are ended.',
    }),
    long(retainedBytesKey, 134_217_728, 'low', {
      check: atLeast(0),
      dynamic: 'cluster-wide',
      effective:
        'Memory for retained messages; large ones beyond it are read from disk. When unset, less ' +
        'under a small memory limit.',
    }),
  ]
}

function rulesCheck(problemOf: (text: string) => string | undefined): Check {
  return accepts('rules, or empty', (value) => {
    try {
      return problemOf(String(value))
    } catch (error) {
      if (error instanceof RuleError) return error.message
      throw error
    }
  })
}

function targetProblem(rules: string, internalTopics: InternalTopics): string | undefined {
  for (const { topic } of parseRules(rules)) {
    if (topic === schemasTopic) return `${topic} is the schema registry's topic`
    const isInternal = internalTopics.has(topic) || topic === clusterMetadataTopic
    const problem = isInternal ? `${topic} is an internal topic` : topicNameProblem(topic)
    if (problem !== null) return problem
  }
  return undefined
}
