// Splits a byte stream into JSON objects: one per line, spread over lines, or the elements of an
// array. Only finds where an object ends; the parser validates it.

import { CommandError } from '../errors.ts'
import { recordBytesMax } from './splitter.ts'

const quote = 0x22
const backslash = 0x5c
const comma = 0x2c
const colon = 0x3a
const openBracket = 0x5b
const closeBracket = 0x5d
const openBrace = 0x7b
const closeBrace = 0x7d
const newline = 0x0a

export class JsonSplitter {
  #kept: Buffer[] = []
  #keptBytes = 0
  /** Open braces and brackets, without those of the array that the objects are in. */
  #depth = 0
  #isInArray = false
  #isInText = false
  #isEscaped = false
  /** The last non-blank byte outside a string. */
  #last = 0;

  /** Adds a chunk and returns the objects that it completes. */
  *push(data: Buffer): Generator<Buffer, void> {
    let start = 0
    for (let at = 0; at < data.length; at++) {
      const byte = data[at] ?? 0
      if (this.#isInText) {
        this.#readText(byte)
      } else if (byte > 0x20) {
        if (this.#depth === 0) {
          start = at
          this.#readOutside(byte)
        } else if (this.#readInside(byte)) {
          yield this.#complete(data.subarray(start, at + 1))
        }
        this.#last = byte
      }
    }
    if (this.#depth > 0) this.#keep(data.subarray(start))
  }

  /** Throws if the input is truncated; there is never a remainder to return. */
  end(): undefined {
    if (this.#depth > 0) throw new CommandError('not JSON: the input ends within it')
    if (this.#isInArray) throw new CommandError('not JSON: the input ends within its array')
    return undefined
  }

  #readText(byte: number): void {
    if (this.#isEscaped) this.#isEscaped = false
    else if (byte === backslash) this.#isEscaped = true
    else if (byte === quote) this.#isInText = false
    else if (byte === newline) throw new CommandError('not JSON: a line ends within a text')
  }

  /** Handles a byte between objects. */
  #readOutside(byte: number): void {
    if (byte === openBracket && !this.#isInArray) this.#isInArray = true
    else if (byte === openBrace) this.#depth = 1
    else if (byte === closeBracket && this.#isInArray) this.#isInArray = false
    else if (byte !== comma || !this.#isInArray) throw new CommandError('not a JSON object')
  }

  /** Returns whether the object is complete. */
  #readInside(byte: number): boolean {
    if (byte === quote) {
      this.#isInText = true
    } else if (byte === openBrace || byte === openBracket) {
      // Without this check one missing brace would swallow all records after it.
      const isValue = this.#last === colon || this.#last === comma || this.#last === openBracket
      if (!isValue) throw new CommandError('not JSON: a brace or a comma is missing')
      this.#depth++
    } else if (byte === closeBrace || byte === closeBracket) {
      this.#depth--
    }
    return this.#depth === 0
  }

  #complete(tail: Buffer): Buffer {
    if (this.#keptBytes === 0) return tail
    const whole = Buffer.concat([...this.#kept, tail])
    this.#kept = []
    this.#keptBytes = 0
    return whole
  }

  #keep(rest: Buffer): void {
    this.#kept.push(rest)
    this.#keptBytes += rest.length
    if (this.#keptBytes > recordBytesMax) {
      throw new CommandError(`not a record: longer than ${recordBytesMax} bytes`)
    }
  }
}
