// The outgoing messages of a replication stream. The fixed cost of a message, on both ends, exceeds
// that of 100 KiB of content. So waiting pieces (encoded events) are joined into one message, up to
// `joinedBytesMax`, and only one message is written at a time.

import type { Timers } from '../runtime/clock.ts'
import { atIterationEnd } from '../runtime/iteration-end.ts'

/** A larger piece is sent alone. */
const joinedBytesMax = 1024 * 1024

/** News that is not urgent. It is encoded late, because an urgent piece often makes it needless. */
export interface DeferredUpdate {
  /** Null if there is nothing to tell any more. */
  takePiece(): Buffer | null
}

/** Encoded `LeaderMessage`s, whose concatenation is one valid message; see data-piece.ts. */
export class JoinedPieces {
  readonly pieces: readonly Buffer[]
  readonly byteLength: number

  constructor(pieces: readonly Buffer[], byteLength: number) {
    this.pieces = pieces
    this.byteLength = byteLength
  }

  copy(target: Buffer, start: number): void {
    let at = start
    for (const piece of this.pieces) {
      target.set(piece, at)
      at += piece.length
    }
  }
}

/**
 * grpc-js copies a serialized message behind its frame header, by `byteLength` and `copy` alone. So
 * the pieces need no buffer of their own. Any test with a follower fails if that changes.
 */
export function serializeJoined(message: JoinedPieces): Buffer {
  return message as unknown as Buffer
}

/** Calls `done` once the connection has taken the message. */
type Write = (message: JoinedPieces, done: () => void) => void

export class Outbox {
  readonly #write: Write
  readonly #timers: Timers
  #pieces: Buffer[] = []
  #isUrgent = false
  /** From when a write is scheduled until it is done. */
  #isBusy = false
  readonly #later = new Set<DeferredUpdate>()
  #timer: { cancel(): void } | null = null
  #isClosed = false

  constructor(write: Write, timers: Timers) {
    this.#write = write
    this.#timers = timers
  }

  /** Sends the piece at the end of this event-loop iteration, or after the write in progress. */
  push(piece: Buffer): void {
    if (this.#isClosed) return
    this.#pieces.push(piece)
    this.#flushSoon()
  }

  /**
   * Takes the piece within half of `waitMaxMs`. It is then sent with the next urgent one, or alone
   * after the other half.
   */
  pushLater(news: DeferredUpdate, waitMaxMs: number): void {
    if (this.#isClosed) return
    this.#later.add(news)
    if (this.#timer === null) this.#startTimer(waitMaxMs / 2)
  }

  /** The timer is not cancelled by a write, which would cost a timer for each message. */
  #startTimer(delayMs: number): void {
    this.#timer = this.#timers.schedule(delayMs, () => {
      this.#timer = null
      if (this.#pieces.length > 0) this.#flushSoon()
      for (const news of this.#later) {
        const piece = news.takePiece()
        if (piece !== null) this.#pieces.push(piece)
      }
      this.#later.clear()
      if (this.#pieces.length > 0 && !this.#isUrgent) this.#startTimer(delayMs)
    })
  }

  #flushSoon(): void {
    this.#isUrgent = true
    if (this.#isBusy) return
    this.#isBusy = true
    atIterationEnd(this.#flush)
  }

  readonly #flush = (): void => {
    this.#isBusy = this.#isUrgent && !this.#isClosed
    if (!this.#isBusy) return
    let count = 0
    let bytes = 0
    for (const { length } of this.#pieces) {
      if (count > 0 && bytes + length > joinedBytesMax) break
      count++
      bytes += length
    }
    const message = new JoinedPieces(this.#pieces.splice(0, count), bytes)
    this.#isUrgent = this.#pieces.length > 0
    this.#write(message, this.#flush)
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
    this.#later.clear()
    this.#pieces = []
  }
}
