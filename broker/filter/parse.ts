// Parses a filter on headers (share.filter of a group) into a predicate. Pure; limited in length
// and depth. An error names its position.
//
//   tag in ('paid', 'sent') and (price >= 10 or routing_key matches 'order.*.paid.#')

import { FilterError } from './filter-error.ts'
import { filterDepthMax, filterLengthMax } from './limits.ts'
import {
  allOf,
  anyOf,
  type Comparison,
  compare,
  type HeaderText,
  isLike,
  isMissing,
  matchesTopic,
  not,
  type Test,
  type Value,
} from './tests.ts'
import { type Token, tokensOf } from './tokens.ts'

export interface Filter {
  /** Names of the headers that the filter uses; `accepts` requests them by index in this list. */
  readonly headers: readonly string[]
  readonly accepts: (text: HeaderText) => boolean
}

export function parseFilter(text: string): Filter {
  if (text.length > filterLengthMax) {
    throw new FilterError(`more than ${filterLengthMax} characters`, filterLengthMax + 1)
  }
  const parser = new Parser(tokensOf(text))
  const test = parser.parse()
  return { headers: parser.headers, accepts: (header) => test(header) === true }
}

/** Short names for the most common headers. */
const shortNames: ReadonlyMap<string, string> = new Map([
  ['tag', 'x-tag'],
  ['routing_key', 'x-routing-key'],
])

const keywords: ReadonlySet<string> = new Set([
  'and',
  'or',
  'not',
  'in',
  'between',
  'like',
  'escape',
  'matches',
  'is',
  'null',
  'true',
  'false',
])

const comparisons: ReadonlyMap<string, Comparison> = new Map([
  ...(['=', '<>', '<', '<=', '>', '>='] as const).map((sign) => [sign, sign] as const),
  ['!=', '<>'],
])

class Parser {
  readonly headers: string[] = []
  readonly #tokens: readonly Token[]
  #at = 0
  #depth = 0

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens
  }

  parse(): Test {
    const test = this.#anyOf()
    if (this.#token.kind !== 'end') throw this.#expected('and, or, or the end')
    return test
  }

  get #token(): Token {
    return this.#tokens[this.#at] ?? { kind: 'end', text: '', place: 1 }
  }

  #anyOf(): Test {
    const tests = [this.#allOf()]
    while (this.#skip('or')) tests.push(this.#allOf())
    return anyOf(tests)
  }

  #allOf(): Test {
    const tests = [this.#single()]
    while (this.#skip('and')) tests.push(this.#single())
    return allOf(tests)
  }

  #single(): Test {
    const { place } = this.#token
    if (++this.#depth > filterDepthMax) {
      throw new FilterError(`more than ${filterDepthMax} levels`, place)
    }
    let test: Test
    if (this.#skip('not')) test = not(this.#single())
    else if (this.#skip('(')) {
      test = this.#anyOf()
      this.#take(')')
    } else test = this.#comparison()
    this.#depth--
    return test
  }

  #comparison(): Test {
    const header = this.#header()
    if (this.#skip('is')) {
      const isNegated = this.#skip('not')
      this.#take('null')
      return isNegated ? not(isMissing(header)) : isMissing(header)
    }
    const by = this.#token.kind === 'symbol' ? comparisons.get(this.#token.text) : undefined
    if (by !== undefined) {
      this.#at++
      return compare(header, by, this.#value())
    }
    return this.#skip('not') ? not(this.#search(header)) : this.#search(header)
  }

  #search(header: number): Test {
    if (this.#skip('in')) return this.#list(header)
    if (this.#skip('between')) {
      const from = compare(header, '>=', this.#value())
      this.#take('and')
      return allOf([from, compare(header, '<=', this.#value())])
    }
    if (this.#skip('like')) return isLike(header, this.#text(), this.#escape())
    if (this.#skip('matches')) return matchesTopic(header, this.#text())
    throw this.#expected('a comparison')
  }

  #list(header: number): Test {
    this.#take('(')
    const tests = [compare(header, '=', this.#value())]
    while (this.#skip(',')) tests.push(compare(header, '=', this.#value()))
    this.#take(')')
    return anyOf(tests)
  }

  #escape(): string | null {
    if (!this.#skip('escape')) return null
    const { place } = this.#token
    const escape = this.#text()
    if (Array.from(escape).length === 1) return escape
    throw new FilterError('expected one character to escape by', place)
  }

  /** Parses a header name and returns its index. Quoted names are taken literally. */
  #header(): number {
    const { kind, text } = this.#token
    const isName = kind === 'name' && !keywords.has(text.toLowerCase())
    if (!isName && kind !== 'quoted-name') throw this.#expected('the name of a header')
    this.#at++
    const name = isName ? (shortNames.get(text) ?? text) : text
    const known = this.headers.indexOf(name)
    return known >= 0 ? known : this.headers.push(name) - 1
  }

  #value(): Value {
    const { kind, text } = this.#token
    const isTruth = kind === 'name' && ['true', 'false'].includes(text.toLowerCase())
    if (kind !== 'text' && kind !== 'number' && !isTruth) {
      throw this.#expected("a number, or a text in ' '")
    }
    this.#at++
    if (isTruth) return text.toLowerCase()
    return kind === 'number' ? Number(text) : text
  }

  #text(): string {
    const { kind, text } = this.#token
    if (kind !== 'text') throw this.#expected("a text in ' '")
    this.#at++
    return text
  }

  /** Consumes the next token if it is `word`. Keywords are case-insensitive. */
  #skip(word: string): boolean {
    const { kind, text } = this.#token
    const isThere = (kind === 'name' || kind === 'symbol') && text.toLowerCase() === word
    if (isThere) this.#at++
    return isThere
  }

  #take(word: string): void {
    if (!this.#skip(word)) throw this.#expected(word)
  }

  #expected(what: string): FilterError {
    const { kind, text, place } = this.#token
    const found = kind === 'end' ? 'the end' : text
    return new FilterError(`expected ${what}, found ${found}`, place)
  }
}
