// AMQP's short strings. Names must be UTF-8, as in RabbitMQ. Properties need not be (correlation
// ids are often binary), so their other bytes are kept as lone surrogates, which no UTF-8 yields.

import { isUtf8 } from 'node:buffer'
import type { Reader } from '../wire/reader.ts'

const surrogateBase = 0xdc00

/** Any bytes as a string from which `bytesOfText` restores them. */
export function textOfBytes(bytes: Buffer, start = 0, end = bytes.length): string {
  if (start === end) return ''
  const text = bytes.utf8Slice(start, end)
  if (!text.includes('\ufffd') || isUtf8(bytes.subarray(start, end))) return text
  return bytes
    .toString('latin1', start, end)
    .replace(/[\x80-\xff]/g, (byte) => String.fromCharCode(surrogateBase + byte.charCodeAt(0)))
}

export function bytesOfText(text: string): Buffer {
  // Latin-1 keeps the low byte of each surrogate.
  return Buffer.from(text, text.isWellFormed() ? 'utf8' : 'latin1')
}

export function readShortString(reader: Reader): string {
  const start = reader.take(reader.uint8())
  return textOfBytes(reader.buffer, start, reader.position)
}

export function readName(reader: Reader): string {
  const name = readShortString(reader)
  return name.isWellFormed() ? name : reader.fail('Malformed UTF-8 in shortstr')
}
