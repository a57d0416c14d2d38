// Reads JSON's numbers without rounding. JSON.parse rounds amounts, and the integers beyond 2^53,
// which ids often are.

import { decimalDigitsMax } from './limits.ts'
import { SchemaError } from './schema-error.ts'

type Visit = (key: string, value: unknown, context?: { readonly source?: string }) => unknown

/** Returns unsafe integers as bigints. */
export function parseExactly(text: string): unknown {
  const visit: Visit = (_, value, context) => {
    if (typeof value !== 'number' || Number.isSafeInteger(value)) return value
    const source = context?.source ?? ''
    return /^-?\d+$/.test(source) ? BigInt(source) : value
  }
  return parsePlainly(text, visit)
}

/** The start of a number with more digits than a double is sure to keep, or with an exponent. */
const longNumber = /(?:^|[:,[])\s*-?(?:[\d.]{16}|[\d.]+e)/i

/** If not, JSON.parse keeps all numbers of the text. */
export function mayBeRounded(text: string): boolean {
  return longNumber.test(text)
}

/** Numbers that may be rounded become JSON.rawJSON, which JSON.stringify writes as they were. */
export function parseWithRawNumbers(text: string): unknown {
  return parsePlainly(text, (_, value, context) => {
    const source = typeof value === 'number' ? (context?.source ?? '') : ''
    return mayBeRounded(source) ? JSON.rawJSON(source) : value
  })
}

/** JSON.parse, but it throws a SchemaError. */
export function parsePlainly(text: string, visit?: Visit): unknown {
  try {
    return JSON.parse(text, visit) as unknown
  } catch (error) {
    throw new SchemaError(`it is not valid JSON: ${(error as Error).message}`)
  }
}

/** The number times 10^scale. Undefined if that is not whole or is huge, and for other text. */
export function scaled(text: string, scale: number): bigint | undefined {
  const match = /^(-?\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(text)
  if (match === null) return undefined
  const [, whole = '', part = '', exponent = '0'] = match
  const shift = scale + Number(exponent) - part.length
  if (Math.max(text.length, Math.abs(shift)) > decimalDigitsMax) return undefined
  const [digits, unit] = [BigInt(whole + part), 10n ** BigInt(Math.abs(shift))]
  if (shift >= 0) return digits * unit
  return digits % unit === 0n ? digits / unit : undefined
}
