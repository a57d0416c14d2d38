// A server on loopback whose answers a test writes: for what S3 and its sources of credentials may
// say, and MinIO does not. It lasts for one test.

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import { onTestFinished } from 'vitest'
import { freePort } from '../conformance/ports.ts'
import { certificatePath } from '../tls/certificates.ts'

export interface Seen extends Pick<IncomingMessage, 'method' | 'headers' | 'socket'> {
  readonly url: URL
  readonly body: string
}

export type Response = (response: ServerResponse, request: Seen) => unknown

/** Gives the answers in turn, and repeats the last. */
export async function mockS3(responses: readonly Response[], { tls = false } = {}) {
  const port = await freePort()
  const endpoint = `${tls ? 'https' : 'http'}://127.0.0.1:${port}`
  const seen: Seen[] = []
  const serve = (request: IncomingMessage, response: ServerResponse) => {
    const { method, headers, socket, url = '' } = request
    const chunks: string[] = []
    request.setEncoding('latin1').on('data', (chunk: string) => chunks.push(chunk))
    request.on('end', () => {
      const one = { method, headers, socket, url: new URL(url, endpoint), body: chunks.join('') }
      responses[Math.min(seen.push(one), responses.length) - 1]?.(response, one)
    })
  }
  const pem = readFileSync(certificatePath('server'))
  const server = tls ? createTlsServer({ key: pem, cert: pem }, serve) : createServer(serve)
  server.keepAliveTimeout = 0
  await once(server.listen(port, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const configs = {
    'samsa.bucket': 's3://name/p',
    'samsa.bucket.endpoint': endpoint,
    'samsa.bucket.access.key.id': 'id',
    'samsa.bucket.secret.access.key': 'hush',
  }
  return { endpoint, configs, seen }
}

export function respond(status: number, body = '', headers: Record<string, string> = {}): Response {
  return (response) => response.writeHead(status, headers).end(body)
}

export function failure(status: number, code: string, headers: Record<string, string> = {}) {
  return respond(status, tag('Error', tag('Code', code), tag('Message', 'no')), headers)
}

export function tag(name: string, ...contents: string[]): string {
  return `<${name}>${contents.join('')}</${name}>`
}

/** With a token, more pages follow. */
export function page(keys: readonly string[], token?: string): Response {
  const contents = keys.map((key) => tag('Contents', tag('Key', key)))
  const more = tag('IsTruncated', String(token !== undefined))
  const next = token === undefined ? '' : tag('NextContinuationToken', token)
  return respond(200, tag('ListBucketResult', more, next, ...contents))
}

export const stored: Response = (response, { headers }) => {
  const name = 'x-amz-checksum-crc32c'
  response.writeHead(200, { etag: '"1"', [name]: headers[name] ?? '' }).end()
}
