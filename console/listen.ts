// The console's port. The request handler is loaded at the first request, so an unused console
// costs only the port.

import type { Server } from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import type { Address } from '@samsa/proto/address'
import { connectionsMax, headerBytesMax, keepAliveMs, requestTimeoutMs } from './limits.ts'
import type { Console } from './server.ts'

/** A Console, or the Consoles of several clusters. */
export type Handler = Pick<Console, 'handle' | 'watch' | 'close'>

export interface RunningConsole {
  readonly port: number
  /** Creates the console now, without waiting for a request. */
  open(): Promise<Handler>
  close(): Promise<void>
}

/** `open` is called at the first request, or earlier through the result's open(). */
export async function listen(
  { host, port }: Address,
  open: () => Promise<Handler>,
): Promise<RunningConsole> {
  let opened: Promise<Handler> | undefined
  const openOnce = () => {
    opened ??= open().catch((error: unknown) => {
      // The next request tries again.
      opened = undefined
      throw error
    })
    return opened
  }
  // Avoids `import`, which evaluates every export of the module: the WebSocket client would add 14
  // MB and 150 ms (Node 24.21) to the process, which in `samsa dev` is the node's.
  const http = process.getBuiltinModule('node:http')
  const server = http.createServer(
    {
      maxHeaderSize: headerBytesMax,
      requestTimeout: requestTimeoutMs,
      keepAliveTimeout: keepAliveMs,
    },
    (request, response) => {
      void openOnce()
        .then((one) => one.handle(request, response))
        .catch(() => response.destroy())
    },
  )
  boundConnections(server)
  await listening(server, host, port)
  return {
    port: (server.address() as AddressInfo).port,
    open: openOnce,
    async close() {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()))
      server.closeAllConnections()
      await closed
      const one = await opened?.catch(() => undefined)
      one?.close()
    },
  }
}

/** Idle connections must not keep others out: at the limit, the one that is idle longest goes. */
function boundConnections(server: Server): void {
  const [open, idle] = [new Set<Socket>(), new Set<Socket>()]
  const forget = (socket: Socket) => [open, idle].forEach((all) => all.delete(socket))
  const makeRoom = () => {
    const [oldest] = idle
    if (open.size >= connectionsMax && oldest) forget(oldest.destroy())
  }
  server.maxConnections = connectionsMax
  server.on('connection', (socket) => {
    open.add(socket.once('close', () => forget(socket)))
    makeRoom()
  })
  server.on('request', ({ socket }, response) => {
    idle.delete(socket)
    response.once('finish', () => {
      if (open.has(socket)) idle.add(socket)
      makeRoom()
    })
  })
}

async function listening(server: Server, host: string, port: number): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    // 0.0.0.0 includes IPv6, as for the listeners of nodes.
    server.listen(port, host === '0.0.0.0' ? undefined : host, () => {
      server.off('error', reject)
      resolve()
    })
  })
}
