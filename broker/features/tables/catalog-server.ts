// The listener of Iceberg's REST catalog (rest-catalog-open-api.yaml), which only reads. As for
// Kafka's clients, its security protocol says whether they must log in. A table has the ACLs of its
// topic. Never parses a table's metadata, which has numbers of 64 bits.

import type { IncomingHttpHeaders } from 'node:http'
import { variablesOf } from '@samsa/base/routes'
import { ControllerError } from '@samsa/controller/errors'
import { type ApiResponse, HttpError, pathParts, routeOf } from '../../network/http-api.ts'
import type { Peer, ProtocolServer } from '../../network/protocol-server.ts'
import { type ApiServices, refuseWebPages } from '../../protocols/shared/api-server.ts'
import { type LogInServices, listenerLogIn } from '../../protocols/shared/http-log-in.ts'
import { type Exchange, HttpServer } from '../../protocols/shared/http-server.ts'
import { Caller } from '../../protocols/shared/rules/caller.ts'
import { BrokerError } from '../../runtime/errors.ts'
import {
  createToken,
  type TokenServices,
  tokenLifetimeSeconds,
  tokenPrefix,
  tokenVerifier,
} from './catalog-tokens.ts'
import type { CatalogSource, TablePart } from './types.ts'

type CatalogServices = ApiServices & LogInServices & TokenServices

interface Call {
  readonly source: CatalogSource
  readonly caller: Caller
  readonly query: URLSearchParams
  readonly namespace: string
  readonly table: string
}

/** JSON, as a value or as text; null for a response without a body. */
type Result = object | string | null

const formBytesMax = 8 * 1024
const tokenExchange = 'urn:ietf:params:oauth:grant-type:token-exchange'

const errorTypes: Readonly<Record<HttpError['status'], string>> = {
  400: 'BadRequestException',
  401: 'NotAuthorizedException',
  403: 'ForbiddenException',
  404: 'NotFoundException',
  405: 'UnsupportedOperationException',
  413: 'BadRequestException',
  503: 'ServiceUnavailableException',
}

/** Clients tell a missing table from a missing namespace by the type. */
class NoSuchError extends HttpError {
  readonly type: string

  constructor(kind: 'Namespace' | 'Table', name: string) {
    super(404, `${kind} does not exist: ${name}`)
    this.type = `NoSuch${kind}Exception`
  }
}

const handlers: Readonly<Record<string, (call: Call) => Result | Promise<Result>>> = {
  'GET /namespaces': ({ source, query }) => {
    const parent = query.get('parent')
    if (parent) partOf(source, parent)
    return { namespaces: parent ? [] : [...namespacesOf(source).keys()].map((name) => [name]) }
  },
  'GET /namespaces/:namespace': ({ source, namespace }) => {
    partOf(source, namespace)
    return { namespace: [namespace], properties: {} }
  },
  'HEAD /namespaces/:namespace': ({ source, namespace }) => {
    partOf(source, namespace)
    return null
  },
  'GET /namespaces/:namespace/tables': ({ source, caller, namespace }) => ({
    identifiers: source
      .list(partOf(source, namespace))
      .filter((name) => caller.mayQuietly('DESCRIBE', 'TOPIC', name))
      .map((name) => ({ namespace: [namespace], name })),
  }),
  'GET /namespaces/:namespace/tables/:table': loadTable,
  'HEAD /namespaces/:namespace/tables/:table': ({ source, caller, namespace, table }) => {
    const part = partOf(source, namespace)
    caller.require('DESCRIBE', 'TOPIC', table)
    if (source.list(part).includes(table)) return null
    throw new NoSuchError('Table', `${namespace}.${table}`)
  },
  'POST /namespaces/:namespace/tables/:table/metrics': () => null,
}

const endpoints = Object.keys(handlers).map((key) =>
  key.replace(' ', ' /v1/{prefix}').replaceAll(/:(\w+)/g, '{$1}'),
)

const routes = Object.entries({
  'GET /config': () => ({ defaults: {}, overrides: {}, endpoints }),
  ...handlers,
}).map(([key, handle]: [string, (typeof handlers)[string]]) => {
  const [method, path] = key.split(' ')
  return { method, pattern: `/v1${path}`.split('/'), handle }
})

export function catalogServer(services: CatalogServices, source: CatalogSource): ProtocolServer {
  return new HttpServer(async (exchange) => {
    const { status, body } = await respond(exchange, services, source).catch(refusalOf)
    exchange.send(status, { 'Content-Type': 'application/json' }, body)
  }, services.unread)
}

async function respond(exchange: Exchange, services: CatalogServices, source: CatalogSource) {
  const { method = '', url = '', headers } = exchange.request
  refuseWebPages(headers)
  const [path = ''] = url.split('?', 1)
  // An address that ends with a slash leaves two, and so does the empty prefix in some clients.
  const parts = pathParts(path.replaceAll(/\/+/g, '/'))
  if (method === 'POST' && parts.join('/') === '/v1/oauth/tokens') {
    return await grantToken(exchange, services).catch(oauthRefusalOf)
  }
  const { principal } = await logIn(services, headers, exchange.peer)
  const route = routeOf(routes, method, parts, () => noRouteFor(method))
  if (route === undefined) throw noRouteFor(method)
  const names = variablesOf(route.pattern, parts)
  const result = await route.handle({
    source,
    caller: callerOf(services, exchange.peer, principal),
    query: new URLSearchParams(url.slice(path.length)),
    namespace: names.get('namespace') ?? '',
    table: names.get('table') ?? '',
  })
  const response = responseOf(200, result)
  exchange.checkResponseRoom(response.body.length)
  return response
}

