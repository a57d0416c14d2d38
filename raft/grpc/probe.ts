// Checks whether a process listens at an address, by a connection that is closed immediately.

import { connect } from 'node:net'
import type { Address } from '@samsa/proto/address'

/**
 * `refused` is certain: the machine is up and has no listener there. Other failures, timeouts above
 * all, may be due to the network.
 */
export type ProbeResult = 'listens' | 'refused' | 'unknown'

export function probe({ host, port }: Address, timeoutMs: number): Promise<ProbeResult> {
  return new Promise((resolve) => {
    const socket = connect({ host, port })
    const end = (result: ProbeResult) => {
      socket.destroy()
      resolve(result)
    }
    socket.setTimeout(timeoutMs, () => end('unknown'))
    socket.on('connect', () => end('listens'))
    socket.on('error', (error: NodeJS.ErrnoException) => {
      end(isRefusal(error) ? 'refused' : 'unknown')
    })
  })
}

/** A name with several addresses counts as refused only if all of them refuse. */
function isRefusal(error: NodeJS.ErrnoException): boolean {
  if (error instanceof AggregateError) return error.errors.every(isRefusal)
  return error.code === 'ECONNREFUSED'
}
