// The wall clocks of the brokers, as their heartbeats report them to the active controller. Brokers
// check their own clock against the time chosen here before they deliver a delayed record, so one
// wrong clock must not confirm itself, not even that of the controller's node. Pure.

import type { BrokerId } from '../image.ts'

/** The controller's clocks. */
export interface ClockReadings {
  readonly monotonicMs: number
  readonly wallMs: number
}

/** How long a silent broker's clock stays valid, and a new controller waits for one. */
const rememberedMs = 10_000

export class NodeClocks {
  readonly #nodeId: BrokerId
  readonly #activeSinceMs: number
  readonly #reports = new Map<BrokerId, { readonly wallMs: number; readonly atMs: number }>()

  constructor(nodeId: BrokerId, activeSinceMs: number) {
    this.#nodeId = nodeId
    this.#activeSinceMs = activeSinceMs
  }

  report(brokerId: BrokerId, wallMs: number, atMs: number): void {
    if (brokerId === this.#nodeId) return
    this.#reports.set(brokerId, { wallMs, atMs })
  }

  /**
   * The time for this broker to compare its clock with: the median of three or more clocks,
   * otherwise another node's clock. If none is known: 0 for the first `rememberedMs` as the active
   * controller, then this node's own. Reported clocks lag by the transit time of a heartbeat.
   */
  referenceMs(brokerId: BrokerId, now: ClockReadings): number {
    const others: number[] = []
    for (const [id, { wallMs, atMs }] of this.#reports) {
      const ageMs = now.monotonicMs - atMs
      if (ageMs > rememberedMs) this.#reports.delete(id)
      else others.push(Math.floor(wallMs + ageMs))
    }
    if (others.length >= 2) {
      const all = [now.wallMs, ...others].sort((a, b) => a - b)
      return all[Math.floor(all.length / 2)] ?? now.wallMs
    }
    if (brokerId !== this.#nodeId) return now.wallMs
    const isAlone = now.monotonicMs - this.#activeSinceMs > rememberedMs
    return others[0] ?? (isAlone ? now.wallMs : 0)
  }
}
