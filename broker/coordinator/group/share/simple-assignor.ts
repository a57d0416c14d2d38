// The `simple` assignor of share groups (KIP-932). The numbers of members per partition, and of
// partitions per member, differ by one at most: over all topics if all members have the same
// subscription, otherwise within each topic. Members keep their previous partitions where there is
// room. Pure.

import type { Partitions } from '../consumer/partitions.ts'

export interface SharingMember {
  readonly memberId: string
  /** Ids of the subscribed topics. */
  readonly topics: ReadonlySet<string>
  /** The previous target assignment. */
  readonly target: Partitions
}

/** A partition, with the number of members that have it so far. */
interface Slot {
  readonly topicId: string
  readonly partition: number
  sharedBy: number
}

interface MemberLoad {
  readonly member: SharingMember
  /** Number of partitions that the member should get. */
  readonly desired: number
  readonly slots: Set<Slot>
}

/** `partitions`: the assignable partitions by topic id. */
export function assignSimply(
  members: readonly SharingMember[],
  partitions: Partitions,
): Map<string, Partitions> {
  const targets = new Map<string, Map<string, Set<number>>>()
  for (const { memberId } of members) targets.set(memberId, new Map())
  for (const { topics, among } of rounds(members, partitions)) {
    for (const { member, slots } of divide(among, slotsOf(topics, partitions))) {
      const target = targets.get(member.memberId)
      for (const { topicId, partition } of slots) {
        const known = target?.get(topicId)
        if (known === undefined) target?.set(topicId, new Set([partition]))
        else known.add(partition)
      }
    }
  }
  return targets
}

interface Round {
  readonly topics: readonly string[]
  readonly among: readonly SharingMember[]
}

/**
 * One round for all topics if all members have the same subscription, otherwise one for each topic.
 */
function rounds(members: readonly SharingMember[], partitions: Partitions): Round[] {
  const [first] = members
  if (first === undefined) return []
  const isSame = members.every(
    ({ topics }) =>
      topics === first.topics ||
      (topics.size === first.topics.size &&
        [...topics].every((topicId) => first.topics.has(topicId))),
  )
  if (isSame) return [{ topics: [...first.topics], among: members }]
  return Array.from(partitions.keys(), (topicId) => ({
    topics: [topicId],
    among: members.filter(({ topics }) => topics.has(topicId)),
  }))
}

function slotsOf(topics: readonly string[], partitions: Partitions): Slot[] {
  return topics.flatMap((topicId) =>
    Array.from(partitions.get(topicId) ?? [], (partition) => ({ topicId, partition, sharedBy: 0 })),
  )
}

function divide(members: readonly SharingMember[], slots: readonly Slot[]): MemberLoad[] {
  if (slots.length === 0 || members.length === 0) return []
  const sharing = Math.ceil(members.length / slots.length)
  const upTo = (index: number) => Math.ceil((sharing * slots.length * index) / members.length)
  const loads = members.map((member, index) => ({
    member,
    desired: upTo(index + 1) - upTo(index),
    slots: new Set<Slot>(),
  }))
  const byTopic = Map.groupBy(slots, ({ topicId }) => topicId)
  for (const load of loads) keepOwn(load, byTopic, sharing)
  assignRemaining(loads, slots, sharing)
  return loads
}

/** Keeps the member's previous partitions as far as there is room. */
function keepOwn(
  load: MemberLoad,
  byTopic: ReadonlyMap<string, readonly Slot[]>,
  sharing: number,
): void {
  for (const [topicId, partitions] of load.member.target) {
    for (const slot of byTopic.get(topicId) ?? []) {
      if (load.slots.size >= load.desired) return
      if (slot.sharedBy < sharing && partitions.has(slot.partition)) take(load, slot)
    }
  }
}

function take(load: MemberLoad, slot: Slot): void {
  load.slots.add(slot)
  slot.sharedBy++
}

/** Assigns partitions that lack members, in turn to members that have too few partitions. */
function assignRemaining(
  loads: readonly MemberLoad[],
  slots: readonly Slot[],
  sharing: number,
): void {
  let waiting = loads.filter(({ slots: had, desired }) => had.size < desired)
  let next = 0
  for (const slot of slots) {
    // Skip members that already have the partition; there may be no others.
    for (let tried = 0; slot.sharedBy < sharing && tried < waiting.length; tried++) {
      const load = waiting[next++ % waiting.length]
      if (load === undefined || load.slots.has(slot) || load.slots.size >= load.desired) continue
      take(load, slot)
    }
    if (next < waiting.length) continue
    next = 0
    waiting = waiting.filter(({ slots: had, desired }) => had.size < desired)
  }
}
