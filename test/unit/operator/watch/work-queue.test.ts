// The work queue, on a fake clock.

import { describe, expect, it } from 'vitest'
import { PassTimeoutError, WorkQueue } from '../../../../operator/watch/work-queue.ts'
import { FakeTime } from '../../../support/fake-time.ts'

interface Pass {
  readonly key: string
  readonly signal: AbortSignal
  done(requeueAfterMs?: number): void
  fail(error: Error): void
}

function setUp(concurrency = 2) {
  const time = new FakeTime()
  const passes: Pass[] = []
  const failures: unknown[] = []
  const queue = new WorkQueue({
    concurrency,
    isSlow: (key) => key.startsWith('slow'),
    passTimeoutMs: 1_000,
    resyncMs: 60_000,
    retryMinMs: 100,
    retryMaxMs: 10_000,
    timers: {
      nowMs: () => time.monotonicMs(),
      schedule: (ms, action) => time.schedule(ms, action),
    },
    random: () => 1,
    work: (key, signal) =>
      new Promise((resolve, reject) => {
        passes.push({
          key,
          signal,
          done: (requeueAfterMs) => resolve(requeueAfterMs ?? null),
          fail: reject,
        })
      }),
    onFailure: (_key, error) => failures.push(error),
  })
  return { time, passes, failures, queue }
}

/** Runs pending promise callbacks. */
async function settle(): Promise<void> {
  for (let turn = 0; turn < 10; turn++) await Promise.resolve()
}

describe('the work queue', () => {
  it('runs one pass per key at a time, and another if the key was added meanwhile', async () => {
    const { queue, passes } = setUp()
    queue.add('a')
    queue.add('a')
    expect(passes).toHaveLength(1)
    passes[0]?.done()
    await settle()
    expect(passes).toHaveLength(2)
  })

  it('runs no more passes than its concurrency', async () => {
    const { queue, passes } = setUp()
    for (const key of ['a', 'b', 'c']) queue.add(key)
    expect(passes.map(({ key }) => key)).toEqual(['a', 'b'])
    passes[1]?.done()
    await settle()
    expect(passes.map(({ key }) => key)).toEqual(['a', 'b', 'c'])
  })

  it('runs slow keys on a separate, bounded set of workers', async () => {
    const { queue, passes } = setUp(1)
    for (const key of ['slow-1', 'slow-2', 'slow-3', 'a']) queue.add(key)
    expect(queue.counts).toEqual({ known: 4, queued: 2, running: 2 })
    queue.forget('slow-2')
    passes[0]?.done()
    await settle()
    expect(passes.map(({ key }) => key)).toEqual(['slow-1', 'a', 'slow-3'])
  })

  it('retries after a failure, with exponential backoff', async () => {
    const { queue, passes, time } = setUp()
    queue.add('a')
    for (const [index, delayMs] of [100, 200, 400].entries()) {
      passes[index]?.fail(new Error('no'))
      await settle()
      time.advance(delayMs - 1)
      expect(passes).toHaveLength(index + 1)
      time.advance(1)
      expect(passes).toHaveLength(index + 2)
    }
  })

  it('aborts the running pass when its key is added with preempt', async () => {
    const { queue, passes, failures } = setUp()
    queue.add('a')
    queue.add('a', { preempt: true })
    expect(passes[0]?.signal.aborted).toBe(true)
    await settle()
    expect(passes).toHaveLength(2)
    expect(passes[1]?.signal.aborted).toBe(false)
    expect(failures).toEqual([])
  })

  it('times out a pass that never ends, and runs the next key', async () => {
    const { queue, passes, failures, time } = setUp(1)
    queue.add('a')
    queue.add('b')
    time.advance(1_000)
    await settle()
    expect(failures[0]).toBeInstanceOf(PassTimeoutError)
    expect(passes.map(({ key }) => key)).toEqual(['a', 'b'])
  })

  it('requeues a key after the delay that its pass returns, or at the resync', async () => {
    const { queue, passes, time } = setUp()
    queue.add('a')
    passes[0]?.done(500)
    await settle()
    time.advance(500)
    expect(passes).toHaveLength(2)
    passes[1]?.done()
    await settle()
    time.advance(60_000)
    expect(passes).toHaveLength(3)
  })

  it('aborts the pass of a forgotten key, so that the key can be added again', async () => {
    const { queue, passes, failures } = setUp()
    queue.add('a')
    queue.forget('a')
    queue.add('a')
    await settle()
    expect(passes.map(({ signal }) => signal.aborted)).toEqual([true, false])
    expect(failures).toEqual([])
  })

  it('does not resync a forgotten key, and aborts running passes on close', async () => {
    const { queue, passes, time } = setUp()
    queue.add('a')
    passes[0]?.done()
    await settle()
    queue.forget('a')
    time.advance(120_000)
    expect(passes).toHaveLength(1)
    queue.add('b')
    await queue.close()
    expect(passes[1]?.signal.aborted).toBe(true)
    queue.add('c')
    expect(passes).toHaveLength(2)
  })
})
