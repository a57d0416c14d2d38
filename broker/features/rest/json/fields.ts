// Reads the JSON of a request by the shape that its route declares. It works on the bytes, and one
// field at a time: values keep their digits, and a large batch never becomes objects all at once.
// A field that is null counts as absent. Pure.

import { fits, requirementOf, type Shape, text, unknownField } from '@samsa/base/json-shape'
import { refuse } from '../errors.ts'
import { explainedJsonBytesMax, jsonDepthMax } from '../limits.ts'
import { type Json, jsonIn } from './scan.ts'

/** Any value, which is read as its text. */
export const anyJson: Shape<Buffer> = {}
export const base64: Shape<Buffer> = {
  type: 'string',
  pattern: '^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}(==)?|[A-Za-z0-9+/]{3}=?)?$',
}

/** Programs on Windows begin their files with a byte order mark (RFC 8259, 8.1). */
export function withoutBom(body: Buffer): Buffer {
  return body[0] === 0xef && body[1] === 0xbb && body[2] === 0xbf ? body.subarray(3) : body
}

export function checkedJson(body: Buffer, what = 'the body', options = { isCut: false }): Json {
  const json = jsonIn(withoutBom(body), options)
  return json ?? refuse('malformed', `${what} must be JSON${problemOf(body)}`)
}

export function fieldsIn<Body>(shape: Shape<Body>, body: Buffer): Fields<Body> {
  return new Fields(shape, checkedJson(body, 'the body', { isCut: true }))
}

function problemOf(body: Buffer): string {
  const notUtf8 = ' in UTF-8, and is in UTF-16 or another encoding: save it as UTF-8'
  try {
    const decoded = new TextDecoder('utf-8', { fatal: true }).decode(body)
    if (decoded === '') return ', and is empty'
    // ASCII in UTF-16 is valid UTF-8, of which every other character is NUL.
    if (decoded.slice(0, 2).includes('\0')) return notUtf8
    if (body.length <= explainedJsonBytesMax) JSON.parse(decoded)
  } catch (error) {
    return error instanceof SyntaxError ? `: ${error.message.toWellFormed()}` : notUtf8
  }
  return `, at most ${jsonDepthMax} levels deep`
}

/** An array is read item by item, a map member by member, and another object field by field. */
type Read<Value> = Value extends Buffer | string | number | null | undefined
  ? Value
  : Value extends readonly (infer Item)[]
    ? Generator<Read<Item>, void>
    : string extends keyof Value
      ? Generator<[name: string, value: Value[keyof Value]], void>
      : Fields<Value>

export class Fields<Body> {
  readonly #shape: Shape
  readonly #path: string
  readonly #values = new Map<string, Json | undefined>()

  /** `path` names the object in errors, and is empty for the body. */
  constructor(shape: Shape<Body>, json: Json, path = '') {
    const what = path || 'the body'
    this.#shape = shape
    this.#path = path && `${path}.`
    if (json.kind !== 'object') refuseAs(shape, what)
    for (const [name, value] of json.members()) {
      if (!Object.hasOwn(shape.properties ?? {}, name)) {
        refuse('malformed', `${what} ${unknownField(shape, name)}`)
      }
      if (this.#values.has(name)) refuse('malformed', `${what} has ${name} twice`)
      this.#values.set(name, value.kind === 'null' ? undefined : value)
    }
  }

  has(name: keyof Body & string): boolean {
    return this.#values.get(name) !== undefined
  }

  get<Name extends keyof Body & string>(name: Name): Read<Body[Name]> {
    const json = this.#values.get(name)
    if (json === undefined && this.#shape.required?.includes(name)) {
      refuse('malformed', `${this.#path}${name} is missing`)
    }
    const shape = json && this.#shape.properties?.[name]
    return (json && shape && read(shape, json, this.#path + name)) as Read<Body[Name]>
  }

  /** For a field whose shape depends on more than the declaration. */
  getAs<Value>(name: keyof Body & string, shape: Shape<Value>): Read<Value> | undefined {
    const json = this.#values.get(name)
    return json && (read(shape, json, this.#path + name) as Read<Value>)
  }

  /** For a field that fits its shape, and is wrong for another reason. */
  refuse(name: keyof Body & string, problem: string): never {
    return refuse('invalid', `${this.#path}${name} ${problem}`)
  }

  /** Refuses more than one of them. */
  exclusive(...names: (keyof Body & string)[]): void {
    let first: (typeof names)[number] | undefined
    for (const name of names) {
      if (!this.has(name)) continue
      if (first !== undefined) this.refuse(first, `and ${name} exclude each other`)
      first = name
    }
  }
}

function read(shape: Shape, json: Json, path: string): unknown {
  const { type, anyOf, items, additionalProperties: values } = shape
  const { kind } = json
  if (anyOf) return kind === 'null' ? null : read(anyOf[0], json, path)
  if (type === undefined) return json.compact()
  if (shape === text && kind === 'string') return json.text
  if (shape === base64) return fromBase64(read(text, json, path) as string, path)
  if (items) return kind === 'array' ? readItems(shape, items, json, path) : refuseAs(shape, path)
  if (values) return kind === 'object' ? readMap(shape, values, json, path) : refuseAs(shape, path)
  if (type === 'object') return new Fields(shape, json, path)
  const scalar = kind === 'string' ? json.text : kind === 'other' ? Number(json.toString()) : null
  // Confluent's proxy takes its words in any case.
  const value = shape.enum && typeof scalar === 'string' ? scalar.toUpperCase() : scalar
  return fits(shape, value) ? value : refuseAs(shape, path)
}

function* readItems(list: Shape, items: Shape, json: Json, path: string) {
  let count = 0
  for (const item of json.items()) {
    if (count === list.maxItems) refuseAs(list, path)
    yield read(items, item, `${path}[${count++}]`)
  }
  if (count < (list.minItems ?? 0)) refuseAs(list, path)
}

function* readMap(map: Shape, values: Shape, json: Json, path: string) {
  let count = 0
  for (const [name, value] of json.members()) {
    if (count++ === map.maxProperties) refuseAs(map, path)
    yield [name, read(values, value, `${path}.${name}`)]
  }
}

/** Buffer.from would skip what it does not understand. The shape's pattern fails on long texts. */
function fromBase64(digits: string, path: string): Buffer {
  const isWhole = digits.endsWith('=') ? digits.length % 4 === 0 : digits.length % 4 !== 1
  const isValid = isWhole && /^[A-Za-z\d+/]*={0,2}$/.test(digits)
  return isValid ? Buffer.from(digits, 'base64') : refuse('malformed', `${path} must be base64`)
}

function refuseAs(shape: Shape, path: string): never {
  return refuse('malformed', `${path} ${requirementOf(shape)}`)
}
