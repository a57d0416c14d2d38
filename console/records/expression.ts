// Parses a field filter, such as `country = DE and (total > 100 or note ~ "on hold")`, and a list
// of fields. `and` binds more tightly than `or`. Text that may be a mistyped condition is refused,
// and never taken for a value that no message has. Pure.

import { HttpError } from '../http/errors.ts'

const parts = ['value', 'key', 'headers'] as const
export type Operator = '!=' | '>=' | '<=' | '==' | '=' | '>' | '<' | '~'

export interface FieldPath {
  readonly part: (typeof parts)[number]
  readonly path: readonly string[]
}

export interface Condition extends FieldPath {
  readonly kind: 'condition'
  readonly operator: Operator
  readonly value: string
  /** The value was in quotes, and so is no number or time. */
  readonly isText: boolean
}

export type Expression =
  Condition | { readonly kind: 'and' | 'or'; readonly operands: readonly Expression[] }

const filterExample = 'customer.country = DE and (total > 100 or note ~ "on hold")'

export function parseFilter(text: string): Expression {
  const parser = new Parser(text, 'the field filter', filterExample)
  const expression = parser.expression()
  parser.end('"and" or "or"')
  return expression
}

/** 'customer.country, total'. Each field comes with its text. */
export function parseFields(text: string): (FieldPath & { readonly title: string })[] {
  const parser = new Parser(text, 'the list of columns', 'customer.country, total, headers.source')
  const fields = parser.fields()
  parser.end('a comma')
  return fields
}

/** Phones and word processors make the quotes curly. */
const quotedPattern = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[“„][^“”]*[“”]|[‘‚][^‘’]*[‘’]/sy
const namePattern = /[^\s.,()[\]!=<>~"']+/y
const operatorPattern = /(?:[!<>=]=|[=<>~])(?![=<>~])/y
/** The first word of a value may be a keyword, as in `state = OR`. */
const wordPattern = /[^\s()"'][^\s()]*/y
const nextWordPattern = /(?!(?:and|or)(?![^\s(]))[^\s()"'][^\s()]*/iy
const keywords = { and: /and(?![^\s("'])/iy, or: /or(?![^\s("'])/iy }

class Parser {
  readonly #text: string
  readonly #what: string
  readonly #example: string
  #at = 0

  constructor(text: string, what: string, example: string) {
    this.#text = text
    this.#what = what
    this.#example = example
  }

  expression(): Expression {
    return this.#joined('or', () => this.#joined('and', () => this.#operand()))
  }

  fields(): (FieldPath & { readonly title: string })[] {
    const fields = []
    do {
      const from = this.#at
      fields.push({ ...this.#field(), title: this.#text.slice(from, this.#at).trim() })
    } while (this.#take(/,/y) !== undefined)
    return fields
  }

  end(expected: string): void {
    if (this.#take(/$/y) === undefined) this.#fail(expected)
  }

  #joined(kind: 'and' | 'or', operand: () => Expression): Expression {
    const first = operand()
    const operands = [first]
    while (this.#take(keywords[kind]) !== undefined) operands.push(operand())
    return operands.length === 1 ? first : { kind, operands }
  }

  #operand(): Expression {
    if (this.#take(/\(/y) !== undefined) {
      const inner = this.expression()
      if (this.#take(/\)/y) === undefined) this.#fail('a closing parenthesis')
      return inner
    }
    const field = this.#field()
    const operator = this.#take(operatorPattern) ?? this.#fail('one of = != < <= > >= ~ (contains)')
    const quoted = this.#quoted()
    const value = { value: quoted ?? this.#words(), isText: quoted !== undefined }
    return { kind: 'condition', ...field, operator: operator as Operator, ...value }
  }

  #field(): FieldPath {
    const names = []
    // JSONPath's root.
    const isInValue = this.#take(/\$\./y) !== undefined
    do {
      names.push(this.#quoted() ?? this.#take(namePattern) ?? this.#fail('a field'))
      names.push(...this.#indexes())
    } while (this.#take(/\./y) !== undefined)
    const [first, ...rest] = names
    const part = rest.length > 0 && !isInValue ? parts.find((one) => one === first) : undefined
    return part === undefined ? { part: 'value', path: names } : { part, path: rest }
  }

  /** `[0]` and `["first name"]`. `[*]` and `[]` say only what an array means anyway. */
  #indexes(): string[] {
    const names = []
    while (this.#take(/\[/y) !== undefined) {
      const name = this.#quoted() ?? this.#take(/\d+/y)
      if (name !== undefined) names.push(name)
      if (this.#take(/\*?\]/y) === undefined) this.#fail('an index, as in items[0],')
    }
    return names
  }

  /** Without quotes, a value is the words up to the next `and`, `or` or parenthesis. */
  #words(): string {
    const from = this.#at
    if (this.#take(wordPattern) === undefined) this.#fail('a value')
    while (this.#take(nextWordPattern) !== undefined);
    const value = this.#text.slice(from, this.#at).trim()
    if (!/[=<>~]|&&|\|\|/.test(value)) return value
    this.#at = from
    return this.#fail('quotes around the value, or "and" or "or" between two conditions,')
  }

  #quoted(): string | undefined {
    return this.#take(quotedPattern)
      ?.slice(1, -1)
      .replaceAll(/\\(["'\\])/g, '$1')
  }

  /** Skips spaces, and returns the match of a sticky pattern. */
  #take(pattern: RegExp): string | undefined {
    while (/\s/.test(this.#text[this.#at] ?? '')) this.#at++
    pattern.lastIndex = this.#at
    const found = pattern.exec(this.#text)?.[0]
    this.#at += found?.length ?? 0
    return found
  }

  #fail(expected: string): never {
    const rest = this.#text.slice(this.#at).trim()
    const where = rest === '' ? 'at its end' : `at “${rest.slice(0, 30)}”`
    const reason = `${this.#what} needs ${expected} ${where}`
    throw new HttpError(400, `${reason}. An example: ${this.#example}`)
  }
}
