// MQTT's data types (section 1.5 of 5.0). Reading throws only MqttError.

import { isUtf8 } from 'node:buffer'
import { Reader } from '../wire/reader.ts'
import { isValidString } from './names.ts'
import { MqttError, reasons } from './reasons.ts'

export const noBytes: Buffer = Buffer.alloc(0)

export const malformed = (text: string) => new MqttError(reasons.malformedPacket, text)
export const protocolError = (text: string) => new MqttError(reasons.protocolError, text)

export class FieldReader extends Reader {
  override fail(message: string): never {
    throw malformed(message)
  }

  variableInteger(): number {
    const start = this.position
    const value = this.unsignedVarint()
    if (this.position - start !== variableBytes(value)) this.fail('an integer has too many bytes')
    return value
  }

  /** A copy, because wills are kept for long. */
  binary(): Buffer {
    const start = this.take(this.uint16())
    const copy = Buffer.alloc(this.position - start)
    this.buffer.copy(copy, 0, start, this.position)
    return copy
  }

  utf8(): string {
    const start = this.take(this.uint16())
    const text = this.buffer.utf8Slice(start, this.position)
    const isExact = !text.includes('\ufffd') || isUtf8(this.buffer.subarray(start, this.position))
    if (isExact && isValidString(text)) return text
    return this.fail('a string must be UTF-8 without control characters')
  }

  packetId(): number {
    const id = this.uint16()
    if (id === 0) throw protocolError('a packet identifier must not be 0')
    return id
  }
}

export function variableBytes(value: number): number {
  if (value < 2 ** 14) return value < 2 ** 7 ? 1 : 2
  return value < 2 ** 21 ? 3 : 4
}

/** Returns the position after it, like Buffer's methods. */
export function writeVariable(target: Buffer, value: number, start: number): number {
  let at = start
  let rest = value
  for (; rest > 0x7f; rest >>= 7) target[at++] = rest | 0x80
  target[at] = rest
  return at + 1
}
