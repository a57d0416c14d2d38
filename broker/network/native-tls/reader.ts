// Reads a TLS connection: the handshake, then plaintext into a target's buffers. Owns the bytes
// that are received but not decrypted. The socket is read only when there are none, so its end
// never overtakes them.

import { TlsState } from '@samsa/proto/record/native'
import { receiveBytesMin } from '../limits.ts'
import { type ReadTarget, readInto } from '../socket-reader.ts'
import type { Reader } from '../transport.ts'
import type { TlsSession } from './session.ts'

const nothing = Buffer.alloc(0)

export class TlsReader implements Reader {
  /** Set after the handshake, before `resume()`. */
  target: ReadTarget | null = null
  readonly #session: TlsSession
  readonly #onSecure: () => void
  #input: Buffer = nothing
  #isPaused = false
  #isDecrypting = false
  #awaitsNextIteration = false

  /** Starts the handshake, and pauses after it. */
  constructor(session: TlsSession, onSecure: () => void) {
    this.#session = session
    this.#onSecure = onSecure
    readInto(
      session.socket,
      () => this.#nextBuffer(),
      (count, buffer) => this.#received(buffer.subarray(0, count)),
    )
    session.socket.resume()
  }

  pause(): void {
    this.#isPaused = true
    this.#session.socket.pause()
  }

  resume(): void {
    this.#isPaused = false
    this.#goOn()
  }

  #goOn(): void {
    if (this.#isDecrypting) return
    if (this.#decryptAll()) this.#session.socket.resume()
    else this.#session.socket.pause()
  }

  get #mayDecrypt(): boolean {
    return !this.#isPaused && !this.#awaitsNextIteration && !this.#session.isClosed
  }

  /**
   * About as much as the target takes, so that little is kept if it pauses. Records add up to 29
   * bytes each with the usual ciphers.
   */
  #nextBuffer(): Buffer {
    const wanted = (this.#mayDecrypt ? this.target?.space().length : null) ?? receiveBytesMin
    return this.#session.shared.input.subarray(0, wanted + (wanted >> 9) + 64)
  }

  #received(bytes: Buffer): boolean {
    this.#input = this.#input.length === 0 ? bytes : Buffer.concat([this.#input, bytes])
    const wantsMore = this.#decryptAll()
    // The next read of any connection overwrites the shared buffer.
    if (this.#input.length > 0) this.#input = Buffer.from(this.#input)
    return wantsMore
  }

  /** Returns whether the socket is to be read. */
  #decryptAll(): boolean {
    this.#isDecrypting = true
    let hasMore = true
    while (hasMore && this.#mayDecrypt) hasMore = this.#decryptSome()
    this.#isDecrypting = false
    return this.#mayDecrypt
  }

  /** Returns whether there may be more, in the input or in OpenSSL. */
  #decryptSome(): boolean {
    const { target } = this
    const space = target?.space() ?? nothing
    const { taken, count, state } = this.#session.decrypt(this.#input, space)
    this.#input = taken === this.#input.length ? nothing : this.#input.subarray(taken)
    if (count > 0 && target?.filled(count) === false) this.#isPaused = true
    if (state instanceof Error || state === TlsState.ended) {
      this.#session.close()
      this.#session.socket.destroy(state instanceof Error ? state : undefined)
      return false
    }
    if (target === null && state === TlsState.open) {
      this.#isPaused = true
      this.#onSecure()
      return true
    }
    if (count > 0 && count === space.length) return true
    // One call takes a limited number of records.
    if (this.#input.length > 0) this.#continueNextIteration()
    return false
  }

  #continueNextIteration(): void {
    this.#awaitsNextIteration = true
    setImmediate(() => {
      this.#awaitsNextIteration = false
      this.#goOn()
    })
  }
}
