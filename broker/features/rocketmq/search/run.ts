// The format of a run: Bloom filters of the words in up to 64 pieces of a log that follow each
// other. A word has 8 rows in one page, and a row has a bit for each piece, so one read of a page
// asks all filters. The first page lists the pieces. Pure.

import { crc32c } from '@samsa/proto/record/crc32c'
import type { Word } from './words.ts'

/** Offsets; `to` is exclusive. */
export interface Range {
  readonly from: number
  readonly to: number
}

/** With the lowest and the highest timestamp of its records. */
export interface Piece extends Range {
  readonly minMs: number
  readonly maxMs: number
}

const version = 1
export const pageBytes = 4096
const filterPages = 512
export const runBytes = (1 + filterPages) * pageBytes
const rowBytes = 8
export const piecesMax = 8 * rowBytes
/** The place of the first row has the page's checksum, and in the first page the count. */
const rows = pageBytes / rowBytes - 1
const rowsPerWord = 8
const countAt = 4
const pieceBytes = 32

export const pageOf = (high: number) => 1 + (high & (filterPages - 1))

const nextState = (state: number, high: number) => (Math.imul(state, 0x2c9277b5) + high) | 0
const rowAt = (state: number) => rowBytes * (1 + (((state >>> 16) * rows) >>> 16))

/** Returns whether the word is new to the piece. */
export function addWord(run: Buffer, piece: number, high: number, low: number): boolean {
  const first = pageOf(high) * pageBytes + (piece >> 3)
  const bit = 1 << (piece & 7)
  let known = bit
  for (let count = 0, state = low; count < rowsPerWord; count++) {
    state = nextState(state, high)
    const at = first + rowAt(state)
    known &= run[at] as number
    run[at] = (run[at] as number) | bit
  }
  return known === 0
}

/** For a piece whose words are not known. */
export function addAllWords(run: Buffer, piece: number): void {
  for (let at = pageBytes + (piece >> 3); at < runBytes; at += rowBytes) {
    run[at] = (run[at] as number) | (1 << (piece & 7))
  }
}

/** `page` is that of the word. */
export function piecesWith(page: Buffer, [high, low]: Word): number[] {
  let bits = -1n
  for (let count = 0, state = low; count < rowsPerWord; count++) {
    state = nextState(state, high)
    bits &= page.readBigUInt64LE(rowAt(state))
  }
  return Array.from({ length: piecesMax }, (_, at) => at).filter((at) => (bits >> BigInt(at)) & 1n)
}

export function piecesIn(firstPage: Buffer): Piece[] {
  return Array.from({ length: firstPage.readUInt8(countAt) }, (_, index) => {
    const field = (at: number) => firstPage.readDoubleLE(rowBytes + index * pieceBytes + 8 * at)
    return { from: field(0), to: field(1), minMs: field(2), maxMs: field(3) }
  })
}

/** Completes the bytes of a run. `owner` tells it from all other runs of all logs. */
export function seal(run: Buffer, pieces: readonly Piece[], owner: string): void {
  run.writeUInt8(pieces.length, countAt)
  for (const [index, { from, to, minMs, maxMs }] of pieces.entries()) {
    for (const [at, value] of [from, to, minMs, maxMs].entries()) {
      run.writeDoubleLE(value, rowBytes + index * pieceBytes + 8 * at)
    }
  }
  for (let number = 0; number <= filterPages; number++) {
    const page = run.subarray(number * pageBytes, (number + 1) * pageBytes)
    page.writeUInt32LE(checksumOf(page, number, owner))
  }
}

/** Whether `seal` has made these pages, for this owner and in this version. */
export function areIntact(pages: Buffer, firstNumber: number, owner: string): boolean {
  for (let at = 0; at < pages.length; at += pageBytes) {
    const page = pages.subarray(at, at + pageBytes)
    if (page.readUInt32LE() !== checksumOf(page, firstNumber + at / pageBytes, owner)) return false
  }
  return true
}

function checksumOf(page: Buffer, number: number, owner: string): number {
  const seed = crc32c(Buffer.from(`${version} ${owner} ${number}`))
  return crc32c(page, countAt, pageBytes, seed) >>> 0
}
