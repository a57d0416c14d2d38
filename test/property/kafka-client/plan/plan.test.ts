// Plans for random clusters: they keep their invariants, reach their goals and make no needless
// moves.

import type { Plan, PlanBroker, PlanPartition } from '@samsa/kafka-client/plan/model'
import { makePlan, providedPlan } from '@samsa/kafka-client/plan/plan'
import { brokerIdsOf } from '@samsa/proto/node-brokers'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Random } from '../../../simulation/shared/random.ts'

interface Scene {
  readonly brokers: readonly PlanBroker[]
  readonly partitions: readonly PlanPartition[]
}

/** Brokers in up to `racksMax` racks (1 means no racks), and topics with random placements. */
function scenes({ racksMax = 1, partitionsMax = 40 } = {}): fc.Arbitrary<Scene> {
  return fc
    .record({
      brokerCount: fc.integer({ min: 1, max: 8 }),
      racks: fc.integer({ min: 1, max: racksMax }),
    })
    .chain(({ brokerCount, racks }) => {
      const brokers = Array.from({ length: brokerCount }, (_, index) => ({
        id: index + 1,
        rack: racks === 1 ? null : `rack-${index % racks}`,
      }))
      const ids = brokers.map(({ id }) => id)
      const partition = fc.record({
        topic: fc.constantFrom('a', 'b', 'c'),
        replicas: fc.shuffledSubarray(ids, { minLength: 1, maxLength: Math.min(3, brokerCount) }),
        sizeBytes: fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 1_000_000 })),
      })
      return fc.array(partition, { maxLength: partitionsMax }).map((made) => ({
        brokers,
        partitions: made.map((one, index) => ({ ...one, index, leader: one.replicas[0] ?? -1 })),
      }))
    })
}

const idsOf = ({ brokers }: Scene) => brokers.map(({ id }) => id)

/** The partitions as they are once the plan is carried out. */
function carriedOut({ partitions }: Scene, { moves }: Plan): PlanPartition[] {
  const to = new Map(moves.map((move) => [move.partition, move.to]))
  return partitions.map((one) => {
    const replicas = to.get(one) ?? one.replicas
    return { ...one, replicas, leader: replicas[0] ?? -1 }
  })
}

function racksOf({ brokers }: Scene, replicas: readonly number[]): number {
  return new Set(replicas.map((id) => brokers.find((broker) => broker.id === id)?.rack)).size
}

function spread(values: readonly number[]): number {
  return Math.max(...values) - Math.min(...values)
}

const sumOfSquares = (values: readonly number[]) => values.reduce((sum, v) => sum + v * v, 0)

