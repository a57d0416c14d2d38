// Decodes Avro's binary encoding to JSON text, or only checks it. Counts in the data are not
// trusted: a few bytes written with another schema could otherwise keep the decoder busy for ever.

import { isUtf8 } from 'node:buffer'
import { depthMax, freeValues, nameCharsMax, valuesPerByte } from '../limits.ts'
import type { ValueBudget } from '../row-reading.ts'
import { SchemaError } from '../schema-error.ts'
import type { Plain } from './logical.ts'
import { AvroReader } from './reader.ts'
import { isPlain, nameOf, type Type } from './types.ts'

export function decodeAvro(type: Type, bytes: Buffer): string {
  const decoder = new Decoder(bytes)
  const text = decoder.json(type, 0)
  decoder.end()
  return text
}

export function checkAvro(type: Type, bytes: Buffer): void {
  const decoder = new Decoder(bytes)
  decoder.check(type, 0)
  decoder.end()
}

export class Decoder {
  readonly reader: AvroReader
  /** Only a row has one. Its strings must also be UTF-8, where others are shown as well as can be. */
  readonly budget: ValueBudget | undefined
  /** Remaining budget of values. Nulls and empty records take no bytes, so size is no bound. */
  #valuesLeft: number
  #nameChars = 0

  constructor(bytes: Buffer, budget?: ValueBudget) {
    this.budget = budget
    this.reader = new AvroReader(bytes)
    this.#valuesLeft = freeValues + bytes.length * valuesPerByte
  }

  json(type: Type, depth: number): string {
    this.#count(depth)
    switch (type.kind) {
      case 'null':
        return 'null'
      case 'array':
      case 'map': {
        const items: string[] = []
        this.eachItem(() => {
          const key = type.kind === 'map' ? `${jsonOf(this.#string())}:` : ''
          items.push(key + this.json(type.items, depth + 1))
        })
        return type.kind === 'map' ? `{${items.join(',')}}` : `[${items.join(',')}]`
      }
      case 'record': {
        const all = type.fields.map(
          (one) => `${this.#quoted(one.name)}:${this.json(one.type, depth + 1)}`,
        )
        return `{${all.join(',')}}`
      }
      case 'union': {
        const branch = this.reader.oneOf(type.branches)
        const text = this.json(branch, depth + 1)
        return isPlain(type, branch) ? text : `{${this.#quoted(nameOf(branch))}:${text}}`
      }
      case 'enum':
        return this.#quoted(this.reader.oneOf(type.symbols))
      default: {
        const plain = this.#plain(type)
        return jsonOf(type.logical?.show(plain) ?? plain)
      }
    }
  }

  /** Builds no text, as producers wait for it. */
  check(type: Type, depth: number): void {
    this.#count(depth)
    switch (type.kind) {
      case 'null':
        return
      case 'string':
        return this.#checkString()
      case 'array':
      case 'map':
        return this.eachItem(() => {
          if (type.kind === 'map') this.#checkString()
          this.check(type.items, depth + 1)
        })
      case 'record':
        for (const one of type.fields) this.check(one.type, depth + 1)
        return
      case 'union':
        return this.check(this.reader.oneOf(type.branches), depth + 1)
      default:
        this.#plain(type)
    }
  }

  end(): void {
    const { left } = this.reader
    if (left > 0)
      throw new SchemaError(`${left} bytes are left over: another schema has written it`)
  }

  #count(depth: number): void {
    if (depth > depthMax) throw new SchemaError(`it is nested more than ${depthMax} levels deep`)
    this.spend(1)
  }

  spend(values: number): void {
    this.budget?.spend(values)
    this.#valuesLeft -= values
    if (this.#valuesLeft >= 0) return
    throw new SchemaError('it has far more values than bytes: another schema has written it')
  }

  /**
   * Reads blocks of items. Each begins with a count; a negative count is followed by the block's
   * size in bytes.
   */
  eachItem(read: () => void): void {
    for (let count = this.reader.long(); count !== 0; count = this.reader.long()) {
      if (count < 0) {
        count = -count
        this.reader.size()
      }
      for (let index = 0; index < count; index++) read()
    }
  }

  #quoted(name: string): string {
    this.#nameChars += name.length
    if (this.#nameChars > nameCharsMax) throw new SchemaError('it is too large to show as JSON')
    return JSON.stringify(name)
  }

  #checkString(): void {
    if (!isUtf8(this.reader.sized())) refuseString()
  }

  #string(): string {
    return this.budget ? (this.reader.text() ?? refuseString()) : this.reader.sized().toString()
  }

  #plain(type: Type): Plain {
    const reader = this.reader
    switch (type.kind) {
      case 'boolean':
        return reader.boolean()
      case 'int':
        return reader.int()
      case 'long':
        return reader.long()
      case 'float':
        return reader.float()
      case 'double':
        return reader.double()
      case 'string':
        return this.#string()
      case 'fixed':
        return reader.fixed(type.size)
      case 'enum':
        return reader.oneOf(type.symbols)
      default:
        return reader.sized()
    }
  }
}

function refuseString(): never {
  throw new SchemaError('it has a string that is not UTF-8')
}

/** Bytes become a string with one character per byte, as in Avro's JSON encoding. */
function jsonOf(value: Plain): string {
  if (typeof value === 'bigint') return String(value)
  if (typeof value === 'number' && !Number.isFinite(value)) return JSON.stringify(String(value))
  return JSON.stringify(Buffer.isBuffer(value) ? value.toString('latin1') : value)
}
