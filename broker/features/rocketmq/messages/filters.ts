// A subscription's expression as a test of properties: a list of tags, or SQL92, which is
// translated into the language of share groups' filters. Pure.

import { refuse } from '@samsa/proto/rocketmq/codes'
import type { Properties } from '@samsa/proto/rocketmq/message'
import { FilterError } from '../../../config/filter/filter-error.ts'
import { filterLengthMax, parseFilter } from '../../../config/filter/parse.ts'
import { type Token, tokensOf } from '../../../config/filter/tokens.ts'
import { compileFilter } from '../../../queues/filter/compile.ts'

export type MessageFilter = (properties: Properties) => boolean

export const acceptAll: MessageFilter = () => true

export function isByTags(type: string): boolean {
  return type === '' || type === 'TAG'
}

/** Throws a RocketMqError. */
export function filterOf(type: string, expression: string): MessageFilter {
  if (isByTags(type)) return tagFilter(expression)
  if (type !== 'SQL92') refuse('SUBSCRIPTION_PARSE_FAILED', 'filter by TAG or by SQL92')
  try {
    if (expression.length > filterLengthMax) parseFilter(expression)
    const { headers, accepts } = compileFilter(parseFilter(translated(tokensOf(expression))))
    return (properties) => accepts((index) => properties.get(headers[index] ?? '') ?? null)
  } catch (error) {
    if (!(error instanceof FilterError)) throw error
    return refuse('SUBSCRIPTION_PARSE_FAILED', `the SQL92 expression is invalid: ${error.message}`)
  }
}

function tagFilter(expression: string): MessageFilter {
  if (expression === '' || expression === '*') return acceptAll
  const tags = new Set(expression.split('||').map((tag) => tag.trim()))
  tags.delete('')
  return tags.size === 0 ? acceptAll : (properties) => tags.has(properties.get('TAGS') ?? '')
}

const keywords = new Set('and or not in between is null true false'.split(' '))
const wildcards: Readonly<Record<string, readonly [before: string, after: string]>> = {
  contains: ['%', '%'],
  startswith: ['', '%'],
  endswith: ['%', ''],
}
const mirrored: Readonly<Record<string, string>> = {
  '=': '=',
  '<>': '<>',
  '<': '>',
  '<=': '>=',
  '>': '<',
  '>=': '<=',
}
/** No property has a separator in its name. */
const truth = (holds: boolean) => `"\u0001" is ${holds ? '' : 'not '}null`

const quoted = (text: string, mark: string) => mark + text.replaceAll(mark, mark + mark) + mark
const wordOf = (token?: Token) => (token?.kind === 'name' ? token.text.toLowerCase() : '')
const isConstant = (token?: Token) => token?.kind === 'text' || token?.kind === 'number'
const signOf = (token?: Token) => (token?.kind === 'symbol' ? mirrored[token.text] : undefined)

/** Quotes all names, and rewrites what only RocketMQ's SQL92 has. */
function translated(tokens: readonly Token[]): string {
  const parts: string[] = []
  for (let at = 0; at < tokens.length;) {
    const ahead = tokens.slice(at, at + 4) as Ahead
    const word = wordOf(ahead[0])
    const isTruth = (word === 'true' || word === 'false') && signOf(tokens[at - 1]) === undefined
    const single = isTruth ? truth(word === 'true') : written(ahead[0])
    const [text, count] = search(ahead) ?? constantFirst(ahead) ?? [single, 1]
    parts.push(text)
    at += count
  }
  return parts.join(' ')
}

type Ahead = [Token, Token?, Token?, Token?]
/** A condition, and the number of tokens that it replaces. */
type Rewritten = [string, number] | null

/** CONTAINS, STARTSWITH and ENDSWITH. Without the property they are false, also after NOT. */
function search([name, ...rest]: Ahead): Rewritten {
  const not = wordOf(rest[0]) === 'not' ? 'not' : ''
  const [operator, sought] = rest.slice(not === '' ? 0 : 1)
  if (!Object.hasOwn(wildcards, wordOf(operator)) || sought?.kind !== 'text') return null
  const pattern = wildcards[wordOf(operator)]?.join(sought.text.replace(/[%_!]/g, '!$&')) ?? ''
  const like = `${written(name)} ${not} like ${quoted(pattern, "'")} escape '!'`
  const text = sought.text === '' ? truth(false) : `(${written(name)} is not null and ${like})`
  return [text, not === '' ? 3 : 4]
}

/** Such as `1 < a`. In this order, a missing property is unequal to any value, and not unknown. */
function constantFirst([left, operator, right]: Ahead): Rewritten {
  const sign = signOf(operator)
  if (!isConstant(left) || sign === undefined || right === undefined) return null
  if (isConstant(right)) return [truth(compared(right, sign, left)), 3]
  const name = written(right)
  const missing = { '=': `${name} is not null and`, '<>': `${name} is null or` }[sign] ?? ''
  return [`(${missing} ${name} ${sign} ${written(left)})`, 3]
}

function written({ kind, text }: Token): string {
  if (kind === 'text') return quoted(text, "'")
  const isName = kind === 'quoted-name' || (kind === 'name' && !keywords.has(text.toLowerCase()))
  return isName ? quoted(text, '"') : text
}

function compared(left: Token, sign: string, right: Token): boolean {
  return compileFilter(parseFilter(`a ${sign} ${written(right)}`)).accepts(() => left.text)
}
