// Placement on random nodes with several brokers.

import { placeReplicas } from '@samsa/controller/placement'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { type BrokerSketch, imageWith, nodesWith } from '../../support/controller/controllers.ts'
import { seededRandom } from '../../support/controller/random.ts'

function place(sketches: BrokerSketch[], replicationFactor: number, seed: number): number[][] {
  const fraction = seededRandom(seed)
  return placeReplicas({
    brokers: imageWith(sketches).brokers.values(),
    partitionCount: 4 * sketches.length,
    replicationFactor,
    random: (bound) => Math.floor(fraction() * bound),
  })
}

const upTo = (max: number) => fc.integer({ min: 1, max })

it('never puts two replicas on one node, whatever the racks, machines and fenced brokers', async () => {
  const surroundings = fc.record({
    rack: fc.constantFrom(null, 'a', 'b'),
    machine: fc.constantFrom('', 'x', 'y'),
    fenced: fc.boolean(),
  })
  const counts = fc.array(upTo(4), { minLength: 1, maxLength: 5 })
  const places = fc.array(surroundings, { minLength: 20, maxLength: 20 })
  await fc.assert(
    fc.property(counts, places, upTo(5), fc.nat(), (nodes, at, factor, seed) => {
      const brokers = nodesWith(...nodes).map((one, index) => ({ ...one, ...at[index] }))
      fc.pre(brokers.some(({ fenced }) => !fenced))
      if (factor > nodes.length) {
        const cause = `only ${nodes.length} ${brokers.length > nodes.length ? 'node' : 'broker'}(s)`
        return void expect(() => place(brokers, factor, seed)).toThrow(cause)
      }
      for (const replicas of place(brokers, factor, seed)) {
        expect(replicas).toHaveLength(factor)
        expect(new Set(replicas.map((id) => id % 1000)).size).toBe(factor)
      }
    }),
  )
})

it('lets the brokers of equal nodes lead equally often, and hold nearly as much', async () => {
  await fc.assert(
    fc.property(upTo(5), upTo(4), upTo(3), fc.nat(), (nodes, perNode, factor, seed) => {
      fc.pre(factor <= nodes && perNode > 1)
      const brokers = nodesWith(...Array<number>(nodes).fill(perNode))
      const placed = place(brokers, factor, seed)
      for (const { id } of brokers) {
        expect(placed.filter(([leader]) => leader === id)).toHaveLength(4)
        const held = placed.filter((replicas) => replicas.includes(id)).length
        expect(Math.abs(held - 4 * factor)).toBeLessThanOrEqual(2)
      }
    }),
  )
})
