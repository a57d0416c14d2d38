// Reads a broker's metrics from its HTTP port, at the host that the broker advertises.

import { callHttp } from '@samsa/base/http-client'
import { ClientError } from '@samsa/kafka-client/client-error'
import type { ClientSecurity } from '@samsa/kafka-client/security'
import type { Config } from '@samsa/kafka-client/topics/configs'
import { addressText } from '@samsa/proto/address'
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
    const options = { headers, tls, timeout: signal, responseBytesMax: metricsBytesMax }
    const { status, body } = await callHttp(new URL(url), options)
    const hint = status === 401 || status === 403 ? '; see --metrics-token-file' : ''
    if (status !== 200) throw new Error(`status ${status}${hint}`)
    return String(body)
      .split('\n')
      .filter((line) => /^[^#]/.test(line))
  } catch (cause) {
    throw new ClientError(`${url}: ${(cause as Error).message}`, { cause })
  }
}
