// Sends responses: JSON, files and text, all with the security headers, compressed if worthwhile.

import type { IncomingMessage, ServerResponse } from 'node:http'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import type { Asset } from '../assets/source.ts'
import { statusOf } from './errors.ts'
import { securityHeaders } from './headers.ts'

/** Smaller responses are not compressed: they take about one packet anyway. */
const compressedFrom = 2_048

export async function sendJson(
  request: IncomingMessage,
  response: ServerResponse,
  value: unknown,
  status = 200,
): Promise<void> {
  const text = JSON.stringify(value)
  const isLarge = text.length >= compressedFrom && accepts(request, 'gzip')
  const bytes = isLarge ? await promisify(gzip)(text, { level: 1 }) : Buffer.from(text)
  if (isLarge) response.setHeader('content-encoding', 'gzip')
  response.statusCode = status
  // Browsers and proxies must not cache a cluster's records and names.
  response.setHeader('cache-control', 'no-store')
  send(response, 'application/json; charset=utf-8', bytes)
}

export function sendBytes(request: IncomingMessage, response: ServerResponse, asset: Asset): void {
  const isCompressed = asset.compressed !== undefined && accepts(request, 'br')
  if (isCompressed) response.setHeader('content-encoding', 'br')
  const isFont = asset.type.startsWith('font/')
  response.setHeader('cache-control', isFont ? 'public, max-age=604800' : 'no-cache')
  send(response, asset.type, isCompressed ? (asset.compressed ?? asset.bytes) : asset.bytes)
}

export function sendText(response: ServerResponse, type: string, text: string | Buffer): void {
  response.setHeader('cache-control', 'no-store')
  send(response, type, Buffer.from(text))
}

export function sendRedirect(response: ServerResponse, location: string): void {
  response.statusCode = 303
  response.setHeader('location', location)
  sendText(response, 'text/plain; charset=utf-8', '')
}

/** The details of a bug go to `onBug`, and not to the browser. */
export async function sendFailure(
  request: IncomingMessage,
  response: ServerResponse,
  error: unknown,
  onBug: (error: unknown) => void,
): Promise<void> {
  const status = statusOf(error)
  if (status === undefined) onBug(error)
  if (response.headersSent) return void response.destroy()
  const reason =
    status === undefined ? 'internal error: see the log of samsa console' : (error as Error).message
  await sendJson(request, response, { error: reason }, status ?? 500)
}

/** Resolves when an ended response has left the process, or its connection has closed. */
export async function untilTaken(response: ServerResponse, stalledMs: number): Promise<void> {
  const { socket } = response.req
  if (response.writableFinished || socket.destroyed) return
  // The HTTP server closes a socket that times out.
  socket.setTimeout(stalledMs)
  const { promise, resolve } = Promise.withResolvers<void>()
  response.once('finish', resolve)
  // A response queued behind another one (pipelining) gets no event when the connection closes.
  socket.once('close', resolve)
  await promise
  socket.off('close', resolve)
}

function send(response: ServerResponse, type: string, bytes: Buffer): void {
  for (const [name, value] of Object.entries(securityHeaders)) response.setHeader(name, value)
  response.setHeader('vary', 'accept-encoding')
  response.setHeader('content-type', type)
  response.setHeader('content-length', bytes.length)
  response.end(response.req.method === 'HEAD' ? undefined : bytes)
}

function accepts(request: IncomingMessage, encoding: string): boolean {
  return (request.headers['accept-encoding'] ?? '')
    .split(',')
    .some((one) => one.trim().split(';')[0] === encoding)
}
