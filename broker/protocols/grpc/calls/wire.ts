// One gRPC call as undecoded messages, whichever server has accepted it, and the form of that for
// grpc-js.

import type { ServerDuplexStream, StatusObject } from '@grpc/grpc-js'
import type { Unread } from '../../../network/unread.ts'

export interface Wire {
  /** Aborts when the call has ended, by either side. */
  readonly signal: AbortSignal
  /** Only on client listeners: grpc-js cannot take back what a caller has not read. */
  readonly unread?: Unread
  /** A value of the call's metadata; empty if it is missing. */
  header(name: string): string
  /**
   * The next request; null after the last one, and once the call has ended. One at a time. Rejects
   * with a StorageError if the request is refused unread.
   */
  read(bytesMax: number): Promise<Buffer | null>
  /** `done` is called when the transport has taken the message, and never if the call has ended. */
  write(message: Buffer, done: () => void): void
  /** Null stands for success. Only the first call counts. */
  end(status: StatusObject | null): void
}

export type RawCall = ServerDuplexStream<Buffer, Buffer>

const asItIs = (bytes: Buffer) => bytes

/** On the wire, every method is a stream in both directions. */
export function rawMethod(path: string) {
  return {
    path,
    requestStream: true,
    responseStream: true,
    requestSerialize: asItIs,
    requestDeserialize: asItIs,
    responseSerialize: asItIs,
    responseDeserialize: asItIs,
  }
}

/** grpc-js limits the size of all requests alike, and has read a request when it shows it. */
export class GrpcJsWire implements Wire {
  readonly #call: RawCall
  readonly #ended = new AbortController()
  /** Ends with null once the caller has closed its side. */
  readonly #arrived: (Buffer | null)[] = []
  #reader: ((message: Buffer | null) => void) | null = null

  constructor(call: RawCall) {
    this.#call = call
    call.on('data', (message: Buffer) => this.#receive(message))
    call.on('end', () => this.#receive(null))
    call.on('cancelled', () => this.#close())
    call.on('error', () => this.#close())
  }

  get signal(): AbortSignal {
    return this.#ended.signal
  }

  header(name: string): string {
    return String(this.#call.metadata.get(name)[0] ?? '')
  }

  async read(): Promise<Buffer | null> {
    if (this.signal.aborted) return null
    const next = this.#arrived.shift()
    if (next !== undefined) return next
    this.#call.resume()
    return await new Promise((resolve) => (this.#reader = resolve))
  }

  #receive(message: Buffer | null): void {
    const reader = this.#reader
    this.#reader = null
    if (reader !== null) return reader(message)
    this.#arrived.push(message)
    this.#call.pause()
  }

  write(message: Buffer, done: () => void): void {
    if (!this.signal.aborted) this.#call.write(message, () => this.signal.aborted || done())
  }

  end(status: StatusObject | null): void {
    if (this.signal.aborted) return
    if (status === null) this.#call.end()
    else this.#call.emit('error', status)
    this.#close()
  }

  #close(): void {
    this.#ended.abort(callEnded)
    this.#reader?.(null)
    this.#reader = null
  }
}

/** The reason of every abort: without one, each would create an error with its stack. */
export const callEnded = new Error('the call has ended')
