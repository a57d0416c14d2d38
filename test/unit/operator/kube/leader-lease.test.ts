// Only one operator is active: the leader lease under API server failures.

import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { KubeError } from '../../../../operator/kube/errors.ts'
import { LeaderLease, microTime } from '../../../../operator/kube/leader-lease.ts'
import type { KubeObject } from '../../../../operator/kube/objects.ts'
import { waitFor } from '../../../support/conformance/wait.ts'
import { FakeTime } from '../../../support/fake-time.ts'
import { connect, realTimers } from '../../../support/kube-api/connect.ts'
import { KubeApiServer } from '../../../support/kube-api/server.ts'

const durationMs = 900
let server: KubeApiServer
let leases: LeaderLease[]
let log: string[]

function candidate(identity: string): LeaderLease {
  const lease = new LeaderLease({
    client: connect(server, 200),
    namespace: 'ns',
    name: 'operator',
    identity,
    durationMs,
    renewMs: 50,
    timers: realTimers,
    wallMs: Date.now,
    random: Math.random,
    onElected: () => log.push(`${identity} elected`),
    onLost: () => log.push(`${identity} lost`),
    onError: () => {},
  })
  leases.push(lease)
  lease.start()
  return lease
}

const settled = () => new Promise((resolve) => setImmediate(resolve))
const until = (is: () => boolean, what: string) => waitFor(is, { what, timeoutMs: 5_000 })

beforeEach(async () => {
  server = await KubeApiServer.start()
  leases = []
  log = []
})

afterEach(async () => {
  for (const lease of leases) await lease.close()
  await server.close()
})

describe('the lease of the operator', () => {
  it('has one holder, and passes to another candidate when the holder stops', async () => {
    const a = candidate('a')
    await until(() => a.isLeader, 'a leads')
    const b = candidate('b')
    await a.close()
    await until(() => b.isLeader, 'b leads')
    expect(log).toEqual(['a elected', 'a lost', 'b elected'])
  })

  it('is lost while the API server answers 503, and acquired again afterwards', async () => {
    const a = candidate('a')
    await until(() => a.isLeader, 'a leads')
    server.fault = () => ({ status: 503 })
    await until(() => log.includes('a lost'), 'a has lost')
    expect(a.isLeader).toBe(false)
    server.fault = () => undefined
    await until(() => a.isLeader, 'a leads again')
  })

  it('is lost and acquired again if it expired while it was being read', async () => {
    const time = new FakeTime()
    const conflict = new KubeError(409, 'Conflict', 'another version')
    let held: KubeObject | null = null
    let looked: (lease: KubeObject | null) => void = () => {}
    let isTaken = false
    const client = {
      get: () => {
        if (held === null) return Promise.resolve(null)
        return new Promise((resolve) => {
          looked = resolve
        })
      },
      create: (_: unknown, lease: KubeObject) => {
        held = lease
        return Promise.resolve(lease)
      },
      replace: (_: unknown, lease: KubeObject) => {
        if (!isTaken) return Promise.reject(conflict)
        return Promise.resolve(lease)
      },
    }
    const events: string[] = []
    const lease = new LeaderLease({
      client: client as never,
      namespace: 'ns',
      name: 'operator',
      identity: 'a',
      durationMs,
      renewMs: 50,
      timers: { nowMs: () => time.monotonicMs(), schedule: (ms, act) => time.schedule(ms, act) },
      wallMs: Date.now,
      random: () => 0.5,
      onElected: () => events.push('elected'),
      onLost: () => events.push('lost'),
      onError: () => {},
    })
    lease.start()
    await settled()
    time.advance(50)
    await settled()
    time.advance(durationMs)
    looked(held)
    isTaken = true
    await settled()
    time.advance(60)
    await settled()
    looked(held)
    await settled()
    expect(events).toEqual(['elected', 'lost', 'elected'])
  })

  it('formats times with six fractional digits', () => {
    expect(microTime(0)).toBe('1970-01-01T00:00:00.000000Z')
  })
})

