// Asks a single node why it is not ready. Its HTTP port answers while the cluster has no quorum.

import { get, type IncomingMessage } from 'node:http'
import type { Address } from '@samsa/proto/address'

/** A report is one sentence. */
const reportCharsMax = 1_000

/** Null if the node does not answer. */
export async function nodeReport(address: Address, signal: AbortSignal): Promise<string | null> {
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get({ ...address, path: '/readyz', agent: false, signal }, resolve).on('error', reject)
    })
    let text = ''
    for await (const chunk of response.setEncoding('utf8')) {
      text += chunk
      if (text.length > reportCharsMax) return null
    }
    return text.trim()
  } catch {
    // Its pod's conditions tell why it does not run.
    return null
  }
}
