// A plain TCP load balancer on loopback: each connection goes to the next port in turn.

import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

export type RoundRobin = Awaited<ReturnType<typeof startRoundRobin>>

/** Without ports it accepts connections and stays silent. `header` is sent first on each. */
export async function startRoundRobin(ports: () => readonly number[], header?: Buffer) {
  const sockets = new Set<Socket>()
  const clients = new Set<Socket>()
  const used: number[] = []
  let bytes = 0
  const keep = (socket: Socket) => {
    sockets.add(socket)
    return socket.setNoDelay().on('error', () => socket.destroy())
  }
  const server = createServer((client) => {
    clients.add(keep(client))
    const port = ports()[used.length % ports().length]
    if (port === undefined) return
    used.push(port)
    const node = keep(connect(port, '127.0.0.1'))
    if (header !== undefined) node.write(header)
    for (const [from, to] of [
      [client, node],
      [node, client],
    ] as const) {
      from.on('data', ({ length }) => (bytes += length)).on('close', () => to.end())
      from.pipe(to)
    }
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const cut = () => {
    for (const socket of sockets) socket.destroy()
  }
  return {
    port,
    address: `127.0.0.1:${port}`,
    /** The port that each connection was sent to. */
    used,
    bytes: () => bytes,
    /** Breaks the open connections. */
    cut,
    /** The same, but only the clients notice. */
    cutClients() {
      for (const client of clients) client.removeAllListeners('close').destroy()
    },
    close() {
      server.close()
      cut()
    },
  }
}
