// Connections to brokers, one for each address and lane (a name by which a caller gets a separate
// connection). Opened on first use, and again after a failure. Callers must not close them.

import { type Address, addressText } from '@samsa/proto/address'
import { Connection } from './connection.ts'
import { ConnectionError } from './errors.ts'
import type { ClientSecurity } from './security.ts'

export interface ConnectionsOptions {
  /** Timeout for connecting, and again for each request of the version negotiation and log-in. */
  readonly timeoutMs: number
  readonly signal: AbortSignal
  readonly security: ClientSecurity
}

interface Entry {
  readonly address: string
  readonly opening: Promise<Connection>
  readonly closing: AbortController
}

export class Connections {
  readonly #options: ConnectionsOptions
  readonly #entries = new Map<string, Entry>()

  constructor(options: ConnectionsOptions) {
    this.#options = options
  }

  async to(address: Address, lane = ''): Promise<Connection> {
    const text = addressText(address)
    const key = `${text} ${lane}`
    const known = this.#entries.get(key)
    if (known !== undefined) {
      const connection = await known.opening
      if (connection.isOpen) return connection
      if (this.#entries.get(key) === known) this.#entries.delete(key)
      return await this.to(address, lane)
    }
    const closing = new AbortController()
    const signal = AbortSignal.any([this.#options.signal, closing.signal])
    const opening = Connection.open(address, { ...this.#options, signal })
    const entry = { address: text, opening, closing }
    this.#entries.set(key, entry)
    try {
      return await opening
    } catch (error) {
      if (this.#entries.get(key) === entry) this.#entries.delete(key)
      throw error
    }
  }

  /** Closes all connections to an address; requests waiting there fail with the reason. */
  drop(address: Address, reason: Error): void {
    const text = addressText(address)
    for (const [key, entry] of this.#entries) {
      if (entry.address === text) this.#close(key, entry, reason)
    }
  }

  close(): void {
    for (const [key, entry] of this.#entries) {
      this.#close(key, entry, new ConnectionError(`the connection to ${entry.address} is closed`))
    }
  }

  #close(key: string, { opening, closing }: Entry, reason: Error): void {
    this.#entries.delete(key)
    closing.abort(reason)
    void opening.then(
      (connection) => connection.close(reason),
      () => undefined, // It never opened; the error went to the caller of to().
    )
  }
}
