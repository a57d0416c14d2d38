// Start time as a client sees it: from the start of the program to its first answered request.

import { connect } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'

/** Polls get rarer as the start gets longer, because they take CPU time from it. */
const pollMsMin = 2
const pollShare = 0.01
const timeoutMs = 180_000

/**
 * ApiVersions version 0: size 10, then key 18, version 0, correlation id 1 and a null client id.
 */
const apiVersionsRequest = Buffer.from('0000000a0012000000000001ffff', 'hex')

/** Resolves once the node on `port` has answered a request. `check` throws to end the wait. */
export async function firstResponse(port: number, check: () => void): Promise<void> {
  const fromMs = performance.now()
  while (performance.now() < fromMs + timeoutMs) {
    check()
    if (await responses(port)) return
    await delay(Math.max(pollMsMin, (performance.now() - fromMs) * pollShare))
  }
  throw new Error(`nothing answered on port ${port} within ${timeoutMs} ms`)
}

function responses(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ port, host: '127.0.0.1' })
    let received = 0
    const end = (answered: boolean) => {
      socket.destroy()
      resolve(answered)
    }
    socket.once('connect', () => socket.write(apiVersionsRequest))
    socket.on('data', (chunk: Buffer) => {
      received += chunk.length
      if (received >= 8) end(true)
    })
    socket.once('error', () => end(false))
    socket.once('close', () => end(false))
  })
}