describe('a reassignment plan', () => {
  it('keeps each replication factor, using only distinct target brokers', async () => {
    await fc.assert(
      fc.property(scenes({ racksMax: 3 }), fc.nat(), (scene, seed) => {
        const ids = idsOf(scene)
        const most = Math.max(1, ...scene.partitions.map(({ replicas }) => replicas.length))
        const targets = ids.slice(0, most + (seed % (ids.length - most + 1)))
        const plan = makePlan({ ...scene, targets })
        for (const [index, after] of carriedOut(scene, plan).entries()) {
          expect(new Set(after.replicas).size).toBe(scene.partitions[index]?.replicas.length)
          expect(after.replicas.filter((id) => !targets.includes(id))).toEqual([])
        }
      }),
    )
  })

  it('balances the replica counts of brokers to within one', async () => {
    await fc.assert(
      fc.property(scenes(), (scene) => {
        const plan = makePlan({ ...scene, targets: idsOf(scene) })
        expect(spread(plan.after.map(({ replicas }) => replicas))).toBeLessThanOrEqual(1)
      }),
    )
  })

  it('spreads every partition over as many racks as possible', async () => {
    await fc.assert(
      fc.property(scenes({ racksMax: 4 }), (scene) => {
        const racks = racksOf(scene, idsOf(scene))
        const plan = makePlan({ ...scene, targets: idsOf(scene) })
        for (const { replicas } of carriedOut(scene, plan)) {
          expect(racksOf(scene, replicas)).toBe(Math.min(racks, replicas.length))
        }
      }),
    )
  })

  it('balances leaders as well as an exhaustive search', async () => {
    await fc.assert(
      fc.property(scenes({ partitionsMax: 6 }), (scene) => {
        const plan = makePlan({ ...scene, targets: idsOf(scene), leadersOnly: true })
        const lists = carriedOut(scene, plan).map(({ replicas }) => replicas)
        const best = bestLeaders(idsOf(scene), lists)
        expect(sumOfSquares(plan.after.map(({ leaders }) => leaders))).toBe(best)
      }),
    )
  })

  it('copies no data with leadersOnly', async () => {
    await fc.assert(
      fc.property(scenes({ racksMax: 3 }), (scene) => {
        const plan = makePlan({ ...scene, targets: idsOf(scene), leadersOnly: true })
        expect(plan.copiedBytes).toBe(0)
        for (const { partition, to } of plan.moves) {
          expect(new Set(to)).toEqual(new Set(partition.replicas))
        }
      }),
    )
  })

  it('is empty after the previous plan was applied', async () => {
    await fc.assert(
      fc.property(scenes({ racksMax: 3 }), (scene) => {
        const targets = idsOf(scene)
        const first = makePlan({ ...scene, targets })
        const partitions = carriedOut(scene, first)
        expect(makePlan({ ...scene, partitions, targets }).moves).toEqual([])
      }),
    )
  })

  it('does not worsen the byte balance if replica counts are already balanced', async () => {
    await fc.assert(
      fc.property(scenes(), (scene) => {
        const targets = idsOf(scene)
        const even = makePlan({ ...scene, targets, leadersOnly: true })
        fc.pre(spread(even.before.map(({ replicas }) => replicas)) <= 1)
        const plan = makePlan({ ...scene, targets })
        const bytes = (loads: Plan['after']) => loads.map(({ sizeBytes }) => sizeBytes)
        expect(sumOfSquares(bytes(plan.after))).toBeLessThanOrEqual(
          sumOfSquares(bytes(plan.before)),
        )
      }),
    )
  })

  it('moves no immovable partition', async () => {
    await fc.assert(
      fc.property(scenes({ racksMax: 3 }), (scene) => {
        const isMovable = ({ topic }: PlanPartition) => topic === 'a'
        const plan = makePlan({ ...scene, targets: idsOf(scene), isMovable })
        expect(plan.moves.filter(({ partition }) => !isMovable(partition))).toEqual([])
      }),
    )
  })

  it('lowers the replication factor to 1 on request, to fit a single target broker', async () => {
    await fc.assert(
      fc.property(scenes(), (scene) => {
        const plan = makePlan({ ...scene, targets: [1], replicationFactor: 1 })
        for (const { replicas } of carriedOut(scene, plan)) expect(replicas).toEqual([1])
      }),
    )
  })

  it('gives every partition the requested replication factor', async () => {
    await fc.assert(
      fc.property(scenes({ racksMax: 3 }), fc.integer({ min: 1, max: 3 }), (scene, wanted) => {
        const targets = idsOf(scene)
        fc.pre(targets.length >= wanted)
        const plan = makePlan({ ...scene, targets, replicationFactor: wanted })
        for (const { replicas } of carriedOut(scene, plan)) {
          expect(new Set(replicas).size).toBe(wanted)
        }
      }),
    )
  })
})

/** The least sum of squared leader counts, by trying every choice. */
function bestLeaders(ids: readonly number[], lists: readonly (readonly number[])[]): number {
  const counts = new Map(ids.map((id) => [id, 0]))
  const tryFrom = (index: number): number => {
    const replicas = lists[index]
    if (replicas === undefined) return sumOfSquares([...counts.values()])
    let best = Number.POSITIVE_INFINITY
    for (const id of replicas) {
      counts.set(id, (counts.get(id) ?? 0) + 1)
      best = Math.min(best, tryFrom(index + 1))
      counts.set(id, (counts.get(id) ?? 0) - 1)
    }
    return best
  }
  return tryFrom(0)
}

