// Serves an API of JSON over HTTP on a listener: logs the caller in, and passes on whole requests.
// Every request to the API that a web page makes is refused.

import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { type ApiResponse, type HttpApi, HttpError } from '../../network/http-api.ts'
import type { Peer } from '../../network/protocol-server.ts'
import { type HttpUser, loginFailed } from './http-log-in.ts'
import { type Exchange, HttpServer } from './http-server.ts'
import { Caller } from './rules/caller.ts'
import type { BrokerServices } from './services.ts'

export type ApiServices = Pick<BrokerServices, 'admissions' | 'audit' | 'authorizer' | 'unread'>

export interface ServedApi {
  bodyBytesMax(caller: Caller): number
  readonly respond: HttpApi
  /** Throws an HttpError, before the body is read. */
  admit(request: IncomingMessage, peer: Peer): Promise<HttpUser>
  refusal(error: HttpError): ApiResponse
  contentType(accept: string): string
  /** A fixed HTML page or a redirect for a person's browser. It needs no log-in. */
  page?(request: IncomingMessage): ApiResponse | null
}

const htmlType = 'text/html; charset=utf-8'

export class ApiServer extends HttpServer {
  constructor(api: ServedApi, services: ApiServices) {
    super((exchange) => serve(exchange, api, services), services.unread)
  }
}

async function serve(exchange: Exchange, api: ServedApi, services: ApiServices): Promise<void> {
  const { request } = exchange
  const refusalOf = (error: unknown) => {
    if (error instanceof HttpError) return api.refusal(error)
    throw error
  }
  const page = api.page?.(request) ?? null
  const { status, body, location } =
    page ?? (await respond(exchange, api, services).catch(refusalOf))
  const type = page === null ? api.contentType(request.headers.accept ?? '') : htmlType
  exchange.send(status, { 'Content-Type': type, ...(location && { Location: location }) }, body)
}

/** Browsers add a password that they remember to the requests of any page. */
export function refuseWebPages(headers: IncomingHttpHeaders): void {
  if (headers.origin !== undefined || (headers['sec-fetch-site'] ?? 'none') !== 'none') {
    throw new HttpError(403, 'requests of web pages are refused')
  }
}

async function respond(exchange: Exchange, api: ServedApi, services: ApiServices) {
  const { request, peer } = exchange
  const { method = '', url = '', headers } = request
  refuseWebPages(headers)
  const { principal, admission } = await api.admit(request, peer)
  const caller = new Caller(services, { principal, host: peer.host, listener: peer.listener })
  exchange.principal = principal
  const body = await exchange.read(caller, api.bodyBytesMax(caller))
  // An upload can take a minute.
  if (admission && !services.admissions.holds(admission)) throw loginFailed()
  const isRead = method === 'GET' || method === 'HEAD'
  const response = await api.respond(caller.identity, {
    method: isRead ? 'GET' : method,
    url,
    body,
    userAgent: headers['user-agent'],
  })
  if (isRead) exchange.checkResponseRoom(response.body.length)
  return response
}
