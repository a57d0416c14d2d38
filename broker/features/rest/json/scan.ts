// Checks JSON (RFC 8259) and cuts it into its values, without parsing it. So a value is stored with
// the digits that it came with, where JSON.parse would round large integers, and no text makes
// millions of objects. Pure.

import { isUtf8 } from 'node:buffer'
import { jsonDepthMax } from '../limits.ts'

const code = (char: string) => char.charCodeAt(0)
const [quote, backslash, comma, colon] = [code('"'), code('\\'), code(','), code(':')]
const [openObject, closeObject, openArray] = [0x7b, 0x7d, 0x5b]
const [minus, plus, dot, zero] = [code('-'), code('+'), code('.'), code('0')]
const escapes = new Set(Array.from('"\\/bfnrt', code))
const words = new Map(['true', 'false', 'null'].map((word) => [code(word), word]))
const invalid = -1
const partsMax = 1_000
/** The code of a closing bracket is so much above that of its opening one. */
const toCloser = 2

/**
 * The check remembers where long values end, down to the members of a batch's records. Reading a
 * batch would otherwise pass over each byte once more for each level.
 */
const rememberedDepthMax = 3
const rememberedBytesMin = 48
const rememberedMax = 32_768

/** 1 for the bytes that stand for themselves in a string. */
const isLiteral = Uint8Array.from({ length: 256 }, (_, byte) =>
  Number(byte >= 0x20 && byte !== quote && byte !== backslash),
)
const isSpace = (byte?: number) => byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09
const isDigit = (byte = 0) => byte >= zero && byte <= zero + 9

/** The one value that the bytes hold, without the space around it; null if they are not JSON. */
export function jsonIn(bytes: Buffer, { isCut = false } = {}): Json | null {
  const text = new Text(bytes)
  const start = text.afterSpace(0)
  text.hasSpace = false
  text.ends = isCut ? new Map() : null
  const end = text.valueEnd(start, isCut ? rememberedDepthMax : -1)
  let rest = end
  while (rest !== invalid && rest < bytes.length && isSpace(bytes[rest])) rest++
  return rest === bytes.length && isUtf8(bytes) ? new Json(text, start, end) : null
}

/** Positions in bytes that may be JSON. A function of a position returns `invalid` if they are not. */
class Text {
  readonly bytes: Buffer
  /** Whether space has been found between tokens. */
  hasSpace = false
  /** Of long values, by their start. */
  ends: Map<number, number> | null = null

  constructor(bytes: Buffer) {
    this.bytes = bytes
  }

  afterSpace(from: number): number {
    const { bytes } = this
    let at = from
    while (at < bytes.length && (bytes[at] as number) <= 0x20 && isSpace(bytes[at])) at++
    if (at > from) this.hasSpace = true
    return at
  }

  /** Remembers the ends of values down to that depth. */
  valueEnd(from: number, depthMax = -1): number {
    const { bytes } = this
    /** Of the arrays and objects that are open. */
    const starts: number[] = []
    let closer = 0
    for (let at = from; at !== invalid;) {
      let start = at
      const byte = bytes[at]
      if (byte === openObject || byte === openArray) {
        if (starts.length === jsonDepthMax) return invalid
        at = this.afterSpace(at + 1)
        if (bytes[at] !== byte + toCloser) {
          starts.push(start)
          closer = byte + toCloser
          if (byte === openObject) at = this.afterName(at)
          continue
        }
        at++
      } else at = scalarEnd(bytes, at)
      for (;;) {
        if (at === invalid || starts.length === 0) return at
        if (starts.length <= depthMax && at - start >= rememberedBytesMin) this.#remember(start, at)
        at = this.afterSpace(at)
        if (bytes[at] !== closer) break
        start = starts.pop() as number
        if (starts.length > 0) closer = (bytes[starts[starts.length - 1] as number] ?? 0) + toCloser
        at++
      }
      if (bytes[at] !== comma) return invalid
      at = this.afterSpace(at + 1)
      if (closer === closeObject) at = this.afterName(at)
    }
    return invalid
  }

  #remember(start: number, end: number): void {
    if (this.ends !== null && this.ends.size < rememberedMax) this.ends.set(start, end)
  }

  /** Where the value of the member begins. */
  afterName(from: number): number {
    const { bytes } = this
    const end = bytes[from] === quote ? stringEnd(bytes, from) : invalid
    if (end === invalid) return invalid
    const at = this.afterSpace(end)
    return bytes[at] === colon ? this.afterSpace(at + 1) : invalid
  }
}

export function scalarEnd(bytes: Buffer, at: number): number {
  const first = bytes[at] ?? 0
  if (first === quote) return stringEnd(bytes, at)
  if (first <= zero + 9) return numberEnd(bytes, at)
  const word = words.get(first)
  if (word === undefined) return invalid
  for (let index = 1; index < word.length; index++) {
    if (bytes[at + index] !== word.charCodeAt(index)) return invalid
  }
  return at + word.length
}

function stringEnd(bytes: Buffer, from: number): number {
  for (let at = from + 1; at < bytes.length; at++) {
    const byte = bytes[at] as number
    if (isLiteral[byte] === 1) continue
    if (byte === quote) return at + 1
    if (byte !== backslash) return invalid
    if (escapes.has(bytes[++at] ?? 0)) continue
    if (!/^u[\da-fA-F]{4}$/.test(bytes.toString('latin1', at, at + 5))) return invalid
  }
  return invalid
}

