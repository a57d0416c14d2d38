// Reads a broker's metrics from its HTTP port, at the host that the broker advertises.

import { get as getHttp, type IncomingMessage } from 'node:http'
import { get as getHttps } from 'node:https'
import { addressText } from '@samsa/proto/address'
import { ClientError } from '../client-error.ts'
import type { Config } from '../configs.ts'
import type { ClientSecurity } from '../security.ts'
import { metricsBytesMax } from './limits.ts'

export interface ScrapeOptions {
  /** For a port with TLS. */
  readonly tls: ClientSecurity['tls']
  readonly token: string | null
  readonly signal: AbortSignal
}

/** Returns the samples, without comments. `configs`: the broker's own. */
export async function scrape(
  host: string,
  configs: readonly Config[],
  { tls, token, signal }: ScrapeOptions,
): Promise<string[]> {
  const configured = (name: string) => configs.find((one) => one.name === name)?.value ?? ''
  const port = Number(/:(\d{1,5})$/.exec(configured('samsa.http.listener'))?.[1] ?? 0)
  if (port === 0) throw new ClientError('the broker has no samsa.http.listener with a fixed port')
  const isTls = /\bSAMSA_HTTP\s*:\s*SSL\b/i.test(configured('listener.security.protocol.map'))
  const url = `${isTls ? 'https' : 'http'}://${addressText({ host, port })}/metrics`
  const headers = token === null ? {} : { authorization: `Bearer ${token}` }
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const options = { headers, signal, agent: false }
      const request = isTls
        ? getHttps(url, { ...tls, ...options }, resolve)
        : getHttp(url, options, resolve)
      request.on('error', reject)
    })
    return (await bodyOf(response)).split('\n').filter((line) => /^[^#]/.test(line))
  } catch (cause) {
    const { message, code } = cause as NodeJS.ErrnoException
    throw new ClientError(`${url}: ${message || code}`, { cause })
  }
}

async function bodyOf(response: IncomingMessage): Promise<string> {
  const { statusCode } = response
  if (statusCode !== 200) {
    response.destroy()
    const hint = statusCode === 401 || statusCode === 403 ? '; see --metrics-token-file' : ''
    throw new Error(`status ${statusCode}${hint}`)
  }
  const chunks: Buffer[] = []
  let sizeBytes = 0
  for await (const chunk of response as AsyncIterable<Buffer>) {
    sizeBytes += chunk.length
    if (sizeBytes > metricsBytesMax) throw new Error(`more than ${metricsBytesMax} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}
