// What the APIs of JSON over HTTP have in common, apart from their transport: a listener of their
// own, or a tagged field of Kafka's protocol. Pure.

import { fitsPath } from '@samsa/base/routes'

export interface ApiRequest {
  readonly method: string
  /** The path and the query. */
  readonly url: string
  readonly body: Buffer
  readonly userAgent?: string | undefined
}

export interface ApiResponse {
  readonly status: number
  /** Usually JSON, or empty. */
  readonly body: Buffer
  readonly location?: string | undefined
}

export interface ApiCaller {
  readonly principal: string
  readonly host: string
  readonly listener: string
}

/** Checks the caller's rights, and records changes in the audit log. Never rejects. */
export type HttpApi = (caller: ApiCaller, request: ApiRequest) => Promise<ApiResponse>

/** A refusal that each API writes in its own form. */
export class HttpError extends Error {
  override readonly name = 'HttpError'
  readonly status: 400 | 401 | 403 | 404 | 405 | 413 | 503

  constructor(status: HttpError['status'], message: string) {
    super(message)
    this.status = status
  }
}

export interface Route {
  readonly method: string | undefined
  /** The parts of the path. One that begins with a colon stands for any name. */
  readonly pattern: readonly string[]
}

export function pathParts(path: string): string[] {
  try {
    return path.replace(/\/$/, '').split('/').map(decodeURIComponent)
  } catch {
    throw new HttpError(400, 'the path is not percent-encoded UTF-8')
  }
}

/** Undefined if no route has that path. */
export function routeOf<R extends Route>(
  routes: readonly R[],
  method: string,
  parts: string[],
  notAllowed = (methods: R['method'][]): Error =>
    new HttpError(405, `this route takes ${methods.join(', ')}`),
) {
  const all = routes.filter(({ pattern }) => fitsPath(pattern, parts))
  const route = all.find((one) => one.method === method)
  if (route !== undefined || all.length === 0) return route
  throw notAllowed(all.map((one) => one.method))
}

export function jsonOf(body: Buffer, bytesMax: number): unknown {
  if (body.length > bytesMax) throw new HttpError(413, `the body has more than ${bytesMax} bytes`)
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(body) || '{}')
  } catch {
    throw new HttpError(400, 'the body must be JSON in UTF-8')
  }
}
