// How a connection's bytes get to and from its socket: through Node's own sockets here, plain or
// TLS, or through native-tls/.

import type { Socket } from 'node:net'
import type { ResponsePart } from '../runtime/file-range.ts'
import type { ChunkPool } from './chunk-pool.ts'
import { sendBuffers, sendParts } from './send-parts.ts'
import { descriptorOf, type ReadTarget, SocketReader } from './socket-reader.ts'

export interface Transport {
  /** Only for its addresses, its events and `destroy`. */
  readonly socket: Socket
  /** Bytes that the kernel does not have yet. The socket emits `drain` when many have gone. */
  readonly unsentBytes: number
  /** Whether ranges of files can be sent without a copy. */
  readonly sendsFiles: boolean
  /** Called once. Nothing is read before the first `resume()`. */
  readInto(target: ReadTarget): Reader
  /** As `sendBuffers`. */
  send(buffers: readonly Buffer[], onSent?: () => void): void
  /** As `sendParts`; only if `sendsFiles`. */
  sendParts(parts: readonly ResponsePart[], pool: ChunkPool): Promise<void>
  /** Ends the sending direction after all bytes. */
  end(onEnded: () => void): void
}

export interface Reader {
  pause(): void
  /** May pass bytes to the target before it returns. */
  resume(): void
}

export class SocketTransport implements Transport {
  readonly socket: Socket

  constructor(socket: Socket) {
    this.socket = socket
  }

  get unsentBytes(): number {
    return this.socket.writableLength
  }

  get sendsFiles(): boolean {
    return descriptorOf(this.socket) !== null
  }

  readInto(target: ReadTarget): Reader {
    return new SocketReader(this.socket, target)
  }

  send(buffers: readonly Buffer[], onSent?: () => void): void {
    sendBuffers(this.socket, buffers, onSent)
  }

  sendParts(parts: readonly ResponsePart[], pool: ChunkPool): Promise<void> {
    return sendParts(this.socket, parts, pool)
  }

  end(onEnded: () => void): void {
    this.socket.end(onEnded)
  }
}
