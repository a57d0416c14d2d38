// AMQP's frames: a type, a channel, a size, the payload and an end mark. A message is a method
// frame, a header frame with its size and properties, and as many body frames as it needs.

import { DecodeError } from '../wire/errors.ts'
import { Reader } from '../wire/reader.ts'
import { emptyTable, encodeValue } from './field-table.ts'
import { handshakeFrameBytesMax } from './limits.ts'
import { type Message, type Properties, readProperties, writeProperties } from './message.ts'
import { type MethodInput, writeMethod } from './methods.ts'
import { AmqpWriter } from './writer.ts'

export const frameTypes = { method: 1, header: 2, body: 3, heartbeat: 8 } as const

const startBytes = 7
const overheadBytes = startBytes + 1
const endMark = 0xce
const basicClassId = 60
/** In a header frame: after the class, an unused weight and the body's size. */
const propertiesAt = 12
const noBytes: Buffer = Buffer.alloc(0)

export const protocolHeader = Buffer.from('AMQP\x00\x00\x09\x01', 'latin1')
export const heartbeatFrame = Buffer.of(frameTypes.heartbeat, 0, 0, 0, 0, 0, 0, endMark)

export interface Frame {
  readonly type: number
  readonly channel: number
  readonly payload: Buffer
}

/** Cuts a stream into frames. They are views of its chunks, unless they span several. */
export class FrameReader {
  /** Like RabbitMQ, it tolerates clients that do not count a frame's own eight bytes. */
  payloadBytesMax = handshakeFrameBytesMax
  #chunk = noBytes
  #at = 0
  #begun: AmqpWriter | null = null

  /** Only after `next` has returned null. */
  push(chunk: Buffer): void {
    this.#chunk = chunk
    this.#at = 0
  }

  /** Null: it needs more bytes. After a DecodeError the stream cannot be read any further. */
  next(): Frame | null {
    const chunk = this.#chunk
    const start = this.#at
    if (this.#begun === null) {
      const end = start + this.#bytesNeeded(chunk, start)
      if (end <= chunk.length) {
        this.#at = end
        return frameIn(chunk, start, end)
      }
    }
    while (this.#at < chunk.length) {
      this.#begun ??= new AmqpWriter()
      const missing = this.#bytesNeeded(this.#begun.toBuffer(), 0) - this.#begun.size
      this.#begun.bytes(chunk.subarray(this.#at, this.#at + missing))
      this.#at += missing
      const bytes = this.#begun.toBuffer()
      if (bytes.length < this.#bytesNeeded(bytes, 0)) continue
      this.#begun = null
      return frameIn(bytes, 0, bytes.length)
    }
    this.push(noBytes)
    return null
  }

  /** The size of the frame at `start`; the least possible while that is not known. */
  #bytesNeeded(bytes: Buffer, start: number): number {
    if (bytes.length - start < startBytes) return overheadBytes
    const size = bytes.readUInt32BE(start + 3)
    if (size <= this.payloadBytesMax) return size + overheadBytes
    throw new DecodeError(`frame_too_large: ${size} bytes, at most ${this.payloadBytesMax}`, 3)
  }
}

function frameIn(bytes: Buffer, start: number, end: number): Frame {
  if (bytes[end - 1] !== endMark) throw new DecodeError('invalid_frame_end_marker', end - start - 1)
  const type = bytes.readUInt8(start)
  if ((type < frameTypes.method || type > frameTypes.body) && type !== frameTypes.heartbeat) {
    throw new DecodeError(`unknown_frame of type ${type}`, 0)
  }
  const payload = bytes.subarray(start + startBytes, end - 1)
  return { type, channel: bytes.readUInt16BE(start + 1), payload }
}

/** Of a header frame's payload, like `propertiesIn`. */
export function bodyBytesIn(header: Buffer): number {
  const reader = new Reader(header)
  if (reader.uint16() !== basicClassId) reader.fail('a content header of another class than basic')
  reader.take(2)
  return reader.uint32() * 2 ** 32 + reader.uint32()
}

export function propertiesIn(header: Buffer): Properties {
  return readProperties(new Reader(header, propertiesAt))
}

export function methodFrame(channel: number, method: MethodInput): Buffer {
  const writer = new AmqpWriter(32)
  writeMethodFrame(writer, channel, method)
  return writer.toBuffer()
}

/** All frames of a message. Copies the body. */
export function messageFrames(
  { channel, frameBytesMax }: { readonly channel: number; readonly frameBytesMax: number },
  method: MethodInput,
  { properties, body }: Pick<Message, 'properties' | 'body'>,
): Buffer {
  const payloadBytesMax = frameBytesMax - overheadBytes
  const bodyFramesBytes = body.length + Math.ceil(body.length / payloadBytesMax) * overheadBytes
  // A small message should fit at once, and the buffer of a large one must not double.
  const writer = new AmqpWriter(256 + (body.length < 8192 ? bodyFramesBytes : 0))
  writeMethodFrame(writer, channel, method)
  const header = begin(writer, frameTypes.header, channel)
  writer.int32(basicClassId << 16)
  writer.int64(body.length)
  writeProperties(writer, properties)
  const excessBytes = writer.size - header - payloadBytesMax
  if (excessBytes > 0) {
    writer.size = header + propertiesAt
    writeProperties(writer, shortened(properties, excessBytes))
  }
  end(writer, header)
  writer.reserve(bodyFramesBytes)
  for (let at = 0; at < body.length; at += payloadBytesMax) {
    const part = begin(writer, frameTypes.body, channel)
    writer.bytes(body.length > payloadBytesMax ? body.subarray(at, at + payloadBytesMax) : body)
    end(writer, part)
  }
  return writer.toBuffer()
}

/** Leaves out the largest headers: too large a frame would end each consumer's connection. */
function shortened(properties: Properties, excessBytes: number): Properties {
  const headers = new Map(properties.headers ?? emptyTable)
  const sizes = [...headers].map(([name, field]) => {
    return { name, bytes: 2 + Buffer.byteLength(name) + encodeValue(field).length }
  })
  let savedBytes = 0
  for (const { name, bytes } of sizes.sort((a, b) => b.bytes - a.bytes)) {
    if (savedBytes >= excessBytes) break
    headers.delete(name)
    savedBytes += bytes
  }
  return { ...properties, headers }
}

function writeMethodFrame(writer: AmqpWriter, channel: number, method: MethodInput): void {
  const start = begin(writer, frameTypes.method, channel)
  writeMethod(writer, method)
  end(writer, start)
}

function begin(writer: AmqpWriter, type: number, channel: number): number {
  writer.int8(type)
  writer.int16(channel)
  return writer.beginSized()
}

function end(writer: AmqpWriter, start: number): void {
  writer.endSized(start)
  writer.int8(endMark)
}
