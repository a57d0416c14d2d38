// The rules that give each MQTT name its Kafka topic, and their notation in samsa.mqtt.rules:
// `FILTER=TOPIC` or `FILTER=TOPIC:2+4`, separated by commas. The first match wins. Those of
// samsa.mqtt.exchange.rules are `FILTER=EXCHANGE` or `FILTER=EXCHANGE@VHOST`. Pure.

import { levelsMax } from './limits.ts'
import { isValidFilter, sharedOf } from './names.ts'

export const rulesConfig = 'samsa.mqtt.rules'
/** Each publish is compared with them in turn. */
export const rulesMax = 100

export interface Rule {
  readonly filter: string
  readonly topic: string
  /** The levels of a name, counted from 1, that choose the partition; empty for the whole name. */
  readonly levels: readonly number[]
}

export class RuleError extends Error {
  override readonly name = 'RuleError'
}

const notation = /^(.+)=([\w.-]+)(?::(\d+(?:\+\d+)*))?$/s

function entriesOf(text: string): string[] {
  const entries = text.trim() === '' ? [] : text.split(',')
  if (entries.length > rulesMax) throw new RuleError(`There can be at most ${rulesMax} rules`)
  return entries
}

/** Throws a RuleError. */
export function parseRules(text: string): Rule[] {
  return entriesOf(text).map((entry) => {
    const [, filter, topic, levels] = notation.exec(entry.trim()) ?? []
    if (filter === undefined || topic === undefined) {
      throw new RuleError(`Write the rule '${entry}' as FILTER=TOPIC or FILTER=TOPIC:LEVEL+LEVEL`)
    }
    return checked({ filter, topic, levels: levels?.split('+').map(Number) ?? [] })
  })
}

/** Throws a RuleError. */
export function formatRules(rules: readonly Rule[]): string {
  const format = ({ filter, topic, levels }: Rule) =>
    `${filter}=${topic}${levels.length > 0 ? ':' : ''}${levels.join('+')}`
  return rules.map(checked).map(format).join(',')
}

/** Checks the filter, and returns the function for further checks. */
function demandsOf(filter: string) {
  const demand = (holds: boolean, what: string) => {
    if (!holds) throw new RuleError(`The rule for '${filter}' needs ${what}`)
  }
  demand(isValidFilter(filter) && sharedOf(filter) === null, 'a filter such as sensors/+/data/#')
  demand(!/,|^\s|\s$/.test(filter), 'a filter without commas, or spaces at its ends')
  return demand
}

function checked(rule: Rule): Rule {
  const { filter, topic, levels } = rule
  const demand = demandsOf(filter)
  demand(/^[\w.-]+$/.test(topic), "a topic of letters, digits, '.', '_' and '-'")
  const depth = filter.endsWith('#') ? levelsMax : filter.split('/').length
  const isCaughtUp = (level: number) => Number.isInteger(level) && level >= 1 && level <= depth
  demand(levels.every(isCaughtUp) && levels.length <= depth, `levels from 1 to ${depth}`)
  return rule
}

/**
 * `max.message.bytes` of a topic for MQTT, unless somebody has chosen one. Gateways send lists of
 * their devices, and pictures. Mosquitto takes any size.
 */
export const messageBytesDefault = 16 * 1024 * 1024

export const exchangeRulesConfig = 'samsa.mqtt.exchange.rules'

/** Joins the names under the filter to the routing keys of an exchange, in both directions. */
export interface ExchangeRule {
  readonly filter: string
  readonly exchange: string
  readonly vhost: string
}

/** Throws a RuleError. */
export function parseExchangeRules(text: string): ExchangeRule[] {
  return entriesOf(text).map((entry) => {
    const [, filter, exchange, vhost = '/'] =
      /^(.+)=([^=@]+)(?:@([^=]+))?$/s.exec(entry.trim()) ?? []
    if (filter === undefined || exchange === undefined) {
      throw new RuleError(`Write the rule '${entry}' as FILTER=EXCHANGE or FILTER=EXCHANGE@VHOST`)
    }
    return checkedForExchange({ filter, exchange, vhost })
  })
}

/** Throws a RuleError. */
export function formatExchangeRules(rules: readonly ExchangeRule[]): string {
  const format = ({ filter, exchange, vhost }: ExchangeRule) =>
    `${filter}=${exchange}${vhost === '/' ? '' : `@${vhost}`}`
  return rules.map(checkedForExchange).map(format).join(',')
}

function checkedForExchange(rule: ExchangeRule): ExchangeRule {
  const demand = demandsOf(rule.filter)
  // Or whoever may write the exchange could pose as the broker.
  demand(!rule.filter.startsWith('$'), 'a filter that does not begin with $')
  demand(/^[^\s,=@]+$/.test(rule.exchange), "an exchange without spaces, ',', '=' and '@'")
  demand(/^[^\s,=]+$/.test(rule.vhost), "a vhost without spaces, ',' and '='")
  return rule
}

/** A name as a routing key, or the reverse. As in RabbitMQ, slashes and dots change places. */
export function swapSeparators(text: string): string {
  return text.replace(/[./]/g, (separator) => (separator === '.' ? '/' : '.'))
}

/** Whether some name matches both filters. */
export function overlaps(one: string, other: string): boolean {
  if (one.startsWith('$') !== other.startsWith('$')) return false
  const [left, right] = [one.split('/'), other.split('/')]
  for (let index = 0; ; index++) {
    const [a, b] = [left[index], right[index]]
    if (a === '#' || b === '#') return true
    if (a === undefined || b === undefined) return a === b
    if (a !== b && a !== '+' && b !== '+') return false
  }
}

/** Why sessions lose what they have queued in a compacted topic, with the fix. */
export function compactionWarning(topic: string): string {
  const loss = 'sessions that are offline or slow get only the last message of each name'
  const fix = `use another topic, or 'samsa topic alter ${topic} -c cleanup.policy=delete'`
  return `topic ${topic} is compacted, so ${loss}: ${fix}`
}
