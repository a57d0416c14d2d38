// What a route declares, and how the route of a request is found. The OpenAPI document is made from
// the same declarations.

import { type Shape } from '@samsa/base/json-shape'
import { variablesOf } from '@samsa/base/routes'
import { routeOf } from '../../../network/http-api.ts'
import { codes, RestError, refuse } from '../errors.ts'
import type { Call } from './call.ts'
import { decoded, type Parameter } from './parameters.ts'

/** By media type. */
export type Contents = Readonly<Record<string, Shape>>

export interface Reply {
  readonly status?: number
  readonly type?: string
  /** A string or a Buffer is JSON already. */
  readonly json: string | object
}

export interface Route {
  /** In the OpenAPI document, metrics and the audit log. */
  readonly name: string
  readonly method: 'GET' | 'POST' | 'OPTIONS'
  /** A part in braces stands for any name. */
  readonly path: string
  readonly summary: string
  readonly parameters?: readonly Parameter[]
  /** The query is the sender's own, and has no parameter of the route. */
  readonly takesAnyQuery?: true
  readonly takes?: Contents
  readonly returns: Contents
  /** Of a success; 200 unless it is given. */
  readonly status?: number
  /** Null if it has streamed its response. */
  handle(call: Call): Promise<Reply | null> | Reply
}

/** Returns the function that finds the route of a request, and the names in its path. */
export function routerOf(routes: readonly Route[]) {
  const table = routes.map((route) => ({
    route,
    method: route.method,
    pattern: route.path.replace(/\{(\w+)\}/g, ':$1').split('/'),
  }))
  return (method: string, path: string): { route: Route; names: Map<string, string> } => {
    // An address that ends with a slash leaves two.
    const parts = path
      .replace(/^\/+/, '/')
      .replace(/(.)\/$/, '$1')
      .split('/')
      .map(decoded)
    const found =
      routeOf(table, method === 'HEAD' ? 'GET' : method, parts, notAllowed) ??
      refuse('noRoute', 'no such route: /openapi.json lists them')
    return { route: found.route, names: variablesOf(found.pattern, parts) }
  }
}

function notAllowed(methods: string[]): RestError {
  const allowed = methods.join(', ').replace('GET', 'GET, HEAD')
  return new RestError(codes.method, `this route takes ${allowed}`, { Allow: allowed })
}
