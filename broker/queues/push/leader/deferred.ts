// Messages that were requeued at the end of their queue. A log cannot move them, so they stay
// locked until as many others have been taken as were ready. Pure; a new leader delivers them
// first.

interface Group {
  /** The number of taken messages at which it is next. */
  readonly turn: number
  readonly offsets: number[]
}

export class Deferred {
  count = 0
  readonly #groups = new Set<Group>()
  #last: Group | null = null
  #taken = 0

  /** How many others may be taken before the next group; 0 or less if it is due. */
  get lead(): number {
    const [first] = this.#groups
    return first === undefined ? Infinity : first.turn - this.#taken
  }

  /** `ready` does not include the deferred ones. */
  add(offsets: readonly number[], ready: number): void {
    const turn = this.#taken + ready + this.count
    const last = this.#last
    this.count += offsets.length
    // A group is delivered in the order of its offsets.
    const follows = last !== null && (last.offsets.at(-1) ?? 0) < (offsets[0] ?? 0)
    if (follows && last.turn + last.offsets.length === turn) {
      for (const offset of offsets) last.offsets.push(offset)
      return
    }
    this.#last = { turn, offsets: [...offsets] }
    this.#groups.add(this.#last)
  }

  /** Negative for messages that are put back unseen. */
  onTaken(count: number): void {
    this.#taken += count
  }

  /** Removes the next group, and returns its offsets. */
  shift(): readonly number[] {
    const [first] = this.#groups
    if (first === undefined) return []
    this.#groups.delete(first)
    this.count -= first.offsets.length
    if (first === this.#last) this.#last = null
    return first.offsets
  }
}
