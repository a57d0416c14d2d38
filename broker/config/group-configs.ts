// Configs of groups and of client metrics subscriptions, with their rules: a group's value must be
// within the limits in the broker configs (KIP-848, KIP-932, KIP-1071), and subscriptions must use
// known selectors (KIP-714).

import { isNameForDeadLetters } from '@samsa/controller/topic-names'
import { coreConfigs } from './broker-configs.ts'
import { ConfigTable, parseConfig } from './definition.ts'
import { fromJava, goesBeyondRe2 } from './java-pattern.ts'
import type { BrokerValues, Overrides } from './layers.ts'
import { clientMetricsConfigs as clientMetricsRows } from './tables/client-metrics.ts'
import { groupConfigs as groupRows } from './tables/per-group-configs.ts'
import { ConfigError, type ConfigValue } from './value.ts'

export const groupConfigs = new ConfigTable(groupRows)
export const clientMetricsConfigs = new ConfigTable(clientMetricsRows)

/** The broker config with the default of a group config; undefined if there is none. */
export function groupServerDefault(name: string): string | undefined {
  const server = `group.${name}`
  return coreConfigs.get(server) === undefined ? undefined : server
}

/** The part of the broker's config with its defaults for groups. */
export interface BrokerDefaults {
  readonly values: BrokerValues
}

/** The value of a config: the group's own, the broker's, or Kafka's default. */
export function groupValue(
  broker: BrokerDefaults,
  overrides: Overrides,
  name: string,
): ConfigValue {
  const definition = groupConfigs.expect(name)
  const own = overrides.get(name)
  if (own !== undefined) return parseConfig(definition, own)
  const server = groupServerDefault(name)
  return server === undefined ? (definition.default ?? null) : broker.values.get(server)
}

/** The settings of a consumer group (KIP-848, KIP-1263). */
export interface ConsumerGroupSettings {
  readonly sessionTimeoutMs: number
  readonly heartbeatIntervalMs: number
  readonly assignmentIntervalMs: number
}

export function consumerGroupSettings(
  broker: BrokerDefaults,
  overrides: Overrides,
): ConsumerGroupSettings {
  const number = (name: string) => Number(groupValue(broker, overrides, name))
  return {
    sessionTimeoutMs: number('consumer.session.timeout.ms'),
    heartbeatIntervalMs: number('consumer.heartbeat.interval.ms'),
    assignmentIntervalMs: number('consumer.assignment.interval.ms'),
  }
}

/** The settings of a Kafka Streams group (KIP-1071, KIP-1263). */
export interface StreamsGroupSettings {
  readonly sessionTimeoutMs: number
  readonly heartbeatIntervalMs: number
  readonly assignmentIntervalMs: number
  readonly initialRebalanceDelayMs: number
  readonly standbyReplicas: number
}

export function streamsGroupSettings(
  broker: BrokerDefaults,
  overrides: Overrides,
): StreamsGroupSettings {
  const number = (name: string) => Number(groupValue(broker, overrides, `streams.${name}`))
  return {
    sessionTimeoutMs: number('session.timeout.ms'),
    heartbeatIntervalMs: number('heartbeat.interval.ms'),
    assignmentIntervalMs: number('assignment.interval.ms'),
    initialRebalanceDelayMs: number('initial.rebalance.delay.ms'),
    standbyReplicas: number('num.standby.replicas'),
  }
}

/**
 * Validates all overrides of a group by Kafka's rules; throws a ConfigError for the first
 * violation.
 */
export function validateGroupOverrides(broker: BrokerDefaults, overrides: Overrides): void {
  for (const [name, text] of overrides) {
    const definition = groupConfigs.get(name)
    if (definition === undefined) throw new ConfigError(`Unknown group config name: ${name}`)
    parseConfig(definition, text)
  }
  checkBounds(broker.values, '', (name) => groupValue(broker, overrides, name))
  const bound = 'group.share.max.release.backoff.ms'
  if (Number(overrides.get('share.release.backoff.max.ms') ?? 0) > broker.values.number(bound)) {
    throw new ConfigError(`share.release.backoff.max.ms must be less than or equal to ${bound}`)
  }
  const value = (name: string) => groupValue(broker, overrides, name)
  if (value('share.delivery.order') === 'key' && Number(value('share.key.concurrency.max')) > 1) {
    throw new ConfigError('share.key.concurrency.max above 1 needs share.delivery.order=none')
  }
  checkDeadLetterTopic(broker, overrides)
}

