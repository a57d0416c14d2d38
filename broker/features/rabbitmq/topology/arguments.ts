// The arguments that RabbitMQ knows, and which values they may have here. Policies have the same
// without `x-`. Any other argument belongs to the application, and is only kept. Pure.

import { encodeTable, type FieldTable, type FieldValue } from '@samsa/proto/amqp/field-table'
import { integerOf, textOf } from '@samsa/proto/amqp/field-values'
import { shortStringBytesMax } from '@samsa/proto/amqp/limits'
import { preconditionFailed } from '../errors.ts'
import { argumentsBytesMax, durationMsMax } from './limits.ts'

/** Returns what is wrong with the value, or null. */
export type Rule = (field: FieldValue) => string | null

function integer(min: number, max = Infinity): Rule {
  return (field) => {
    const value = integerOf(field)
    if (value === null) return 'expected an integer'
    if (value > max) return `expected at most ${max}`
    return value < min ? `expected at least ${min}` : null
  }
}

export function oneOf(...words: string[]): Rule {
  return (field) => (words.includes(textOf(field) ?? '') ? null : `expected ${words.join(' or ')}`)
}

const name: Rule = ({ type, value }) =>
  type === 'S' && value.length <= shortStringBytesMax
    ? null
    : `expected a string of at most ${shortStringBytesMax} bytes`

const dayMs = 86_400_000
const unitsMs = { Y: 365 * dayMs, M: 30 * dayMs, D: dayMs, h: 3_600_000, m: 60_000, s: 1_000 }

/** Of a text such as `7D`; null if it is none. */
export function ageMsOf(field: FieldValue | undefined): number | null {
  const [, count, unit] = /^(\d{1,15})([YMDhms])$/.exec(textOf(field) ?? '') ?? []
  if (!(Number(count) > 0)) return null
  return Math.min(Number(count) * unitsMs[unit as keyof typeof unitsMs], Number.MAX_SAFE_INTEGER)
}

const unsupported = () => 'it is not supported'
const locator = oneOf('client-local', 'balanced', 'min-masters', 'least-leaders', 'random')

const streamPolicy: Record<string, Rule> = {
  'max-age': (field) => (ageMsOf(field) ? null : 'expected a number with Y, M, D, h, m or s'),
  'stream-max-segment-size-bytes': integer(0, 3_000_000_000),
  // A hint: filters are exact.
  'stream-filter-size-bytes': integer(16, 255),
  'initial-cluster-size': integer(0),
}
export const streamKeys = Object.keys(streamPolicy)

const queuePolicy: Record<string, Rule> = {
  ...streamPolicy,
  expires: integer(1, durationMsMax),
  'message-ttl': integer(0, durationMsMax),
  'dead-letter-exchange': name,
  'dead-letter-routing-key': name,
  'max-length': integer(0),
  'max-length-bytes': integer(0),
  overflow: oneOf('drop-head', 'reject-publish', 'reject-publish-dlx'),
  'delivery-limit': integer(-Infinity),
  'consumer-timeout': integer(0),
  // Dead letters of stored queues are always written at least once.
  'dead-letter-strategy': oneOf('at-most-once', 'at-least-once'),
  // Hints about storage and placement, which change nothing that a client receives.
  'queue-mode': oneOf('default', 'lazy'),
  'queue-version': integer(1, 2),
  'max-in-memory-length': integer(0),
  'max-in-memory-bytes': integer(0),
  'queue-leader-locator': locator,
  'queue-master-locator': locator,
}

export const queueTypes = ['classic', 'quorum', 'stream'] as const

export const queueRules: ReadonlyMap<string, Rule> = new Map(
  Object.entries<Rule>({
    ...queuePolicy,
    // RabbitMQ checks it only in policies.
    'queue-master-locator': () => null,
    'queue-type': oneOf(...queueTypes),
    'max-priority': integer(0, 255),
    'single-active-consumer': ({ type }) => (type === 't' ? null : 'expected a boolean'),
    'quorum-initial-group-size': integer(1),
    topic: name,
    'quorum-target-group-size': unsupported,
    'delayed-retry-type': unsupported,
    'message-deduplication': unsupported,
  }).map(([key, rule]) => [`x-${key}`, rule]),
)

export const hashType = 'x-consistent-hash'
export const routingTypes = ['direct', 'fanout', 'topic', 'headers', hashType] as const
export const delayedType = 'x-delayed-message'

export const exchangeRules: ReadonlyMap<string, Rule> = new Map([['alternate-exchange', name]])

export const hashRules: ReadonlyMap<string, Rule> = new Map([
  ['hash-header', name],
  ['hash-property', oneOf('correlation_id', 'message_id', 'timestamp')],
])

export const policyRules: ReadonlyMap<string, Rule> = new Map([
  ...Object.entries(queuePolicy),
  ...exchangeRules,
])

/** All that an operator policy may have. */
export const operatorKeys = [
  'delivery-limit',
  'expires',
  'max-in-memory-bytes',
  'max-in-memory-length',
  'max-length',
  'max-length-bytes',
  'message-ttl',
  'overflow',
  'queue-master-locator',
  'queue-version',
]

/** `owner` describes what has the arguments. */
export function checkArguments(table: FieldTable, rules: ReadonlyMap<string, Rule>, owner: string) {
  if (encodeTable(table).length > argumentsBytesMax) {
    throw preconditionFailed(`the arguments for ${owner} exceed ${argumentsBytesMax} bytes`)
  }
  for (const [key, field] of table) {
    const problem = rules.get(key)?.(field)
    if (problem) throw invalidArgument(key, owner, problem)
  }
}

export function invalidArgument(key: string, owner: string, problem: string): Error {
  return preconditionFailed(`invalid arg '${key}' for ${owner}: ${problem}`)
}