function noRouteFor(method: string): HttpError {
  return method === 'GET' || method === 'HEAD'
    ? new HttpError(404, "no such route: /v1/config lists those of Iceberg's REST catalog")
    : new HttpError(403, 'this catalog is read-only: the brokers write its tables from topics')
}

function namespacesOf(source: CatalogSource): Map<string, TablePart> {
  const name = source.namespace()
  return new Map<string, TablePart>().set(name, 'rows').set(`${name}_errors`, 'errors')
}

function partOf(source: CatalogSource, namespace: string): TablePart {
  const part = namespacesOf(source).get(namespace)
  if (part === undefined) throw new NoSuchError('Namespace', namespace)
  return part
}

/** Needs READ, because the metadata leads to the bounds of columns, which are values of records. */
async function loadTable({ source, caller, namespace, table }: Call): Promise<string> {
  const part = partOf(source, namespace)
  caller.require('READ', 'TOPIC', table)
  const loaded = await source.load(table, part).catch((error: Error) => {
    throw new HttpError(503, `the table cannot be read from the bucket now: ${error.message}`)
  })
  if (loaded === null) throw new NoSuchError('Table', `${namespace}.${table}`)
  const { metadataLocation, config, metadata } = loaded
  const others = JSON.stringify({ 'metadata-location': metadataLocation, config })
  return `${others.slice(0, -1)},"metadata":${metadata}}`
}

function callerOf(services: CatalogServices, { host, listener }: Peer, principal: string): Caller {
  return new Caller(services, { principal, host, listener }, 'the catalog of tables')
}

function hasOwnToken({ authorization = '' }: IncomingHttpHeaders): boolean {
  return /^bearer +(\S+)$/i.exec(authorization)?.[1]?.startsWith(tokenPrefix) === true
}

function logIn(services: CatalogServices, headers: IncomingHttpHeaders, peer: Peer) {
  const verify = hasOwnToken(headers) ? tokenVerifier(services, peer.listener) : undefined
  return listenerLogIn(services, headers, peer, verify)
}

/** Client credentials (RFC 6749, 4.4). Iceberg's Java client renews by an exchange (RFC 8693). */
async function grantToken(exchange: Exchange, services: CatalogServices): Promise<ApiResponse> {
  const { peer, request } = exchange
  const body = await exchange.read(callerOf(services, peer, ''), formBytesMax)
  const form = new URLSearchParams(body.toString())
  const grant = form.get('grant_type')
  if (grant !== 'client_credentials' && (grant !== tokenExchange || form.has('actor_token'))) {
    const text = "use client_credentials, with a user's name and password"
    return responseOf(400, { error: 'unsupported_grant_type', error_description: text })
  }
  const headers = { ...request.headers }
  if (form.has('client_secret')) {
    const pair = `${form.get('client_id') ?? ''}:${form.get('client_secret')}`
    headers.authorization = `Basic ${Buffer.from(pair).toString('base64')}`
  }
  const { principal, admission } = await logIn(services, headers, peer)
  // A token must not outlast a certificate, or the token of an identity provider.
  if (admission?.proof === 'other' && !hasOwnToken(headers)) {
    throw new HttpError(401, 'a token needs the name and the password of a user')
  }
  // Without a log-in any token does, but clients that are set up for OAuth2 still ask for one.
  const user = admission === undefined ? '' : principal.slice('User:'.length)
  return responseOf(200, {
    access_token: await createToken(services, peer.listener, user),
    token_type: 'bearer',
    expires_in: tokenLifetimeSeconds,
    issued_token_type: 'urn:ietf:params:oauth:token-type:access_token',
  })
}

function oauthRefusalOf(error: unknown): ApiResponse {
  if (error instanceof ControllerError) return oauthRefusalOf(new HttpError(503, error.message))
  if (!(error instanceof HttpError)) throw error
  const code = error.status === 401 ? 'invalid_client' : 'invalid_request'
  return responseOf(error.status, { error: code, error_description: error.message })
}

function refusalOf(error: unknown): ApiResponse {
  // Only a missing right is thrown as this.
  if (error instanceof BrokerError) return refusalOf(new HttpError(403, error.message))
  if (!(error instanceof HttpError)) throw error
  const { status: code, message } = error
  const type = error instanceof NoSuchError ? error.type : errorTypes[code]
  return responseOf(code, { error: { message, type, code } })
}

function responseOf(status: number, result: Result): ApiResponse {
  if (result === null) return { status: 204, body: Buffer.alloc(0) }
  return { status, body: Buffer.from(typeof result === 'string' ? result : JSON.stringify(result)) }
}
