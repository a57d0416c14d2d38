// Reads the fields of a JSON object of a request. Refuses unknown fields and wrong types, and names
// the field. A field that is null counts as absent. Pure.

import { isUtf8 } from 'node:buffer'
import { refuse } from '../errors.ts'
import { explainedJsonBytesMax, jsonDepthMax } from '../limits.ts'
import { compact, itemsOf, jsonIn, kindOf, membersOf, textOf } from './scan.ts'

export const int32Max = 0x7fff_ffff

/** Programs on Windows begin their files with a byte order mark (RFC 8259, 8.1). */
export function withoutBom(body: Buffer): Buffer {
  return body[0] === 0xef && body[1] === 0xbb && body[2] === 0xbf ? body.subarray(3) : body
}

export function checkedJson(body: Buffer, what = 'the body'): Buffer {
  const text = withoutBom(body)
  return jsonIn(text) ?? refuse('malformed', `${what} must be JSON${problemOf(text)}`)
}

function problemOf(text: Buffer): string {
  if (text.length === 0) return ', and is empty'
  const isUtf16 = /^(fffe|feff|00[2-7].|[2-7].00)/.test(text.toString('hex', 0, 2))
  if (isUtf16) return ' in UTF-8, and is in UTF-16: save it as UTF-8'
  if (!isUtf8(text)) return ' in UTF-8, and has another encoding: save it as UTF-8'
  try {
    if (text.length <= explainedJsonBytesMax) JSON.parse(text.toString())
  } catch (error) {
    return `: ${(error as SyntaxError).message.toWellFormed()}`
  }
  return `, at most ${jsonDepthMax} levels deep`
}

export class Fields<Name extends string> {
  readonly #path: string
  readonly #values = new Map<string, Buffer>()

  /** `json` is checked. `path` names the object in errors, and is empty for the body. */
  constructor(json: Buffer, path: string, names: readonly Name[]) {
    const what = path || 'the body'
    this.#path = path && `${path}.`
    if (kindOf(json) !== 'object') refuse('malformed', `${what} must be an object`)
    const seen = new Set<string>()
    for (const [name, value] of membersOf(json)) {
      if (!names.includes(name as Name)) {
        refuse('malformed', `${what} takes ${names.join(', ')}, and not ${JSON.stringify(name)}`)
      }
      if (seen.has(name)) refuse('malformed', `${what} has ${name} twice`)
      seen.add(name)
      if (kindOf(value) !== 'null') this.#values.set(name, value)
    }
  }

  has(name: Name): boolean {
    return this.#values.has(name)
  }

  /** `invalid`: the field has its type, and is wrong for another reason. */
  refuse(name: string, problem: string, reason: 'malformed' | 'invalid' = 'malformed'): never {
    return refuse(reason, `${this.#path}${name} ${problem}`)
  }

  /** Refuses more than one of them. */
  exclusive(...names: Name[]): void {
    const [first = '', second] = names.filter((name) => this.has(name))
    if (second !== undefined) this.refuse(first, `and ${second} exclude each other`, 'invalid')
  }

  /** Any value, as its text. */
  json(name: Name): Buffer | undefined {
    const value = this.#values.get(name)
    return value && compact(value)
  }

  text(name: Name): string | undefined {
    const value = this.#values.get(name)
    return value && this.#textIn(value, name)
  }

  utf8(name: Name): Buffer | undefined {
    const text = this.text(name)
    return text === undefined ? undefined : Buffer.from(text)
  }

  base64(name: Name): Buffer | undefined {
    const text = this.text(name)
    return text === undefined ? undefined : this.fromBase64(text, name)
  }

  /** Buffer.from would skip what it does not understand. */
  fromBase64(text: string, name: string): Buffer {
    const isWhole = text.endsWith('=') ? text.length % 4 === 0 : text.length % 4 !== 1
    const isValid = isWhole && /^[A-Za-z\d+/]*={0,2}$/.test(text)
    return isValid ? Buffer.from(text, 'base64') : this.refuse(name, 'must be base64')
  }

  /** In any case. */
  oneOf<const Word extends string>(name: Name, words: readonly Word[]): Word | undefined {
    const text = this.text(name)?.toUpperCase()
    if (text === undefined) return undefined
    const word = words.find((one) => one === text)
    return word ?? this.refuse(name, `must be one of ${words.join(', ')}`)
  }

  integer(name: Name, min = 0, max = int32Max): number | undefined {
    const value = this.#values.get(name)
    if (value === undefined) return undefined
    const number = kindOf(value) === 'other' ? Number(value.toString()) : Number.NaN
    if (Number.isInteger(number) && number >= min && number <= max) return number
    return this.refuse(name, `must be a whole number from ${min} to ${max}`)
  }

  object<Inner extends string>(name: Name, names: readonly Inner[]): Fields<Inner> | undefined {
    const value = this.#values.get(name)
    return value && new Fields(value, this.#path + name, names)
  }

  /** The items of an array with their paths, one by one. */
  *items(name: Name, { min, max }: { min: number; max: number }): Generator<[Buffer, string]> {
    const value = this.#values.get(name)
    const refuseList = () => this.refuse(name, `must be an array of ${min} to ${max} items`)
    if (value !== undefined && kindOf(value) !== 'array') refuseList()
    let count = 0
    for (const item of value ? itemsOf(value) : []) {
      if (count === max) refuseList()
      yield [item, `${this.#path}${name}[${count++}]`]
    }
    if (count < min) refuseList()
  }

  /** The members of an object whose values are strings or null. */
  texts(name: Name, countMax: number): [string, string | null][] {
    const value = this.#values.get(name)
    if (value === undefined) return []
    if (kindOf(value) !== 'object') this.refuse(name, 'must be an object')
    const all: [string, string | null][] = []
    for (const [key, one] of membersOf(value)) {
      if (all.length === countMax) this.refuse(name, `has more than ${countMax} members`)
      all.push([key, kindOf(one) === 'null' ? null : this.#textIn(one, `${name}.${key}`)])
    }
    return all
  }

  #textIn(value: Buffer, name: string): string {
    return kindOf(value) === 'string' ? textOf(value) : this.refuse(name, 'must be a string')
  }
}
