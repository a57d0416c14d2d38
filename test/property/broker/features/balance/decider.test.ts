// The decider on simulated clusters, whose true costs differ from the weights that it assumes, and
// whose samples are noisy: it evens out skewed load, comes to rest, and does not flap.

import type { BalanceConfig } from '@samsa/broker/features/balance/config'
import { Decider, type Decision, restRounds } from '@samsa/broker/features/balance/decider'
import { samplesPerWindow } from '@samsa/broker/features/balance/limits'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { Random } from '../../../../simulation/shared/random.ts'

interface Simulated {
  readonly index: number
  replicas: readonly number[]
  /** The fraction of a core that leading it takes. */
  cost: number
  /** Writes per unit of cost: protocols and clients differ. */
  readonly disguise: number
}

interface Shape {
  readonly mode?: BalanceConfig['mode']
  readonly replicationFactor?: number
  /** Each sample of a partition is off by up to this fraction. */
  readonly noise?: number
}

const sum = (values: readonly number[]) => values.reduce((a, b) => a + b, 0)

class Simulation {
  readonly random: Random
  readonly partitions: Simulated[]
  readonly moves: { readonly round: number; readonly index: number }[] = []
  readonly #ids: number[]
  readonly #shape: Shape
  readonly #followerFraction: number
  readonly #decider = new Decider()
  readonly #samples: { readonly costs: number[]; readonly cpu: number[] }[] = []
  #round = 0

  /** A tenth of the partitions take nine tenths of the load. Their lowest broker leads each. */
  constructor(seed: number, shape: Shape = {}) {
    const random = new Random(seed)
    this.random = random
    this.#shape = shape
    this.#ids = Array.from({ length: random.integer(3, 7) }, (_, at) => at + 1)
    this.#followerFraction = random.between(0.15, 0.7)
    const length = this.#ids.length * 10 * random.integer(5, 8)
    this.partitions = Array.from({ length }, (_, index) => {
      const isHot = index % 10 === 0
      // As the controller places them: evenly, which leaders alone could not make up for.
      const count = this.#ids.length
      const replicas = Array.from({ length: shape.replicationFactor ?? 3 }, (_, at) => {
        return ((Math.floor(index / 10) + (index % 10) + at) % count) + 1
      })
      if (isHot) replicas.sort((a, b) => a - b)
      if (isHot && replicas.length === 1) replicas[0] = 1
      const cost = (isHot ? 81 : 1) * random.between(0.5, 1.5)
      return { index, replicas, cost, disguise: random.between(0.7, 1.3) }
    })
    this.scaleTo(0.95)
  }

  scaleTo(busiest: number): void {
    const factor = busiest / Math.max(...this.cpu())
    for (const partition of this.partitions) partition.cost *= factor
  }

