// Where the replicas of new partitions go.

import type { BrokerImage } from '@samsa/controller/image'
import { placeReplicas } from '@samsa/controller/placement'
import { describe, expect, it } from 'vitest'
import { type BrokerSketch, imageWith } from '../../support/controller/controllers.ts'
import { seededRandom } from '../../support/controller/random.ts'

function place(
  sketches: readonly BrokerSketch[],
  partitionCount: number,
  replicationFactor: number,
  random: (bound: number) => number = (bound) => bound - 1,
): number[][] {
  const brokers: Iterable<BrokerImage> = imageWith(sketches).brokers.values()
  return placeReplicas({ brokers, partitionCount, replicationFactor, random })
}

function counts(ids: readonly number[]): Record<number, number> {
  const count: Record<number, number> = {}
  for (const id of ids) count[id] = (count[id] ?? 0) + 1
  return count
}

function spread(ids: readonly number[]): number {
  const values = Object.values(counts(ids))
  return Math.max(...values) - Math.min(...values)
}

const six: BrokerSketch[] = [0, 1, 2, 3, 4, 5].map((id) => ({ id }))
const threeRacks: BrokerSketch[] = [0, 1, 2, 3, 4, 5].map((id) => ({ id, rack: `r${id % 3}` }))

describe('the placement of replicas', () => {
  it('lets every broker lead and follow equally often', () => {
    const placed = place(six, 60, 3)
    expect(spread(placed.map(([leader]) => leader ?? -1))).toBe(0)
    expect(spread(placed.flat())).toBe(0)
  })

  it('gives each partition one replica per rack', () => {
    const placed = place(threeRacks, 60, 3)
    for (const replicas of placed) expect(new Set(replicas.map((id) => id % 3)).size).toBe(3)
    expect(spread(placed.map(([leader]) => leader ?? -1))).toBe(0)
    expect(spread(placed.flat())).toBe(0)
  })

  it('does not put the same brokers together every time', () => {
    const random = seededRandom(1)
    const placed = place(threeRacks, 60, 3, (bound) => Math.floor(random() * bound))
    const together = new Set(placed.map((replicas) => replicas.toSorted((a, b) => a - b).join()))
    expect(together.size).toBeGreaterThan(4)
  })

  it('uses a rack twice only when there are more replicas than racks', () => {
    for (const replicas of place(threeRacks, 12, 5)) {
      expect(new Set(replicas).size).toBe(5)
      expect(Math.max(...Object.values(counts(replicas.map((id) => id % 3))))).toBe(2)
    }
  })

  it('uses fenced brokers last, and never as leaders', () => {
    const brokers = [{ id: 0 }, { id: 1, fenced: true }, { id: 2 }]
    for (const replicas of place(brokers, 12, 2)) expect(replicas).not.toContain(1)
    for (const replicas of place(brokers, 12, 3)) {
      expect(replicas[0]).not.toBe(1)
      expect(replicas.toSorted((a, b) => a - b)).toEqual([0, 1, 2])
    }
  })

  it('finds a leader when all of a rack is fenced', () => {
    const brokers = [
      { id: 0, rack: 'a', fenced: true },
      { id: 1, rack: 'b' },
    ]
    for (const replicas of place(brokers, 4, 2)) expect(replicas).toEqual([1, 0])
  })

  it('refuses more replicas than brokers, and a cluster that is all fenced', () => {
    expect(() => place([{ id: 0 }], 1, 2)).toThrow('only 1 broker(s) are registered')
    expect(() => place([], 1, 1)).toThrow('only 0 broker(s) are registered')
    expect(() => place([{ id: 0, fenced: true }], 1, 1)).toThrow('All brokers are currently fenced')
  })
})

describe('brokers that share machines', () => {
  /** One broker for each word: its machine, or rack/machine. */
  const on = (places: string): BrokerSketch[] =>
    places.split(' ').map((machine, id) => {
      return { id, machine, rack: machine.includes('/') ? machine.slice(0, 1) : null }
    })
  const shuffled =
    (random = seededRandom(1)) =>
    (bound: number) =>
      Math.floor(random() * bound)
  const distinct = (brokers: BrokerSketch[], key: 'machine' | 'rack') => (ids: number[]) =>
    new Set(ids.map((id) => brokers[id]?.[key])).size

  it.each([
    ['x x y y z z', 3, 3, 1],
    ['x x x x y z', 3, 3, 1],
    ['x x x y y y', 3, 2, 1],
    ['x x x', 3, 1, 1],
    ['a/x a/x a/y b/z b/z', 3, 3, 2],
    ['a/x a/y a/w b/z b/z', 2, 2, 2],
  ])('%s: %i replicas are on %i machines in %i racks', (places, factor, machines, racks) => {
    const brokers = on(places)
    const placed = place(brokers, 60, factor, shuffled())
    expect(new Set(placed.map((ids) => new Set(ids).size))).toEqual(new Set([factor]))
    expect(new Set(placed.map(distinct(brokers, 'machine')))).toEqual(new Set([machines]))
    expect(new Set(placed.map(distinct(brokers, 'rack')))).toEqual(new Set([racks]))
  })

  it('lead and follow equally often', () => {
    const placed = place(on('x x y y z z'), 6, 3)
    expect(counts(placed.flat())).toEqual({ 0: 3, 1: 3, 2: 3, 3: 3, 4: 3, 5: 3 })
    expect(new Set(placed.map(([leader]) => leader)).size).toBe(6)
  })

  it('are used while fenced only for a machine that has no other', () => {
    const brokers = on('x x y y z').map((one) => ({ ...one, fenced: one.id >= 3 }))
    for (const [leader, ...followers] of place(brokers, 12, 3, shuffled())) {
      expect(leader).toBeLessThan(3)
      expect(followers).toContain(4)
      expect(followers).not.toContain(3)
    }
  })
})
