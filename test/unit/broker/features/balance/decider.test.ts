// When the decider acts, when it waits, and what it names as the reason that nothing helps.

import type { BalanceConfig } from '@samsa/broker/features/balance/config'
import { Decider, type Observation } from '@samsa/broker/features/balance/decider'
import type { BrokerFacts, PartitionFacts } from '@samsa/broker/features/balance/types'
import { describe, expect, it } from 'vitest'

const broker = (id: number, cpuFraction: number, over: Partial<BrokerFacts> = {}): BrokerFacts => {
  return { id, rack: null, cpuFraction, busyFraction: cpuFraction, spareBytes: 1e9, ...over }
}

function partitions(count: number, over: Partial<PartitionFacts> = {}): PartitionFacts[] {
  const { replicas = [1, 2, 3] } = over
  const traffic = { writes: 1000, writtenBytes: 1e6, reads: 0, readBytes: 0, sizeBytes: 1e6 }
  const state = { replicas, isr: replicas, leader: 1, partitionEpoch: 0 }
  return Array.from({ length: count }, (_, index) => {
    return { topic: 't', index, ...traffic, ...state, freedom: 'replicas', ...over }
  })
}

const skewed = {
  membership: '',
  obstacle: null,
  brokers: [broker(1, 0.95), broker(2, 0.3), broker(3, 0.3)],
  partitions: partitions(9),
}

type Change = Partial<Observation>

/** The decisions of 20 rounds. */
function run(
  change: Change | ((round: number) => Change),
  mode: BalanceConfig['mode'] = 'leaders',
) {
  const decider = new Decider()
  const config = { mode, busyFraction: 0.8, intervalMs: 1, throttleBytesPerSecond: 1e7 }
  return Array.from({ length: 20 }, (_, round) => {
    const changed = typeof change === 'function' ? change(round) : change
    return decider.decide({ ...skewed, round, ...changed }, config)
  })
}

const firstMove = (...args: Parameters<typeof run>) => run(...args).findIndex((one) => one.moves)
const movesOf = (...args: Parameters<typeof run>) =>
  run(...args).flatMap(({ moves }) => moves?.moves.map(({ to }) => to) ?? [])

describe('the first move', () => {
  it('comes after a whole window', () => {
    expect(firstMove({})).toBe(7)
  })

  it.each<[string, (round: number) => Change]>([
    ['a new controller or broker process', () => ({ membership: 'other' })],
    ['a gap in the observations', (round) => ({ round: round + 1 })],
    ['new leaders', () => ({ partitions: partitions(9, { replicas: [2, 1, 3], leader: 2 }) })],
    ['an obstacle', () => ({ obstacle: 'partitions are being reassigned' })],
  ])('comes a whole window after %s', (_, change) => {
    expect(firstMove((round) => (round < 5 ? change(round) : {}))).toBe(12)
  })

  it('waits until the leaders of a restarted broker have returned', () => {
    expect(run({ partitions: partitions(9, { replicas: [2, 1, 3] }) }).at(-1)).toEqual({
      state: 'waiting',
      message: expect.stringContaining('samsa partition elect'),
    })
  })
})

describe('a leader', () => {
  it('moves only to a replica that is in sync', () => {
    const moves = movesOf({ partitions: partitions(9, { isr: [1, 3] }) })
    expect(new Set(moves.map(String))).toEqual(new Set(['3,1,2']))
  })

  it('does not move to a broker that waits for its core', () => {
    const brokers = [broker(1, 0.95), broker(2, 0.1, { busyFraction: 0.85 }), broker(3, 0.3)]
    expect(new Set(movesOf({ brokers }).map(([leader]) => leader))).toEqual(new Set([3]))
  })
})

it.each<[string, Change]>([
  ['calm', { brokers: [broker(1, 0.7), broker(2, 0.1), broker(3, 0.1)] }],
  ['starved', { brokers: [broker(1, 0.3, { busyFraction: 1 }), broker(2, 0.1), broker(3, 0.1)] }],
  ['one-partition', { partitions: partitions(1) }],
  ['no-room', { brokers: [broker(1, 0.95), broker(2, 0.85), broker(3, 0.85)] }],
  ['no-room', { partitions: partitions(9, { freedom: 'none' }) }],
])('moves nothing, and reports %s', (state, change) => {
  expect(movesOf(change, 'replicas')).toEqual([])
  expect(run(change, 'replicas').at(-1)?.state).toBe(state)
})

describe('a replica', () => {
  const busy = [broker(1, 0.95, { rack: 'a' }), broker(2, 0.85, { rack: 'b', machine: 'm' })]
  const scene = (third: Partial<BrokerFacts>, over: Partial<PartitionFacts> = {}) => ({
    brokers: [...busy, broker(3, 0.1, { rack: 'a', ...third })],
    partitions: partitions(9, { replicas: [1, 2], ...over }),
  })

  it('moves to a broker with room if no leader can', () => {
    expect(movesOf(scene({}), 'replicas')).toContainEqual([3, 2])
  })

  it.each<[string, Change]>([
    ['would lose a rack', scene({ rack: 'b' })],
    ['would share a machine', scene({ machine: 'm' })],
    ['does not fit on the disk', scene({ spareBytes: 1000 })],
    ['is written faster than it could be copied', scene({}, { writtenBytes: 6e6 })],
    ['has a replica out of sync', scene({}, { isr: [1] })],
    ['has another throttle', scene({}, { freedom: 'leaders' })],
  ])('stays if its partition %s', (_, change) => {
    expect(movesOf(change, 'replicas')).toEqual([])
  })
})
