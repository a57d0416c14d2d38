// A request of the console to another service: an identity provider or Kafka Connect. Its time and
// the size of its response are bounded, and a redirect is not followed.

import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import type { ConnectionOptions } from 'node:tls'
import { readAll } from '@samsa/proto/read-all'
import { HttpError } from './errors.ts'

export interface OutgoingRequest {
  /** Names the service in errors: 'Kafka Connect'. */
  readonly service: string
  readonly url: URL
  readonly method: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | undefined
  readonly tls: ConnectionOptions
  readonly timeoutMs: number
  readonly responseBytesMax: number
}

export interface OutgoingResponse {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly text: string
}

export async function callService(request: OutgoingRequest): Promise<OutgoingResponse> {
  const { service, url, method, headers, body, tls, timeoutMs } = request
  const options = { method, headers, agent: false, signal: AbortSignal.timeout(timeoutMs) }
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      // Avoids `import`, which makes Node load its WebSocket client as well (14 MB).
      const sent =
        url.protocol === 'https:'
          ? process.getBuiltinModule('node:https').request(url, { ...tls, ...options }, resolve)
          : process.getBuiltinModule('node:http').request(url, options, resolve)
      sent.on('error', reject)
      sent.end(body)
    })
    const text = (await readAll(response, request.responseBytesMax)).toString()
    return { status: response.statusCode ?? 0, headers: response.headers, text }
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException
    // The error for a name with several addresses has no message.
    const reason = options.signal.aborted ? `no response in ${timeoutMs / 1000} s` : message || code
    throw new HttpError(503, `${service} at ${url.host} cannot be reached: ${reason}`)
  }
}
