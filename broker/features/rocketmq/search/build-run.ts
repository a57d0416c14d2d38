// Indexes the start of a range of a log: as a new run, or as further pieces of the run before it.

import type { RecordCursor } from '@samsa/proto/record/record-cursor'
import { recordTimestamp } from '@samsa/proto/record/records'
import type { PartitionLog } from '../../../log/partition-log.ts'
import { derivedId } from '../messages/records.ts'
import { pieceBytesMax, pieceWordsMax } from './limits.ts'
import {
  addAllWords,
  addWord,
  type Piece,
  piecesIn,
  piecesMax,
  type Range,
  runBytes,
} from './run.ts'
import { isOfLog, type RunFile, readRun, removeRun, runFileOf, writeRun } from './run-files.ts'
import { type Source, type Visitor, visitNext } from './stored-records.ts'
import { type OnWord, wordsOfRecord, wordsOfText } from './words.ts'

export interface Addition extends Range {
  /** The run that ends where the range begins. */
  readonly after: RunFile | undefined
  readonly isStopped: () => boolean
}

/** Writes nothing if the log has lost the range meanwhile. */
export async function buildRun(source: Source, addition: Addition): Promise<void> {
  const { log } = source
  const { from, to, after, isStopped } = addition
  const asBegun = runFileOf(log, addition)
  const known = after && (await readRun(log, after))
  const hasRoom = known && piecesIn(known).length < piecesMax
  const builder = new Builder(log, hasRoom ? known : Buffer.alloc(runBytes), from)
  let offset = from
  while (offset < to && !builder.isFull && !isStopped()) {
    offset = (await visitNext(source, { from: offset, to }, builder)).nextOffset
  }
  if (isStopped() || !isOfLog(log, asBegun)) return
  if (!builder.isFull) builder.endPiece(to)
  const { pieces } = builder
  const range = { from: pieces[0]?.from ?? from, to: pieces.at(-1)?.to ?? to }
  await writeRun(log, runFileOf(log, range), builder)
  if (hasRoom) await removeRun(log, after)
}

const emptyPiece = (from: number) => ({
  from,
  minMs: Number.POSITIVE_INFINITY,
  maxMs: Number.NEGATIVE_INFINITY,
  words: 0,
  sizeBytes: 0,
})

class Builder implements Visitor {
  readonly bytes: Buffer
  readonly pieces: Piece[]
  readonly #log: PartitionLog
  #piece: ReturnType<typeof emptyPiece>

  constructor(log: PartitionLog, bytes: Buffer, from: number) {
    this.#log = log
    this.bytes = bytes
    this.pieces = piecesIn(bytes)
    this.#piece = emptyPiece(from)
  }

  get isFull(): boolean {
    return this.pieces.length === piecesMax
  }

  onRecord(cursor: RecordCursor, offset: number, batch: Buffer): void {
    const { words, sizeBytes } = this.#piece
    if (words >= pieceWordsMax || sizeBytes >= pieceBytesMax) this.endPiece(offset)
    if (this.isFull) return
    const [piece, timestampMs] = [this.#piece, Number(recordTimestamp(cursor, batch))]
    piece.sizeBytes += cursor.recordEnd - cursor.recordStart
    piece.minMs = Math.min(piece.minMs, timestampMs)
    piece.maxMs = Math.max(piece.maxMs, timestampMs)
    if (wordsOfRecord(cursor, this.#add)) return
    wordsOfText(derivedId(this.#log.topicId, this.#log.partition, offset), this.#add)
  }

  /** The batch may be repaired, so every search reads the piece. */
  onDamage(): void {
    if (this.isFull || this.#piece.minMs === Number.NEGATIVE_INFINITY) return
    addAllWords(this.bytes, this.pieces.length)
    this.#piece.minMs = Number.NEGATIVE_INFINITY
    this.#piece.maxMs = Number.POSITIVE_INFINITY
  }

  endPiece(to: number): void {
    const { from, minMs, maxMs } = this.#piece
    this.pieces.push({ from, to, minMs, maxMs })
    this.#piece = emptyPiece(to)
  }

  readonly #add: OnWord = (high, low) => {
    if (addWord(this.bytes, this.pieces.length, high, low)) this.#piece.words++
  }
}
