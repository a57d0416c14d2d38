// A client's connection to the coordinator of a transactional id or group. Finds the coordinator
// through any node, and again after an error or timeout.

import { errorByCode } from '@samsa/proto/kafka/errors'
import type { KafkaClient } from '../kafka-client.ts'
import type { NodeAddress } from './cluster-view.ts'
import { connectWithin, within } from './deadline.ts'

export const coordinatorOf = { group: 0, transaction: 1 } as const

const connectMs = 500
const lookUpMs = 1_000

export class CoordinatorLink {
  readonly #nodes: readonly NodeAddress[]
  readonly #keyType: number
  readonly #key: string
  readonly #responseMs: number
  #client: KafkaClient | undefined
  #turn = 0

  constructor(
    nodes: readonly NodeAddress[],
    kind: keyof typeof coordinatorOf,
    { key, responseMs }: { readonly key: string; readonly responseMs: number },
  ) {
    this.#nodes = nodes
    this.#keyType = coordinatorOf[kind]
    this.#key = key
    this.#responseMs = responseMs
  }

  /** Sends one request. After any failure the next one looks up the coordinator again. */
  async call<T>(request: (client: KafkaClient) => Promise<T>): Promise<T> {
    try {
      this.#client ??= await this.#connect()
      return await within(this.#responseMs, request(this.#client))
    } catch (error) {
      this.close()
      throw error
    }
  }

  /** The next request looks up the coordinator again. */
  close(): void {
    void this.#client?.close()
    this.#client = undefined
  }

  async #connect(): Promise<KafkaClient> {
    const asked = this.#nodes[this.#turn++ % this.#nodes.length]
    if (asked === undefined) throw new Error('there are no nodes')
    const client = await connectWithin(asked, connectMs)
    try {
      const { coordinators } = await within(
        lookUpMs,
        client.send('findCoordinator', 4, { keyType: this.#keyType, coordinatorKeys: [this.#key] }),
      )
      const [found] = coordinators
      if (found === undefined) throw new Error('no coordinator in the answer')
      if (found.errorCode !== 0) throw new Error(errorByCode(found.errorCode).name)
      return await connectWithin(found, connectMs)
    } finally {
      void client.close()
    }
  }
}
