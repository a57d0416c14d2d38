// HTTP on a listener's sockets: one request at a time on each, within limits of time and memory.
// Owns the memory of their bodies. What a request means is up to its handler.

import type { IncomingMessage, OutgoingHttpHeaders, Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { finished } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { HttpError } from '../../network/http-api.ts'
import type { Peer, ProtocolServer } from '../../network/protocol-server.ts'
import type { Unread, UnreadBudget } from '../../network/unread.ts'
import { UserShares } from '../../runtime/user-shares.ts'
import type { Caller } from './rules/caller.ts'

/** For the headers of a request; the body, too, may take `requestTimeoutMs`. */
const headersTimeoutMs = 10_000
const requestTimeoutMs = 60_000
/** How often those two are checked. */
const timeoutCheckMs = 5_000
/** Without a byte in either direction, as with a client that does not read its response. */
const idleMsMax = 120_000
/**
 * Between requests. A load balancer must close first, or it answers 502 to a request that crosses
 * the close. That of Google Cloud keeps a connection longest: 600 s, which cannot be changed.
 */
const keepAliveMs = 620_000

/** Bodies of requests, shared among users. Further requests get a 503. */
const heldBytesMax = 64 * 1024 * 1024
/** As much as its headers may take. Such a request still learns which right it lacks. */
const bodyBytesWithoutRightsMax = 16 * 1024

/** Must end the response. If it rejects, as when the client goes away, the socket is destroyed. */
export type HandleExchange = (exchange: Exchange) => Promise<void>

const fixedHeaders = {
  'Cache-Control': 'no-store',
  'Content-Security-Policy': "default-src 'none'; frame-ancestors 'none'",
  'X-Content-Type-Options': 'nosniff',
}

type Refusal = readonly [status: number, reason: string, message: string]

const notHttp: Refusal = [400, 'Bad Request', 'the request is not valid HTTP/1.1']
/** By the code of Node's error. */
const unreadable: Readonly<Record<string, Refusal>> = {
  HPE_INVALID_URL: [
    400,
    'Bad Request',
    'percent-encode all characters of the URL that are not ASCII',
  ],
  HPE_HEADER_OVERFLOW: [
    431,
    'Request Header Fields Too Large',
    'the URL and the headers are too long',
  ],
  ERR_HTTP_REQUEST_TIMEOUT: [408, 'Request Timeout', 'the request comes too slowly'],
}

export class HttpServer implements ProtocolServer {
  readonly #handle: HandleExchange
  readonly #unread: UnreadBudget
  readonly #http: Server
  /** The connections that have no request under way. */
  readonly #idle = new WeakMap<Socket, Peer>()
  readonly #held = new UserShares(heldBytesMax)

  /** `uploadMsMax` is for APIs that take a stream of requests in one body. */
  constructor(handle: HandleExchange, unread: UnreadBudget, uploadMsMax = requestTimeoutMs) {
    this.#unread = unread
    this.#handle = handle
    // Not imported, for the reason in http/http-server.ts.
    this.#http = process.getBuiltinModule('node:http').createServer({
      headersTimeout: headersTimeoutMs,
      requestTimeout: uploadMsMax,
      keepAliveTimeout: keepAliveMs,
      connectionsCheckingInterval: timeoutCheckMs,
    })
    this.#http.timeout = idleMsMax
    this.#http.on('request', (request, response) => {
      const { socket } = request
      this.#serve(request, response).catch(() => socket.destroy())
    })
    // Starts the checks of the timeouts.
    this.#http.emit('listening')
  }

  /** Gives a body of JSON to the refusals of Node's parser, which no handler sees. */
  explainUnreadable(jsonOf: (status: number, message: string) => object): void {
    const responses = new WeakMap<object, ServerResponse>()
    this.#http.prependListener('request', ({ socket }, response) => {
      responses.set(socket, response)
      response.once('close', () => responses.delete(socket))
    })
    this.#http.on('clientError', ({ code = '' }: NodeJS.ErrnoException, socket) => {
      if (socket.writable && responses.get(socket)?.headersSent !== true) {
        const [status, reason, message] = unreadable[code] ?? notHttp
        const body = JSON.stringify(jsonOf(status, message))
        const headers = `Content-Type: application/json\r\nContent-Length: ${body.length}`
        socket.write(
          `HTTP/1.1 ${status} ${reason}\r\nConnection: close\r\n${headers}\r\n\r\n${body}`,
        )
      }
      socket.destroy()
    })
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
    response.once('close', () => this.#idle.set(socket, peer))
    const unread = this.#unread.open({ socket, evict: () => socket.destroy() })
    const exchange = new Exchange(request, response, peer, { shares: this.#held, unread })
    try {
      await this.#handle(exchange)
      request.resume()
      await closed
    } finally {
      exchange.release(exchange.heldBytes)
      unread.close()
    }
  }
}

/** A request with its response, and the memory that both take. */
export class Exchange {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly peer: Peer
  readonly unread: Unread
  /** Whose share the memory is taken from. Set it after the log-in, before anything is held. */
  principal = ''
  readonly #shares: UserShares
  #heldBytes = 0

  constructor(
    request: IncomingMessage,
    response: ServerResponse,
    peer: Peer,
    memory: { readonly shares: UserShares; readonly unread: Unread },
  ) {
    this.request = request
    this.response = response
    this.peer = peer
    this.#shares = memory.shares
    this.unread = memory.unread
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  /** For more of its body. */
  checkRoom(): void {
    if (this.#shares.admits(this.principal, 1)) return
    throw new HttpError(503, 'too many requests are under way: try again')
  }

  /** For a response that the client can ask for again. */
  checkResponseRoom(bytes: number): void {
    if (this.unread.admits(bytes)) return
    throw new HttpError(503, 'the node is busy with responses that are not read: try again')
  }

  hold(bytes: number): void {
    this.#heldBytes += bytes
    this.#shares.take(this.principal, bytes)
  }

  release(bytes: number): void {
    this.hold(-bytes)
  }

  /** The whole body. Throws an HttpError, and rejects if the client goes away. */
  async read(caller: Caller, bytesMax: number): Promise<Buffer> {
    const { request } = this
    const endMs = performance.now() + requestTimeoutMs
    const checkSize = (bytes: number) => {
      if (bytes > bodyBytesWithoutRightsMax && !caller.hasRights()) {
        throw new HttpError(403, `${caller.identity.principal} has no rights: it needs an ACL`)
      }
      if (bytes > bytesMax) throw new HttpError(413, `the body has more than ${bytesMax} bytes`)
      this.checkRoom()
    }
    checkSize(Number(request.headers['content-length'] ?? 0))
    const chunks: Buffer[] = []
    for await (const chunk of this.chunks()) {
      if (performance.now() > endMs) throw new HttpError(400, 'the body comes too slowly')
      checkSize(this.#heldBytes + chunk.length)
      this.hold(chunk.length)
      chunks.push(chunk)
    }
    return Buffer.concat(chunks)
  }

  get isCompressed(): boolean {
    return /gzip$/i.test(this.request.headers['content-encoding'] ?? '')
  }

  /** The body, decompressed only as far as it is read. To stop early leaves the connection open. */
  async *chunks(): AsyncGenerator<Buffer> {
    const { request } = this
    if (!this.isCompressed) {
      yield* request.iterator({ destroyOnReturn: false })
      return
    }
    const gunzip = createGunzip()
    const stop = finished(request, (error) => error && gunzip.destroy(error))
    try {
      yield* request.pipe(gunzip)
    } catch (error) {
      throw request.errored ? error : new HttpError(400, 'the body is not in the format gzip')
    } finally {
      stop()
      request.unpipe(gunzip)
    }
  }

  /** Begins a response whose length is not known. */
  begin(status: number, headers: OutgoingHttpHeaders): void {
    this.response.writeHead(status, { ...fixedHeaders, ...headers })
  }

  send(status: number, headers: OutgoingHttpHeaders, body: Buffer): void {
    this.unread.hold(body.length)
    this.begin(status, {
      ...headers,
      ...(status !== 204 && { 'Content-Length': body.length }),
      ...(status === 401 && { 'WWW-Authenticate': 'Basic realm="samsa"' }),
    })
    this.response.end(body)
  }
}
