// HTTP connections to the API server with node:https. Addresses and credentials come from
// kube-config.ts or in-cluster.ts. Except for watches, connections are reused, and their number is
// limited.

import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { Agent, type RequestOptions } from 'node:https'
import { createInterface } from 'node:readline'
import { callHttp, type HttpRequest, openHttp } from '@samsa/base/http-client'
import { KubeUnreachableError } from './errors.ts'
import type { KubeRequest, KubeResponse, KubeStream, KubeTransport } from './transport.ts'

export interface KubeEndpoint {
  /** https://host:port, or http for tests. May have a path, for clusters behind a gateway. */
  readonly server: string
  /** Adds the current certificates and Authorization header. */
  readonly authorize: (options: RequestOptions) => Promise<void>
}

const responseBytesMax = 64 * 1024 * 1024
/**
 * A watch may be silent for minutes. After this time TCP keep-alive probes the connection, ten
 * times in ten seconds, and closes it if there is no response.
 */
const keepAliveAfterMs = 30_000
/** For each agent. */
const socketsMax = 16

export class NodeTransport implements KubeTransport {
  readonly #endpoint: KubeEndpoint
  readonly #agent = new Agent({ keepAlive: true, maxSockets: socketsMax, timeout: 120_000 })
  /** Separate, so that thousands of topics do not delay the requests for clusters. */
  readonly #bulkAgent = new Agent({ keepAlive: true, maxSockets: socketsMax, timeout: 120_000 })
  /** Separate, because watches stay open and must not use up the connections for requests. */
  readonly #watchAgent = new Agent({ keepAlive: false })

  constructor(endpoint: KubeEndpoint) {
    this.#endpoint = endpoint
  }

  async request(request: KubeRequest): Promise<KubeResponse> {
    const agent = request.isBulk === true ? this.#bulkAgent : this.#agent
    const [url, options] = await this.#prepare(request, agent)
    const limits = { timeout: request.signal, responseBytesMax }
    const { status, headers, body } = await callHttp(url, { ...options, ...limits }).catch(
      (error: Error) => Promise.reject(unreachable(request, error)),
    )
    const parsed = body.length === 0 ? null : json(body.toString())
    return { status, retryAfterMs: retryAfter(headers), body: parsed }
  }

  async stream(request: KubeRequest): Promise<KubeStream> {
    const [url, options] = await this.#prepare(request, this.#watchAgent)
    const message = await openHttp(url, options, request.signal).catch((error: Error) =>
      Promise.reject(unreachable(request, error)),
    )
    message.socket.setKeepAlive(true, keepAliveAfterMs)
    return {
      status: message.statusCode ?? 0,
      retryAfterMs: retryAfter(message.headers),
      lines: linesOf(request, message),
      close: () => message.destroy(),
    }
  }

  close(): void {
    this.#agent.destroy()
    this.#bulkAgent.destroy()
    this.#watchAgent.destroy()
  }

  async #prepare(request: KubeRequest, agent: Agent): Promise<[URL, HttpRequest]> {
    const { server, authorize } = this.#endpoint
    const query = new URLSearchParams(request.query).toString()
    const base = server.replace(/\/+$/, '')
    const url = new URL(`${base}${request.path}${query === '' ? '' : `?${query}`}`)
    const body = request.body === undefined ? undefined : JSON.stringify(request.body)
    const access: RequestOptions = { agent: url.protocol === 'https:' ? agent : undefined }
    await authorize(access)
    const headers = {
      Accept: 'application/json',
      'User-Agent': 'samsa-operator',
      ...(body !== undefined && { 'Content-Type': request.contentType ?? 'application/json' }),
      ...(access.headers as object),
    }
    // With `access`, Node gets the certificates as options of the request.
    return [url, { ...access, method: request.method, headers, body }]
  }
}

async function* linesOf(request: KubeRequest, message: IncomingMessage): AsyncGenerator<string> {
  const reader = createInterface({ input: message, crlfDelay: Number.POSITIVE_INFINITY })
  try {
    for await (const line of reader) if (line !== '') yield line
  } catch (error) {
    throw unreachable(request, error)
  }
  // A broken connection ends the lines without an error.
  if (!message.complete) throw unreachable(request, new Error('the connection broke off'))
}

function retryAfter(headers: IncomingHttpHeaders): number | null {
  const seconds = Number(headers['retry-after'])
  return Number.isFinite(seconds) && seconds > 0 ? seconds * 1000 : null
}

/** Anything but JSON comes from a proxy; its text is used as the message. */
function json(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return { reason: 'NotJson', message: text.slice(0, 500) }
  }
}

function unreachable({ method, path, signal }: KubeRequest, error: unknown): KubeUnreachableError {
  const cause = signal.aborted ? signal.reason : error
  const why = cause instanceof Error ? cause.message : String(cause)
  return new KubeUnreachableError(`${method} ${path}: no answer from the API server: ${why}`, {
    cause,
  })
}
