// What a job worker does about crashes and lost locks, with records that the test hands out.

import { jsonCodec } from '@samsa/client/jobs/job'
import { JobWorker } from '@samsa/client/jobs/job-worker'
import { retryRules } from '@samsa/client/jobs/retries'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const queue = { groupId: 'g', deliveryLimit: 0, retryDelayMaxMs: 86_400_000 }

interface Setting {
  readonly renew?: () => Promise<void>
  /** Of all records, which makes the queue ordered. */
  readonly key?: string
  readonly interruptions?: number
  readonly timeoutMs?: number
  readonly ttlMs?: number
  readonly acknowledge?: () => Promise<void>
}

function start(deliveryCounts: readonly number[], setting: Setting = {}) {
  const { renew = async () => {}, key, interruptions = 0, timeoutMs, ttlMs } = setting
  const warnings: string[] = []
  const said: string[] = []
  const waiting = deliveryCounts.map((deliveryCount, offset) => {
    const say =
      (what: string) =>
      async (detail: string | number = '') =>
        void said.push(`${what} ${offset} ${detail}`.trim())
    const record = {
      partition: 0,
      offset,
      key: key === undefined ? null : Buffer.from(key),
      value: Buffer.from(String(offset)),
      headers: ttlMs ? [{ key: 'x-ttl-ms', value: Buffer.from(String(ttlMs)) }] : [],
    }
    const answers = {
      acknowledge: setting.acknowledge ?? say('accept'),
      giveBack: say('give back'),
      reject: say('reject'),
      releaseAfter: say('release'),
      send: (what: object): Promise<void> => {
        const { type, delayMs, error } = what as { type: number; delayMs: number; error: string }
        const { acknowledge, releaseAfter, reject } = answers
        const all = [acknowledge, () => releaseAfter(delayMs), () => reject(error), async () => {}]
        return (all[type] as () => Promise<void>)()
      },
    }
    return {
      ...record,
      ...answers,
      topic: 't',
      timestampMs: Date.now(),
      interruptions,
      release: say('release'),
      deliveryCount,
      lockDurationMs: 3_000,
      renew,
    }
  })
  const stopped = Promise.withResolvers<null>()
  const running = new Map()
  const worker = new JobWorker({
    isOrdered: key !== undefined,
    isLimited: false,
    delayMsMax: 0,
    warn: ({ code }) => void warnings.push(code),
    records: () => ({
      health: { isHealthy: true, problem: null },
      take: async () => waiting.shift() ?? stopped.promise,
      stop: () => stopped.resolve(null),
      close: async () => {},
    }),
    handler: (job) => {
      const end = Promise.withResolvers<void>()
      running.set(job.data, { ...end, signal: job.signal })
      return end.promise.finally(() => running.delete(job.data))
    },
    codec: jsonCodec(),
    concurrency: 10,
    timeoutMs,
    signal: undefined,
    retries: retryRules({ retries: 1 }, queue),
    onError() {},
    onClosed() {},
  })
  return { said, running, worker, warnings }
}

it('runs a job that was interrupted again and again alone', async () => {
  const { running } = start([1, 4, 1])
  for (const alone of [0, 1, 2]) {
    await vi.advanceTimersByTimeAsync(1)
    expect([...running.keys()]).toEqual([alone])
    running.get(alone).resolve()
  }
})

it('runs a job after interruptions beyond its retries, and gives it up only after twenty', async () => {
  const { running, said } = start([22, 23])
  await vi.advanceTimersByTimeAsync(1)
  running.get(0).resolve()
  await vi.advanceTimersByTimeAsync(1)
  expect(said).toEqual(['accept 0', expect.stringMatching(/^reject 1 .*was started 22 times/)])
})

it.each([
  ['is refused', () => Promise.reject(new Error('no lock'))],
  ['gets no answer', () => new Promise<void>(() => {})],
])('aborts a last attempt whose renewal %s, and does not give the job up', async (_, renew) => {
  const { running, said, warnings } = start([2], { renew })
  await vi.advanceTimersByTimeAsync(3_200)
  const { signal, reject } = running.get(0)
  expect(signal.reason.message).toMatch(/lost its lock/)
  reject(signal.reason)
  await vi.advanceTimersByTimeAsync(1)
  expect(said).toEqual(['give back 0'])
  expect(warnings).toEqual(['SAMSA_LOCK_LOST'])
})

it('reports a job that has succeeded without its lock', async () => {
  const { running, warnings } = start([1], { acknowledge: () => Promise.reject(new Error('no')) })
  await vi.advanceTimersByTimeAsync(1)
  running.get(0).resolve()
  await vi.advanceTimersByTimeAsync(1)
  expect(warnings).toEqual(['SAMSA_LOCK_LOST'])
})

it.each([
  ['the first pause after interruptions', [3], { interruptions: 2 }, /^release 0 1000$/],
  ['no retry after its last', [3], { interruptions: 1 }, /^reject 0 Error: 503/],
  ['no retry that its ttl would drop', [1], { ttlMs: 900 }, /^reject 0 Error: 503/],
  ['a retry within its ttl', [1], { ttlMs: 1_100 }, /^release 0 1000$/],
])('gives a failed job %s', async (_, deliveryCounts, setting, answer) => {
  const { running, said } = start(deliveryCounts, setting)
  await vi.advanceTimersByTimeAsync(1)
  running.get(0).reject(new Error('503'))
  await vi.advanceTimersByTimeAsync(1)
  expect(said).toEqual([expect.stringMatching(answer)])
})

it('keeps the lock and the key of a job that has timed out until its handler ends', async () => {
  const renew = vi.fn(async () => {})
  const { running, said, warnings } = start([1, 1], { key: 'account', timeoutMs: 100, renew })
  await vi.advanceTimersByTimeAsync(11_000)
  expect([...running.keys()]).toEqual([0])
  expect(running.get(0).signal.reason.name).toBe('TimeoutError')
  expect([said, warnings]).toEqual([[], ['SAMSA_JOB_STUCK']])
  expect(renew.mock.calls.length).toBeGreaterThan(10)
  running.get(0).resolve()
  await vi.advanceTimersByTimeAsync(1)
  expect([said, [...running.keys()]]).toEqual([['release 0 1000'], [1]])
})

it('aborts its jobs at the deadline of a close, and waits only briefly for a deaf one', async () => {
  const { running, said, worker } = start([2, 2, 2])
  await vi.advanceTimersByTimeAsync(1)
  const onClosed = vi.fn()
  void worker.close({ timeout: 500 }).then(onClosed)
  await vi.advanceTimersByTimeAsync(499)
  expect(running.get(0).signal.aborted).toBe(false)
  await vi.advanceTimersByTimeAsync(1)
  running.get(0).reject(running.get(0).signal.reason)
  running.get(1).resolve()
  await vi.advanceTimersByTimeAsync(1_999)
  expect(onClosed).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(1)
  expect(onClosed).toHaveBeenCalled()
  expect(said.sort()).toEqual(['accept 1', 'give back 0'])
})

it('doubles pauses up to an hour, and keeps those of a function within the limit', () => {
  const doubling = retryRules({}, queue)
  expect([1, 2, 3, 5_000].map((attempt) => doubling.delayMs(attempt, null))).toEqual([
    1_000, 2_000, 4_000, 3_600_000,
  ])
  expect(retryRules({ backoff: () => 1e12 }, queue).delayMs(1, null)).toBe(86_400_000)
  expect(() => retryRules({ retries: 3 }, { ...queue, deliveryLimit: 3 })).toThrow(/below 3/)
})
