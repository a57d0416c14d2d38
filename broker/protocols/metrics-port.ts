// The HTTP port: /healthz (the process responds), /readyz (it serves its partitions) and
// /certificates for everyone, /metrics (Prometheus text) for authorized callers. Read-only, and
// requests may have no body.

import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import type { SecureContextOptions, TLSSocket, Server as TlsServer } from 'node:tls'
import type { Access, HttpCaller } from '../access/security/http/gate.ts'
import {
  certificateErrorOf,
  type Ends,
  onUntrusted,
  serverOptions,
  type TlsContext,
} from '../network/client-certificates.ts'
import { callerHost, listeningHost } from '../runtime/address.ts'
import { Registry } from '../runtime/prometheus.ts'

/** Scrapers and probes are few, so more connections are a mistake or an attack. */
const connectionsMax = 64
const requestTimeoutMs = 10_000
/** How often timeouts are checked; Node's default of 30 s would triple them. */
const timeoutCheckMs = 5_000
const headerBytesMax = 8_192

/** The responses are not for browsers and must not be cached. */
const securityHeaders = {
  'Cache-Control': 'no-store',
  'Content-Security-Policy': "default-src 'none'; frame-ancestors 'none'",
  'X-Content-Type-Options': 'nosniff',
  'X-Frame-Options': 'DENY',
}

export interface HttpTls extends TlsContext {
  /** A client has shown a certificate that does not count, or none where one is required. */
  readonly onRefused: (host: string, reason: string) => void
  /** The principal of a client certificate. Throws if it has none. */
  readonly principalOf: (socket: TLSSocket) => string
  readonly watch: (use: (material: SecureContextOptions) => void) => void
}

export interface HttpOptions {
  readonly host: string
  readonly port: number
  /** Plaintext if absent. */
  readonly tls?: HttpTls | undefined
  /** Without it, access is open to everyone. */
  readonly gate?: {
    readonly challenge: string
    /** The configuration that would allow access. */
    readonly openedBy: string
    hostRefusal(headers: IncomingMessage['headers']): string | null
    admits(caller: HttpCaller): Promise<Access>
  }
  /** As Prometheus text. */
  readonly metrics: () => Promise<string>
  /** A line for each listener with TLS: its name, and its certificate's fingerprint. */
  readonly certificates?: (() => string) | undefined
  /** The reason why the node is not ready; null if it is. */
  readonly notReady: () => string | null | Promise<string | null>
  /** The same for a node that needs a restart although this process responds. */
  readonly notAlive?: () => Promise<string | null>
}

export interface HttpServer {
  readonly port: number
  close(): Promise<void>
}

export async function startHttpServer(options: HttpOptions): Promise<HttpServer> {
  const answering = new WeakSet<Socket>()
  const serve = (request: IncomingMessage, response: ServerResponse) => {
    const { socket } = request
    // Closes connections that send a request before the previous response.
    if (answering.has(socket)) {
      socket.destroy()
      return
    }
    answering.add(socket)
    response.once('close', () => answering.delete(socket))
    respond(request, response, options).catch(() => response.destroy())
  }
  const server = makeServer(options.tls)
  server.on('request', serve)
  // Answers requests with `Expect: 100-continue` without reading a body.
  server.on('checkContinue', serve)
  boundConnections(server)
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen({ port: options.port, host: listeningHost(options.host) }, () => {
      server.removeListener('error', reject)
      resolve()
    })
  })
  const { port } = server.address() as AddressInfo
  return { port, close: () => closeServer(server) }
}

function makeServer(tls: HttpTls | undefined): Server {
  const limits = {
    maxHeaderSize: headerBytesMax,
    requestTimeout: requestTimeoutMs,
    headersTimeout: requestTimeoutMs,
    connectionsCheckingInterval: timeoutCheckMs,
  }
  // Avoids `import`, for which Node evaluates every export of the module. That loads its HTTP
  // client for WebSocket, and takes 5 MB of memory and 30 ms of the start (Node 24.21).
  if (tls === undefined) return process.getBuiltinModule('node:http').createServer(limits)
  const server = process.getBuiltinModule('node:https').createServer({
    ...limits,
    ...serverOptions(tls),
    handshakeTimeout: requestTimeoutMs,
  })
  tls.watch((material) => server.setSecureContext(serverOptions({ ...tls, material })))
  reportRefusals(server, tls)
  return server
}

function reportRefusals(server: TlsServer, { clientAuth, onRefused }: HttpTls): void {
  const report = (ends: Ends, error: Error | null) => {
    if (error !== null) onRefused(callerHost(ends), error.message)
  }
  if (clientAuth === 'required') onUntrusted(server, report)
  server.on('secureConnection', (socket) => report(socket, certificateErrorOf(socket)))
  server.on('tlsClientError', (error, socket) => {
    // Probes that only connect are no log-ins.
    if (/certificate/.test(error.message)) report(socket, error)
  })
}

/** At the limit, a new connection closes the oldest, so that idle ones cannot block probes. */
function boundConnections(server: Server): void {
  const sockets = new Set<Socket>()
  server.on('connection', (socket) => {
    const [oldest] = sockets
    if (sockets.size >= connectionsMax) oldest?.destroy()
    sockets.add(socket)
    socket.once('close', () => sockets.delete(socket))
  })
}

async function respond(request: IncomingMessage, response: ServerResponse, options: HttpOptions) {
  for (const [name, value] of Object.entries(securityHeaders)) response.setHeader(name, value)
  const { headers, method, url = '/' } = request
  if (headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) !== 0) {
    response.setHeader('Connection', 'close')
    return end(response, 413, 'no request has a body here\n')
  }
  if (method !== 'GET' && method !== 'HEAD') {
    response.setHeader('Allow', 'GET, HEAD')
    return end(response, 405, 'only GET is served\n')
  }
  const [path] = url.split('?', 1)
  if (path === '/healthz' || path === '/readyz') {
    const reason = (await (path === '/readyz' ? options.notReady : options.notAlive)?.()) ?? null
    return end(response, reason === null ? 200 : 503, `${reason ?? 'ok'}\n`)
  }
  const { gate, tls, certificates } = options
  const refusal = gate?.hostRefusal(headers) ?? null
  if (refusal !== null) return end(response, 403, `${refusal}\n`)
  if (path === '/certificates' && certificates) return end(response, 200, certificates())
  const access = (await gate?.admits(callerOf(request, tls))) ?? 'granted'
  if (access === 'closed') {
    const fix = gate?.openedBy ?? ''
    return end(response, 403, `nobody may read this yet: ${fix}\n`)
  }
  if (access === 'refused') {
    response.setHeader('WWW-Authenticate', gate?.challenge ?? '')
    return end(response, 401, 'authentication required\n')
  }
  if (path !== '/metrics') return end(response, 404, 'served here: /healthz /readyz /metrics\n')
  end(response, 200, await options.metrics(), Registry.PROMETHEUS_CONTENT_TYPE)
}

function callerOf({ socket, headers }: IncomingMessage, tls: HttpTls | undefined): HttpCaller {
  const host = callerHost(socket)
  const isTrusted = (socket as Partial<TLSSocket>).authorized === true
  try {
    const principal = isTrusted ? (tls?.principalOf(socket as TLSSocket) ?? null) : null
    return { host, authorization: headers.authorization, principal }
  } catch (error) {
    tls?.onRefused(host, (error as Error).message)
    throw error
  }
}

function end(response: ServerResponse, status: number, body: string, type = 'text/plain') {
  response.writeHead(status, { 'Content-Type': type })
  response.end(body)
}

function closeServer(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve())
    server.closeAllConnections()
  })
}
