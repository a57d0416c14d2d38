// The `uniform` assignor for members with different subscriptions. Keeps the previous assignment,
// and gives each free partition to the subscriber with the fewest, starting with the topics that
// have the most partitions per subscriber. Then moves partitions from members with many to members
// with few, topic by topic, until nothing moves or the rounds are used up.

import type { AssignmentSpec } from './assignor.ts'
import { compareUuids } from './java-order.ts'
import { LoadBalancer } from './load-balancer.ts'

/** Maximum number of rounds over all topics, as in Kafka. */
const roundsMax = 16
const noOwner = -1

export function assignHeterogeneous(spec: AssignmentSpec): Map<string, Map<string, Set<number>>> {
  const builder = new Builder(spec)
  return builder.topicIds.length === 0 ? new Map() : builder.build()
}

class Builder {
  readonly #spec: AssignmentSpec
  /** By topic: indexes of its subscribers in the spec. */
  readonly #subscribers = new Map<string, number[]>()
  readonly #sizes: number[]
  /** By topic: the owner of each partition. */
  readonly #owners = new Map<string, number[]>()
  readonly #balancer: LoadBalancer
  /** Subscribed topics, starting with the most partitions per subscriber. */
  readonly topicIds: readonly string[]

  constructor(spec: AssignmentSpec) {
    this.#spec = spec
    this.#sizes = spec.members.map(() => 0)
    this.#balancer = new LoadBalancer(this.#sizes)
    for (const [index, { topics }] of spec.members.entries()) {
      for (const topicId of topics) {
        const subscribers = this.#subscribers.get(topicId) ?? []
        subscribers.push(index)
        this.#subscribers.set(topicId, subscribers)
      }
    }
    this.topicIds = [...this.#subscribers.keys()].sort((a, b) => this.#compareTopics(a, b))
    for (const topicId of this.topicIds) {
      const length = spec.partitionCount(topicId)
      this.#owners.set(
        topicId,
        Array.from({ length }, () => noOwner),
      )
    }
  }

  build(): Map<string, Map<string, Set<number>>> {
    this.#keepTargets()
    for (const topicId of this.topicIds) this.#assignFree(topicId)
    this.#balance()
    return this.#result()
  }

  #subscribersOf(topicId: string): number[] {
    return this.#subscribers.get(topicId) ?? []
  }

  #compareTopics(a: string, b: string): number {
    const [first, second] = [this.#subscribersOf(a).length, this.#subscribersOf(b).length]
    const byLoad = this.#spec.partitionCount(b) / second - this.#spec.partitionCount(a) / first
    if (byLoad !== 0) return byLoad
    return first - second || compareUuids(a, b)
  }

  #keepTargets(): void {
    for (const [index, { topics, target }] of this.#spec.members.entries()) {
      for (const [topicId, partitions] of target) {
        const owners = this.#owners.get(topicId)
        if (owners === undefined || !topics.has(topicId)) continue
        for (const partition of partitions) {
          if (partition < owners.length) this.#assign(topicId, partition, index)
        }
      }
    }
  }

  #assignFree(topicId: string): void {
    const owners = this.#owners.get(topicId) ?? []
    const free = [...owners.keys()].filter((partition) => owners[partition] === noOwner)
    if (free.length === 0) return
    this.#balancer.begin(this.#subscribersOf(topicId))
    for (const partition of free) this.#assign(topicId, partition, this.#balancer.takeLeast())
  }

  #balance(): void {
    const topicIds = this.topicIds.filter((topicId) => this.#subscribersOf(topicId).length >= 2)
    let lastMoved = -1
    for (let round = 0; round < roundsMax; round++) {
      for (const [index, topicId] of topicIds.entries()) {
        // No topic has changed since the last pass over this one.
        if (index === lastMoved) return
        if (this.#balanceTopic(topicId) > 0 || lastMoved === -1) lastMoved = index
      }
    }
  }

  /** Returns the number of moved partitions. */
  #balanceTopic(topicId: string): number {
    if (this.#balancer.begin(this.#subscribersOf(topicId)) <= 1) return 0
    const held = this.#partitionsByOwner(topicId)
    let moved = 0
    while (!this.#balancer.isBalanced) {
      const partition = this.#takeFromFullest(held)
      if (partition === undefined) break
      const receiver = this.#balancer.takeLeast()
      if (this.#balancer.isBalanced) break
      this.#assign(topicId, partition, receiver)
      moved++
    }
    return moved
  }

  #partitionsByOwner(topicId: string): Map<number, number[]> {
    const held = new Map<number, number[]>()
    for (const [partition, owner] of (this.#owners.get(topicId) ?? []).entries()) {
      const partitions = held.get(owner) ?? []
      partitions.push(partition)
      held.set(owner, partitions)
    }
    return held
  }

  /**
   * Takes the last partition of this topic from the member with the most partitions that has one.
   */
  #takeFromFullest(held: Map<number, number[]>): number | undefined {
    for (;;) {
      const fullest = this.#balancer.takeMost()
      if (fullest === noOwner) return undefined
      const partition = held.get(fullest)?.pop()
      if (partition !== undefined) return partition
      this.#balancer.excludeMost()
    }
  }

  #assign(topicId: string, partition: number, member: number): void {
    const owners = this.#owners.get(topicId)
    if (owners === undefined) return
    const before = owners[partition] ?? noOwner
    if (before !== noOwner) this.#resize(before, -1)
    owners[partition] = member
    this.#resize(member, 1)
  }

  #resize(member: number, change: number): void {
    this.#sizes[member] = (this.#sizes[member] ?? 0) + change
  }

  #result(): Map<string, Map<string, Set<number>>> {
    const targets = this.#spec.members.map(() => new Map<string, Set<number>>())
    for (const [topicId, owners] of this.#owners) {
      for (const [partition, owner] of owners.entries()) {
        const target = targets[owner]
        const partitions = target?.get(topicId) ?? new Set()
        target?.set(topicId, partitions.add(partition))
      }
    }
    const ids = this.#spec.members.map(({ memberId }) => memberId)
    return new Map(targets.map((target, index) => [ids[index] ?? '', target]))
  }
}
