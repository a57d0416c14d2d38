// A field as the value of a record's header, readable for Kafka's consumers: a string is its bytes,
// other scalars are text, tables and arrays stay in wire form. This is a stored format.

import { DecodeError } from '../wire/errors.ts'
import { Reader } from '../wire/reader.ts'
import { encodeValue, type FieldValue, readValue } from './field-table.ts'

export function fieldToHeader(field: FieldValue): Buffer | null {
  if (field.type === 'S' || field.type === 'x' || field.type === 'V') return field.value
  if (field.type === 'A' || field.type === 'F') return encodeValue(field)
  if (field.type === 'D') return Buffer.from(`${field.value}e-${field.scale}`)
  return Buffer.from(Object.is(field.value, -0) ? '-0' : String(field.value))
}

/** The lowest value of each type, and the first that is too high. */
const ranges = {
  b: [-(2 ** 7), 2 ** 7],
  B: [0, 2 ** 8],
  s: [-(2 ** 15), 2 ** 15],
  u: [0, 2 ** 16],
  I: [-(2 ** 31), 2 ** 31],
  i: [0, 2 ** 32],
} as const

/** Undefined if the value does not have that type: a Kafka producer may have written anything. */
export function headerToField(type: string, value: Buffer): FieldValue | undefined {
  if (type === 'S' || type === 'x') return { type, value }
  if (type === 'A' || type === 'F') return nested(type, value)
  const text = value.toString('latin1')
  switch (type) {
    case 't':
      return text === 'true' || text === 'false' ? { type, value: text === 'true' } : undefined
    case 'f':
    case 'd':
      return Number.isNaN(Number(text)) && text !== 'NaN'
        ? undefined
        : { type, value: Number(text) }
    case 'l':
    case 'T': {
      const long = longIn(text)
      return long === undefined ? undefined : { type, value: long }
    }
    case 'D': {
      const [digits = '', exponent = ''] = text.split('e-', 2)
      const [unscaled, scale] = [integerIn(digits, 'I'), integerIn(exponent, 'B')]
      if (unscaled === undefined || scale === undefined) return undefined
      return { type, value: unscaled, scale }
    }
    default: {
      if (!isIntegerType(type)) return undefined
      const integer = integerIn(text, type)
      return integer === undefined ? undefined : { type, value: integer }
    }
  }
}

function isIntegerType(type: string): type is keyof typeof ranges {
  return Object.hasOwn(ranges, type)
}

export function integerIn(text: string, type: keyof typeof ranges): number | undefined {
  const value = /^-?\d{1,10}$/.test(text) ? Number(text) : Number.NaN
  return value >= ranges[type][0] && value < ranges[type][1] ? value : undefined
}

export function longIn(text: string): bigint | undefined {
  if (!/^-?\d{1,19}$/.test(text)) return undefined
  const value = BigInt(text)
  return BigInt.asIntN(64, value) === value ? value : undefined
}

function nested(type: 'A' | 'F', value: Buffer): FieldValue | undefined {
  try {
    return readValue(new Reader(value), type, 1)
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}
