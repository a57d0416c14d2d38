// The listener of the HTTP API. Takes each request through the check of its origin, the log-in and
// its route, and writes the reply or refusal. Owns the requests that are under way.

import type { Socket } from 'node:net'
import type { Logger } from '@samsa/base/logger'
import type { Peer, ProtocolServer } from '../../../network/protocol-server.ts'
import { listenerLogIn } from '../../../protocols/shared/http-log-in.ts'
import { type Exchange, HttpServer } from '../../../protocols/shared/http-server.ts'
import { Caller } from '../../../protocols/shared/rules/caller.ts'
import { ConnectionQuota } from '../../../protocols/shared/rules/quota.ts'
import { InFlightSet } from '../../../runtime/in-flight-map.ts'
import { Counter, gaugesIn, type MetricsRegistry } from '../../../runtime/prometheus.ts'
import { originsKey, restConfig } from '../config.ts'
import { codes, RestError, refusalOf, refuse } from '../errors.ts'
import { uploadMsMax } from '../limits.ts'
import type { Rest } from '../rest.ts'
import { routes } from '../routes/table.ts'
import { Call } from './call.ts'
import { openApiPath, openApiText } from './open-api.ts'
import { type Page, pageOf, preflightHeaders } from './origins.ts'
import { Parameters } from './parameters.ts'
import { type Reply, routerOf } from './route.ts'

export interface RestServerOptions {
  readonly metrics: MetricsRegistry
  readonly logger: Logger
  readonly version: string
}

export class RestServer implements ProtocolServer {
  readonly #rest: Rest
  readonly #options: RestServerOptions
  readonly #http: HttpServer
  readonly #router = routerOf(routes)
  readonly #calls = new InFlightSet<Call>()
  readonly #quotas = new WeakMap<Socket, ConnectionQuota>()
  readonly #answered: InstanceType<typeof Counter>
  #openApi: string | undefined
  #isDraining = false

  constructor(rest: Rest, options: RestServerOptions) {
    this.#rest = rest
    this.#options = options
    this.#http = new HttpServer((one) => this.#serve(one), rest.services.unread, uploadMsMax)
    this.#http.explainUnreadable((status, message) => new RestError(status, message).json)
    this.#answered = new Counter({
      name: 'samsa_rest_requests_total',
      help: 'Requests to the HTTP API, by their route and the HTTP status of their answers.',
      labelNames: ['route', 'status'],
      registers: [options.metrics],
    })
    gaugesIn(options.metrics)(
      'samsa_rest_open_requests',
      'Requests to the HTTP API that are under way, with long polls and streams.',
      () => this.#calls.size,
    )
  }

  accept(socket: Socket, peer: Peer): void {
    this.#http.accept(socket, peer)
  }

  /** Long polls are answered and streams end, so that their clients go on at another node. */
  drain(): void {
    this.#isDraining = true
    this.#http.drain()
    for (const call of this.#calls) call.end()
  }

  async #serve(exchange: Exchange): Promise<void> {
    const { request, response } = exchange
    const { socket } = request
    const labels = { route: 'none' }
    const reply = await this.#respond(exchange, labels).catch((error: unknown) => {
      // Such as the end of a body that was being read.
      if (socket.destroyed || response.headersSent) throw error
      return this.#refusal(error, exchange)
    })
    if (reply === null) response.end(() => this.#isDraining && socket.end())
    else {
      const { status = 200, type = 'application/json', json } = reply
      const body = Buffer.isBuffer(json)
        ? json
        : Buffer.from(typeof json === 'string' ? json : JSON.stringify(json))
      if (status === 503) response.setHeader('Retry-After', '1')
      if (this.#isDraining) response.setHeader('Connection', 'close')
      exchange.send(status, status === 204 ? {} : { 'Content-Type': type }, body)
    }
    this.#answered.inc({ ...labels, status: response.statusCode })
  }

  #refusal(error: unknown, { request, response }: Exchange): Reply {
    let refusal: RestError
    try {
      refusal = refusalOf(error)
    } catch {
      const [path] = (request.url ?? '').split('?', 1)
      this.#options.logger.error({ error, path }, 'a request to the HTTP API has failed')
      refusal = new RestError(codes.failed, "the request has failed: see the broker's log")
    }
    for (const [name, value] of Object.entries(refusal.headers)) response.setHeader(name, value)
    return { status: refusal.status, json: refusal.json }
  }

  async #respond(exchange: Exchange, labels: { route: string }): Promise<Reply | null> {
    const { method = '', url = '', headers, socket } = exchange.request
    const [path = ''] = url.split('?', 1)
    const page = this.#admitPage(exchange)
    if (method === 'OPTIONS' && headers['access-control-request-method'] !== undefined) {
      exchange.response.setHeaders(new Map(Object.entries(preflightHeaders)))
      return { status: 204, json: '' }
    }
    if ((method === 'GET' || method === 'HEAD') && path === openApiPath) {
      this.#openApi ??= openApiText(routes, this.#options.version)
      return { json: this.#openApi }
    }
    const { route, names } = this.#router(method, path)
    labels.route = route.name
    const admission = await this.#logIn(exchange, page)
    if (!/^(identity|(x-)?gzip)?$/i.test(headers['content-encoding'] ?? '')) {
      refuse('mediaType', 'send the body with the Content-Encoding gzip, or with none')
    }
    const query = route.takesAnyQuery ? '' : url.slice(path.length)
    const parameters = new Parameters(route.parameters ?? [], query, headers)
    const quota = this.#quotas.get(socket) ?? new ConnectionQuota(socket, this.#rest.services)
    this.#quotas.set(socket, quota)
    const call = new Call({
      rest: this.#rest,
      exchange,
      routeName: route.name,
      names,
      parameters,
      admission,
      quota,
    })
    quota.retain()
    this.#calls.add(call)
    if (this.#isDraining) call.end()
    try {
      if (!call.quota.isEnforced) return await route.handle(call)
      await call.throttle('busyMs')
      return await call.quota.timed(() => route.handle(call))
    } finally {
      quota.release()
      this.#calls.delete(call)
    }
  }

  #admitPage(exchange: Exchange): Page {
    const { allowedOrigins } = this.#rest.services.config().of(restConfig)
    const page = pageOf(exchange.request.headers, allowedOrigins)
    if (page.refusal !== null) this.#refusePage(exchange, page.refusal)
    for (const [name, value] of Object.entries(page.headers))
      exchange.response.setHeader(name, value)
    return page
  }

  /** The reason also goes to the audit log, because browsers show nobody the body. */
  #refusePage({ peer: { host, listener }, principal }: Exchange, reason: string): never {
    const caller = new Caller(this.#rest.services, { principal, host, listener })
    caller.record({ event: 'denied', reason })
    return refuse('origin', reason)
  }

  async #logIn(exchange: Exchange, page: Page) {
    const { request, peer } = exchange
    const { principal, admission } = await listenerLogIn(this.#rest.services, request.headers, peer)
    exchange.principal = principal
    const isByToken = admission?.expiresAtMs !== undefined
    if (!page.mayUseStoredLogIns && principal !== 'User:ANONYMOUS' && !isByToken) {
      const rule = `a page needs a token, or its own origin in ${originsKey}`
      this.#refusePage(exchange, `browsers add passwords and certificates by themselves: ${rule}`)
    }
    return admission
  }
}
