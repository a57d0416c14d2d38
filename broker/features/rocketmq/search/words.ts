// The words by which a record can be found, as hashes: those of its key, its keys, its id and its
// tag. Spaces separate them. The hashes are stored: a change needs a new version in run.ts. Pure.

import { isUtf8 } from 'node:buffer'
import type { RecordCursor } from '@samsa/proto/record/record-cursor'
import { varintSize, writeVarint } from '@samsa/proto/record/varint'
import { propertyNameOf } from '../messages/records.ts'

/** The two halves of a word's hash. */
export type Word = readonly [high: number, low: number]
export type OnWord = (high: number, low: number) => void

const space = 0x20
const [highSeed, lowSeed] = [0x811c9dc5 | 0, 0x2545f491]

/** Returns whether the record has an id of its own. If not, its derived id is a word, too. */
export function wordsOfRecord(cursor: RecordCursor, onWord: OnWord): boolean {
  wordsIn(cursor.payload, cursor.keyStart, cursor.keyStart + cursor.keySize, onWord)
  if (cursor.headerCount === 0) return false
  let hasId = false
  for (const { key, value } of cursor.headers()) {
    const name = propertyNameOf(key)
    if (!value?.length || (name !== 'KEYS' && name !== 'UNIQ_KEY' && name !== 'TAGS')) continue
    hasId ||= name === 'UNIQ_KEY' && isUtf8(value)
    wordsIn(value, 0, value.length, onWord)
  }
  return hasId
}

export function wordsOfText(text: string, onWord: OnWord): void {
  const bytes = Buffer.from(text)
  wordsIn(bytes, 0, bytes.length, onWord)
}

/** A word that every record with this key, id or tag has. Null if the text has none. */
export function soughtWord(text: string): Word | null {
  const longest = text.split(' ').reduce((a, b) => (b.length > a.length ? b : a))
  let word: Word | null = null
  wordsOfText(longest, (high, low) => {
    word = [high, low]
  })
  return word
}

/**
 * A quick test of whether records may have the text as a word: it is a whole field after its
 * length, or stands beside a space. A key such as order-1 is a part of many others.
 */
export function testFor(text: string): (records: Buffer) => boolean {
  const bytes = Buffer.from(text)
  const length = Buffer.alloc(varintSize(bytes.length))
  writeVarint(length, bytes.length, 0)
  const field = Buffer.concat([length, bytes])
  const amongOthers = [Buffer.from(` ${text}`), Buffer.from(`${text} `)]
  return (records) =>
    records.includes(bytes) &&
    (records.includes(field) ||
      (records.includes(space) && amongOthers.some((one) => records.includes(one))))
}

function wordsIn(bytes: Buffer, start: number, end: number, onWord: OnWord): void {
  for (let at = start; at < end; at++) {
    const from = at
    let high = highSeed
    let low = lowSeed
    for (; at < end && bytes[at] !== space; at++) {
      const byte = bytes[at] as number
      high = Math.imul(high ^ byte, 0x01000193)
      low = Math.imul((low ^ (low >>> 15)) + byte, 0x5bd1e995)
    }
    if (at > from) onWord(mixed(high), mixed(low))
  }
}

/** Lets each bit depend on all others. */
function mixed(hash: number): number {
  const once = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35)
  return twice ^ (twice >>> 16)
}
