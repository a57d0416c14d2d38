// The leaders of a topic's partitions with their epochs, for one client. Asks all nodes, and uses
// hints in responses (KIP-951). Ignores older epochs, which a node may still return after it was
// cut off.

import { zeroUuid } from '@samsa/proto/wire/types'
import { connectWithin, within } from './deadline.ts'

export interface NodeAddress {
  readonly id: number
  readonly host: string
  readonly port: number
}

export interface Leader {
  readonly nodeId: number
  readonly epoch: number
}

const requestTimeoutMs = 500
const metadataVersion = 12

export class ClusterView {
  readonly topic: string
  readonly #nodes: readonly NodeAddress[]
  readonly #leaders = new Map<number, Leader>()
  #refreshing: Promise<void> | undefined

  constructor(topic: string, nodes: readonly NodeAddress[]) {
    this.topic = topic
    this.#nodes = nodes
  }

  leader(partition: number): Leader | undefined {
    return this.#leaders.get(partition)
  }

  address(nodeId: number): { host: string; port: number } | undefined {
    const node = this.#nodes.find(({ id }) => id === nodeId)
    return node === undefined ? undefined : { host: node.host, port: node.port }
  }

  learn(partition: number, nodeId: number, epoch: number): void {
    const known = this.#leaders.get(partition)
    if (nodeId < 0 || (known !== undefined && known.epoch >= epoch)) return
    this.#leaders.set(partition, { nodeId, epoch })
  }

  /**
   * Asks every node; resolves with the first response, or when all have failed. Concurrent callers
   * share the request. Never rejects.
   */
  refresh(): Promise<void> {
    this.#refreshing ??= Promise.any(this.#nodes.map((node) => this.#call(node)))
      .catch(() => {})
      .finally(() => {
        this.#refreshing = undefined
      })
    return this.#refreshing
  }

  async #call(node: NodeAddress): Promise<void> {
    const client = await connectWithin(node, requestTimeoutMs)
    try {
      const request = {
        topics: [{ topicId: zeroUuid, name: this.topic }],
        allowAutoTopicCreation: false,
        includeTopicAuthorizedOperations: false,
      }
      const response = await within(
        requestTimeoutMs,
        client.send('metadata', metadataVersion, request),
      )
      for (const { partitionIndex, leaderId, leaderEpoch } of response.topics[0]?.partitions ??
        []) {
        this.learn(partitionIndex, leaderId, leaderEpoch)
      }
    } finally {
      void client.close()
    }
  }
}
