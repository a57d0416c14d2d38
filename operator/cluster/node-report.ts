// Asks a single node why it is not ready, and which certificates it serves. Its HTTP port answers
// while the cluster has no quorum, and the NetworkPolicy always admits the operator there.

import { get, type IncomingMessage } from 'node:http'
import type { Address } from '@samsa/proto/address'

/** A sentence, or a line for each listener. */
const responseCharsMax = 16_000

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
  // Releases before 0.4.0 refuse the path.
  const lines = response.status === 200 ? [...response.text.matchAll(/^(\S+) (\S+)$/gm)] : []
  return new Map(lines.map(([, listener = '', fingerprint = '']) => [listener, fingerprint]))
}

async function call(address: Address, path: string, signal: AbortSignal) {
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get({ ...address, path, agent: false, signal }, resolve).on('error', reject)
    })
    let text = ''
    for await (const chunk of response.setEncoding('utf8')) {
      text += chunk
      if (text.length > responseCharsMax) return null
    }
    return { status: response.statusCode ?? 0, text: text.trim() }
  } catch {
    // Its pod's conditions tell why it does not run.
    return null
  }
}
