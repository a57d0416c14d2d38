// Returns the members with the fewest and with the most partitions among the subscribers of a
// topic, one after another, while partitions move between them. Like Kafka, it sorts the members
// once and tracks a range at each end, instead of sorting again after each move.

export class LoadBalancer {
  readonly #sizes: readonly number[]
  #sorted: number[] = []
  #leastEnd = 0
  #leastCount = -1
  #nextLeast = 0
  #mostStart = 0
  #mostEnd = 0
  #mostCount = 1
  #nextMost = -1

  /** `sizes`: number of partitions by member; the caller updates it. */
  constructor(sizes: readonly number[]) {
    this.#sizes = sizes
  }

  /** Starts with these members; returns the difference between the largest and smallest size. */
  begin(members: readonly number[]): number {
    this.#sorted = [...members].sort((a, b) => this.#size(a) - this.#size(b) || a - b)
    const least = this.#sizeAt(0)
    const most = this.#sizeAt(this.#sorted.length - 1)
    this.#leastEnd = 0
    this.#leastCount = least - 1
    this.#nextLeast = 0
    this.#mostStart = this.#sorted.length
    this.#mostEnd = this.#sorted.length
    this.#mostCount = most + 1
    this.#nextMost = this.#sorted.length - 1
    return most - least
  }

  get isBalanced(): boolean {
    return this.#mostCount - this.#leastCount <= 1
  }

  /** Returns the next member with the fewest partitions; the caller gives it one. */
  takeLeast(): number {
    if (this.#nextLeast >= this.#leastEnd) {
      this.#leastCount++
      while (
        this.#leastEnd < this.#sorted.length &&
        this.#sizeAt(this.#leastEnd) === this.#leastCount
      ) {
        this.#leastEnd++
      }
      this.#nextLeast = 0
    }
    return this.#at(this.#nextLeast++)
  }

  /**
   * Returns the next member with the most partitions; the caller takes one from it. -1: there is
   * none left.
   */
  takeMost(): number {
    if (this.#nextMost < this.#mostStart) {
      if (this.#mostEnd <= this.#mostStart && this.#mostStart > 0) {
        this.#mostCount = this.#sizeAt(this.#mostStart - 1)
      } else {
        this.#mostCount--
      }
      while (this.#mostStart > 0 && this.#sizeAt(this.#mostStart - 1) === this.#mostCount) {
        this.#mostStart--
      }
      this.#nextMost = this.#mostEnd - 1
    }
    return this.#nextMost < 0 ? -1 : this.#at(this.#nextMost--)
  }

  /** The member just returned by takeMost has no partition that could be moved. */
  excludeMost(): void {
    const taken = this.#nextMost + 1
    const last = this.#mostEnd - 1
    const member = this.#at(taken)
    this.#sorted[taken] = this.#at(last)
    this.#sorted[last] = member
    this.#mostEnd--
  }

  #at(index: number): number {
    return this.#sorted[index] ?? -1
  }

  #size(member: number): number {
    return this.#sizes[member] ?? 0
  }

  #sizeAt(index: number): number {
    return this.#size(this.#at(index))
  }
}
