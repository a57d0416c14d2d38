// A gRPC call on a stream of node:http2: messages with their five bytes of prefix, and the status
// in the trailers. grpc-js is not used here because it gathers a whole request, of up to 64 MiB on
// each stream, before anything can be checked. This takes memory only once the length is accepted.

import type { IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2'
import type { Socket } from 'node:net'
import type { StatusObject } from '@grpc/grpc-js'
import type { Unread, UnreadBudget } from '../../../network/unread.ts'
import type { Timers } from '../../../runtime/clock.ts'
import { callEnded, type Wire } from '../calls/wire.ts'
import { StorageError, statusOf, tooLarge } from '../failure.ts'
import { lingerMs, smallRequestBytesMax, uploadMs } from '../limits.ts'

/** Resolves with the function that gives the memory back; rejects if the caller gets none. */
export type Reserve = (bytes: number, signal: AbortSignal) => Promise<() => void>

interface WireOptions {
  readonly timers: Timers
  readonly unread: UnreadBudget
  readonly socket: Socket
}

const prefixBytes = 5
const responseHeaders = {
  ':status': 200,
  'content-type': 'application/grpc+proto',
  'grpc-accept-encoding': 'identity',
}
/** HTTP/2's error code. */
const cancel = 8
const nothing: Buffer = Buffer.alloc(0)

export class Http2Wire implements Wire {
  /** For large requests. Set once the caller is known, and before the first read. */
  reserve: Reserve = () => Promise.reject(new Error('a request was read before the log-in'))
  readonly unread: Unread
  readonly #stream: ServerHttp2Stream
  readonly #headers: IncomingHttpHeaders
  readonly #timers: Timers
  readonly #ended = new AbortController()
  /** Received, and not part of a request yet. */
  #rest = nothing
  #hasCallerEnded = false
  #wake = () => {}
  #release = () => {}

  constructor(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    { timers, unread, socket }: WireOptions,
  ) {
    // The other calls of its connection go on.
    this.unread = unread.open({ socket, evict: () => stream.close(cancel) })
    stream.on('close', () => this.unread.close())
    this.#stream = stream
    this.#headers = headers
    this.#timers = timers
    stream.on('readable', () => this.#wake())
    stream.on('end', () => {
      this.#hasCallerEnded = true
      this.#wake()
    })
    // A reset also ends the readable side, which must not be taken for the caller's half-close.
    stream.on('aborted', () => this.#close())
    stream.on('close', () => this.#close())
  }

  get signal(): AbortSignal {
    return this.#ended.signal
  }

  header(name: string): string {
    return String(this.#headers[name] ?? '')
  }

  async read(bytesMax: number): Promise<Buffer | null> {
    this.#release()
    if (!(await this.#hasBytes())) return null
    const prefix = await this.#take(prefixBytes)
    if (prefix === null) return null
    if (prefix[0] !== 0) {
      const text = 'gRPC messages cannot be compressed here: compress the record batches instead'
      throw new StorageError('UNSUPPORTED_VERSION', text)
    }
    const length = prefix.readUInt32BE(1)
    if (length > bytesMax) throw tooLarge(length, bytesMax)
    if (length <= smallRequestBytesMax) return await this.#take(length)
    this.#release = await this.reserve(length, this.signal)
    if (this.signal.aborted) this.#release()
    const timer = this.#timers.schedule(uploadMs, () => {
      const text = `a request of ${length} bytes has not arrived within ${uploadMs} ms`
      this.end(statusOf(new StorageError('REQUEST_TIMED_OUT', text)))
    })
    return await this.#take(length).finally(() => timer.cancel())
  }

  /** Waits for a byte; false if none will come. */
  async #hasBytes(): Promise<boolean> {
    while (!this.signal.aborted) {
      if (this.#rest.length === 0) this.#rest = (this.#stream.read() as Buffer | null) ?? nothing
      if (this.#rest.length > 0) return true
      if (this.#hasCallerEnded) return false
      await new Promise<void>((resolve) => (this.#wake = resolve))
    }
    return false
  }

  /** Copies: a view would keep all that the socket has read with it. Null if the call has ended. */
  async #take(length: number): Promise<Buffer | null> {
    if (this.signal.aborted) return null
    const whole = Buffer.allocUnsafe(length)
    for (let filled = 0; filled < length;) {
      if (this.#rest.length === 0 && !(await this.#hasBytes())) {
        if (this.signal.aborted) return null
        throw new StorageError('INVALID_REQUEST', 'the call ends within a request')
      }
      const count = this.#rest.copy(whole, filled)
      filled += count
      this.#rest = count === this.#rest.length ? nothing : this.#rest.subarray(count)
    }
    return whole
  }

  write(message: Buffer, done: () => void): void {
    if (!this.#isOpen()) return
    const stream = this.#stream
    if (!stream.headersSent) stream.respond(responseHeaders, { waitForTrailers: true })
    const prefix = Buffer.allocUnsafe(prefixBytes).fill(0)
    prefix.writeUInt32BE(message.length, 1)
    stream.cork()
    stream.write(prefix)
    const { length } = message
    this.unread.hold(length)
    stream.write(message, (error) => {
      this.unread.release(length)
      if (error || this.signal.aborted) this.#close()
      else done()
    })
    stream.uncork()
  }

  end(status: StatusObject | null): void {
    if (!this.#isOpen()) return
    const stream = this.#stream
    const trailers = trailersOf(status)
    if (stream.headersSent) {
      stream.once('wantTrailers', () => stream.closed || stream.sendTrailers(trailers))
      stream.end()
    } else stream.respond({ ...responseHeaders, ...trailers }, { endStream: true })
    this.#close()
    // What the caller still sends is dropped. One that neither reads nor ends is cut off.
    this.#wake = () => {
      while (stream.read() !== null);
    }
    this.#wake()
    const timer = this.#timers.schedule(lingerMs, () => stream.close(cancel))
    stream.once('close', () => timer.cancel())
  }

  /** The events of a closed stream come a moment later. */
  #isOpen(): boolean {
    if (this.#stream.closed || this.#stream.destroyed) this.#close()
    return !this.signal.aborted
  }

  #close(): void {
    if (this.signal.aborted) return
    this.#rest = nothing
    this.#ended.abort(callEnded)
    this.#release()
    this.#wake()
  }
}

function trailersOf(status: StatusObject | null): OutgoingHttpHeaders {
  if (status === null) return { 'grpc-status': 0 }
  const detailsKey = 'grpc-status-details-bin'
  const [details] = status.metadata.get(detailsKey)
  return {
    'grpc-status': status.code,
    'grpc-message': encodeURI(status.details.toWellFormed()),
    ...(details !== undefined && { [detailsKey]: details.toString('base64') }),
  }
}
