// Reads the values of headers, or throws a StompError that names the header. Pure.

import { shortStringBytesMax } from '@samsa/proto/amqp/limits'
import { type Frame, type Headers, StompError } from '@samsa/proto/stomp/frame'

export function invalidHeader(name: string, rule: string): StompError {
  return new StompError('Invalid header', `'${name}' ${rule}`)
}

export function required({ command, headers }: Frame, name: string): string {
  const value = headers.get(name)
  if (value !== undefined) return value
  throw new StompError(`Missing ${name}`, `"${command}" must include a '${name}' header`)
}

/** For what becomes a name or a property in AMQP, or is kept as an id. */
export function short<T extends string | undefined>(name: string, value: T): T {
  if (value === undefined || Buffer.byteLength(value) <= shortStringBytesMax) return value
  throw invalidHeader(name, `may have ${shortStringBytesMax} bytes`)
}

export function flagIn(headers: Headers, name: string): boolean | undefined {
  // Python's clients send True and False.
  const text = headers.get(name)?.toLowerCase()
  if (text === 'true' || text === 'false') return text === 'true'
  if (text === undefined) return undefined
  throw invalidHeader(name, 'must be true or false')
}

export function integerIn(
  headers: Headers,
  name: string,
  { min = 0, max = Number.MAX_SAFE_INTEGER } = {},
): number | undefined {
  const text = headers.get(name)
  if (text === undefined) return undefined
  const value = Number(text)
  if (/^-?\d+$/.test(text) && value >= min && value <= max) return value
  throw invalidHeader(name, `must be a whole number from ${min} to ${max}`)
}