  cpu(costs = this.partitions.map(({ cost }) => cost)): number[] {
    const cpu = this.#ids.map(() => 0)
    for (const { index, replicas } of this.partitions) {
      for (const [at, id] of replicas.entries()) {
        const cost = (costs[index] ?? 0) * (at === 0 ? 1 : this.#followerFraction)
        cpu[id - 1] = (cpu[id - 1] ?? 0) + cost
      }
    }
    return cpu
  }

  get skew(): number {
    const cpu = this.cpu()
    return Math.max(...cpu) / (sum(cpu) / cpu.length)
  }

  run(rounds: number): void {
    for (let count = 0; count < rounds; count++) {
      const { moves } = this.#decide()
      for (const { partition, to } of moves?.moves ?? []) {
        if (moves?.kind === 'leaders') expect(new Set(to)).toEqual(new Set(partition.replicas))
        expect(new Set(to).size).toBe(partition.replicas.length)
        Object.assign(this.partitions[partition.index] ?? {}, { replicas: to })
        this.moves.push({ round: this.#round, index: partition.index })
      }
    }
  }

  #decide(): Decision {
    const { noise = 0.1, mode = 'leaders' } = this.#shape
    const costs = this.partitions.map(({ cost }) => cost * (1 + this.random.between(-noise, noise)))
    const cpu = this.cpu(costs).map((one) => Math.min(1, one * this.random.between(0.93, 1.07)))
    const samples = this.#samples
    if (samples.push({ costs, cpu }) > samplesPerWindow) samples.shift()
    const mean = (field: 'costs' | 'cpu', at: number) =>
      sum(samples.map((sample) => sample[field][at] ?? 0)) / samples.length
    const brokers = this.#ids.map((id) => {
      const cpuFraction = mean('cpu', id - 1)
      return { id, rack: null, cpuFraction, busyFraction: cpuFraction, spareBytes: 1e12 }
    })
    const partitions = this.partitions.map(({ index, replicas, disguise }) => {
      const writes = 10_000 * mean('costs', index) * disguise
      return {
        topic: 't',
        index,
        writes,
        writtenBytes: 100 * writes,
        reads: 0,
        readBytes: 0,
        sizeBytes: 1e6,
        replicas,
        isr: replicas,
        leader: replicas[0] ?? -1,
        partitionEpoch: 0,
        freedom: 'replicas',
      } as const
    })
    const seen = { round: ++this.#round, membership: '', obstacle: null, brokers, partitions }
    const config = { mode, busyFraction: 0.8, intervalMs: 1, throttleBytesPerSecond: 5e7 }
    return this.#decider.decide(seen, config)
  }
}

const forSeeds = (check: (seed: number) => void) =>
  fc.assert(fc.property(fc.noShrink(fc.noBias(fc.nat())), check), { numRuns: 6 })

it('brings the busiest broker within 1.2 times the mean by leaders alone', async () => {
  await forSeeds((seed) => {
    const simulation = new Simulation(seed)
    simulation.run(50)
    expect(simulation.skew).toBeLessThanOrEqual(1.2)
  })
})

it('moves replicas off a busy broker only under the setting', async () => {
  await forSeeds((seed) => {
    const fixed = new Simulation(seed, { replicationFactor: 1 })
    fixed.run(20)
    expect(fixed.moves).toEqual([])
    const free = new Simulation(seed, { replicationFactor: 1, mode: 'replicas' })
    free.run(80)
    expect(Math.max(...free.cpu())).toBeLessThan(0.5)
  })
})

it('comes to rest under noise, also if all brokers stay busy', async () => {
  await forSeeds((seed) => {
    const simulation = new Simulation(seed, { noise: 0.5, mode: 'replicas' })
    for (let phase = 0; phase < 4; phase++) {
      simulation.run(40)
      simulation.scaleTo(0.9)
    }
    simulation.run(restRounds)
    const before = simulation.moves.length
    simulation.run(2 * restRounds)
    // Noise may still tip a gap that is close to the limit, but then its moves stand.
    const late = simulation.moves.slice(before)
    expect(new Set(late.map(({ round }) => round)).size).toBeLessThanOrEqual(4)
    expect(new Set(late.map(({ index }) => index)).size).toBe(late.length)
  })
})

it('moves nothing for bursts that are shorter than half of the window', async () => {
  await forSeeds((seed) => {
    const simulation = new Simulation(seed)
    for (let burst = 0; burst < 10; burst++) {
      simulation.scaleTo(0.4)
      simulation.run(4)
      simulation.scaleTo(1)
      simulation.run(2)
    }
    expect(simulation.moves).toEqual([])
  })
})

it('lets each partition rest, and each step show its effect, however the load shifts', async () => {
  await forSeeds((seed) => {
    const simulation = new Simulation(seed, { noise: 0.5 })
    const { random, partitions, moves } = simulation
    for (let shift = 0; shift < 10; shift++) {
      simulation.run(random.integer(10, 25))
      const id = random.integer(1, 3)
      for (const one of partitions) one.cost = one.replicas[0] === id && random.chance(0.3) ? 81 : 1
      simulation.scaleTo(0.95)
    }
    const gapsOf = (rounds: number[]) => rounds.slice(1).map((one, at) => one - (rounds[at] ?? 0))
    const steps = [...new Set(moves.map(({ round }) => round))]
    expect(Math.min(...gapsOf(steps))).toBeGreaterThan(samplesPerWindow)
    const returns = [...Map.groupBy(moves, ({ index }) => index).values()].flatMap((ofOne) =>
      gapsOf(ofOne.map(({ round }) => round)),
    )
    expect(Math.min(...returns)).toBeGreaterThanOrEqual(restRounds)
    expect(steps.length).toBeGreaterThan(1)
  })
})
