// Reads the path and query of a request, without the path that the console is hosted under, and
// applies the guard. Proxies may keep that prefix or strip it, so both forms are accepted.

import type { IncomingMessage } from 'node:http'
import { HttpError } from './errors.ts'
import { refusalOf } from './guard.ts'

export interface Target {
  readonly path: string
  readonly query: URLSearchParams
}

/** A dummy base URL, since requests contain only a path. */
const base = 'http://console'

export function targetOf({ url = '/' }: IncomingMessage, prefixes: readonly string[]): Target {
  if (!URL.canParse(url, base)) throw new HttpError(400, 'the URL is not valid')
  const { pathname, searchParams } = new URL(url, base)
  return { path: prefixes.reduce(withoutPrefix, pathname), query: searchParams }
}

function withoutPrefix(path: string, prefix: string): string {
  if (path === prefix) return '/'
  return path.startsWith(`${prefix}/`) ? path.slice(prefix.length) : path
}

/** Throws for a request from another site, or to a host name that is not among `names`. */
export function guard(
  { method = 'GET', headers }: IncomingMessage,
  path: string,
  names: ReadonlySet<string>,
): void {
  const refusal = refusalOf(
    {
      method,
      host: headers.host,
      origin: headers.origin,
      site: oneOf(headers['sec-fetch-site']),
      contentType: headers['content-type']?.split(';')[0]?.trim().toLowerCase(),
      isOpening:
        method === 'GET' &&
        headers['sec-fetch-mode'] === 'navigate' &&
        headers['sec-fetch-dest'] === 'document' &&
        !path.startsWith('/api/'),
    },
    names,
  )
  if (refusal !== null) throw new HttpError(refusal.status, refusal.reason)
}

export function oneOf(header: string | string[] | undefined): string | undefined {
  return typeof header === 'string' ? header : header?.[0]
}

/**
 * Whether a path asks for a file instead of a view. The ending alone does not tell, as the names in
 * the paths of views may have dots.
 */
export function isFilePath(path: string): boolean {
  return /^\/(?:(?:app|lib|fonts|\.well-known)\/|[^/]*\.[^/]*$)/.test(path)
}
