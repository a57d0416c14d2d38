// Asks a single node why it is not ready, and which certificates it serves. Its HTTP port answers
// while the cluster has no quorum, and the NetworkPolicy always admits the operator there.

import { callHttp } from '@samsa/base/http-client'
import { type Address, addressText } from '@samsa/proto/address'

/** A sentence, or a line for each listener. */
const responseBytesMax = 16_000

/** Null if the node does not answer. */
export async function nodeReport(address: Address, signal: AbortSignal): Promise<string | null> {
  return (await call(address, '/readyz', signal))?.text ?? null
}

export async function servedCertificates(
  address: Address,
  signal: AbortSignal,
): Promise<Map<string, string> | null> {
  const response = await call(address, '/certificates', signal)
  if (response === null || response.status >= 500) return null
  // A refusal, as of a host name that is not allowed, would not pass by waiting.
  const lines = response.status === 200 ? [...response.text.matchAll(/^(\S+) (\S+)$/gm)] : []
  return new Map(lines.map(([, listener = '', fingerprint = '']) => [listener, fingerprint]))
}

async function call(address: Address, path: string, signal: AbortSignal) {
  try {
    const url = new URL(`http://${addressText(address)}${path}`)
    const { status, body } = await callHttp(url, { timeout: signal, responseBytesMax })
    return { status, text: body.toString().trim() }
  } catch {
    // Its pod's conditions tell why it does not run.
    return null
  }
}
