// What a route declares, and how the route of a request is found. The OpenAPI document is made from
// the same declarations.

import { codes, RestError, refuse } from '../errors.ts'
import type { Call } from './call.ts'
import { decoded, type Parameter } from './parameters.ts'

export type JsonSchema = Readonly<Record<string, unknown>>
/** By media type. */
export type Contents = Readonly<Record<string, JsonSchema>>

export interface Reply {
  readonly status?: number
  readonly type?: string
  /** A string is JSON already. */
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

export class Router {
  readonly #routes: readonly { route: Route; pattern: string[] }[]

  constructor(routes: readonly Route[]) {
    this.#routes = routes.map((route) => ({ route, pattern: route.path.split('/') }))
  }

  find(method: string, path: string): { route: Route; names: Map<string, string> } {
    // An address that ends with a slash leaves two.
    const parts = path
      .replace(/^\/+/, '/')
      .replace(/(.)\/$/, '$1')
      .split('/')
      .map(decoded)
    const fits = (name: string, at: number) => (name[0] === '{' ? parts[at] : parts[at] === name)
    const all = this.#routes.filter(
      ({ pattern }) => pattern.length === parts.length && pattern.every(fits),
    )
    const found = all.find(({ route }) => route.method === (method === 'HEAD' ? 'GET' : method))
    if (found !== undefined) {
      const names = found.pattern.map((name, at) => [name.slice(1, -1), parts[at] ?? ''] as const)
      return {
        route: found.route,
        names: new Map(names.filter((_, at) => found.pattern[at]?.[0] === '{')),
      }
    }
    if (all.length === 0) refuse('noRoute', 'no such route: /openapi.json lists them')
    const methods = all.map(({ route }) => route.method.replace('GET', 'GET, HEAD')).join(', ')
    throw new RestError(codes.method, `this route takes ${methods}`, { Allow: methods })
  }
}
