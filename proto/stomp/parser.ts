// Cuts a stream of bytes into frames of STOMP, in linear time however it is split. Allocates by
// what has arrived, never by what is announced. Throws only StompError, which ends the stream.

import { type Frame, hasEscapes, StompError, unescaped } from './frame.ts'
import { bodyBytesMax, headBytesMax, headersMax } from './limits.ts'

const lineFeed = 0x0a
const carriageReturn = 0x0d
const noBytes: Buffer = Buffer.alloc(0)

const invalid = (detail: string) => new StompError('Invalid frame', detail)
const tooLarge = (detail: string) => new StompError('Frame too large', detail)

export class FrameParser {
  /** Bytes in it are never overwritten, so bodies can be views. */
  #store = noBytes
  /** The filled part of the store. */
  #bytes = noBytes
  #start = 0
  /** Bytes from the start that are known not to end the line or the body. */
  #searched = 0
  #command = ''
  #headers = new Map<string, string>()
  #headBytes = 0
  #isInBody = false

  /** Bytes that have been added, and not yet returned as frames. */
  get pendingBytes(): number {
    return this.#headBytes + this.#unreadBytes
  }

  get #unreadBytes(): number {
    return this.#bytes.length - this.#start
  }

  /** The bytes must not change afterwards. */
  add(bytes: Buffer): void {
    const unread = this.#unreadBytes
    if (unread === 0) return this.#use(bytes, bytes.length)
    if (this.#bytes.length + bytes.length > this.#store.length) {
      const larger = Buffer.allocUnsafe(2 * unread + bytes.length)
      this.#use(larger, this.#bytes.copy(larger, 0, this.#start))
    }
    bytes.copy(this.#store, this.#bytes.length)
    this.#bytes = this.#store.subarray(0, this.#bytes.length + bytes.length)
  }

  /** Null if more bytes are needed. */
  next(): Frame | null {
    const body = this.#readHead() ? this.#readBody() : null
    if (this.#unreadBytes === 0) this.#use(noBytes, 0)
    if (body === null) return null
    const frame = { command: this.#command, headers: this.#headers, body }
    this.#command = ''
    this.#headers = new Map()
    this.#headBytes = 0
    this.#isInBody = false
    return frame
  }

  #use(store: Buffer, filledBytes: number): void {
    this.#store = store
    this.#bytes = store.subarray(0, filledBytes)
    this.#start = 0
  }

  #readHead(): boolean {
    // Heartbeats, and what some clients send after a frame.
    while (this.#command === '' && isFiller(this.#bytes[this.#start])) this.#start++
    while (!this.#isInBody) {
      const length = this.#lengthUpTo(lineFeed)
      if (this.#headBytes + length > headBytesMax || this.#headers.size > headersMax) {
        throw tooLarge(`A frame may have ${headersMax} headers, of ${headBytesMax} bytes together`)
      }
      if (length === this.#unreadBytes) return false
      const line = this.#bytes.toString('utf8', this.#start, this.#start + length)
      this.#pass(length)
      this.#headBytes += length + 1
      this.#readLine(line.endsWith('\r') ? line.slice(0, -1) : line)
    }
    return true
  }

  #readLine(line: string): void {
    if (this.#command === '') {
      if (!/^[A-Z]{1,16}$/.test(line)) throw invalid('A frame starts with a command of STOMP')
      this.#command = line
    } else if (line === '') {
      this.#isInBody = true
    } else {
      const colon = line.indexOf(':')
      if (colon < 1 || line.includes('\0')) {
        throw invalid('A header is name:value, and an empty line follows the last one')
      }
      const read = hasEscapes(this.#command) && line.includes('\\') ? unescaped : String
      const name = read(line.slice(0, colon))
      if (!this.#headers.has(name)) this.#headers.set(name, read(line.slice(colon + 1)))
    }
  }

  #readBody(): Buffer | null {
    const announced = this.#headers.get('content-length')
    if (announced !== undefined && !/^ ?\d{1,16}$/.test(announced)) {
      throw invalid('content-length must be a number')
    }
    const length = announced === undefined ? this.#lengthUpTo(0) : Number(announced)
    if (length > bodyBytesMax) throw tooLarge(`A body may have ${bodyBytesMax} bytes`)
    if (length >= this.#unreadBytes) return null
    if (this.#bytes[this.#start + length] !== 0) {
      throw invalid('No NUL follows the body: content-length counts bytes, not characters')
    }
    const body = this.#bytes.subarray(this.#start, this.#start + length)
    this.#pass(length)
    return body
  }

  /** All unread bytes if the delimiter is not among them. */
  #lengthUpTo(delimiter: number): number {
    const at = this.#bytes.indexOf(delimiter, this.#start + this.#searched)
    this.#searched = at < 0 ? this.#unreadBytes : at - this.#start
    return this.#searched
  }

  /** Moves behind that many bytes and their delimiter. */
  #pass(length: number): void {
    this.#start += length + 1
    this.#searched = 0
  }
}

function isFiller(byte: number | undefined): boolean {
  return byte === lineFeed || byte === carriageReturn || byte === 0
}
