// An in-process schema registry with Confluent's API, serving the schemas that tests add.

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'

export interface Registered {
  readonly id: number
  readonly subject: string
  readonly version: number
  readonly schema: string
  readonly schemaType?: string
  readonly references?: readonly {
    readonly name: string
    readonly subject: string
    readonly version: number
  }[]
}

export class MockRegistry {
  readonly schemas: Registered[] = []
  /** Requested paths. */
  readonly asked: string[] = []
  readonly headers: IncomingMessage['headers'][] = []
  /** If set, overrides the normal response. */
  respond: ((response: ServerResponse) => void) | null = null
  readonly #server: Server

  private constructor() {
    this.#server = createServer((request, response) => this.#serve(request, response))
  }

  static async start(): Promise<MockRegistry> {
    const registry = new MockRegistry()
    await new Promise<void>((resolve) => registry.#server.listen(0, '127.0.0.1', resolve))
    return registry
  }

  get url(): URL {
    return new URL(`http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`)
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve))
    this.#server.closeAllConnections()
    await closed
  }

  #serve(request: IncomingMessage, response: ServerResponse): void {
    const [path = ''] = (request.url ?? '').split('?')
    this.asked.push(path)
    this.headers.push(request.headers)
    if (this.respond !== null) return this.respond(response)
    const byId = /^\/schemas\/ids\/(\d+)$/.exec(path)
    const bySubject = /^\/subjects\/([^/]+)\/versions\/(\d+|latest)$/.exec(path)
    const found = this.schemas.findLast((one) =>
      byId === null
        ? one.subject === decodeURIComponent(bySubject?.[1] ?? '') &&
          (bySubject?.[2] === 'latest' || one.version === Number(bySubject?.[2]))
        : one.id === Number(byId[1]),
    )
    response.statusCode = found === undefined ? 404 : 200
    response.end(JSON.stringify(found ?? { error_code: 40403, message: 'Schema not found' }))
  }
}
