// Serves an API of JSON over HTTP on a listener: logs the caller in, and limits memory and time.
// Every request to the API that a web page makes is refused.

import type { IncomingHttpHeaders, IncomingMessage, Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { Admission } from '../../access/security/admissions.ts'
import {
  guest,
  type LogInOutcome,
  type PasswordLogIn,
} from '../../access/security/password/log-in.ts'
import { isLoopback } from '../../config/checks.ts'
import {
  type ApiCaller,
  type ApiResponse,
  type HttpApi,
  HttpError,
} from '../../network/http-api.ts'
import type { Peer, ProtocolServer } from '../../network/protocol-server.ts'
import { UserShares } from '../../runtime/user-shares.ts'
import {
  bodyBytesWithoutRightsMax,
  headersTimeoutMs,
  heldBytesMax,
  idleMsMax,
  keepAliveMs,
  requestTimeoutMs,
  timeoutCheckMs,
} from './limits.ts'
import type { BrokerServices } from './services.ts'

export type ApiServices = Pick<BrokerServices, 'admissions' | 'authorizer'>

export interface HttpUser {
  readonly principal: string
  /** Missing on a listener without log-ins. */
  readonly admission?: Admission
}

export interface ServedApi {
  bodyBytesMax(caller: ApiCaller): number
  readonly respond: HttpApi
  /** Throws an HttpError, before the body is read. */
  admit(request: IncomingMessage, peer: Peer): Promise<HttpUser>
  refusal(error: HttpError): ApiResponse
  contentType(accept: string): string
  /** A fixed HTML page or a redirect for a person's browser. It needs no log-in. */
  page?(request: IncomingMessage): ApiResponse | null
}

/** The memory of one request. */
interface Held {
  /** Empty before the log-in. */
  principal: string
  bytes: number
}

const htmlType = 'text/html; charset=utf-8'
const fixedHeaders = {
  'Cache-Control': 'no-store',
  'Content-Security-Policy': "default-src 'none'; frame-ancestors 'none'",
  'X-Content-Type-Options': 'nosniff',
}

export class ApiServer implements ProtocolServer {
  readonly #api: ServedApi
  readonly #services: ApiServices
  readonly #http: Server
  /** The connections that have no request under way. */
  readonly #idle = new WeakMap<Socket, Peer>()
  readonly #held = new UserShares(heldBytesMax)

  constructor(api: ServedApi, services: ApiServices) {
    this.#services = services
    this.#api = api
    // Not imported, for the reason in http/http-server.ts.
    this.#http = process.getBuiltinModule('node:http').createServer({
      headersTimeout: headersTimeoutMs,
      requestTimeout: requestTimeoutMs,
      keepAliveTimeout: keepAliveMs,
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
    const held: Held = { principal: '', bytes: 0 }
    const refusalOf = (error: unknown) => {
      if (error instanceof HttpError) return this.#api.refusal(error)
      throw error
    }
    try {
      const page = this.#api.page?.(request) ?? null
      const { status, body, location } =
        page ?? (await this.#respond(request, peer, held).catch(refusalOf))
      this.#hold(held, body)
      response.writeHead(status, {
        ...fixedHeaders,
        'Content-Type':
          page === null ? this.#api.contentType(request.headers.accept ?? '') : htmlType,
        ...(status !== 204 && { 'Content-Length': body.length }),
        ...(status === 401 && { 'WWW-Authenticate': 'Basic realm="samsa"' }),
        ...(location && { Location: location }),
      })
      response.end(body)
      request.resume()
      await closed
      this.#idle.set(socket, peer)
    } finally {
      this.#held.give(held.principal, held.bytes)
    }
  }

  async #respond(request: IncomingMessage, peer: Peer, held: Held) {
    const { method = '', url = '', headers } = request
    // Browsers add a password that they remember to the requests of any page.
    if (headers.origin !== undefined || (headers['sec-fetch-site'] ?? 'none') !== 'none') {
      throw new HttpError(403, 'requests of web pages are refused')
    }
    const { principal, admission } = await this.#api.admit(request, peer)
    const caller = { principal, host: peer.host, listener: peer.listener }
    held.principal = principal
    const body = await this.#read(request, caller, held)
    // An upload can take a minute.
    if (admission && !this.#services.admissions.holds(admission)) throw loginFailed()
    const isRead = method === 'GET' || method === 'HEAD'
    const response = await this.#api.respond(caller, {
      method: isRead ? 'GET' : method,
      url,
      body,
      userAgent: headers['user-agent'],
    })
    if (isRead) this.#checkRoom(held)
    return response
  }

  async #read(request: IncomingMessage, caller: ApiCaller, held: Held): Promise<Buffer> {
    const bytesMax = this.#api.bodyBytesMax(caller)
    const checkSize = (bytes: number) => {
      const mayKeep =
        bytes <= bodyBytesWithoutRightsMax ||
        this.#services.authorizer()?.allowsSomething(caller) !== false
      if (!mayKeep) throw new HttpError(403, `${caller.principal} has no rights: it needs an ACL`)
      if (bytes > bytesMax) throw new HttpError(413, `the body has more than ${bytesMax} bytes`)
      this.#checkRoom(held)
    }
    checkSize(Number(request.headers['content-length'] ?? 0))
    const chunks: Buffer[] = []
    for await (const chunk of request.iterator({ destroyOnReturn: false })) {
      checkSize(held.bytes + chunk.length)
      this.#hold(held, chunk)
      chunks.push(chunk)
    }
    return Buffer.concat(chunks)
  }

  #hold(held: Held, { length }: Buffer): void {
    held.bytes += length
    this.#held.take(held.principal, length)
  }

  #checkRoom({ principal }: Held): void {
    if (this.#held.admits(principal, 1)) return
    throw new HttpError(503, 'too many requests are under way: try again')
  }
}

/** Logs in by Basic authentication, or else by the certificate. */
export async function basicLogIn(logIn: PasswordLogIn, headers: IncomingHttpHeaders, peer: Peer) {
  const [, encoded = ''] = /^basic +(\S+)$/i.exec(headers.authorization ?? '') ?? []
  const [, user, password = ''] =
    /^([^:]+):(.*)$/s.exec(Buffer.from(encoded, 'base64').toString()) ?? []
  if (user === undefined) {
    if (logIn.takesCertificate(peer)) return userOf(await logIn.byCertificate(peer))
    throw new HttpError(401, 'log in by Basic authentication')
  }
  // A page can make its own name resolve to this machine, and knows this password.
  if (user === guest && password.startsWith(guest) && !isLoopback(hostNameOf(headers))) {
    throw new HttpError(401, 'guest can only log in at localhost')
  }
  return userOf(await logIn.byPassword(peer, { mechanism: 'Basic', user, password }))
}

export function userOf(outcome: LogInOutcome): HttpUser {
  if (outcome.type === 'accepted') return outcome
  if (outcome.type === 'busy') throw new HttpError(503, 'too many log-ins are waiting: try again')
  throw loginFailed()
}

const loginFailed = () => new HttpError(401, 'Login failed')

export function hostNameOf({ host = 'localhost' }: IncomingHttpHeaders): string {
  return host.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')
}