describe('the lease on a fake clock', () => {
  let time: FakeTime
  let present: KubeObject | null
  let version: number
  let events: string[]
  let unanswered: (() => void)[]

  beforeEach(() => {
    time = new FakeTime()
    unanswered = []
    present = null
    version = 0
    events = []
  })

  /** Advances time in steps, letting pending responses arrive. */
  async function pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 100) {
      time.advance(100)
      await settled()
    }
  }

  function write(lease: KubeObject): KubeObject {
    const isOther = present?.metadata.resourceVersion !== lease.metadata.resourceVersion
    if (isOther) throw new KubeError(409, 'Conflict', 'another version')
    version++
    present = { ...lease, metadata: { ...lease.metadata, resourceVersion: String(version) } }
    return present
  }

  /** `delayOf` returns the duration of the next request, or null for no response. */
  function start(identity: string, delayOf: (method: string) => number | null): LeaderLease {
    const respond = <T>(method: string, act: () => T): Promise<T> =>
      new Promise((resolve, reject) => {
        const delayMs = delayOf(method)
        const tell = () => {
          try {
            resolve(act())
          } catch (error) {
            reject(error)
          }
        }
        if (delayMs === null) unanswered.push(tell)
        else if (delayMs === 0) tell()
        else {
          // The response shows the state at the time of the request.
          const seen = act()
          time.schedule(delayMs, () => resolve(seen))
        }
      })
    const client = {
      get: () => respond('get', () => present),
      create: (_: unknown, lease: KubeObject) => respond('create', () => write(lease)),
      replace: (_: unknown, lease: KubeObject) => respond('replace', () => write(lease)),
    }
    const lease = new LeaderLease({
      client: client as never,
      namespace: 'ns',
      name: 'operator',
      identity,
      durationMs: 15_000,
      renewMs: 2_000,
      timers: { nowMs: () => time.monotonicMs(), schedule: (ms, act) => time.schedule(ms, act) },
      wallMs: () => time.nowMs(),
      random: () => 0.5,
      onElected: () => events.push(`${identity} elected`),
      onLost: () => events.push(`${identity} lost`),
      onError: () => {},
    })
    lease.start()
    return lease
  }

  it('is kept if one renewal is never answered', async () => {
    let renewals = 0
    const a = start('a', (method) => (method === 'replace' && ++renewals === 3 ? null : 0))
    await pass(60_000)
    expect(events).toEqual(['a elected'])
    expect(a.isLeader).toBe(true)
  })

  it('is kept if a renewal succeeded but its response was lost', async () => {
    let renewals = 0
    const a = start('a', (method) => {
      if (method !== 'replace' || ++renewals !== 3) return 0
      // The write succeeds, but its response is lost.
      if (present !== null) write(present)
      return null
    })
    await pass(60_000)
    expect(events).toEqual(['a elected'])
    expect(a.isLeader).toBe(true)
  })

  it('expires for a candidate counting from the response, not from the request', async () => {
    let isSilent = false
    const a = start('a', () => (isSilent ? null : 0))
    await pass(100)
    let isFirst = true
    const b = start('b', () => {
      const delayMs = isFirst ? 4_900 : 0
      isFirst = false
      return delayMs
    })
    await pass(1_800)
    isSilent = true
    let bothLead = false
    for (let count = 0; count < 300; count++) {
      await pass(100)
      bothLead ||= a.isLeader && b.isLeader
      // Fifteen seconds from when b saw it, which was 4.9 s after it asked.
      if (time.monotonicMs() < 20_000) expect(b.isLeader).toBe(false)
    }
    expect(bothLead).toBe(false)
    expect(events).toEqual(['a elected', 'a lost', 'b elected'])
  })

  it('is given up after 10 s without a renewal, 5 s before another may take it', async () => {
    let isSilent = false
    const a = start('a', () => (isSilent ? null : 0))
    const b = start('b', () => 0)
    await pass(100)
    isSilent = true
    await pass(10_000)
    expect([a.isLeader, b.isLeader]).toEqual([false, false])
    await pass(4_000)
    expect(b.isLeader).toBe(false)
    await pass(4_000)
    expect(b.isLeader).toBe(true)
  })

  it('stays with a holder that renews it, and passes on only after it is lost', async () => {
    let isRefused = false
    const a = start('a', () => {
      if (isRefused) throw new KubeError(503, 'ServiceUnavailable', 'try again later')
      return 0
    })
    await pass(100)
    const b = start('b', () => 0)
    await pass(40_000)
    expect(events).toEqual(['a elected'])
    isRefused = true
    await pass(20_000)
    expect(events).toEqual(['a elected', 'a lost', 'b elected'])
    expect([a.isLeader, b.isLeader]).toEqual([false, true])
  })

  it('is lost and acquired again if it expired before a renewal was answered', async () => {
    let renewals = 0
    start('a', (method) => (method === 'replace' && ++renewals === 3 ? null : 0))
    await pass(6_100)
    expect(unanswered).toHaveLength(1)
    // The process stalls past the expiry of the second renewal, but not of the third.
    time.stall(8_500)
    unanswered[0]?.()
    await settled()
    expect(events).toEqual(['a elected', 'a lost', 'a elected'])
  })

  it('is recreated by its holder when deleted, and not taken by another candidate', async () => {
    const a = start('a', () => 0)
    await pass(100)
    const b = start('b', () => 0)
    await pass(5_000)
    present = null
    await pass(60_000)
    expect(events).toEqual(['a elected'])
    expect([a.isLeader, b.isLeader]).toEqual([true, false])
  })
})
