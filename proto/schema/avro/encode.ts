// Encodes JSON in Avro's binary encoding. Accepts the output of decode.ts, and Avro's own JSON
// encoding, which wraps a union's value in the name of its type. Errors name the field.

import { parseExactly } from '../exact-json.ts'
import { freeValues, valuesPerByte } from '../limits.ts'
import { printJson } from '../ordered-json.ts'
import { SchemaError } from '../schema-error.ts'
import { isPlain, nameOf, type RecordType, type Type, type UnionType } from './types.ts'
import { AvroWriter } from './writer.ts'

interface Output {
  readonly writer: AvroWriter
  /** In a field's default, logical types have their underlying form. */
  readonly isDefault: boolean
  /** Defaults within defaults, and unions within unions, can take exponential time. */
  readonly budget: { values: number }
}

export function encodeAvro(type: Type, text: string): Buffer {
  const writer = new AvroWriter()
  const budget = { values: freeValues + text.length * valuesPerByte }
  write({ writer, isDefault: false, budget }, type, parseExactly(text), 'the record')
  return writer.end()
}

function write(output: Output, type: Type, json: unknown, name: string): void {
  const { writer, isDefault, budget } = output
  if (budget.values-- <= 0) {
    throw new SchemaError('it takes too many steps: give all fields, and name the types in unions')
  }
  const logical = isDefault ? undefined : type.logical
  // A logical type also accepts its underlying number.
  const read = typeof json === 'string' ? logical?.read(json) : undefined
  if (logical !== undefined && typeof json === 'string' && read === undefined) {
    throw mismatch(name, logical.form)
  }
  const value = Buffer.isBuffer(read) ? widened(read, type) : (read ?? json)
  switch (type.kind) {
    case 'null':
      if (value !== null) throw mismatch(name, 'null')
      return
    case 'boolean':
      if (typeof value !== 'boolean') throw mismatch(name, 'true or false')
      return writer.bytes(Buffer.of(value ? 1 : 0))
    case 'array': {
      if (!Array.isArray(value)) throw mismatch(name, 'an array')
      return writer.items(value, (one, index) =>
        write(output, type.items, one, `${name}[${index}]`),
      )
    }
    case 'map': {
      return writer.items(Object.entries(objectOf(value, name)), ([key, one]) => {
        writer.sized(Buffer.from(key))
        write(output, type.items, one, `${name}.${key}`)
      })
    }
    case 'record':
      return writeRecord(output, type, objectOf(value, name), name)
    case 'union':
      return writeUnion(output, type, value, name)
    default:
      return writePlain(writer, type, value, name)
  }
}

function writeRecord(
  output: Output,
  { fields }: RecordType,
  source: Readonly<Record<string, unknown>>,
  name: string,
): void {
  const unknown = Object.keys(source).find((key) => !fields.some((field) => field.name === key))
  if (unknown !== undefined)
    throw new SchemaError(`${name} has a field ${unknown}, its schema none`)
  for (const field of fields) {
    const of = name === 'the record' ? field.name : `${name}.${field.name}`
    if (Object.hasOwn(source, field.name)) {
      write(output, field.type, source[field.name], of)
      continue
    }
    if (field.default === undefined) throw new SchemaError(`${of} is missing, and has no default`)
    const value = parseExactly(printJson(field.default))
    write({ ...output, isDefault: true }, field.type, value, `${of}'s default`)
  }
}

/** Writes the first branch that accepts the value, or the branch that the value names. */
function writeUnion(output: Output, type: UnionType, value: unknown, name: string): void {
  const { writer } = output
  const { branches } = type
  const [key = '', ...others] = typeof value === 'object' ? Object.keys(value ?? {}) : []
  const named = others.length === 0 ? branches.findIndex((one) => nameOf(one) === key) : -1
  const tries = branches.map((branch, index) => ({ index, branch, json: value }))
  const inner = (value as Readonly<Record<string, unknown>> | null)?.[key]
  const branch = branches[named]
  if (branch !== undefined) {
    const one = { index: named, branch, json: inner }
    if (isPlain(type, branch)) tries.push(one)
    else tries.unshift(one)
  }
  let failure: unknown
  for (const one of tries) {
    const mark = writer.mark()
    try {
      writer.long(one.index)
      return write(output, one.branch, one.json, name)
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error
      writer.goBack(mark)
      // The null branch's error is the least helpful, so prefer any other.
      failure = one.branch.kind === 'null' ? (failure ?? error) : error
    }
  }
  throw failure ?? new SchemaError(`${name} is a union without branches, which no value fits`)
}

function writePlain(writer: AvroWriter, type: Type, value: unknown, name: string): void {
  switch (type.kind) {
    case 'int':
    case 'long': {
      const bits = type.kind === 'int' ? 32 : 64
      const isWhole = typeof value === 'bigint' || Number.isInteger(value)
      const number = isWhole ? BigInt(value as bigint | number) : null
      if (number === null || BigInt.asIntN(bits, number) !== number) {
        throw mismatch(name, `a whole number of ${bits} bits`)
      }
      return writer.long(number)
    }
    case 'float':
    case 'double': {
      const number =
        typeof value === 'string' && /^-?(?:NaN|Infinity)$/.test(value) ? +value : value
      if (typeof number !== 'number' && typeof number !== 'bigint') throw mismatch(name, 'a number')
      return type.kind === 'float' ? writer.float(Number(number)) : writer.double(Number(number))
    }
    case 'string':
      if (typeof value !== 'string') throw mismatch(name, 'a string')
      return writer.sized(Buffer.from(value))
    case 'fixed': {
      const { size } = type
      const bytes = bytesOf(value, name)
      if (bytes.length !== size) throw mismatch(name, `${size} bytes`)
      return writer.bytes(bytes)
    }
    case 'enum': {
      const { symbols } = type
      const index = typeof value === 'string' ? symbols.indexOf(value) : -1
      if (index < 0) throw mismatch(name, `one of ${symbols.join(', ')}`)
      return writer.long(index)
    }
    default:
      return writer.sized(bytesOf(value, name))
  }
}

function bytesOf(value: unknown, name: string): Buffer {
  if (Buffer.isBuffer(value)) return value
  if (typeof value !== 'string' || /[^\0-\xff]/.test(value)) {
    throw mismatch(name, 'bytes: a string of characters up to \\u00ff')
  }
  return Buffer.from(value, 'latin1')
}

/** Sign-extends a decimal to the size of its fixed type. */
function widened(bytes: Buffer, type: Type): Buffer {
  if (type.kind !== 'fixed') return bytes
  const missing = type.size - bytes.length
  if (missing <= 0) return bytes
  return Buffer.concat([Buffer.alloc(missing, (bytes[0] ?? 0) & 0x80 ? 0xff : 0), bytes])
}

function objectOf(value: unknown, name: string): Readonly<Record<string, unknown>> {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return { ...value }
  throw mismatch(name, 'an object')
}

function mismatch(name: string, requested: string): SchemaError {
  return new SchemaError(`${name} is not ${requested}`)
}
