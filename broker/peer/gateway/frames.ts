// Puts the envelopes of one iteration of the event loop into a frame, and takes them out again.
// Owns what waits for a stream, and limits it.

import type { EnvelopeInit, Frame, FrameInit } from '@samsa/proto/grpc/gen/gateway'
import { atIterationEnd } from '../../runtime/iteration-end.ts'
import type { YoungMemory } from '../../runtime/young-memory.ts'
import { type Carrier, Connection, type ConnectionOptions, type Envelope } from './connection.ts'
import { frameBytes, roomBytes, waitingBytesMax } from './limits.ts'

/** A call of Carry, from either end. */
export interface Stream {
  /** `onSent` may be called before this returns. */
  write(frame: FrameInit, onSent?: () => void): void
  /** Idempotent. */
  cancel(): void
}

export interface StreamEvents {
  onFrame(frame: Frame): void
  /** May be repeated, and may follow `cancel`. */
  onEnd(reason: string): void
}

/** About what an envelope takes in memory without its contents. */
const envelopeBytes = 100

export class FrameCarrier implements Carrier {
  readonly connection: Connection
  readonly #memory: YoungMemory
  readonly #onClose: () => void
  readonly #frames: { readonly envelopes: EnvelopeInit[]; bytes: number }[] = []
  #stream: Stream | null = null
  #unsentBytes = 0

  constructor(options: ConnectionOptions, memory: YoungMemory, onClose: () => void) {
    this.connection = new Connection(options, this)
    this.#memory = memory
    this.#onClose = onClose
  }

  get hasRoom(): boolean {
    return this.#unsentBytes < roomBytes
  }

  get isStarted(): boolean {
    return this.#stream !== null
  }

  start(stream: Stream): void {
    this.#stream = stream
    this.#flush()
  }

  post({ service, callId, errorCode, payload }: Envelope): void {
    const attachments = [...(payload.bytes ?? [])]
    const json = JSON.stringify(attachments.length === 0 ? payload : { ...payload, bytes: [] })
    const bytes = sizeOf(json, attachments)
    let frame = this.#frames.at(-1)
    if (frame === undefined || frame.bytes >= frameBytes) {
      frame = { envelopes: [], bytes: 0 }
      this.#frames.push(frame)
      atIterationEnd(this.#flush)
    }
    frame.envelopes.push({ service, callId, errorCode, json, attachments })
    frame.bytes += bytes
    this.#unsentBytes += bytes
  }

  readonly #flush = (): void => {
    if (this.#unsentBytes > waitingBytesMax) return this.connection.lose()
    const stream = this.#stream
    if (stream === null) return
    for (const { envelopes, bytes } of this.#frames.splice(0)) {
      stream.write({ envelopes }, () => this.#onSent(bytes))
      this.#memory.shortLived(bytes)
    }
  }

  #onSent(bytes: number): void {
    const hadRoom = this.hasRoom
    this.#unsentBytes -= bytes
    if (hadRoom || !this.hasRoom) return
    setImmediate(() => {
      if (!this.connection.isLost) this.connection.onRoom()
    })
  }

  receive({ envelopes }: Frame): void {
    for (const { service, callId, errorCode, json, attachments } of envelopes) {
      const payload = objectIn(json)
      if (payload === null) return this.connection.lose()
      if (attachments.length > 0) payload.bytes = attachments
      const bytes = sizeOf(json, attachments)
      this.connection.receive({ service, callId, errorCode, payload }, bytes)
      this.#memory.shortLived(bytes)
    }
  }

  /** The last messages of a node that stops still leave, if the socket takes them. */
  close(): void {
    this.#flush()
    this.#frames.length = 0
    this.#onClose()
  }
}

function sizeOf(json: string, attachments: readonly Buffer[]): number {
  return attachments.reduce((sum, { length }) => sum + length, envelopeBytes + json.length)
}

function objectIn(json: string): { bytes?: readonly Buffer[] } | null {
  try {
    const value: unknown = JSON.parse(json)
    return typeof value === 'object' ? value : null
  } catch {
    return null
  }
}
