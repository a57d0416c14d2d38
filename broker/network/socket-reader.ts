// Reads a socket, plain or TLS, into buffers chosen by the broker. The only file that relies on
// Node's internals.
//
// Node documents `onread` (reading into a caller's buffer) for outgoing plain sockets only, but all
// sockets are built for it. Without it, a node under TLS load spent an eighth of its time
// collecting garbage buffers (`npm run bench -- tls`, seen with perf). That is the fallback.

import { type Server, Socket, type SocketConstructorOpts } from 'node:net'
import type { Duplex } from 'node:stream'

export interface ReadTarget {
  /** Buffer for the next read. */
  space(): Buffer
  /** `count` bytes were written to it; return false to stop reading until `resume()`. */
  filled(count: number): boolean
}

interface ReadingSocket extends Socket {
  readonly _handle: { readonly fd?: number; useUserBuffer?(buffer: Buffer): void } | null
  [field: symbol]: unknown
}

const fields = Object.getOwnPropertySymbols(new Socket())
/** The internal properties that Node stores an `onread` option in. */
const [nextBufferField, bufferField, filledField] = ['kBufferGen', 'kBuffer', 'kBufferCb'].map(
  (name) => fields.find(({ description }) => description === name),
)

/** Null once the socket is closed, and for TLS, whose bytes must pass through Node. */
export function descriptorOf(socket: Socket): number | null {
  if (socket.destroyed || 'encrypted' in socket) return null
  const descriptor = (socket as ReadingSocket)._handle?.fd ?? -1
  return descriptor < 0 ? null : descriptor
}

interface WritingHandle {
  readonly bytesWritten: number
  readonly writeQueueSize: number
  /** That of TCP, below that of TLS. */
  readonly _parent?: WritingHandle
}

/**
 * Grows as the system takes the bytes of a socket, or of the `socket` below a stream. Node itself
 * tells only when it has taken a whole write.
 */
export function sentBytesOf(stream: Duplex): number {
  const { socket = stream } = stream as { socket?: Duplex }
  const { _handle: own } = socket as { _handle?: WritingHandle | null }
  const handle = own?._parent ?? own
  return handle ? handle.bytesWritten - (handle.writeQueueSize || 0) : 0
}

/** Null once the server is closed. */
export function listeningDescriptorOf(server: Server): number | null {
  const descriptor = (server as unknown as ReadingSocket)._handle?.fd ?? -1
  return descriptor < 0 ? null : descriptor
}

/** Wraps an accepted connection as a server with `pauseOnConnect` does: nothing is read yet. */
export function pausedSocket(descriptor: number): Socket {
  return new Socket({ fd: descriptor, pauseOnCreate: true } as SocketConstructorOpts)
}

/**
 * A paused TLS socket still delivers up to 64 KiB that it had decrypted, in pieces of this size.
 */
const keptPieceBytes = 4096

/** Passes received bytes to a target; call `resume()` to start. */
export class SocketReader {
  readonly #socket: Socket
  readonly #target: ReadTarget
  #paused = false
  /** Whether the next read goes into the target's buffer; otherwise the socket buffers it. */
  #isDirect = false

  constructor(accepted: Socket, target: ReadTarget) {
    this.#socket = accepted
    this.#target = target
    const socket = accepted as ReadingSocket
    if (!nextBufferField || !bufferField || !filledField || !socket._handle?.useUserBuffer) {
      // With this listener the stream does not flow, and reads ahead only to its high-water mark.
      socket.on('readable', () => this.#deliverKept())
      return
    }
    const first = this.#nextBuffer()
    socket[nextBufferField] = () => this.#nextBuffer()
    socket[filledField] = (count: number, buffer: Buffer) => this.#filled(count, buffer)
    socket[bufferField] = first
    socket._handle.useUserBuffer(first)
  }

  pause(): void {
    this.#paused = true
    this.#socket.pause()
  }

  resume(): void {
    this.#paused = false
    this.#deliverKept()
  }

  #nextBuffer(): Buffer {
    this.#isDirect = !this.#paused && this.#socket.readableLength === 0
    return this.#isDirect ? this.#target.space() : Buffer.allocUnsafe(keptPieceBytes)
  }

  #filled(count: number, buffer: Buffer): boolean {
    if (this.#isDirect) {
      if (!this.#target.filled(count)) this.#paused = true
    } else {
      // A flowing stream without a data listener would drop the bytes.
      this.#socket.pause()
      this.#socket.push(buffer.subarray(0, count))
      if (!this.#paused) this.#deliverKept()
    }
    return !this.#paused
  }

  #deliverKept(): void {
    const socket = this.#socket
    while (!this.#paused && socket.readableLength > 0) {
      const space = this.#target.space()
      // Asking for more than the high-water mark would raise it.
      const bytes = Math.min(space.length, socket.readableLength, socket.readableHighWaterMark)
      const kept = socket.read(bytes) as Buffer
      kept.copy(space)
      if (!this.#target.filled(kept.length)) this.#paused = true
    }
    if (this.#paused) socket.pause()
    else socket.resume()
  }
}
