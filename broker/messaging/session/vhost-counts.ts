// Counts and limits the channels or consumers that each vhost has on this node.

import { MessagingError } from '../errors.ts'

export class VhostCounts {
  total = 0
  readonly #what: string
  readonly #countMax: number
  readonly #counts = new Map<string, number>()

  constructor(what: 'channels' | 'consumers', countMax: number) {
    this.#what = what
    this.#countMax = countMax
  }

  add(vhost: string): void {
    const count = this.#counts.get(vhost) ?? 0
    if (count >= this.#countMax) {
      throw new MessagingError(
        'NOT_ALLOWED',
        `number of ${this.#what} in vhost '${vhost}' on this node has reached the maximum ` +
          `allowed limit of (${this.#countMax}): close some, or connect to another node`,
      )
    }
    this.#counts.set(vhost, count + 1)
    this.total++
  }

  remove(vhost: string): void {
    const count = this.#counts.get(vhost) ?? 0
    if (count > 1) this.#counts.set(vhost, count - 1)
    else this.#counts.delete(vhost)
    this.total--
  }
}
