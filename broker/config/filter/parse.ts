// Parses a filter on headers (share.filter of a group). Pure; limited in length and depth. An
// error names its position.
//
//   tag in ('paid', 'sent') and (price >= 10 or routing_key matches 'order.*.paid.#')

import { FilterError } from './filter-error.ts'
import type { Comparison, Condition, FilterSyntax, Value } from './syntax.ts'
import { type Token, tokensOf } from './tokens.ts'

export const filterLengthMax = 4096

/** Nesting depth of parentheses and `not`. */
const filterDepthMax = 32

export function parseFilter(text: string): FilterSyntax {
  if (text.length > filterLengthMax) {
    throw new FilterError(`more than ${filterLengthMax} characters`, filterLengthMax + 1)
  }
  const parser = new Parser(tokensOf(text))
  const condition = parser.parse()
  return { headers: parser.headers, condition }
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

function not(of: Condition): Condition {
  return { kind: 'not', of }
}

function compare(header: number, by: Comparison, value: Value): Condition {
  return { kind: 'compare', header, by, value }
}

class Parser {
  readonly headers: string[] = []
  readonly #tokens: readonly Token[]
  #at = 0
  #depth = 0

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens
  }

  parse(): Condition {
    const condition = this.#anyOf()
    if (this.#token.kind !== 'end') throw this.#expected('and, or, or the end')
    return condition
  }

  get #token(): Token {
    return this.#tokens[this.#at] ?? { kind: 'end', text: '', column: 1 }
  }

  #anyOf(): Condition {
    const conditions = [this.#allOf()]
    while (this.#skip('or')) conditions.push(this.#allOf())
    return { kind: 'any', of: conditions }
  }

  #allOf(): Condition {
    const conditions = [this.#single()]
    while (this.#skip('and')) conditions.push(this.#single())
    return { kind: 'all', of: conditions }
  }

  #single(): Condition {
    const { column } = this.#token
    if (++this.#depth > filterDepthMax) {
      throw new FilterError(`more than ${filterDepthMax} levels`, column)
    }
    let condition: Condition
    if (this.#skip('not')) condition = not(this.#single())
    else if (this.#skip('(')) {
      condition = this.#anyOf()
      this.#take(')')
    } else condition = this.#comparison()
    this.#depth--
    return condition
  }

  #comparison(): Condition {
    const header = this.#header()
    if (this.#skip('is')) {
      const isNegated = this.#skip('not')
      this.#take('null')
      return isNegated ? not({ kind: 'missing', header }) : { kind: 'missing', header }
    }
    const by = this.#token.kind === 'symbol' ? comparisons.get(this.#token.text) : undefined
    if (by !== undefined) {
      this.#at++
      return compare(header, by, this.#value())
    }
    return this.#skip('not') ? not(this.#search(header)) : this.#search(header)
  }

  #search(header: number): Condition {
    if (this.#skip('in')) return this.#list(header)
    if (this.#skip('between')) {
      const from = compare(header, '>=', this.#value())
      this.#take('and')
      return { kind: 'all', of: [from, compare(header, '<=', this.#value())] }
    }
    if (this.#skip('like'))
      return { kind: 'like', header, pattern: this.#text(), escape: this.#escape() }
    if (this.#skip('matches')) return { kind: 'matches', header, pattern: this.#text() }
    throw this.#expected('a comparison')
  }

  #list(header: number): Condition {
    this.#take('(')
    const conditions = [compare(header, '=', this.#value())]
    while (this.#skip(',')) conditions.push(compare(header, '=', this.#value()))
    this.#take(')')
    return { kind: 'any', of: conditions }
  }

  #escape(): string | null {
    if (!this.#skip('escape')) return null
    const { column } = this.#token
    const escape = this.#text()
    if (Array.from(escape).length === 1) return escape
    throw new FilterError('expected one character to escape by', column)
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
    const isBoolean = kind === 'name' && ['true', 'false'].includes(text.toLowerCase())
    if (kind !== 'text' && kind !== 'number' && !isBoolean) {
      throw this.#expected("a number, or a text in ' '")
    }
    this.#at++
    if (isBoolean) return text.toLowerCase()
    return kind === 'number' ? { number: text } : text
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
    const { kind, text, column } = this.#token
    const found = kind === 'end' ? 'the end' : text
    return new FilterError(`expected ${what}, found ${found}`, column)
  }
}
