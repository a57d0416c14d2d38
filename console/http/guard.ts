// Checks a request's Host, Origin, Sec-Fetch-Site and content type before it is handled. Pure.
// Against DNS rebinding, the console accepts only IP addresses, localhost and its configured name.
// Against CSRF, it accepts changes only from its own pages, which also send the session's token.

import { isIP } from 'node:net'

export interface GuardedRequest {
  readonly method: string
  readonly host: string | undefined
  readonly origin: string | undefined
  /** Sec-Fetch-Site, which browsers send and pages cannot change. */
  readonly site: string | undefined
  readonly contentType: string | undefined
  /**
   * Whether this is a top-level navigation. Other sites may link to the console, as they cannot
   * read the page that opens.
   */
  readonly isOpening: boolean
}

export interface Refusal {
  readonly status: number
  readonly reason: string
}

/** `names`: host names that the console is reached by, besides localhost. */
export function refusalOf(request: GuardedRequest, names: ReadonlySet<string>): Refusal | null {
  const host = hostNameOf(request.host)
  if (host === null || !(isIP(host) !== 0 || host === 'localhost' || names.has(host))) {
    return {
      status: 421,
      reason: 'the console is not known by this name: give it to samsa console as --url',
    }
  }
  if (request.origin !== undefined && !isOwn(request.origin, request.host, names)) {
    return { status: 403, reason: 'requests from other pages are refused' }
  }
  const isRead = request.method === 'GET' || request.method === 'HEAD'
  const sites = isRead ? ['same-origin', 'none'] : ['same-origin']
  if (request.site !== undefined && !request.isOpening && !sites.includes(request.site)) {
    return { status: 403, reason: 'requests from other pages are refused' }
  }
  // A cross-site form cannot send this content type.
  if (!isRead && request.contentType !== 'application/json') {
    return { status: 415, reason: 'changes are sent as application/json' }
  }
  return null
}

/** The host name without port or IPv6 brackets; null for a missing or invalid Host header. */
export function hostNameOf(host: string | undefined): string | null {
  if (host === undefined || !URL.canParse(`http://${host}`)) return null
  const url = new URL(`http://${host}`)
  if (url.pathname !== '/' || url.username !== '' || url.search !== '' || url.hash !== '')
    return null
  return url.hostname.replace(/^\[(.*)\]$/, '$1').toLowerCase()
}

function isOwn(origin: string, host: string | undefined, names: ReadonlySet<string>): boolean {
  if (!URL.canParse(origin)) return false
  const { protocol, host: from, hostname } = new URL(origin)
  // A proxy may forward the request over http, and with another host name than the browser used.
  const isPage = protocol === 'http:' || protocol === 'https:'
  return isPage && (from === host?.toLowerCase() || names.has(hostname))
}
