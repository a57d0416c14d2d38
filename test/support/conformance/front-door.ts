// One address for several nodes, like a load balancer's: for clients that take only one.

import { connect, createServer, type Server, type Socket } from 'node:net'

const host = '127.0.0.1'

export class FrontDoor {
  readonly #server: Server
  readonly #open = new Set<Socket>()

  private constructor(server: Server) {
    this.#server = server
  }

  /** Resolves when it accepts connections. The ports behind it get them in turn. */
  static async open(port: number, ports: readonly number[]): Promise<FrontDoor> {
    const server = createServer({ noDelay: true })
    const door = new FrontDoor(server)
    let turn = 0
    server.on('connection', (socket) => {
      door.#let(socket, { host, port: ports[turn++ % ports.length] as number })
    })
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject)
      server.listen(port, host, resolve)
    })
    return door
  }

  #let(client: Socket, node: { host: string; port: number }): void {
    const broker = connect({ ...node, noDelay: true })
    for (const [one, other] of [
      [client, broker],
      [broker, client],
    ] as const) {
      this.#open.add(one)
      one.pipe(other)
      // Either side's error or end also ends the other one.
      one.on('error', () => undefined)
      one.once('close', () => {
        this.#open.delete(one)
        other.resetAndDestroy()
      })
    }
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve))
    for (const socket of this.#open) socket.destroy()
    await closed
  }
}
