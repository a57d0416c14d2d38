// Many connections under one quota, on simulated time: together they get what one would, and a
// light user does not wait for the others' debt.

import { ClientQuotas } from '@samsa/broker/access/quota/client-quotas'
import { quotaEntityKey } from '@samsa/controller/client-quotas'
import { describe, expect, it } from 'vitest'

const rate = 1_000_000
const megabyte = 1_000_000

type Kind = 'produce' | 'fetch' | 'request'

interface Peer {
  readonly kind: Kind
  /** Bytes, or milliseconds of CPU time. */
  readonly cost: number
  /** Opens a new connection for each request. */
  readonly isShort?: boolean
}

interface Runner extends Peer {
  connection: object
  atMs: number
  isReceived: boolean
  spent: number
  longestMs: number
}

const peers = (count: number, peer: Peer) => Array.from({ length: count }, () => peer)

/** Each peer sends as fast as allowed; returns each one's usage and longest wait. */
function simulate(values: Readonly<Record<string, number>>, asked: readonly Peer[], endMs: number) {
  const quotas = new ClientQuotas({
    clientWindows: { samples: 11, sampleSeconds: 1 },
    controllerWindows: { samples: 11, sampleSeconds: 1 },
  })
  const entity = [{ type: 'user', name: 'ada' }]
  const quota = { entity, values: new Map(Object.entries(values)) }
  quotas.update(new Map([[quotaEntityKey(entity), quota]]), 0)
  const runners: Runner[] = asked.map((peer) => {
    return { ...peer, connection: {}, atMs: 0, isReceived: false, spent: 0, longestMs: 0 }
  })
  for (;;) {
    const next = runners.reduce((first, other) => (other.atMs < first.atMs ? other : first))
    if (next.atMs >= endMs) return runners
    const waitMs = step(quotas, next)
    next.longestMs = Math.max(next.longestMs, waitMs)
    // A request takes a tenth of a millisecond, so that time goes on.
    next.atMs += waitMs + 0.1
  }
}

function step(quotas: ClientQuotas, runner: Runner): number {
  const { connection, kind, cost, atMs } = runner
  const client = { connection, principal: 'User:ada', clientId: null }
  runner.isReceived = !runner.isReceived
  if (runner.isReceived) {
    if (kind === 'produce') return quotas.enterProduce(client, cost, atMs)
    return kind === 'fetch' ? quotas.enterFetch(client, atMs) : 0
  }
  const spent = kind === 'fetch' ? Math.min(cost, quotas.fetchBytesMax(client, atMs)) : cost
  runner.spent += spent
  const nothing = { produceBytes: 0, fetchBytes: 0, busyMs: 0 }
  const field = { produce: 'produceBytes', fetch: 'fetchBytes', request: 'busyMs' } as const
  const waitMs = quotas.spend(client, { ...nothing, [field[kind]]: spent }, atMs)
  if (runner.isShort !== true) return waitMs
  quotas.leave(connection, atMs)
  runner.connection = {}
  return 0
}

const sum = (runners: readonly Runner[]) => runners.reduce((all, { spent }) => all + spent, 0)

describe('a quota that many connections share', () => {
  it('is the same for a hundred producers as for one', () => {
    const values = { producer_byte_rate: rate }
    for (const [count, cost] of [
      [1, 1_000],
      [1, 20 * megabyte],
      [100, 1_000],
      [100, 50_000],
      [1_000, 5_000],
    ] as const) {
      const all = simulate(values, peers(count, { kind: 'produce', cost }), 60_000)
      expect(sum(all) / (60 * rate), `${count} of ${cost}`).toBeLessThan(1.1)
      expect(sum(all) / (60 * rate), `${count} of ${cost}`).toBeGreaterThan(0.95)
    }
  })

  it('holds the rate for 100 producers of 1 MB requests, and starves none', () => {
    const large = peers(100, { kind: 'produce', cost: megabyte })
    const all = simulate({ producer_byte_rate: rate }, large, 600_000)
    expect(sum(all) / (600 * rate)).toBeLessThan(1.2)
    // No peer starves.
    expect(Math.min(...all.map(({ spent }) => spent))).toBeGreaterThanOrEqual(5 * megabyte)
  })

  it('holds for a hundred consumers, and for request time', () => {
    const readers = peers(100, { kind: 'fetch', cost: 50 * megabyte })
    const read = sum(simulate({ consumer_byte_rate: rate }, readers, 60_000))
    expect(read / (60 * rate)).toBeLessThan(1.15)
    expect(read / (60 * rate)).toBeGreaterThan(0.95)
    // A tenth of a processor.
    const busy = peers(100, { kind: 'request', cost: 5 })
    const busyMs = sum(simulate({ request_percentage: 10 }, busy, 60_000))
    expect(busyMs / 6_000).toBeLessThan(1.1)
    expect(busyMs / 6_000).toBeGreaterThan(0.95)
  })

  it('is not bypassed by a new connection for each request', () => {
    const one = peers(10, { kind: 'produce', cost: 100_000, isShort: true })
    const all = simulate({ producer_byte_rate: rate }, one, 60_000)
    expect(sum(all) / (60 * rate)).toBeLessThan(1.1)
  })

  it('throttles light connections only briefly', () => {
    const beats = peers(50, { kind: 'request', cost: 0.1 })
    const heavy = peers(50, { kind: 'request', cost: 200 })
    const all = simulate({ request_percentage: 10 }, [...beats, ...heavy], 120_000)
    expect(Math.max(...all.slice(0, 50).map(({ longestMs }) => longestMs))).toBeLessThan(200)
    // quota.window.num: a client that waited for longer would give up, and leave its group.
    expect(Math.max(...all.slice(50).map(({ longestMs }) => longestMs))).toBeCloseTo(11_000, -1)
  })
})
