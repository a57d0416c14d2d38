// A directory lease with processes that stall, die or have hanging disks.

import { LeaseCore, type LeaseTimes } from '@samsa/broker/disk/lease/lease-core'
import { expect, it } from 'vitest'
import { type History, LeaseWorld, strayWrites } from '../../../../support/disk/lease-world.ts'
import { seededRandom } from '../../../../support/disk/log-workload.ts'

const times: LeaseTimes = { leaseMs: 10_000, renewMs: 3_000, watchMs: 12_500 }

function run(seed: number, options: { times?: LeaseTimes; trouble?: number } = {}): History {
  const random = seededRandom(seed)
  const claimants = 2 + (seed % 2)
  return new LeaseWorld({
    random,
    times,
    claimants,
    untilMs: 300_000,
    trouble: 1,
    ...options,
  }).run()
}

it('never lets two processes acknowledge what they write', () => {
  let takings = 0
  for (let seed = 1; seed <= 200; seed++) {
    const history = run(seed)
    takings += history.takings.length
    expect(strayWrites(history), `seed ${seed}`).toBe(0)
  }
  expect(takings).toBeGreaterThan(1_000)
})

it('lets writes overlap if a claimant waits less than the lease time (control)', () => {
  const hasty = { ...times, watchMs: 4_000 }
  const stray = Array.from({ length: 50 }, (_, seed) =>
    strayWrites(run(seed + 1, { times: hasty })),
  )
  expect(stray.some((count) => count > 0)).toBe(true)
})

it('is held nearly all the time if only restarts happen', () => {
  const { acknowledged } = run(7, { trouble: 0 })
  expect(acknowledged.length).toBeGreaterThan(700)
})

it('does not extend a lease whose renewal completes after it has expired', () => {
  const core = new LeaseCore(times)
  core.next({ kind: 'begin' }, 0)
  core.next({ kind: 'seen', lease: null }, 0)
  core.next({ kind: 'taken' }, 5)
  expect(core.untilMs).toBe(10_000)
  expect(core.next({ kind: 'waited' }, 9_999)).toEqual({ do: 'renew', generation: 1 })
  expect(core.next({ kind: 'renewed' }, 10_001)).toEqual({ do: 'take', generation: 2 })
  expect(core.untilMs).toBe(10_000)
  expect(core.next({ kind: 'taken by another' }, 10_002)).toEqual({ do: 'end', why: 'lost' })
})

it('continues with the next generation if taking failed after its file was created', () => {
  const core = new LeaseCore(times)
  core.next({ kind: 'begin' }, 0)
  core.next({ kind: 'seen', lease: null }, 0)
  core.next({ kind: 'taken' }, 5)
  expect(core.next({ kind: 'waited' }, 10_000)).toEqual({ do: 'take', generation: 2 })
  expect(core.next({ kind: 'failed', hasCreated: true }, 10_005)).toEqual({ do: 'wait', ms: 3_000 })
  expect(core.next({ kind: 'waited' }, 13_005)).toEqual({ do: 'take', generation: 3 })
  core.next({ kind: 'taken' }, 13_010)
  expect(core.untilMs).toBe(23_005)
})

it('takes over from a holder that stops renewing, but not from one that renews', () => {
  const lease = { generation: 4, beat: 1, isFree: false, formerMayWrite: false }
  for (const last of [1, 2]) {
    const core = new LeaseCore(times)
    core.next({ kind: 'begin' }, 0)
    expect(core.next({ kind: 'seen', lease }, 0)).toEqual({ do: 'wait', ms: 1_500 })
    expect(core.next({ kind: 'waited' }, 12_500)).toEqual({ do: 'look' })
    const seen = { kind: 'seen', lease: { ...lease, beat: last } } as const
    const expected = last === 1 ? { do: 'take', generation: 5 } : { do: 'end', why: 'refused' }
    expect(core.next(seen, 12_501)).toEqual(expected)
    expect(core.formerMayWrite).toBe(last === 1)
  }
})
