// HTTP/2 for gRPC on the sockets of a client listener. Owns the sessions, and ends those that log
// in too late, are idle, or answer no ping.

import type {
  Http2Server,
  IncomingHttpHeaders,
  ServerHttp2Session,
  ServerHttp2Stream,
} from 'node:http2'
import type { Socket } from 'node:net'
import * as limits from '../limits.ts'
import type { Services } from '../services.ts'
import { Http2Wire } from './http2-wire.ts'

export interface CallHandler {
  onCall(wire: Http2Wire, stream: ServerHttp2Stream): void
  onClosed(): void
}

export interface Http2Connection {
  /** A call has passed the log-in, which raises the limits. False if the connection has ended. */
  admit(): boolean
  /** Takes no new calls, and ends with the last one. */
  close(): void
}

interface Connection {
  readonly session: ServerHttp2Session
  readonly socket: Socket
  readonly openedAtMs: number
  isAdmitted: boolean
  callCount: number
  usedAtMs: number
  /** When the ping was sent that is still not answered. */
  pingedAtMs: number | null
}

export class Http2Connections {
  readonly #services: Pick<Services, 'clock' | 'timers' | 'unread' | 'config'>
  readonly #http2: Http2Server
  readonly #connections = new Set<Connection>()
  #timer: { cancel(): void } | null = null

  constructor(services: Pick<Services, 'clock' | 'timers' | 'unread' | 'config'>) {
    this.#services = services
    // Not imported, for the reason in http/http-server.ts.
    this.#http2 = process.getBuiltinModule('node:http2').createServer({
      maxSessionMemory: limits.connectionMebibytesMax,
      settings: { maxConcurrentStreams: limits.callsBeforeLogInMax },
    })
    // The session has closed its connection.
    this.#http2.on('sessionError', () => undefined)
  }

  accept(socket: Socket, handler: CallHandler): Http2Connection {
    let connection: Connection | undefined
    const open = (session: ServerHttp2Session) => {
      connection = this.#open(session, socket, handler)
    }
    // The session is made within the event.
    this.#http2.on('session', open)
    this.#http2.emit('connection', socket)
    this.#http2.off('session', open)
    // Node's HTTP/2 does not start to read a paused plaintext socket.
    if (!('encrypted' in socket)) socket.resume()
    return {
      admit: () => connection !== undefined && admit(connection),
      close: () => connection?.session.close(),
    }
  }

  drain(): void {
    for (const { session } of this.#connections) session.close()
  }

  #open(session: ServerHttp2Session, socket: Socket, handler: CallHandler): Connection {
    const { clock, timers } = this.#services
    const nowMs = clock.monotonicMs()
    const connection: Connection = {
      session,
      socket,
      openedAtMs: nowMs,
      isAdmitted: false,
      callCount: 0,
      usedAtMs: nowMs,
      pingedAtMs: null,
    }
    this.#connections.add(connection)
    session.on('stream', (stream, headers) => this.#onStream(connection, handler, stream, headers))
    session.on('close', () => {
      handler.onClosed()
      this.#connections.delete(connection)
      if (this.#connections.size > 0) return
      this.#timer?.cancel()
      this.#timer = null
    })
    this.#timer ??= timers.schedule(limits.pingMs, () => this.#checkConnections())
    return connection
  }

  #onStream(
    connection: Connection,
    handler: CallHandler,
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
  ): void {
    const { clock, timers, unread } = this.#services
    // An error closes the stream, and that ends the call.
    stream.on('error', () => undefined)
    if (stream.closed || stream.destroyed) return
    if (!/^application\/grpc($|[+;])/.test(headers['content-type'] ?? '')) {
      return stream.respond({ ':status': 415 }, { endStream: true })
    }
    connection.callCount++
    stream.once('close', () => {
      connection.callCount--
      connection.usedAtMs = clock.monotonicMs()
    })
    handler.onCall(
      new Http2Wire(stream, headers, { timers, unread, socket: connection.socket }),
      stream,
    )
  }

  /** A client that has vanished must not keep its locks and partitions, so calls are probed. */
  #checkConnections(): void {
    const { clock, timers, config } = this.#services
    const nowMs = clock.monotonicMs()
    const { connectionsMaxIdleMs: idleMs } = config()
    this.#timer = timers.schedule(limits.pingMs, () => this.#checkConnections())
    for (const connection of this.#connections) {
      const { session, pingedAtMs, callCount } = connection
      const isLate = !connection.isAdmitted && nowMs - connection.openedAtMs > limits.logInMs
      const isSilent = pingedAtMs !== null && nowMs - pingedAtMs > limits.pingTimeoutMs
      const isIdle = callCount === 0 && idleMs > 0 && nowMs - connection.usedAtMs > idleMs
      if (isLate || isSilent || isIdle) session.destroy()
      if (session.destroyed || callCount === 0 || pingedAtMs !== null) continue
      connection.pingedAtMs = nowMs
      session.ping((error) => {
        if (error === null) connection.pingedAtMs = null
      })
    }
  }
}

function admit(connection: Connection): boolean {
  const { session } = connection
  if (session.destroyed) return false
  if (!connection.isAdmitted) {
    connection.isAdmitted = true
    session.settings({ maxConcurrentStreams: limits.callsMax })
    session.setLocalWindowSize(limits.connectionWindowBytes)
  }
  return true
}
