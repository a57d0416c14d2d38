// Outgoing HTTP requests, with a deadline and a limit on the size of the response. A redirect is
// never followed, since it would lead to an address that nobody has configured. Node's `fetch` is
// not used: it takes no trusted certificates, and loading it costs memory.

import type { IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders } from 'node:http'
import type { RequestOptions } from 'node:https'
import type { ConnectionOptions } from 'node:tls'

/** Without an `agent`, the request has a connection of its own. */
export interface HttpRequest extends Pick<RequestOptions, 'agent' | 'method' | 'path'> {
  readonly headers?: OutgoingHttpHeaders
  readonly body?: string | Buffer | undefined
  /** Used only for an https URL. */
  readonly tls?: ConnectionOptions | null
}

interface Limits {
  /** Milliseconds for the request and its whole response, or a signal that ends them. */
  readonly timeout: number | AbortSignal
  readonly responseBytesMax: number
}

export interface HttpResponse {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
}

/** Resolves with a response of any status. An error's message is the reason, without the URL. */
export async function callHttp(
  url: URL,
  { timeout, responseBytesMax, ...request }: HttpRequest & Limits,
): Promise<HttpResponse> {
  const isTimed = typeof timeout === 'number'
  const signal = isTimed ? AbortSignal.timeout(timeout) : timeout
  try {
    const response = await openHttp(url, request, signal)
    const chunks: Buffer[] = []
    let sizeBytes = 0
    // Leaving the loop closes the connection.
    for await (const chunk of response as AsyncIterable<Buffer>) {
      sizeBytes += chunk.length
      if (sizeBytes > responseBytesMax) {
        throw new Error(`the answer is too large: over ${responseBytesMax} bytes`)
      }
      chunks.push(chunk)
    }
    const { statusCode: status = 0, headers } = response
    return { status, headers, body: Buffer.concat(chunks) }
  } catch (cause) {
    const { message, code } = cause as NodeJS.ErrnoException
    // The error for a name with several addresses has no message.
    const reason =
      isTimed && signal.aborted ? `no response in ${timeout / 1000} s` : message || code
    throw new Error(reason, { cause })
  }
}

/** Resolves when the headers have arrived, for a response that is read as a stream. */
export function openHttp(
  url: URL,
  { tls, body, headers, ...request }: HttpRequest,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  // Node does not add the length to a DELETE.
  const length = body?.length ? { 'content-length': Buffer.byteLength(body) } : {}
  const options = { agent: false, ...request, headers: { ...headers, ...length }, signal }
  return new Promise((resolve, reject) => {
    // Avoids `import`, which makes Node load its WebSocket client as well (14 MB).
    const sent =
      url.protocol === 'https:'
        ? process.getBuiltinModule('node:https').request(url, { ...tls, ...options }, resolve)
        : process.getBuiltinModule('node:http').request(url, options, resolve)
    sent.on('error', reject).end(body)
  })
}
