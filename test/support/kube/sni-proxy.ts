// Stands in for a Gateway or an Ingress controller with TLS passthrough: one port, and a backend
// chosen by the host name in a client's hello. It has no certificate and decrypts nothing.

import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'

const recordHeaderBytes = 5

export class SniProxy {
  /** By host name. Clients that name another host are disconnected. */
  readonly backends = new Map<string, { readonly host: string; readonly port: number }>()
  /** The host names that clients have been led to. */
  readonly used = new Set<string>()
  readonly #server: Server = createServer((client) => this.#accept(client))
  readonly #open = new Set<Socket>()

  static async start(): Promise<SniProxy> {
    const proxy = new SniProxy()
    await new Promise<void>((resolve) => proxy.#server.listen(0, '127.0.0.1', resolve))
    return proxy
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve))
    for (const socket of this.#open) socket.destroy()
    await closed
  }

  #accept(client: Socket): void {
    this.#open.add(client)
    client.on('error', () => client.destroy())
    client.once('close', () => this.#open.delete(client))
    let hello = Buffer.alloc(0)
    const onData = (chunk: Buffer) => {
      hello = Buffer.concat([hello, chunk])
      if (hello.length < recordHeaderBytes) return
      if (hello.length < recordHeaderBytes + hello.readUInt16BE(3)) return
      client.off('data', onData)
      this.#lead(client, hello)
    }
    client.on('data', onData)
  }

  #lead(client: Socket, hello: Buffer): void {
    // An entry of server_name (RFC 6066): type 0, a length of two bytes, the name.
    const entryOf = (name: string) => Buffer.from([0, 0, name.length, ...Buffer.from(name)])
    const found = [...this.backends].find(([name]) => hello.includes(entryOf(name)))
    if (found === undefined) return void client.destroy()
    this.used.add(found[0])
    const backend = connect(found[1])
    backend.on('error', () => client.destroy())
    client.once('close', () => backend.destroy())
    backend.write(hello)
    client.pipe(backend).pipe(client)
  }
}