function numberEnd(bytes: Buffer, from: number): number {
  let at = bytes[from] === minus ? from + 1 : from
  at = bytes[at] === zero ? at + 1 : digitsEnd(bytes, at)
  if (at !== invalid && bytes[at] === dot) at = digitsEnd(bytes, at + 1)
  if (at === invalid || (bytes[at] !== 0x65 && bytes[at] !== 0x45)) return at
  return digitsEnd(bytes, bytes[at + 1] === plus || bytes[at + 1] === minus ? at + 2 : at + 1)
}

function digitsEnd(bytes: Buffer, from: number): number {
  let at = from
  while (at < bytes.length && isDigit(bytes[at])) at++
  return at === from ? invalid : at
}

/** A value in bytes that are checked. */
export class Json {
  readonly #text: Text
  readonly #start: number
  readonly #end: number

  constructor(text: Text, start: number, end: number) {
    this.#text = text
    this.#start = start
    this.#end = end
  }

  get kind(): 'object' | 'array' | 'string' | 'null' | 'other' {
    const first = this.#text.bytes[this.#start]
    if (first === openObject) return 'object'
    if (first === openArray) return 'array'
    if (first === quote) return 'string'
    return first === 0x6e ? 'null' : 'other'
  }

  /** As it was given. */
  get bytes(): Buffer {
    const { bytes } = this.#text
    return this.#end - this.#start === bytes.length ? bytes : bytes.subarray(this.#start, this.#end)
  }

  /** Without space between its tokens, and so on one line. */
  compact(): Buffer {
    return this.#text.hasSpace ? withoutSpace(this.bytes) : this.bytes
  }

  /** Compact, too. */
  toString(): string {
    const { bytes, hasSpace } = this.#text
    return hasSpace ? this.compact().toString() : bytes.toString('utf8', this.#start, this.#end)
  }

  /** Of a string. */
  get text(): string {
    return textOf(this.#text.bytes, this.#start, this.#end)
  }

  /** Of an array. */
  *items(): Generator<Json, void> {
    for (let at = this.#text.afterSpace(this.#start + 1); at < this.#end - 1;) {
      const item = this.#valueAt(at)
      yield item
      at = this.#nextAfter(item)
    }
  }

  /** Of an object. */
  *members(): Generator<[name: string, value: Json], void> {
    const { bytes } = this.#text
    for (let at = this.#text.afterSpace(this.#start + 1); at < this.#end - 1;) {
      const value = this.#valueAt(this.#text.afterName(at))
      yield [textOf(bytes, at, stringEnd(bytes, at)), value]
      at = this.#nextAfter(value)
    }
  }

  #valueAt(start: number): Json {
    const text = this.#text
    return new Json(text, start, text.ends?.get(start) ?? text.valueEnd(start))
  }

  /** Passes the comma, or the closing bracket. */
  #nextAfter(value: Json): number {
    const at = this.#text.afterSpace(value.#end) + 1
    return at < this.#end ? this.#text.afterSpace(at) : at
  }
}

/** Of the string that is there with its quotes. Most have no escapes, and need no parser. */
function textOf(bytes: Buffer, start: number, end: number): string {
  const inner = bytes.toString('utf8', start + 1, end - 1)
  return inner.includes('\\') ? JSON.parse(`"${inner}"`) : inner
}

function withoutSpace(json: Buffer): Buffer {
  const output = Buffer.allocUnsafe(json.length)
  let [size, isInString] = [0, false]
  for (let at = 0; at < json.length; at++) {
    const byte = json[at] as number
    if (byte <= 0x20 && !isInString) continue
    output[size++] = byte
    if (byte === quote) isInString = !isInString
    else if (byte === backslash) output[size++] = json[++at] as number
  }
  return size === json.length ? json : output.subarray(0, size)
}

/** Cuts a stream of JSON objects that follow each other, by their braces alone. */
export class ObjectStream {
  #parts: Buffer[] = []
  #pendingBytes = 0
  #depth = 0
  #isInString = false
  #isEscaped = false
  /** Something other than an object has come. Nothing behind it is returned. */
  isBroken = false

  /** Of the object that has begun. */
  get pendingBytes(): number {
    return this.#pendingBytes
  }

  /** Returns the objects that end in this chunk. They are not checked. */
  push(chunk: Buffer): Buffer[] {
    const objects: Buffer[] = []
    let start = 0
    for (let at = 0; at < chunk.length && !this.isBroken; at++) {
      const byte = chunk[at]
      if (this.#depth === 0) {
        start = at
        if (byte === openObject) this.#depth = 1
        else this.isBroken = !isSpace(byte)
      } else if (this.#isEscaped) this.#isEscaped = false
      else if (byte === quote) this.#isInString = !this.#isInString
      else if (this.#isInString) this.#isEscaped = byte === backslash
      else if (byte === openObject) this.#depth++
      else if (byte === closeObject && --this.#depth === 0) {
        objects.push(Buffer.concat([...this.#parts, chunk.subarray(start, at + 1)]))
        this.#parts = []
        this.#pendingBytes = 0
      }
    }
    if (this.#depth > 0) {
      this.#parts.push(chunk.subarray(start))
      this.#pendingBytes += chunk.length - start
      // A part takes more memory than the single byte that it may have.
      if (this.#parts.length > partsMax) this.#parts = [Buffer.concat(this.#parts)]
    }
    return objects
  }
}
