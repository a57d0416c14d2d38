// A client's TLS connection without Node's TLSSocket, which copies each record three times and
// calls JavaScript for each. OpenSSL runs the protocol here, too.

import type { Socket } from 'node:net'
import type { ReadTarget } from '../socket-reader.ts'
import type { Reader, Transport } from '../transport.ts'
import { TlsReader } from './reader.ts'
import { TlsSender } from './sender.ts'
import type { TlsSession } from './session.ts'

export class TlsTransport implements Transport {
  readonly socket: Socket
  readonly sendsFiles = false
  readonly #session: TlsSession
  readonly #reader: TlsReader
  readonly #sender: TlsSender

  /** Starts the handshake. Usable once `onSecure` is called. */
  constructor(session: TlsSession, onSecure: () => void) {
    this.socket = session.socket
    this.#session = session
    this.#reader = new TlsReader(session, onSecure)
    this.#sender = new TlsSender(session)
  }

  get unsentBytes(): number {
    return this.#sender.unsentBytes
  }

  /** In DER. It is trusted: any other fails the handshake. */
  peerCertificate(): Buffer | undefined {
    return this.#session.peerCertificate()
  }

  readInto(target: ReadTarget): Reader {
    this.#reader.target = target
    return this.#reader
  }

  send(buffers: readonly Buffer[], onSent?: () => void): void {
    this.#sender.send(buffers, onSent)
  }

  sendParts(): Promise<void> {
    return Promise.reject(new Error('ranges of files cannot be sent over TLS'))
  }

  end(onEnded: () => void): void {
    this.#sender.send([], () => {
      this.#session.close()
      this.socket.end(onEnded)
    })
  }
}
