// Offsets committed in transactions that have not ended yet, for all groups of a shard (KIP-98).
// They are durable, and become valid when the transaction is committed.

import type { CommittedOffset, OffsetChange, OffsetKey } from './offset-store.ts'

interface Pending {
  readonly change: OffsetChange
  /** Increases in the order of the log. */
  readonly order: number
}

type Changes = Map<string, Pending>

export class PendingOffsets {
  /** By producer id, group id and partition. */
  readonly #byProducer = new Map<number, Map<string, Changes>>()
  /** By group id: the producers with pending offsets. */
  readonly #producersOf = new Map<string, Set<number>>()
  /**
   * By group id and partition: number of commits that are not durable yet. They also count as
   * pending, because their transactions may still be committed.
   */
  readonly #underWay = new Map<string, Map<string, number>>()
  #count = 0

  /** Call this before the commit is written. */
  begin(groupId: string, changes: readonly OffsetKey[]): void {
    const counts = this.#underWay.get(groupId) ?? new Map<string, number>()
    this.#underWay.set(groupId, counts)
    for (const change of changes) {
      const name = nameOf(change)
      counts.set(name, (counts.get(name) ?? 0) + 1)
    }
  }

  /** The write has ended. */
  end(groupId: string, changes: readonly OffsetKey[]): void {
    const counts = this.#underWay.get(groupId)
    for (const change of changes) {
      const name = nameOf(change)
      const count = (counts?.get(name) ?? 1) - 1
      if (count === 0) counts?.delete(name)
      else counts?.set(name, count)
    }
    if (counts?.size === 0) this.#underWay.delete(groupId)
  }

  add(producerId: number, groupId: string, changes: readonly OffsetChange[]): void {
    const groups = this.#byProducer.get(producerId) ?? new Map<string, Changes>()
    this.#byProducer.set(producerId, groups)
    const pending: Changes = groups.get(groupId) ?? new Map<string, Pending>()
    groups.set(groupId, pending)
    for (const change of changes) pending.set(nameOf(change), { change, order: this.#count++ })
    const producers = this.#producersOf.get(groupId) ?? new Set()
    this.#producersOf.set(groupId, producers.add(producerId))
  }

  /**
   * A later offset was committed without a transaction, or the offset was removed: the pending one
   * must not replace that.
   */
  supersede(groupId: string, key: OffsetKey): void {
    for (const producerId of this.#producersOf.get(groupId) ?? []) {
      this.#byProducer.get(producerId)?.get(groupId)?.delete(nameOf(key))
    }
  }

  /**
   * The transaction has ended: removes and returns its offsets by group. Transactions may end in
   * another order than they committed their offsets; an offset does not replace one that was
   * committed after it.
   */
  take(producerId: number, isCommit: boolean): [string, readonly OffsetChange[]][] {
    const groups = this.#byProducer.get(producerId)
    if (groups === undefined) return []
    this.#byProducer.delete(producerId)
    for (const groupId of groups.keys()) {
      const producers = this.#producersOf.get(groupId)
      producers?.delete(producerId)
      if (producers?.size === 0) this.#producersOf.delete(groupId)
    }
    if (isCommit) for (const [groupId, changes] of groups) this.#dropEarlier(groupId, changes)
    return Array.from(groups, ([groupId, changes]) => [
      groupId,
      Array.from(changes.values(), ({ change }) => change),
    ])
  }

  #dropEarlier(groupId: string, committed: Changes): void {
    for (const producerId of this.#producersOf.get(groupId) ?? []) {
      const others = this.#byProducer.get(producerId)?.get(groupId)
      for (const [name, { order }] of committed) {
        if ((others?.get(name)?.order ?? order) < order) others?.delete(name)
      }
    }
  }

  forget(groupId: string): void {
    for (const producerId of this.#producersOf.get(groupId) ?? []) {
      this.#byProducer.get(producerId)?.delete(groupId)
    }
    this.#producersOf.delete(groupId)
  }

  /** Whether the group has pending offsets, or some are being written. */
  hasGroup(groupId: string): boolean {
    return this.#producersOf.has(groupId) || this.#underWay.has(groupId)
  }

  /** The groups with pending offsets, or some that are being written; may have duplicates. */
  groupIds(): string[] {
    return [...this.#producersOf.keys(), ...this.#underWay.keys()]
  }

  /** The durable pending offsets with their group id, for each transaction and group. */
  *all(): Generator<[string, Iterable<Pending>]> {
    for (const groups of this.#byProducer.values()) {
      for (const [groupId, changes] of groups) yield [groupId, changes.values()]
    }
  }

  /** The durable pending offsets of a partition, one for each transaction. */
  values(groupId: string, key: OffsetKey): CommittedOffset[] {
    return [...(this.#producersOf.get(groupId) ?? [])].flatMap(
      (id) => this.#byProducer.get(id)?.get(groupId)?.get(nameOf(key))?.change.value ?? [],
    )
  }

  /** Whether an offset is pending or being written. */
  has(groupId: string, key: OffsetKey): boolean {
    const name = nameOf(key)
    if (this.#underWay.get(groupId)?.has(name) === true) return true
    for (const producerId of this.#producersOf.get(groupId) ?? []) {
      if (this.#byProducer.get(producerId)?.get(groupId)?.has(name) === true) return true
    }
    return false
  }

  /**
   * All partitions of the group with a pending offset, or one that is being written, without
   * duplicates.
   */
  keys(groupId: string): OffsetKey[] {
    const names = new Set(this.#underWay.get(groupId)?.keys())
    for (const producerId of this.#producersOf.get(groupId) ?? []) {
      for (const name of this.#byProducer.get(producerId)?.get(groupId)?.keys() ?? []) {
        names.add(name)
      }
    }
    return Array.from(names, keyOf)
  }
}

function nameOf({ topic, partition }: OffsetKey): string {
  return `${partition}/${topic}`
}

function keyOf(name: string): OffsetKey {
  const slash = name.indexOf('/')
  return { topic: name.slice(slash + 1), partition: Number(name.slice(0, slash)) }
}
