// A connection on which the server also sends unasked. Owns the stream: one write per iteration of
// the event loop, flow control in both directions, and heartbeats. Knows nothing of frames.

import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { Timers } from '../runtime/clock.ts'
import { atIterationEnd } from '../runtime/iteration-end.ts'
import {
  closeTimeoutMs,
  handshakeTimeoutMs,
  joinedAverageBytesMax,
  pushedBytesMax,
  pushReadBytesMax,
  responseOverheadBytes,
  unsentBytesMax,
} from './limits.ts'
import { sendBuffers } from './send-parts.ts'
import type { Unread, UnreadBudget, UnreadHolder } from './unread.ts'

export interface PushHandler {
  /** The bytes are never reused, so views of them stay valid; each keeps up to 64 KiB alive. */
  onData(bytes: Buffer): void
  /** `hasRoom` may have become true. */
  onRoom(): void
  /** See `UnreadHolder`. */
  isBusy?(): boolean
  /** Called once, also while paused. `fault` is what `onData` or `onRoom` has thrown: a bug. */
  onClosed(fault: Error | null): void
}

/** A time of 0 means never. */
export interface Heartbeats {
  readonly frame: Buffer
  /** The longest time without a write. */
  readonly sendMs: number
  /** The connection is closed after this time without a byte, or up to a quarter later. */
  readonly silenceMs: number
}

type Timer = ReturnType<Timers['schedule']>

/** Silence is counted in checks, not in time, so that a stall of this node closes nobody. */
const silentChecksMax = 4

/** All streams share their listeners: closures would take 300 bytes for each device of a fleet. */
const owner = Symbol('owner')
type OwnedStream = Duplex & { readonly [owner]: PushConnection }

export interface PushServices {
  readonly timers: Timers
  readonly unread: UnreadBudget
}

export class PushConnection implements UnreadHolder {
  readonly unread: Unread
  readonly #stream: Duplex
  readonly #handler: PushHandler
  readonly #timers: Timers
  /** Null between writes: an array that has waited long would keep its later buffers alive. */
  #gathered: Buffer[] | null = null
  /** How many of them are also sent to others. */
  #sharedCount = 0
  /** Gathered, or written and not yet taken by the operating system. */
  #unsentBytes = 0
  /** Of answers since the congestion began. */
  #responseBytes = 0
  #readBytes = 0
  #isPaused = false
  #isEnding = false
  #hasSent = false
  #silentChecks = 0
  #closeTimer: Timer | null
  #sendTimer: Timer | null = null
  #fault: Error | null = null