describe('a plan for brokers that share machines', () => {
  /** Up to three machines in each rack. */
  const crowded = fc
    .tuple(scenes({ racksMax: 2 }), fc.array(fc.nat(2), { minLength: 8, maxLength: 8 }))
    .map(([{ brokers, partitions }, machines]) => ({
      brokers: brokers.map((one, at) => ({ ...one, machine: `${one.rack}/${machines[at]}` })),
      partitions,
    }))
  const machinesOf = ({ brokers }: Scene, ids: readonly number[]) =>
    new Set(ids.map((id) => brokers.find((broker) => broker.id === id)?.machine)).size

  it('uses as many racks and machines as possible, and is final', async () => {
    await fc.assert(
      fc.property(crowded, (scene) => {
        const targets = idsOf(scene)
        const partitions = carriedOut(scene, makePlan({ ...scene, targets }))
        for (const { replicas } of partitions) {
          for (const count of [racksOf, machinesOf]) {
            expect(count(scene, replicas)).toBe(Math.min(replicas.length, count(scene, targets)))
          }
        }
        expect(makePlan({ ...scene, partitions, targets }).moves).toEqual([])
      }),
    )
  })

  it.each([
    ['drains', [1, 3], { targets: [1, 2, 4] }, [1, 4]],
    ['adds', [1], { replicationFactor: 2 }, [1, 3]],
    ['removes', [1, 2, 3], { replicationFactor: 2 }, [1, 3]],
  ])('keeps replicas apart when it only %s one', (_what, replicas, request, wanted) => {
    const brokers = ['x', 'x', 'y', 'z'].map((machine, at) => ({ id: at + 1, rack: null, machine }))
    const partitions = [{ topic: 't', index: 0, replicas, leader: 1, sizeBytes: 0 }]
    const all = { brokers, partitions, targets: [1, 2, 3, 4], onlyNeeded: true }
    expect(makePlan({ ...all, ...request }).moves.map(({ to }) => to)).toEqual([wanted])
  })
})

describe('a plan for nodes with several brokers', () => {
  /** The nodes have just grown: all replicas are on their first brokers. */
  const grown = (racksMax: number) =>
    fc
      .tuple(scenes({ racksMax }), fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 8 }))
      .map(([{ brokers, partitions }, counts]) => ({
        brokers: brokers.flatMap((node, at) =>
          brokerIdsOf(node.id, counts[at] ?? 1).map((id) =>
            id === node.id ? node : { ...node, id, parentNodeId: node.id },
          ),
        ),
        partitions,
      }))
  const nodesOf = (ids: readonly number[]) => new Set(ids.map((id) => id % 1000)).size
  const threeByTwo = [1, 2, 3].flatMap((id) => [
    { id, rack: null },
    { id: id + 1000, rack: null, parentNodeId: id },
  ])
  const on = (...replicas: number[]) => ({
    brokers: threeByTwo,
    partitions: [{ topic: 't', index: 0, replicas, leader: 1, sizeBytes: 0 }],
  })

  it('spreads replicas over the brokers of each node, one on a node, and is final', async () => {
    await fc.assert(
      fc.property(grown(3), (scene) => {
        const targets = idsOf(scene)
        const plan = makePlan({ ...scene, targets })
        const partitions = carriedOut(scene, plan)
        expect(partitions.map(({ replicas }) => nodesOf(replicas))).toEqual(
          scene.partitions.map(({ replicas }) => replicas.length),
        )
        for (const loads of Map.groupBy(plan.after, ({ id }) => id % 1000).values()) {
          expect(spread(loads.map(({ replicas }) => replicas))).toBeLessThanOrEqual(1)
        }
        expect(makePlan({ ...scene, partitions, targets }).moves).toEqual([])
      }),
    )
  })

  it('drains any brokers and sets any factor, if enough nodes are left', async () => {
    const requests = grown(3).chain((scene) =>
      fc.record({
        scene: fc.constant(scene),
        targets: fc.subarray(idsOf(scene), { minLength: 1 }),
        replicationFactor: fc.integer({ min: 1, max: 4 }),
        onlyNeeded: fc.boolean(),
      }),
    )
    await fc.assert(
      fc.property(requests, ({ scene, ...request }) => {
        const partitions = carriedOut(scene, makePlan({ ...scene, targets: idsOf(scene) }))
        const plan = () => makePlan({ ...scene, partitions, ...request })
        if (partitions.length > 0 && request.replicationFactor > nodesOf(request.targets)) {
          return void expect(plan).toThrow(/needs more (nodes|brokers) than the/)
        }
        for (const { replicas } of carriedOut({ ...scene, partitions }, plan())) {
          expect(replicas).toHaveLength(request.replicationFactor)
          expect(nodesOf(replicas)).toBe(request.replicationFactor)
          expect(request.targets).toEqual(expect.arrayContaining([...replicas]))
        }
      }),
    )
  })

  it('gives the new brokers as many leaders as the first ones', () => {
    const partitions = Array.from({ length: 18 }, (_, index) => {
      return { topic: 't', index, replicas: [1, 2, 3], leader: 1, sizeBytes: index }
    })
    const scene = { brokers: threeByTwo, partitions }
    const { after } = makePlan({ ...scene, targets: idsOf(scene) })
    expect(after.map(({ replicas, leaders }) => [replicas, leaders])).toEqual(
      threeByTwo.map(() => [9, 3]),
    )
  })

  it('drains a broker to another of its node when every node has a replica', () => {
    const plan = makePlan({ ...on(1001, 2, 3), targets: [1, 2, 3, 1002, 1003], onlyNeeded: true })
    expect(plan.moves.map(({ to }) => to)).toEqual([[1, 2, 3]])
  })

  it('does not keep both ends of a move within a node', () => {
    const scene = on(1001, 2, 3, 1)
    const { moves } = makePlan({ ...scene, targets: idsOf(scene) })
    expect(moves.map(({ to }) => to)).toEqual([[1001, 2, 3]])
  })

  it('says that nodes are lacking, and refuses a file with two replicas on one', () => {
    expect(() => makePlan({ ...on(1, 2, 3), targets: [1, 1001, 2, 1002] })).toThrow(
      't-0 needs more nodes than the 2 that it may be on',
    )
    expect(() => providedPlan(on(1, 2), [{ topic: 't', index: 0, replicas: [1, 1001] }])).toThrow(
      'brokers 1 and 1001, which are both on node 1',
    )
  })
})

