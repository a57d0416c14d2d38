// Converts Avro's logical types to readable text and back: 12.50 for the bytes of a decimal, a date
// for a number of days. Pure.

import { scaled } from '../exact-json.ts'
import { decimalDigitsMax } from '../limits.ts'

/** A value of a logical type's underlying type. */
export type Plain = boolean | number | bigint | string | Buffer

export interface Logical {
  /** Describes the expected text, for error messages. */
  readonly form: string
  /** Undefined for a value that has no such text, such as a time after the year 9999. */
  readonly show: (value: Plain) => string | undefined
  /** Undefined for text of another form. */
  readonly read: (text: string) => Plain | undefined
  /** Whether a decimal's bytes are within its precision. */
  readonly admits?: (value: Plain) => boolean
  /** Of a decimal. */
  readonly digits?: Digits
}

interface Digits {
  readonly scale: number
  readonly precision: number | undefined
}

/** Undefined for logical types that are shown as their underlying value, or do not fit `kind`. */
export function logicalOf(name: string, kind: string, digits: Digits): Logical | undefined {
  if (name === 'decimal') {
    const fits = (kind === 'bytes' || kind === 'fixed') && digits.scale <= decimalDigitsMax
    return fits ? decimal(digits) : undefined
  }
  if (name === 'uuid') return kind === 'string' ? uuid : undefined
  const underlying = name === 'date' || name === 'time-millis' ? 'int' : 'long'
  return kind === underlying && Object.hasOwn(logicals, name) ? logicals[name] : undefined
}

const daySeconds = 86_400
const firstDay = '1970-01-01T'

const uuid: Logical = {
  form: 'a UUID, as 123e4567-e89b-12d3-a456-426614174000',
  show: String,
  read: (text) => (/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text) ? text : undefined),
}

const logicals: Readonly<Record<string, Logical>> = {
  date: {
    form: 'a date, as 2026-01-31',
    show: (days) => dateTime(BigInt(days as number) * BigInt(daySeconds), 0n, 0)?.slice(0, 10),
    read: (text) => {
      const isDate = /^\d{4}-\d\d-\d\d$/.test(text) && exists(`${text}T00:00:00`)
      return isDate ? BigInt(Date.parse(text) / 1000 / daySeconds) : undefined
    },
  },
  'time-millis': timeOfDay(3),
  'time-micros': timeOfDay(6),
  'timestamp-millis': timestamp(3, 'Z'),
  'timestamp-micros': timestamp(6, 'Z'),
  'timestamp-nanos': timestamp(9, 'Z'),
  'local-timestamp-millis': timestamp(3, ''),
  'local-timestamp-micros': timestamp(6, ''),
  'local-timestamp-nanos': timestamp(9, ''),
}

/** `digits`: decimal places of a second. */
function timestamp(digits: number, zone: 'Z' | ''): Logical {
  const unit = 10n ** BigInt(digits)
  return {
    form: `a time, as 2026-01-31T14:05:09.123${zone}`,
    show: (value) => {
      const [seconds, part] = divided(BigInt(value as number | bigint), unit)
      return dateTime(seconds, part, digits)?.concat(zone)
    },
    read: (text) => {
      const match = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d+))?(Z|[+-]\d\d:\d\d)?$/.exec(text)
      const [, clock = '', part = '', offset] = match ?? []
      // A local time has no place for an offset.
      const fits = exists(clock) && part.length <= digits && (zone === 'Z' || offset === undefined)
      const ms = fits ? Date.parse(clock + (offset ?? 'Z')) : Number.NaN
      if (Number.isNaN(ms)) return undefined
      return BigInt(ms / 1000) * unit + BigInt(part.padEnd(digits, '0'))
    },
  }
}

function timeOfDay(digits: number): Logical {
  const { show, read } = timestamp(digits, '')
  return {
    form: 'a time of day, as 14:05:09.123',
    show: (value) => {
      const text = show(value)
      return text?.startsWith(firstDay) === true ? text.slice(firstDay.length) : undefined
    },
    read: (text) => read(firstDay + text),
  }
}

/** Date.parse takes 30 February for a day in March, and 24:00 for the next day. */
function exists(clock: string): boolean {
  const ms = Date.parse(`${clock}Z`)
  return !Number.isNaN(ms) && new Date(ms).toISOString().startsWith(clock)
}

/** Undefined outside the years 0 to 9999, as `read` takes no others. */
function dateTime(seconds: bigint, part: bigint, digits: number): string | undefined {
  const date = new Date(Number(seconds) * 1000)
  const year = date.getUTCFullYear()
  if (Number.isNaN(year) || year < 0 || year > 9999) return undefined
  const clock = date.toISOString().replace(/\.\d+Z$/, '')
  return digits === 0 ? clock : `${clock}.${String(part).padStart(digits, '0')}`
}

/** Quotient and remainder, rounded down so that the remainder is never negative. */
function divided(value: bigint, by: bigint): [bigint, bigint] {
  const rest = ((value % by) + by) % by
  return [(value - rest) / by, rest]
}

/** Decimals are big-endian two's complement; `scale` is the number of decimal places. */
function decimal({ scale, precision = Infinity }: Digits): Logical {
  const isBounded = precision >= Math.max(scale, 1) && precision <= decimalDigitsMax
  const before = isBounded ? `${precision - scale} digits before the point and ` : ''
  return {
    digits: { scale, precision },
    form: `a number with up to ${before}${scale} digits behind the point`,
    show: (value) => decimalText(value as Buffer, scale),
    read: (text) => {
      const number = scaled(text, scale)
      return number === undefined ? undefined : twosComplement(number)
    },
    admits: (value) => !isBounded || sizeOf(numberIn(value as Buffer)) < 10n ** BigInt(precision),
  }
}

/** Undefined if it has too many digits. */
export function decimalText(bytes: Buffer, scale: number): string | undefined {
  if (Math.max(bytes.length, Math.abs(scale)) > decimalDigitsMax) return undefined
  const number = numberIn(bytes)
  if (scale <= 0) return String(number * 10n ** BigInt(-scale))
  const digits = String(sizeOf(number)).padStart(scale + 1, '0')
  return `${number < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`
}

const sizeOf = (number: bigint) => (number < 0n ? -number : number)

export function numberIn(bytes: Buffer): bigint {
  if (bytes.length > 0 && bytes.length <= 6) return BigInt(bytes.readIntBE(0, bytes.length))
  return BigInt.asIntN(bytes.length * 8, BigInt(`0x0${bytes.toString('hex')}`))
}

function twosComplement(number: bigint): Buffer {
  let size = 1
  while (BigInt.asIntN(size * 8, number) !== number) size++
  const digits = BigInt.asUintN(size * 8, number).toString(16)
  return Buffer.from(digits.padStart(size * 2, '0'), 'hex')
}