  /** The client has `handshakeTimeoutMs` until `keepAlive` is called. */
  constructor(stream: Duplex, handler: PushHandler, { timers, unread }: PushServices) {
    this.unread = unread.open(this)
    this.#stream = stream
    this.#handler = handler
    this.#timers = timers
    this.#closeTimer = timers.schedule(handshakeTimeoutMs, () => this.destroy())
    Object.assign(stream, { [owner]: this })
    for (const [event, listener] of PushConnection.#listeners) stream.on(event, listener)
    if (stream.listenerCount('error') === 0) stream.on('error', () => this.destroy())
    stream.resume()
  }

  static readonly #listeners = Object.entries({
    data(this: OwnedStream, bytes: Buffer): void {
      this[owner].#read(bytes)
    },
    end(this: OwnedStream): void {
      this[owner].end()
    },
    close(this: OwnedStream): void {
      this[owner].destroy()
      this[owner].#handler.onClosed(this[owner].#fault)
    },
  })

  get socket(): Duplex {
    return this.#stream
  }

  /** Whether its client has left too much unread. Stays true once the connection ends. */
  get isCongested(): boolean {
    return this.roomBytes <= 0
  }

  /** Negative beyond its limit. */
  get roomBytes(): number {
    return this.#isEnding ? 0 : pushedBytesMax - this.#unsentBytes
  }

  /** Otherwise deliveries have to wait for `onRoom`: for its client, or for the node's memory. */
  get hasRoom(): boolean {
    return !this.isCongested && this.unread.admits()
  }

  /** Sends a response. A client that leaves many of them unread is not read either. */
  send(bytes: Buffer): void {
    if (this.isCongested) {
      this.#responseBytes += bytes.length + responseOverheadBytes
      this.#adjustReading()
    }
    this.push(bytes)
  }

  /**
   * Sends what the caller limits by `hasRoom`, in order with answers. It never stops the
   * reading: a client with one thread may have to finish a write before it reads again.
   */
  push(bytes: Buffer, isShared = false): void {
    if (this.#isEnding) return
    this.unread.hold(bytes.length, isShared ? bytes : undefined)
    if (isShared) this.#sharedCount++
    this.#unsentBytes += bytes.length
    if (this.#gathered !== null) return void this.#gathered.push(bytes)
    this.#gathered = [bytes]
    atIterationEnd(() => this.#flush())
  }

  /** Stops `onData`. The client's silence does not count meanwhile. */
  pause(): void {
    this.#isPaused = true
    this.#adjustReading()
  }

  resume(): void {
    this.#isPaused = false
    this.#adjustReading()
  }

  /** Call once, when the client has logged in. */
  keepAlive({ frame, sendMs, silenceMs }: Heartbeats): void {
    if (this.#isEnding) return
    this.#closeTimer?.cancel()
    this.#closeTimer = null
    if (silenceMs > 0) this.#checkSilence(silenceMs / silentChecksMax)
    if (sendMs > 0) this.#beat(frame, sendMs / 2)
  }

  /** Sends what is left and closes. Input is discarded: unread, it would reset the connection. */
  end(): void {
    if (this.#isEnding) return
    this.#flush()
    this.#stop()
    this.#closeTimer = this.#timers.schedule(closeTimeoutMs, () => this.destroy())
    this.#stream.end()
    this.#stream.resume()
  }

  destroy(): void {
    this.#stop()
    this.unread.close()
    this.#stream.destroy()
  }

  evict(): void {
    this.destroy()
  }

  onRoom(): void {
    if (!this.isCongested) this.#guarded(() => this.#handler.onRoom())
  }

  isBusy(): boolean {
    return this.#handler.isBusy?.() === true
  }

  #stop(): void {
    this.#isEnding = true
    this.#gathered = null
    this.#closeTimer?.cancel()
    this.#sendTimer?.cancel()
  }

  #read(bytes: Buffer): void {
    if (this.#isEnding) return
    this.#silentChecks = 0
    this.#readBytes += bytes.length
    this.#guarded(() => this.#handler.onData(bytes))
    if (this.#readBytes < pushReadBytesMax) return
    this.#adjustReading()
    setImmediate(() => {
      this.#readBytes = 0
      this.#adjustReading()
    })
  }

  #adjustReading(): void {
    if (this.#isEnding) return
    const hasEnough = this.#readBytes >= pushReadBytesMax || this.#responseBytes > unsentBytesMax
    if (this.#isPaused || hasEnough) this.#stream.pause()
    else this.#stream.resume()
  }

  #flush(): void {
    if (this.#gathered === null) return
    const stream = this.#stream
    const isSocket = stream instanceof Socket
    const buffers = isSocket ? joinedIfTiny(this.#gathered) : this.#gathered
    const bytes = bytesOf(buffers)
    const sharedCount = this.#sharedCount
    const onSent = (error?: Error | null) =>
      error ? this.destroy() : this.#onSent(bytes, sharedCount)
    this.#sharedCount = 0
    this.#gathered = null
    this.#hasSent = true
    // This calls back at once. With `onRoom` due, a fast client could keep the event loop here.
    if (isSocket && !this.isCongested) return sendBuffers(stream, buffers, onSent)
    stream.cork()
    for (const [index, buffer] of buffers.entries()) {
      stream.write(buffer, index === buffers.length - 1 ? onSent : undefined)
    }
    stream.uncork()
  }

  #onSent(bytes: number, sharedCount: number): void {
    this.unread.release(bytes, sharedCount)
    const wasCongested = this.isCongested
    this.#unsentBytes -= bytes
    if (!wasCongested || this.isCongested) return
    this.#responseBytes = 0
    this.#adjustReading()
    this.onRoom()
  }

  #checkSilence(everyMs: number): void {
    this.#closeTimer = this.#timers.schedule(everyMs, () => {
      this.#silentChecks = this.#isPaused ? 0 : this.#silentChecks + 1
      if (this.#silentChecks > silentChecksMax) this.destroy()
      else this.#checkSilence(everyMs)
    })
  }

  #beat(frame: Buffer, everyMs: number): void {
    this.#sendTimer = this.#timers.schedule(everyMs, () => {
      if (!this.#hasSent && this.#unsentBytes === 0) this.push(frame)
      this.#hasSent = false
      this.#beat(frame, everyMs)
    })
  }

  #guarded(call: () => void): void {
    try {
      call()
    } catch (error) {
      this.#fault = error as Error
      this.destroy()
    }
  }
}

export function joinedIfTiny(buffers: readonly Buffer[]): readonly Buffer[] {
  const shouldJoin = buffers.length > 1 && bytesOf(buffers) < buffers.length * joinedAverageBytesMax
  return shouldJoin ? [Buffer.concat(buffers)] : buffers
}

function bytesOf(buffers: readonly Buffer[]): number {
  let bytes = 0
  for (const { length } of buffers) bytes += length
  return bytes
}
