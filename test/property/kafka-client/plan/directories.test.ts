// Plans for random disks: they reach their goals and make no needless moves.

import { type PlanReplica, spreadOverDirectories } from '@samsa/kafka-client/plan/directories'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

const paths = ['/a', '/b', '/c', '/d']
const replicas = fc
  .array(
    fc.record({
      broker: fc.integer({ min: 1, max: 3 }),
      path: fc.constantFrom(...paths),
      sizeBytes: fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 1_000_000 })),
    }),
    { maxLength: 60 },
  )
  .map((all) => all.map((one, index): PlanReplica => ({ ...one, topic: 'orders', index })))

function plan(all: readonly PlanReplica[], usable: readonly string[], isMovable = () => true) {
  const directories = [1, 2, 3].flatMap((broker) => usable.map((path) => ({ broker, path })))
  const moves = spreadOverDirectories({ directories, replicas: all, isMovable })
  const targets = new Map(moves.map(({ replica, to }) => [replica, to]))
  const after = all.map((one) => ({ ...one, path: targets.get(one) ?? one.path }))
  return { moves, after }
}

function gap(all: readonly PlanReplica[], broker: number, usable: readonly string[]): number {
  const loads = usable.map((path) =>
    all.reduce((sum, one) => {
      return one.broker === broker && one.path === path ? sum + one.sizeBytes : sum
    }, 0),
  )
  return Math.max(...loads) - Math.min(...loads)
}

describe('a plan for the log directories of brokers', () => {
  it('balances their sizes to within the largest replica or a tenth of the total', async () => {
    await fc.assert(
      fc.property(replicas, (all) => {
        const { after } = plan(all, paths)
        for (const broker of [1, 2, 3]) {
          const here = all.filter((one) => one.broker === broker)
          const largest = Math.max(0, ...here.map(({ sizeBytes }) => sizeBytes))
          const bytes = here.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
          expect(gap(after, broker, paths)).toBeLessThanOrEqual(gap(all, broker, paths))
          expect(gap(after, broker, paths)).toBeLessThanOrEqual(Math.max(largest, bytes * 0.1))
        }
      }),
    )
  })

  it('is empty after the previous plan was applied', async () => {
    await fc.assert(
      fc.property(replicas, (all) => {
        expect(plan(plan(all, paths).after, paths).moves).toEqual([])
      }),
    )
  })

  it('empties a directory that is no longer usable', async () => {
    await fc.assert(
      fc.property(replicas, (all) => {
        const { after } = plan(all, ['/a', '/b', '/c'])
        expect(after.filter(({ path }) => path === '/d')).toEqual([])
      }),
    )
  })

  it('moves no immovable replica, and no replica to its current directory', async () => {
    await fc.assert(
      fc.property(replicas, (all) => {
        expect(plan(all, paths, () => false).moves).toEqual([])
        for (const { replica, to } of plan(all, paths).moves) expect(replica.path).not.toBe(to)
      }),
    )
  })
})
