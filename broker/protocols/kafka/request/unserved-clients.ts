// Logs clients that were disconnected because they sent a request that is not served; their own
// logs say no more than "disconnected". Each client is logged once at info. Owns the set of logged
// clients.

import type { Logger } from '@samsa/base/logger'
import type { Connection } from '../../../network/connection.ts'
import type { UnservedRequestError } from './dispatcher.ts'

/** Further clients are logged at debug: client ids are chosen by the clients. */
const loggedClientsMax = 1_000

export class UnservedClients {
  readonly #logger: Logger
  readonly #logged = new Set<string>()

  constructor(logger: Logger) {
    this.#logger = logger
  }

  report(
    { remoteHost, client }: Connection,
    { message, clientId, hint }: UnservedRequestError,
  ): void {
    const fields = { remoteHost, clientId, client, request: message, hint }
    const text = 'a client was disconnected: it sent an unsupported request'
    const name = JSON.stringify([remoteHost, clientId])
    if (this.#logged.has(name) || this.#logged.size >= loggedClientsMax) {
      this.#logger.debug(fields, text)
      return
    }
    this.#logged.add(name)
    this.#logger.info(fields, text)
  }
}
