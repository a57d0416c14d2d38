// The simple assignor of share groups, checked against Kafka's guarantees rather than its exact
// results, which depend on the order of Java's hash maps.

import { array, assert, constantFrom, integer, property, record, uniqueArray } from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Partitions } from '../../../../../../broker/coordinator/group/consumer/partitions.ts'
import {
  assignSimply,
  type SharingMember,
} from '../../../../../../broker/coordinator/group/share/simple-assignor.ts'

const topicIds = ['a', 'b', 'c']

const counts = record({
  a: integer({ min: 0, max: 7 }),
  b: integer({ min: 0, max: 7 }),
  c: integer({ min: 0, max: 3 }),
}).map(
  (sizes): Partitions =>
    new Map(
      Object.entries(sizes)
        .filter(([, size]) => size > 0)
        .map(([topicId, size]) => [topicId, new Set(Array.from({ length: size }, (_, i) => i))]),
    ),
)

const subscriptions = array(uniqueArray(constantFrom(...topicIds), { minLength: 1 }), {
  minLength: 1,
  maxLength: 12,
})

function membersOf(
  topics: readonly (readonly string[])[],
  targets: ReadonlyMap<string, Partitions> = new Map(),
): SharingMember[] {
  return topics.map((names, index) => {
    const memberId = `member-${index}`
    return { memberId, topics: new Set(names), target: targets.get(memberId) ?? new Map() }
  })
}

function flat(partitions: Partitions): string[] {
  return [...partitions].flatMap(([topicId, indexes]) => [...indexes].map((i) => `${topicId}-${i}`))
}

function sharers(targets: ReadonlyMap<string, Partitions>): Map<string, number> {
  const found = new Map<string, number>()
  for (const target of targets.values()) {
    for (const name of flat(target)) found.set(name, (found.get(name) ?? 0) + 1)
  }
  return found
}

describe('the simple assignor', () => {
  it('assigns every subscribed partition, and only to members that subscribe to its topic', async () => {
    await assert(
      property(counts, subscriptions, subscriptions, (partitions, before, now) => {
        const earlier = assignSimply(membersOf(before), partitions)
        const members = membersOf(now, earlier)
        const targets = assignSimply(members, partitions)
        expect([...targets.keys()]).toEqual(members.map(({ memberId }) => memberId))
        for (const { memberId, topics } of members) {
          for (const topicId of targets.get(memberId)?.keys() ?? []) {
            expect(topics.has(topicId)).toBe(true)
          }
        }
        const asked = new Set(now.flat())
        const desired = flat(partitions).filter((name) => asked.has(name.slice(0, 1)))
        expect([...sharers(targets).keys()].toSorted()).toEqual(desired.toSorted())
      }),
    )
  })

  it('balances members with the same subscription, also after the member count changes', async () => {
    const size = integer({ min: 1, max: 20 })
    await assert(
      property(counts, size, size, (partitions, before, now) => {
        const all = (count: number) => Array.from({ length: count }, () => topicIds)
        const earlier = assignSimply(membersOf(all(before)), partitions)
        const targets = assignSimply(membersOf(all(now), earlier), partitions)
        const sizes = [...targets.values()].map((target) => flat(target).length)
        expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1)
        const slots = flat(partitions).length
        for (const count of sharers(targets).values()) {
          expect(count).toBeLessThanOrEqual(Math.ceil(now / slots))
        }
      }),
    )
  })

  it('keeps the assignment if members and partitions are unchanged', async () => {
    await assert(
      property(counts, subscriptions, (partitions, topics) => {
        const first = assignSimply(membersOf(topics), partitions)
        const again = assignSimply(membersOf(topics, first), partitions)
        for (const [memberId, target] of first) {
          expect(flat(again.get(memberId) ?? new Map()).toSorted()).toEqual(flat(target).toSorted())
        }
      }),
    )
  })
})
