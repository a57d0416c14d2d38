// A map by topic id and partition index. Each ShareFetch looks up all partitions of its session,
// and a joined key would be built and hashed for each.

export class PartitionMap<Value> {
  readonly #topics = new Map<string, Map<number, Value>>()
  #size = 0

  get size(): number {
    return this.#size
  }

  get(topicId: string, index: number): Value | undefined {
    return this.#topics.get(topicId)?.get(index)
  }

  set(topicId: string, index: number, value: Value): void {
    const partitions = this.#topics.get(topicId) ?? new Map<number, Value>()
    if (!partitions.has(index)) this.#size++
    this.#topics.set(topicId, partitions.set(index, value))
  }

  /** Returns false if the partition was not in the map. */
  delete(topicId: string, index: number): boolean {
    const partitions = this.#topics.get(topicId)
    if (partitions?.delete(index) !== true) return false
    if (partitions.size === 0) this.#topics.delete(topicId)
    this.#size--
    return true
  }

  /** A copy, topic by topic, so the map may change while the caller goes through it. */
  values(): Value[] {
    const values: Value[] = []
    for (const partitions of this.#topics.values()) {
      for (const value of partitions.values()) values.push(value)
    }
    return values
  }
}
