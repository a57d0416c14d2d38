// Sends on a TLS connection. Owns the plaintext that waits. It is encrypted piece by piece as the
// socket takes it, so a large response neither holds up the event loop nor is in memory twice.

import { bytesPerIterationMax, tlsPieceBytes } from '../limits.ts'
import type { TlsSession } from './session.ts'

interface Message {
  readonly buffers: readonly Buffer[]
  readonly onSent: (() => void) | undefined
  /** The first byte that is not encrypted yet. */
  index: number
  start: number
}

export class TlsSender {
  readonly #session: TlsSession
  readonly #queue: Message[] = []
  #queuedBytes = 0
  /** Set while the queue is worked on, or waits for the socket or the next iteration. */
  #isBusy = false

  constructor(session: TlsSession) {
    this.#session = session
  }

  get unsentBytes(): number {
    return this.#queuedBytes + this.#session.socket.writableLength
  }

  /** `onSent` is called when the kernel has the bytes or the connection has failed. */
  send(buffers: readonly Buffer[], onSent?: () => void): void {
    for (const { length } of buffers) this.#queuedBytes += length
    this.#queue.push({ buffers, onSent, index: 0, start: 0 })
    if (!this.#isBusy) this.#sendQueued()
  }

  #sendQueued(): void {
    this.#isBusy = true
    let piecesLeft = bytesPerIterationMax / tlsPieceBytes
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      if (next.index === next.buffers.length) this.#queue.shift()?.onSent?.()
      else if (this.#session.isClosed) this.#takePiece(next)
      else if (piecesLeft-- === 0) return void setImmediate(this.#goOn)
      else if (!this.#session.send(this.#takePiece(next), this.#goOn)) return
    }
    this.#isBusy = false
  }

  readonly #goOn = (): void => {
    this.#sendQueued()
    if (!this.#isBusy && !this.#session.isClosed) this.#session.socket.emit('drain')
  }

  #takePiece(message: Message): Buffer[] {
    const taken: Buffer[] = []
    let room = tlsPieceBytes
    while (room > 0 && message.index < message.buffers.length) {
      const buffer = message.buffers[message.index] as Buffer
      const { start } = message
      const end = Math.min(buffer.length, start + room)
      taken.push(end - start === buffer.length ? buffer : buffer.subarray(start, end))
      room -= end - start
      message.start = end === buffer.length ? 0 : end
      if (end === buffer.length) message.index++
    }
    this.#queuedBytes -= tlsPieceBytes - room
    return taken
  }
}
