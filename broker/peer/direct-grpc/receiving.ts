// Splits received bytes into HTTP/2 frames, and their data into gRPC messages. Pure. Memory is
// never written twice, so frames and messages are views that stay valid.

import { type FrameHeader, frameHeaderBytes, ProtocolError } from './frames.ts'
import { refusedWith, statusOfHttp1 } from './refusal.ts'

/** A byte that says whether the message is compressed, and its size. */
export const messageHeaderBytes = 5

/** Room behind a large frame: the next one's size is then known before much of it is read. */
const spareBytes = 1024

export interface ReceiveLimits {
  /** Size of a read buffer, unless a frame is larger. */
  readonly bufferBytes: number
  readonly frameBytesMax: number
  readonly messageBytesMax: number
}

export class FrameSplitter {
  readonly #limits: ReceiveLimits
  readonly #onFrame: (header: FrameHeader, payload: Buffer) => void
  #buffer: Buffer = Buffer.alloc(0)
  #start = 0
  #end = 0
  /** Size of the frame that is arriving, as far as it is known. */
  #frameBytes = frameHeaderBytes

  constructor(limits: ReceiveLimits, onFrame: (header: FrameHeader, payload: Buffer) => void) {
    this.#limits = limits
    this.#onFrame = onFrame
  }

  /** Memory for the next read. */
  space(): Buffer {
    if (this.#start + this.#frameBytes > this.#buffer.length) {
      const bytes = Math.max(this.#limits.bufferBytes, this.#frameBytes + spareBytes)
      const next = Buffer.allocUnsafeSlow(bytes)
      this.#end = this.#buffer.copy(next, 0, this.#start, this.#end)
      this.#start = 0
      this.#buffer = next
    }
    return this.#buffer.subarray(this.#end)
  }

  /** Passes on the frames that `count` more bytes in `space()` complete. Throws ProtocolError. */
  filled(count: number): void {
    const buffer = this.#buffer
    this.#end += count
    while (this.#end - this.#start >= frameHeaderBytes) {
      const at = this.#start
      const sizeAndType = buffer.readUInt32BE(at)
      const size = sizeAndType >>> 8
      if (size > this.#limits.frameBytesMax) {
        const status = statusOfHttp1(buffer.subarray(at, this.#end))
        throw new ProtocolError(status === null ? `a frame of ${size} bytes` : refusedWith(status))
      }
      this.#frameBytes = frameHeaderBytes + size
      if (at + this.#frameBytes > this.#end) return
      this.#start = at + this.#frameBytes
      this.#frameBytes = frameHeaderBytes
      const streamId = buffer.readInt32BE(at + 5) & 0x7fff_ffff
      const header = { type: sizeAndType & 255, flags: buffer.readUInt8(at + 4), streamId }
      this.#onFrame(header, buffer.subarray(at + frameHeaderBytes, this.#start))
    }
  }
}

const none = Buffer.alloc(0)

export class MessageSplitter {
  readonly #limits: ReceiveLimits
  readonly #onMessage: (message: Buffer) => void
  /** A copy of the message that is arriving in several frames, with its header. */
  #gathered: Buffer = none
  #gatheredBytes = 0

  constructor(limits: ReceiveLimits, onMessage: (message: Buffer) => void) {
    this.#limits = limits
    this.#onMessage = onMessage
  }

  /** Passes on the messages that the data of a frame completes. Throws ProtocolError. */
  push(data: Buffer): void {
    for (let at = 0; at < data.length;) {
      const startsHere = this.#gatheredBytes === 0 && at + messageHeaderBytes <= data.length
      const end = startsHere ? at + this.#sizeAt(data, at) : Number.POSITIVE_INFINITY
      if (end > data.length) at += this.#gather(data.subarray(at))
      else {
        this.#onMessage(data.subarray(at + messageHeaderBytes, end))
        at = end
      }
    }
  }

  /** With the header. */
  #sizeAt(bytes: Buffer, at: number): number {
    if (bytes[at] !== 0) throw new ProtocolError('a compressed message')
    const size = bytes.readUInt32BE(at + 1)
    if (size > this.#limits.messageBytesMax) throw new ProtocolError(`a message of ${size} bytes`)
    return messageHeaderBytes + size
  }

  get #expectedBytes(): number {
    const hasHeader = this.#gatheredBytes >= messageHeaderBytes
    return hasHeader ? this.#sizeAt(this.#gathered, 0) : messageHeaderBytes
  }

  /** Returns the number of bytes taken. Memory grows with what arrives, not with what is announced. */
  #gather(data: Buffer): number {
    const required = this.#expectedBytes
    const count = Math.min(data.length, required - this.#gatheredBytes)
    const total = this.#gatheredBytes + count
    if (total > this.#gathered.length) {
      const earned = Math.max(this.#limits.bufferBytes, total * 2)
      const larger = Buffer.allocUnsafe(Math.min(required, earned))
      this.#gathered.copy(larger, 0, 0, this.#gatheredBytes)
      this.#gathered = larger
    }
    data.copy(this.#gathered, this.#gatheredBytes, 0, count)
    this.#gatheredBytes = total
    if (total === this.#expectedBytes) {
      const message = this.#gathered.subarray(messageHeaderBytes)
      this.#gathered = none
      this.#gatheredBytes = 0
      this.#onMessage(message)
    }
    return count
  }
}
