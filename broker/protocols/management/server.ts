// RabbitMQ's management API over HTTP: logs the caller in, and passes the request to
// messaging/admin. It has no pages, so every request that a web page makes is refused.

import type { IncomingHttpHeaders, IncomingMessage, Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { guest } from '../../access/security/password/log-in.ts'
import { isLoopback } from '../../config/checks.ts'
import { ApiError } from '../../messaging/admin/errors.ts'
import { definitionsBytesMax } from '../../messaging/admin/limits.ts'
import type { AdminResponse } from '../../messaging/admin/terms.ts'
import type { Peer, ProtocolServer } from '../../network/protocol-server.ts'
import { ByteBudget } from '../../runtime/byte-budget.ts'
import type { BrokerServices } from '../shared/services.ts'
import {
  headersTimeoutMs,
  heldBytesMax,
  idleMsMax,
  requestTimeoutMs,
  timeoutCheckMs,
} from './limits.ts'

type Services = Pick<BrokerServices, 'management' | 'passwordLogIn'>

const fixedHeaders = {
  'Content-Type': 'application/json',
  'Cache-Control': 'no-store',
  'Content-Security-Policy': "default-src 'none'; frame-ancestors 'none'",
  'X-Content-Type-Options': 'nosniff',
}

export class ManagementServer implements ProtocolServer {
  readonly #services: Services
  readonly #http: Server
  /** The connections that have no request under way. */
  readonly #idle = new WeakMap<Socket, Peer>()
  readonly #held = new ByteBudget(heldBytesMax)

  constructor(services: Services) {
    this.#services = services
    // Not imported, for the reason in http/http-server.ts.
    this.#http = process.getBuiltinModule('node:http').createServer({
      headersTimeout: headersTimeoutMs,
      requestTimeout: requestTimeoutMs,
      connectionsCheckingInterval: timeoutCheckMs,
    })
    this.#http.timeout = idleMsMax
    this.#http.on('request', (request, response) => {
      // It rejects if the client goes away within its request.
      this.#serve(request, response).catch(() => request.socket.destroy())
    })
    // Starts the checks of the timeouts.
    this.#http.emit('listening')
  }

  accept(socket: Socket, peer: Peer): void {
    this.#idle.set(socket, peer)
    this.#http.emit('connection', socket)
    socket.resume()
  }

  drain(): void {
    this.#http.close()
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { socket } = request
    const peer = this.#idle.get(socket)
    // Pipelined requests would pile up without a limit.
    if (peer === undefined) return void socket.destroy()
    this.#idle.delete(socket)
    const closed = new Promise((resolve) => response.once('close', resolve))
    let heldBytes = 0
    const hold = ({ length }: Buffer) => {
      heldBytes += length
      this.#held.take(length)
    }
    try {
      const { status, body, location } = await this.#answer(request, peer, hold).catch(refusalOf)
      hold(body)
      response.writeHead(status, {
        ...fixedHeaders,
        ...(status !== 204 && { 'Content-Length': body.length }),
        ...(status === 401 && { 'WWW-Authenticate': 'Basic realm="samsa"' }),
        ...(location && { Location: location }),
      })
      response.end(body)
      request.resume()
      await closed
      this.#idle.set(socket, peer)
    } finally {
      this.#held.give(heldBytes)
    }
  }

  async #answer(request: IncomingMessage, peer: Peer, hold: (bytes: Buffer) => void) {
    const { method = '', url = '', headers } = request
    if (!url.startsWith('/api/')) {
      throw new ApiError(404, "this port serves only /api/: the pages are those of 'samsa console'")
    }
    // Browsers add a password that they remember to the requests of any page.
    if (headers.origin !== undefined || (headers['sec-fetch-site'] ?? 'none') !== 'none') {
      throw new ApiError(403, 'requests of web pages are refused')
    }
    const principal = await this.#logIn(headers, peer)
    this.#checkRoom()
    const chunks: Buffer[] = []
    let sizeBytes = 0
    for await (const chunk of request.iterator({ destroyOnReturn: false })) {
      sizeBytes += chunk.length
      if (sizeBytes > definitionsBytesMax) {
        throw new ApiError(413, `the body has more than ${definitionsBytesMax} bytes`)
      }
      this.#checkRoom()
      hold(chunk)
      chunks.push(chunk)
    }
    const isRead = method === 'GET' || method === 'HEAD'
    const answer = await this.#services.management(
      { principal, host: peer.host, listener: peer.listener },
      { method: isRead ? 'GET' : method, url, body: Buffer.concat(chunks) },
    )
    if (isRead) this.#checkRoom()
    return answer
  }

  #checkRoom(): void {
    if (this.#held.isSpent) throw new ApiError(503, 'too many requests are under way: try again')
  }

  async #logIn({ authorization = '', host }: IncomingHttpHeaders, peer: Peer): Promise<string> {
    const [, encoded = ''] = /^basic +(\S+)$/i.exec(authorization) ?? []
    const [, user, password = ''] =
      /^([^:]+):(.*)$/s.exec(Buffer.from(encoded, 'base64').toString()) ?? []
    const { passwordLogIn } = this.#services
    if (user === undefined && !passwordLogIn.takesCertificate(peer)) {
      throw new ApiError(401, 'log in by Basic authentication')
    }
    // A page can make its own name resolve to this machine, and knows this password.
    const hostName = host?.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1') ?? 'localhost'
    if (user === guest && password.startsWith(guest) && !isLoopback(hostName)) {
      throw new ApiError(401, 'guest can only log in at localhost')
    }
    const outcome = await (user === undefined
      ? passwordLogIn.byCertificate(peer)
      : passwordLogIn.byPassword(peer, { mechanism: 'Basic', user, password }))
    if (outcome.type === 'accepted') return outcome.principal
    if (outcome.type === 'busy') throw new ApiError(503, 'too many log-ins are waiting: try again')
    throw new ApiError(401, 'Login failed')
  }
}

function refusalOf(error: unknown): AdminResponse {
  if (error instanceof ApiError) return error.response
  throw error
}
