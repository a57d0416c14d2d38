// A client's connections to leaders. Opens them when needed, closes them after a timeout, and
// checks for a new leader while a request waits, as the old one may be frozen.

import { setTimeout as delay } from 'node:timers/promises'
import type { KafkaClient } from '../kafka-client.ts'
import type { ClusterView, Leader } from './cluster-view.ts'
import { connectWithin, within } from './deadline.ts'

// If a request takes longer, its node may no longer be the leader.
const lookOutMs = 150

export class LeaderLink {
  readonly view: ClusterView
  readonly #connections = new Map<number, Promise<KafkaClient>>()
  readonly #responseMs: number
  readonly #connectMs: number

  constructor(view: ClusterView, options: { responseMs: number; connectMs?: number }) {
    this.view = view
    this.#responseMs = options.responseMs
    this.#connectMs = options.connectMs ?? 500
  }

  /** Sends a request to the leader of a partition. Closes the connection after any failure. */
  async call<T>(
    partition: number,
    request: (client: KafkaClient, leader: Leader) => Promise<T>,
  ): Promise<T> {
    const leader = this.view.leader(partition)
    if (leader === undefined) throw new Error(`no leader is known for partition ${partition}`)
    const client = await this.#connection(leader.nodeId)
    try {
      const response = within(this.#responseMs, request(client, leader))
      return await this.#unlessMoved(partition, leader, response)
    } catch (error) {
      this.#connections.delete(leader.nodeId)
      void client.close()
      throw error
    }
  }

  /** Rejects as soon as another leader is known. */
  async #unlessMoved<T>(partition: number, leader: Leader, response: Promise<T>): Promise<T> {
    const abort = new AbortController()
    const { signal } = abort
    const lookOut = async (): Promise<T> => {
      for (;;) {
        await delay(lookOutMs, undefined, { signal })
        await this.view.refresh()
        const now = this.view.leader(partition)
        if (now !== undefined && now.epoch > leader.epoch) throw new Error('the leader has moved')
      }
    }
    try {
      return await Promise.race([response, lookOut()])
    } finally {
      abort.abort()
    }
  }

  async close(): Promise<void> {
    const open = [...this.#connections.values()]
    this.#connections.clear()
    await Promise.allSettled(open.map(async (connection) => (await connection).close()))
  }

  #connection(nodeId: number): Promise<KafkaClient> {
    const known = this.#connections.get(nodeId)
    if (known !== undefined) return known
    const connecting = this.#connect(nodeId)
    this.#connections.set(nodeId, connecting)
    const forget = () => {
      if (this.#connections.get(nodeId) === connecting) this.#connections.delete(nodeId)
    }
    connecting.then((client) => client.onClosed(forget), forget)
    return connecting
  }

  async #connect(nodeId: number): Promise<KafkaClient> {
    const address = this.view.address(nodeId)
    if (address === undefined) throw new Error(`node ${nodeId} has no address`)
    return connectWithin(address, this.#connectMs)
  }
}
