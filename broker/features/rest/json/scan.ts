// Checks JSON (RFC 8259) and cuts it into its values, without parsing it. So a value is stored with
// the digits that it came with, where JSON.parse would round large integers, and no text makes
// millions of objects. Pure.

import { isUtf8 } from 'node:buffer'
import { jsonDepthMax } from '../limits.ts'

const code = (char: string) => char.charCodeAt(0)
const [quote, backslash, comma, colon] = [code('"'), code('\\'), code(','), code(':')]
const [openObject, closeObject, openArray, closeArray] = [0x7b, 0x7d, 0x5b, 0x5d]
const [minus, plus, dot, zero] = [code('-'), code('+'), code('.'), code('0')]
const escapes = new Set(Array.from('"\\/bfnrt', code))
const words = new Map(['true', 'false', 'null'].map((word) => [code(word), word]))
const invalid = -1
const partsMax = 1_000

const isSpace = (byte?: number) => byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09
const isDigit = (byte = 0) => byte >= zero && byte <= zero + 9

function skipSpace(bytes: Buffer, from: number): number {
  let at = from
  while (isSpace(bytes[at])) at++
  return at
}

/** The one value that the bytes hold, without the space around it; null if they are not JSON. */
export function jsonIn(bytes: Buffer): Buffer | null {
  const start = skipSpace(bytes, 0)
  const end = valueEnd(bytes, start)
  const isJson = end !== invalid && skipSpace(bytes, end) === bytes.length && isUtf8(bytes)
  return isJson ? bytes.subarray(start, end) : null
}

function valueEnd(bytes: Buffer, from: number): number {
  const closers: number[] = []
  for (let at = from; at !== invalid;) {
    const byte = bytes[at]
    if (byte === openObject || byte === openArray) {
      const closer = byte === openObject ? closeObject : closeArray
      if (closers.length === jsonDepthMax) return invalid
      at = skipSpace(bytes, at + 1)
      if (bytes[at] !== closer) {
        closers.push(closer)
        if (closer === closeObject) at = afterName(bytes, at)
        continue
      }
      at++
    } else at = scalarEnd(bytes, at)
    for (;;) {
      if (at === invalid || closers.length === 0) return at
      at = skipSpace(bytes, at)
      if (bytes[at] !== closers.at(-1)) break
      closers.pop()
      at++
    }
    if (bytes[at] !== comma) return invalid
    at = skipSpace(bytes, at + 1)
    if (closers.at(-1) === closeObject) at = afterName(bytes, at)
  }
  return invalid
}

/** Where the value of the member begins. */
function afterName(bytes: Buffer, from: number): number {
  const end = bytes[from] === quote ? stringEnd(bytes, from) : invalid
  const at = end === invalid ? invalid : skipSpace(bytes, end)
  return bytes[at] === colon ? skipSpace(bytes, at + 1) : invalid
}

export function scalarEnd(bytes: Buffer, at: number): number {
  if (bytes[at] === quote) return stringEnd(bytes, at)
  const word = words.get(bytes[at] ?? 0)
  if (word === undefined) return numberEnd(bytes, at)
  for (let index = 1; index < word.length; index++) {
    if (bytes[at + index] !== word.charCodeAt(index)) return invalid
  }
  return at + word.length
}

function stringEnd(bytes: Buffer, from: number): number {
  for (let at = from + 1; at < bytes.length; at++) {
    const byte = bytes[at] ?? 0
    if (byte === quote) return at + 1
    if (byte < 0x20) return invalid
    if (byte !== backslash || escapes.has(bytes[++at] ?? 0)) continue
    if (!/^u[\da-fA-F]{4}$/.test(bytes.toString('latin1', at, at + 5))) return invalid
  }
  return invalid
}

function numberEnd(bytes: Buffer, from: number): number {
  let at = bytes[from] === minus ? from + 1 : from
  at = bytes[at] === zero ? at + 1 : digitsEnd(bytes, at)
  if (bytes[at] === dot) at = digitsEnd(bytes, at + 1)
  if (bytes[at] !== 0x65 && bytes[at] !== 0x45) return at
  return digitsEnd(bytes, bytes[at + 1] === plus || bytes[at + 1] === minus ? at + 2 : at + 1)
}

function digitsEnd(bytes: Buffer, from: number): number {
  let at = from
  while (isDigit(bytes[at])) at++
  return at === from ? invalid : at
}

/** `json` is a value that this file has returned, as for the functions below. */
export function kindOf(json: Buffer): 'object' | 'array' | 'string' | 'null' | 'other' {
  if (json[0] === openObject) return 'object'
  if (json[0] === openArray) return 'array'
  if (json[0] === quote) return 'string'
  return json[0] === 0x6e ? 'null' : 'other'
}

export function* itemsOf(array: Buffer): Generator<Buffer, void> {
  for (let at = skipSpace(array, 1); at < array.length - 1;) {
    const end = valueEnd(array, at)
    yield array.subarray(at, end)
    at = skipSpace(array, skipSpace(array, end) + 1)
  }
}

export function* membersOf(object: Buffer): Generator<[name: string, value: Buffer], void> {
  for (let at = skipSpace(object, 1); at < object.length - 1;) {
    const start = afterName(object, at)
    const end = valueEnd(object, start)
    yield [textOf(object, at, stringEnd(object, at)), object.subarray(start, end)]
    at = skipSpace(object, skipSpace(object, end) + 1)
  }
}

/** Of the string that is there with its quotes. Most have no escapes, and need no parser. */
export function textOf(json: Buffer, start = 0, end = json.length): string {
  const inner = json.toString('utf8', start + 1, end - 1)
  return inner.includes('\\') ? JSON.parse(`"${inner}"`) : inner
}

/** Without space between its tokens, and so on one line. */
export function compact(json: Buffer): Buffer {
  let output: Buffer | null = null
  let [size, isInString] = [0, false]
  for (let at = 0; at < json.length; at++) {
    const byte = json[at] ?? 0
    if (!isInString && isSpace(byte)) {
      output ??= Buffer.from(json)
      continue
    }
    if (output !== null) output[size] = byte
    size++
    if (byte === quote) isInString = !isInString
    else if (byte === backslash) {
      at++
      if (output !== null) output[size] = json[at] ?? 0
      size++
    }
  }
  return output?.subarray(0, size) ?? json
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
