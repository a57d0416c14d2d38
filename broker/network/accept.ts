// Binds a port and passes on accepted connections without reading from them.

import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { native } from '@samsa/proto/record/native'
import { listeningHost } from '../runtime/address.ts'
import { acceptsPerIterationMax } from './limits.ts'
import { listeningDescriptorOf, pausedSocket } from './socket-reader.ts'

export interface ListenOptions {
  readonly host: string
  readonly port: number
  readonly backlog: number
  readonly reusePort?: boolean | undefined
  readonly onSocket: (accepted: Socket) => void
}

export interface BoundServer {
  readonly port: number
  /** Stops accepting; existing connections stay open. */
  stop(): void
}

export async function listen(options: ListenOptions): Promise<BoundServer> {
  const { host, port, backlog, reusePort, onSocket } = options
  const server = createServer({ pauseOnConnect: true, noDelay: true }, (accepted) => {
    onSocket(accepted)
    acceptOthers(server, onSocket)
  })
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen({ host: listeningHost(host), port, backlog, reusePort }, () => {
      server.removeListener('error', reject)
      // An accept error concerns only that connection.
      server.on('error', () => {})
      resolve()
    })
  })
  const address = server.address() as AddressInfo
  return { port: address.port, stop: () => void server.close() }
}

/**
 * Node accepts one connection per event-loop iteration. A busy node, such as one that has just
 * started, would then reach each waiting client only after it has given up and connected again.
 * Errors are left to Node, which meets them in the next iteration.
 */
function acceptOthers(server: Server, onSocket: ListenOptions['onSocket']): void {
  for (let count = 1; count < acceptsPerIterationMax; count++) {
    const listener = listeningDescriptorOf(server)
    const descriptor = listener === null ? -1 : (native.acceptWaiting?.(listener) ?? -1)
    if (descriptor < 0) return
    onSocket(pausedSocket(descriptor).setNoDelay(true))
  }
}
