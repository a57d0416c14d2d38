// Reads numbers and times from header values, in the forms that clients and their header mappers
// write. Returns null for a value without one clear meaning. Pure.

/** Longer values are no number that a header of ours can take. */
const bytesMax = 64

const decimal = /^[+-]?\d+(?:\.\d*)?(?:e[+-]?\d{1,3})?$/i
/** RFC 3339. Without a zone, a time would mean something else on each machine. */
const dateTime = /^(\d{4}-\d\d-\d\d)[T ]\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?(?:Z|[+-]\d\d:\d\d)$/i

/** The value without white space and JSON's or a shell's quotes; null if it is not short text. */
export function textIn(value: Buffer): string | null {
  if (value.length > bytesMax || value.some(isControlByte)) return null
  const text = value.toString().trim()
  // Decoding has replaced bytes that are not UTF-8.
  if (text.includes('\ufffd')) return null
  return /^(["'])(.*)\1$/.exec(text)?.[2]?.trim() ?? text
}

function isControlByte(byte: number): boolean {
  return byte < 0x20 && byte !== 0x09 && byte !== 0x0a && byte !== 0x0d
}

/** A decimal number as text, or the 4 or 8 bytes of Java's Integer or Long. */
export function numberIn(value: Buffer): number | null {
  const text = textIn(value)
  if (text !== null) return decimal.test(text) ? Number(text) : null
  if (value.length !== 4 && value.length !== 8) return null
  // Far more likely a small number with its lowest byte first than a huge, round one.
  const half = value.length / 2
  if (value.readUIntBE(0, half) > 0 && value.readUIntBE(half, half) === 0) return null
  return value.length === 4 ? value.readInt32BE() : Number(value.readBigInt64BE())
}

/** As seconds, these are the years 2001 to 5138; as milliseconds, 1970 to 1973. */
const seconds = { min: 1e9, max: 1e11 }

/** Milliseconds since 1970, from a number of milliseconds or seconds, or from a date with a zone. */
export function timeMsIn(value: Buffer): number | null {
  const number = numberIn(value)
  if (number !== null) return number >= seconds.min && number < seconds.max ? number * 1000 : number
  const [text, day] = dateTime.exec(textIn(value) ?? '') ?? []
  if (text === undefined || day === undefined) return null
  const ms = Date.parse(text.toUpperCase().replace(' ', 'T'))
  // Date.parse turns February 30 into a day in March.
  return Number.isNaN(ms) || !new Date(day).toISOString().startsWith(day) ? null : ms
}