/** The right to configure a group must not allow making the brokers write to arbitrary topics. */
function checkDeadLetterTopic({ values }: BrokerDefaults, overrides: Overrides): void {
  const topic = overrides.get('errors.deadletterqueue.topic.name') ?? ''
  const key = 'errors.deadletterqueue.topic.name.prefix'
  const prefix = String(values.get(key) ?? '')
  if (topic === '' || isNameForDeadLetters(topic, prefix)) return
  throw new ConfigError(
    `errors.deadletterqueue.topic.name must begin with ${prefix}, which the brokers' ${key} says`,
  )
}

/** Validates the broker's defaults for groups by the same rules. */
export function checkGroupDefaults(values: BrokerValues): void {
  checkBounds(values, 'group.', (name) => values.get(`group.${name}`))
}

const bounded: readonly (readonly [name: string, min: string | null, max: string])[] = [
  ...['consumer', 'share', 'streams'].flatMap((kind) =>
    ['heartbeat.interval.ms', 'session.timeout.ms', 'assignment.interval.ms'].map(
      (rest) =>
        [`${kind}.${rest}`, `group.${kind}.min.${rest}`, `group.${kind}.max.${rest}`] as const,
    ),
  ),
  ...['record.lock.duration.ms', 'delivery.count.limit', 'partition.max.record.locks'].map(
    (rest) => [`share.${rest}`, `group.share.min.${rest}`, `group.share.max.${rest}`] as const,
  ),
  ['streams.num.standby.replicas', null, 'group.streams.max.standby.replicas'],
]

function checkBounds(
  values: BrokerValues,
  prefix: string,
  valueOf: (name: string) => ConfigValue,
): void {
  for (const [name, min, max] of bounded) {
    const value = Number(valueOf(name))
    if (min !== null && value < values.number(min)) {
      throw new ConfigError(`${prefix}${name} must be greater than or equal to ${min}`)
    }
    if (value > values.number(max)) {
      throw new ConfigError(`${prefix}${name} must be less than or equal to ${max}`)
    }
  }
  for (const kind of ['consumer', 'share', 'streams']) {
    const session = `${kind}.session.timeout.ms`
    const heartbeat = `${kind}.heartbeat.interval.ms`
    if (Number(valueOf(session)) <= Number(valueOf(heartbeat))) {
      throw new ConfigError(`${prefix}${session} must be greater than ${prefix}${heartbeat}`)
    }
  }
}

const intervalMsMin = 100
const intervalMsMax = 3_600_000

const selectors: readonly string[] = [
  'client_instance_id',
  'client_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
]

/**
 * Throws a ConfigError; an InvalidClientMetrics for an unknown name or an interval out of range.
 */
export function validateClientMetrics(overrides: Overrides): void {
  for (const [name, text] of overrides) {
    const definition = clientMetricsConfigs.get(name)
    if (definition === undefined) {
      throw new InvalidClientMetrics(`Unknown client metrics configuration: ${name}`)
    }
    const value = parseConfig(definition, text)
    if (name === 'interval.ms') checkInterval(Number(value))
    if (name === 'match') checkSelectors(value as readonly string[])
  }
}

/** An error for which Kafka returns INVALID_REQUEST instead of INVALID_CONFIG. */
export class InvalidClientMetrics extends ConfigError {}

function checkInterval(intervalMs: number): void {
  if (intervalMs < intervalMsMin || intervalMs > intervalMsMax) {
    throw new InvalidClientMetrics(
      `Invalid value ${intervalMs} for interval.ms, interval must be between ` +
        `${intervalMsMin} and ${intervalMsMax} (1 hour)`,
    )
  }
}

function checkSelectors(patterns: readonly string[]): void {
  for (const pattern of patterns) {
    const [selector = '', expression, ...rest] = pattern.split('=')
    const known = selectors.includes(selector.trim()) && rest.length === 0
    if (!known || expression === undefined || !isExpression(expression.trim())) {
      throw new ConfigError(`Illegal client matching pattern: ${pattern}`)
    }
  }
}

/** Clients are matched by RE2, which lacks some of Java's syntax and would then match none. */
function isExpression(text: string): boolean {
  const unescaped = text.replace(/\\[^a-zA-Z]/g, '')
  if (/\(\?<?[=!]|\\[uZ]|\\[pP]\{\w{3}/.test(unescaped)) return false
  try {
    fromJava(text)
    return !goesBeyondRe2(text)
  } catch (error) {
    if (error instanceof SyntaxError) return false
    throw error
  }
}
