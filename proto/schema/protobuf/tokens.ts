// Reads the text of a .proto file token by token, and the small parts of its grammar: names,
// literals, lists and options. Errors name the line.

import { visible } from '@samsa/base/text'
import { SchemaError } from '../schema-error.ts'
import { nestingMax } from './limits.ts'
import type { Option, Value } from './model.ts'
import { integerOf, quote, unquote } from './scalars.ts'

export const identifier = /^[A-Za-z_]\w*$/

export class Tokens {
  /** Empty at the end. */
  current = ''
  readonly #text: string
  /** White space or a comment; else a word, a number, a string or any other character. */
  readonly #pattern =
    /\s+|\/\/[^\n\r]*|\/\*.*?\*\/|([a-z_]\w*|\.?\d(?:e[+-]|[\w.])*|(["'])(?:\\.|[^\\\n])*?\2|.|$)/isy
  #depth = 0

  constructor(text: string) {
    this.#text = text
    this.take()
  }

  take(): string {
    const taken = this.current
    let next: string | undefined
    while (next === undefined) next = this.#pattern.exec(this.#text)?.[1]
    this.current = next
    return taken
  }

  /** The token after the current one. */
  peek(): string {
    return new Tokens(this.#text.slice(this.#pattern.lastIndex)).current
  }

  /** Takes the current token if it is one of these. */
  accept<Token extends string>(...tokens: Token[]): Token | undefined {
    return tokens.includes(this.current as Token) ? (this.take() as Token) : undefined
  }

  expect(token: string): void {
    if (!this.accept(token)) this.expected(`'${token}'`)
  }

  expected(what: string): never {
    const found = this.current === '' ? 'the end' : `'${visible(this.current.slice(0, 40))}'`
    return this.fail(`expected ${what}, but found ${found}`)
  }

  fail(problem: string): never {
    const line = this.#text.slice(0, this.#pattern.lastIndex).split('\n').length
    throw new SchemaError(`line ${line}: ${problem}`)
  }

  name(): string {
    return identifier.test(this.current) ? this.take() : this.expected('a name')
  }

  typeName(): string {
    return (this.accept('.') ?? '') + this.list(() => this.name(), '.').join('.')
  }

  integer(): number {
    const sign = this.accept('-') ?? ''
    const value = integerOf(sign + this.current) ?? this.expected('an integer')
    this.take()
    return Number(value)
  }

  isString(): boolean {
    return /^["']./s.test(this.current)
  }

  /** Adjacent strings are one. */
  string(): Buffer {
    const parts: Buffer[] = []
    while (this.isString()) parts.push(unquote(this.take()))
    return parts.length > 0 ? Buffer.concat(parts) : this.expected('a string')
  }

  list<T>(read: () => T, separator = ','): T[] {
    const items = [read()]
    while (this.accept(separator)) items.push(read())
    return items
  }

  /** Reads items up to `end`, and takes that. */
  until<T>(end: string, read: () => T): T[] {
    if (++this.#depth > nestingMax) this.fail(`it is nested more than ${nestingMax} levels deep`)
    const items: T[] = []
    while (!this.accept(end)) items.push(this.current === '' ? this.expected(`'${end}'`) : read())
    this.#depth--
    return items
  }

  within<T>(brackets: '()' | '[]' | '<>', read: () => T): T {
    this.expect(brackets.charAt(0))
    const content = read()
    this.expect(brackets.charAt(1))
    return content
  }

  option(): Option {
    const extension = () => `(${this.within('()', () => this.typeName())})`
    const path = this.list(() => (this.current === '(' ? extension() : this.name()), '.')
    this.expect('=')
    return { path, value: this.#value() }
  }

  /** The options after a field, if any. */
  optionsInBrackets(): Option[] {
    return this.current === '[' ? this.within('[]', () => this.list(() => this.option())) : []
  }

  #value(): Value {
    if (this.isString()) return quote(this.string())
    if (this.accept('[')) return this.until(']', () => this.#item())
    const open = this.accept('{', '<')
    if (open) return { fields: this.until(open === '{' ? '}' : '>', () => this.#entry()) }
    const sign = this.accept('-') ?? ''
    return /^\.?\w/.test(this.current) ? sign + this.take() : this.expected('a value')
  }

  #entry(): Option {
    const extension = () => this.list(() => this.typeName(), '/').join('/')
    const name = this.current === '[' ? `[${this.within('[]', extension)}]` : this.name()
    this.accept(':')
    return { path: [name], value: this.#item() }
  }

  #item(): Value {
    const value = this.#value()
    this.accept(',', ';')
    return value
  }
}