/** A tenth of the partitions have nine tenths of the traffic, and broker 1 leads all of those. */
function skewed(seed: number): Scene {
  const random = new Random(seed)
  const ids = Array.from({ length: random.integer(3, 8) }, (_, index) => index + 1)
  const partitions = Array.from({ length: ids.length * 60 }, (_, index) => {
    const isHot = index % 10 === 0
    const replicas = new Set([isHot ? 1 : random.pick(ids)])
    while (replicas.size < 3) replicas.add(random.pick(ids))
    const [leader = -1] = replicas
    const traffic = (isHot ? 81 : 1) * random.between(0.5e5, 1.5e5)
    const sizeBytes = random.integer(0, 1e6)
    return { topic: 't', index, replicas: [...replicas], leader, sizeBytes, traffic }
  })
  return { brokers: ids.map((id) => ({ id, rack: null })), partitions }
}

describe('a plan with traffic', () => {
  it('evens out traffic, numbers and bytes, and is then empty', async () => {
    const check = (scene: Scene) => {
      const targets = idsOf(scene)
      const plan = makePlan({ ...scene, targets })
      const partitions = carriedOut(scene, plan)
      const sum = (values: number[]) => values.reduce((a, b) => a + b, 0)
      const skew = (values: number[]) => Math.max(...values) / (sum(values) / values.length)
      const held = targets.map((id) =>
        sum(partitions.map(({ replicas, traffic = 0 }) => (replicas.includes(id) ? traffic : 0))),
      )
      expect(skew(held)).toBeLessThanOrEqual(1.2)
      expect(skew(plan.after.map((one) => one.trafficFraction ?? 0))).toBeLessThanOrEqual(1.2)
      expect(skew(plan.after.map((one) => one.sizeBytes))).toBeLessThanOrEqual(1.1)
      expect(spread(plan.after.map(({ replicas }) => replicas))).toBeLessThanOrEqual(1)
      expect(spread(plan.after.map(({ leaders }) => leaders))).toBeLessThanOrEqual(1)
      expect(makePlan({ ...scene, partitions, targets }).moves).toEqual([])
      // The operator's later plans know neither sizes nor traffic.
      const bare = partitions.map((one) => ({ ...one, sizeBytes: 0, traffic: 0 }))
      expect(makePlan({ ...scene, partitions: bare, targets }).moves).toEqual([])
    }
    await fc.assert(fc.property(fc.nat().map(skewed), check), { numRuns: 20 })
  })

  it('is the same as without if there is next to none', async () => {
    await fc.assert(
      fc.property(scenes({ racksMax: 3 }), (scene) => {
        const targets = idsOf(scene)
        const partitions = scene.partitions.map((one) => ({ ...one, traffic: 1000 * one.index }))
        const placed = (plan: Plan) => plan.moves.map(({ partition, to }) => [partition.index, to])
        expect(placed(makePlan({ ...scene, partitions, targets }))).toEqual(
          placed(makePlan({ ...scene, targets })),
        )
      }),
    )
  })
})
