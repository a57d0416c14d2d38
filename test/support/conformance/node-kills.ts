// Repeatedly kills a node of a cluster with SIGKILL and restarts it a little later, while a test
// runs.

import { setTimeout as delay } from 'node:timers/promises'
import type { Cluster } from './cluster.ts'
import type { ClusterNode } from './cluster-node.ts'

export interface NodeKillsOptions {
  /** Time before the first kill; by default `everyMs - awayMs`. */
  readonly firstMs?: number
  /** Interval between two kills. */
  readonly everyMs: number
  /** Time before a killed node is restarted. */
  readonly awayMs: number
}

export class NodeKills {
  readonly #cluster: Cluster
  readonly #options: NodeKillsOptions
  readonly #abort = new AbortController()
  readonly #done: Promise<void>
  #count = 0

  /** Starts immediately. */
  constructor(cluster: Cluster, options: NodeKillsOptions) {
    this.#cluster = cluster
    this.#options = options
    this.#done = this.#run()
    // stop() reports the error.
    this.#done.catch(() => undefined)
  }

  /** Number of kills so far. */
  get count(): number {
    return this.#count
  }

  /** Resolves when all nodes serve again; rejects if one did not restart. */
  async stop(): Promise<void> {
    this.#abort.abort()
    await this.#done
  }

  async #run(): Promise<void> {
    const { everyMs, awayMs, firstMs = everyMs - awayMs } = this.#options
    for (let turn = 0; ; turn++) {
      if (!(await this.#pause(turn === 0 ? firstMs : everyMs - awayMs))) return
      const { nodes } = this.#cluster
      const node = nodes[turn % nodes.length] as ClusterNode
      await node.kill9()
      this.#count++
      const goesOn = await this.#pause(awayMs)
      await node.start()
      if (!goesOn) return
    }
  }

  /** Returns false after stop(). */
  async #pause(ms: number): Promise<boolean> {
    const { signal } = this.#abort
    if (signal.aborted) return false
    await delay(ms, undefined, { signal }).catch(() => undefined)
    return !signal.aborted
  }
}
