// Clients send a search, a reset or a request for rates to both brokers of a route, and a node
// cannot see which of the two it is meant to be. So one node pairs equal requests, and only the
// first of a pair counts. Owns the first requests whose second has not come yet.

import type { Gateway, LinksOf } from '../../../../peer/gateway/service.ts'
import type { Clock } from '../../../../runtime/clock.ts'
import { twinMs, twinsMax } from '../limits.ts'
import { adminCalls } from './calls.ts'

export class Twins {
  readonly links: LinksOf<typeof adminCalls.twins>
  readonly #clock: Clock
  /** By the digest of the request. Oldest first. */
  readonly #firsts = new Map<string, { readonly untilMs: number; readonly nodeId: number }>()

  constructor(gateway: Gateway, clock: Clock) {
    this.#clock = clock
    this.links = gateway.serve(adminCalls.twins, {
      onCall: ({ nodeId }, { digest, isApart = false }) => ({
        isSecond: this.#pair(digest, nodeId, isApart),
      }),
    })
  }

  tick(): void {
    const nowMs = this.#clock.monotonicMs()
    for (const [digest, { untilMs }] of this.#firsts) {
      if (untilMs > nowMs) return
      this.#firsts.delete(digest)
    }
  }

  #pair(digest: string, nodeId: number, isApart: boolean): boolean {
    this.tick()
    const first = this.#firsts.get(digest)
    this.#firsts.delete(digest)
    if (first !== undefined && !(isApart && first.nodeId === nodeId)) return true
    const untilMs = this.#clock.monotonicMs() + twinMs
    if (this.#firsts.size < twinsMax) this.#firsts.set(digest, { untilMs, nodeId })
    return false
  }
}
