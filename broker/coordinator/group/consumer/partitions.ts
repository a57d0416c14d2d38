// Sets of partitions by topic id: targets, and assignments with the epoch of each partition.
// Immutable: no function changes its arguments.

export type Partitions = ReadonlyMap<string, ReadonlySet<number>>

/** The member epoch at which each partition was assigned (KIP-1251), by topic id. */
export type AssignedPartitions = ReadonlyMap<string, ReadonlyMap<number, number>>

export const noPartitions: ReadonlyMap<string, never> = new Map<string, never>()

export interface Keyed {
  readonly size: number
  has(partition: number): boolean
  keys(): IterableIterator<number>
}

/** Ignores the epochs. */
export function samePartitions(
  a: ReadonlyMap<string, Keyed>,
  b: ReadonlyMap<string, Keyed>,
): boolean {
  if (a === b) return true
  if (a.size !== b.size) return false
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId)
    if (others === undefined || others.size !== partitions.size) return false
    for (const partition of partitions.keys()) if (!others.has(partition)) return false
  }
  return true
}

export function sameAssigned(a: AssignedPartitions, b: AssignedPartitions): boolean {
  if (!samePartitions(a, b)) return false
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId)
    for (const [partition, epoch] of partitions) if (others?.get(partition) !== epoch) return false
  }
  return true
}

export interface TopicPartitions {
  readonly topicId: string
  readonly partitions: readonly number[]
}

export function toPartitions(topics: readonly TopicPartitions[]): Partitions {
  const partitions = new Map<string, Set<number>>()
  for (const { topicId, partitions: indexes } of topics) {
    const known = partitions.get(topicId) ?? new Set()
    for (const index of indexes) known.add(index)
    if (known.size > 0) partitions.set(topicId, known)
  }
  return partitions
}

export function toTopicPartitions(partitions: ReadonlyMap<string, Keyed>) {
  return Array.from(partitions, ([topicId, indexes]) => ({
    topicId,
    partitions: [...indexes.keys()].sort((a, b) => a - b),
  }))
}

/** `partitions` with the epoch `epoch`. */
export function assignedAt(partitions: Partitions, epoch: number): AssignedPartitions {
  return new Map(
    Array.from(partitions, ([topicId, indexes]) => [
      topicId,
      new Map(Array.from(indexes, (index) => [index, epoch])),
    ]),
  )
}

/** Whether `partitions` contains all partitions in `topics`. */
export function isWithin(
  topics: readonly TopicPartitions[],
  partitions: ReadonlyMap<string, Keyed>,
): boolean {
  return topics.every(({ topicId, partitions: indexes }) => {
    const within = partitions.get(topicId)
    return indexes.every((index) => within?.has(index) === true)
  })
}

/** The partitions that pass the test, without the topics that have none left. */
export function filtered(
  partitions: Partitions,
  test: (topicId: string, partition: number) => boolean,
): Partitions {
  const kept = new Map<string, Set<number>>()
  for (const [topicId, indexes] of partitions) {
    const some = new Set([...indexes].filter((partition) => test(topicId, partition)))
    if (some.size > 0) kept.set(topicId, some)
  }
  return kept
}

/** Hands out each existing partition once, to the first one who asks for it. */
export class Claims {
  readonly #partitionCount: (topicId: string) => number
  readonly #claimed = new Map<string, Set<number>>()

  constructor(partitionCount: (topicId: string) => number) {
    this.#partitionCount = partitionCount
  }

  exists(topicId: string, partition: number): boolean {
    return partition >= 0 && partition < this.#partitionCount(topicId)
  }

  claim(requested: Partitions): Partitions {
    return filtered(requested, (topicId, partition) => {
      const claimed = this.#claimed.get(topicId) ?? new Set()
      if (!this.exists(topicId, partition) || claimed.has(partition)) return false
      this.#claimed.set(topicId, claimed.add(partition))
      return true
    })
  }

  isAllClaimed(topicId: string): boolean {
    return (this.#claimed.get(topicId)?.size ?? 0) === this.#partitionCount(topicId)
  }
}
