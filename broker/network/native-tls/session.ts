// OpenSSL's state of one connection. Owns it, and is the only writer of the socket, so that TLS
// records leave in the order in which they were made. An error destroys the socket.

import type { Socket } from 'node:net'
import { type NativeTls, type TlsHandle, TlsState } from '@samsa/proto/record/native'
import { tlsPieceBytes, tlsRepliesWaitingMax } from '../limits.ts'
import { writeNow } from '../send-parts.ts'

/** Encrypted bytes of all connections of a listener, valid only during one read or write. */
export class SharedBuffers {
  readonly input = Buffer.allocUnsafeSlow(tlsPieceBytes)
  /** Has room for the overhead of the smallest records that a client can ask for (RFC 6066). */
  readonly output = Buffer.allocUnsafeSlow(tlsPieceBytes * 1.25)
  readonly counts = new Uint32Array(3)
}

export interface Decrypted {
  /** Bytes of the input that are used up. */
  readonly taken: number
  /** Bytes of plaintext. They are authentic, even with an error. */
  readonly count: number
  readonly state: TlsState | Error
}

export class TlsSession {
  readonly socket: Socket
  readonly shared: SharedBuffers
  readonly #tls: NativeTls
  readonly #handle: TlsHandle
  #isClosed = false
  /** Consecutive replies of OpenSSL that have found the socket full. */
  #waitingReplies = 0

  constructor(socket: Socket, tls: NativeTls, handle: TlsHandle, shared: SharedBuffers) {
    this.socket = socket
    this.shared = shared
    this.#tls = tls
    this.#handle = handle
    socket.on('close', () => this.close())
  }

  /** If so, nothing may be decrypted or sent any more. */
  get isClosed(): boolean {
    return this.#isClosed || this.socket.destroyed
  }

  peerCertificate(): Buffer | undefined {
    return this.#tls.peerCertificate(this.#handle)
  }

  /**
   * With an empty `into`, only continues the handshake. After an error, the caller destroys the
   * socket when it has passed the plaintext on.
   */
  decrypt(input: Buffer, into: Buffer): Decrypted {
    const { output, counts } = this.shared
    let state = this.#tls.read(this.#handle, input, into, output, counts)
    const replyBytes = counts[2] as number
    if (replyBytes > 0) {
      this.#waitingReplies = this.#write(replyBytes) ? 0 : this.#waitingReplies + 1
      if (this.#waitingReplies > tlsRepliesWaitingMax) state = 'key updates are not read'
    }
    return {
      taken: counts[0] as number,
      count: counts[1] as number,
      state: typeof state === 'string' ? this.#failed(state) : state,
    }
  }

  /**
   * Encrypts and sends at most `tlsPieceBytes`. If it returns false, the socket is full, and
   * `onSent` is called when it has taken the rest or has failed.
   */
  send(pieces: readonly Buffer[], onSent: () => void): boolean {
    const result = this.#tls.write(this.#handle, pieces, this.shared.output)
    if (typeof result === 'number') return this.#write(result, onSent)
    this.socket.destroy(this.#failed(result))
    return true
  }

  /** Sends close_notify if that is still possible, and frees OpenSSL's state. Idempotent. */
  close(): void {
    this.#isClosed = true
    const count = this.#tls.close(this.#handle, this.shared.output)
    if (count > 0) this.#write(count)
  }

  #failed(reason: string): Error {
    this.#isClosed = true
    return new Error(reason)
  }

  #write(count: number, onSent?: () => void): boolean {
    if (!this.socket.writable) return true
    const bytes = this.shared.output.subarray(0, count)
    const sent = writeNow(this.socket, [bytes])
    if (sent < count) this.socket.write(Buffer.from(bytes.subarray(sent)), onSent)
    return sent === count
  }
}
