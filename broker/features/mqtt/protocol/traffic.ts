// The traffic of this node's connections as $SYS shows it. Owns the moving averages. Pure.

import type { Counts } from '../sys-stats.ts'
import type { Totals } from './metrics.ts'

const windowsMinutes = [1, 5, 15]

export class Traffic {
  readonly received = { packets: 0, bytes: 0 }
  readonly sent = { packets: 0, bytes: 0 }
  readonly #messages: Totals['messages']
  /** For each minute. */
  readonly #loads: Counts = {}
  #before: Counts = {}

  constructor({ messages }: Totals) {
    this.#messages = messages
  }

  onSent(bytes: number): void {
    this.sent.packets++
    this.sent.bytes += bytes
  }

  #totals(): Counts {
    return {
      'messages/received': this.received.packets,
      'messages/sent': this.sent.packets,
      'bytes/received': this.received.bytes,
      'bytes/sent': this.sent.bytes,
      'publish/received': this.#messages.published,
      'publish/sent': this.#messages.delivered,
      'publish/dropped': this.#messages.dropped + this.#messages.too_large,
    }
  }

  tick(elapsedMs: number): void {
    const [totals, minutes] = [this.#totals(), elapsedMs / 60_000]
    for (const [stat, total] of Object.entries(totals)) {
      const rate = (total - (this.#before[stat] ?? 0)) / minutes
      for (const window of windowsMinutes) {
        const name = `load/${stat}/${window}min`
        this.#loads[name] = rate + ((this.#loads[name] ?? 0) - rate) * Math.exp(-minutes / window)
      }
    }
    this.#before = totals
  }

  counts(): Counts {
    const counts = { ...this.#loads }
    for (const [stat, total] of Object.entries(this.#totals())) {
      counts[stat.replace('publish/', 'publish/messages/')] = total
    }
    return counts
  }
}
