// Runs a call on its connected socket, and closes that when the call ends or the peer is silent.
// Owns the socket and the keep-alive timer.

import type { Socket } from 'node:net'
import {
  keepaliveMs,
  keepaliveTimeoutMs,
  tolerantKeepaliveTimeoutMs,
} from '@samsa/proto/grpc/options'
import { sendBuffers } from '../../network/send-parts.ts'
import { SocketReader } from '../../network/socket-reader.ts'
import type { Timers } from '../../runtime/clock.ts'
import { CallProtocol } from './call-protocol.ts'
import type { ReceiveLimits } from './receiving.ts'

export interface CallSocketOptions<Received> {
  readonly limits: ReceiveLimits
  readonly timers: Timers
  /** This end's first frames, which are sent at once. */
  readonly opening: Buffer
  readonly responseHeaders?: Buffer
  /** While the cluster counts both ends as alive, a silent peer gets more time. */
  readonly isTolerated?: (() => boolean) | undefined
  /** Throws if the bytes are invalid. */
  decode(message: Buffer): Received
  onMessage(message: Received): void
  /** Called once, also after `close`. The socket stays open until `close` or `destroy`. */
  onEnd(error: Error | null): void
}

export class CallSocket<Received> {
  readonly #socket: Socket
  readonly #options: CallSocketOptions<Received>
  readonly #protocol: CallProtocol
  #keepalive: { cancel(): void } | null = null
  /** Whether anything has arrived since the last ping. */
  #isHeard = false

  constructor(socket: Socket, options: CallSocketOptions<Received>) {
    this.#socket = socket
    this.#options = options
    this.#protocol = new CallProtocol(options.limits, {
      send: (buffers, onSent) => this.#send(buffers, onSent),
      responseHeaders: options.responseHeaders,
      onMessage: (message) => this.#onMessage(message),
      onEnd: (error) => options.onEnd(error),
    })
    socket.on('error', (error) => this.#protocol.end(error))
    socket.on('end', () => socket.destroy())
    socket.on('close', () => {
      this.#keepalive?.cancel()
      this.#protocol.end(new Error('the connection has closed'))
    })
    this.#send([options.opening])
    this.#pingLater()
  }

  startReading(): void {
    const socket = this.#socket
    const protocol = this.#protocol
    const filled = (count: number) => {
      this.#isHeard = socket.writable
      protocol.filled(count)
      return true
    }
    new SocketReader(socket, { space: () => protocol.space(), filled }).resume()
  }

  /** Sends the concatenation of `pieces`. `onSent` may be called before this returns. */
  write(pieces: readonly Buffer[], onSent?: () => void): void {
    this.#protocol.sender.write(pieces, onSent)
  }

  /** Sends the last frame and closes; without it if a message is incomplete. Idempotent. */
  close(lastFrame: Buffer): void {
    if (!this.#socket.writable) return
    if (this.#protocol.sender.isIdle) {
      this.#send([lastFrame])
      this.#socket.end()
    } else this.#socket.destroy()
    this.#protocol.end(null)
  }

  destroy(): void {
    this.#socket.destroy()
    this.#protocol.end(null)
  }

  #send(buffers: readonly Buffer[], onSent?: () => void): void {
    if (this.#socket.writable) sendBuffers(this.#socket, buffers, onSent)
  }

  #onMessage(bytes: Buffer): void {
    let message: Received
    try {
      message = this.#options.decode(bytes)
    } catch (cause) {
      return this.#protocol.end(new Error('an invalid message', { cause }))
    }
    this.#options.onMessage(message)
  }

  /** After `close` nothing counts as heard, so this also ends a socket that the peer keeps open. */
  #pingLater(): void {
    const { timers, isTolerated } = this.#options
    let silentMs = 0
    const wait = () => {
      // If this process was the one that stood still, the response is read before the immediate.
      this.#keepalive = timers.schedule(keepaliveTimeoutMs, () => setImmediate(check))
    }
    const check = () => {
      if (this.#socket.destroyed) return
      silentMs += keepaliveTimeoutMs
      if (this.#isHeard) this.#pingLater()
      else if (silentMs < tolerantKeepaliveTimeoutMs && isTolerated?.() === true) wait()
      else this.#socket.destroy(new Error(`no answer to a ping in ${silentMs} ms`))
    }
    this.#keepalive = timers.schedule(keepaliveMs, () => {
      this.#isHeard = false
      this.#protocol.ping()
      wait()
    })
  }
}
