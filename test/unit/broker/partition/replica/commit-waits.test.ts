// Commit waiters are notified in time and with the right outcome.

import { CommitTimeouts, CommitWaits } from '@samsa/broker/partition/replica/commit-waits'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { describe, expect, it } from 'vitest'
import { FakeTime } from '../../../../support/disk/log-fixture.ts'

function waits() {
  const time = new FakeTime()
  const waits = new CommitWaits(new CommitTimeouts(time, time))
  const add = (lastOffset: number, timeoutMs: number) =>
    new Promise<KafkaErrorName | null>((onCommit) => waits.add(lastOffset, timeoutMs, { onCommit }))
  return { time, waits, add }
}

/** The promise's value, or 'waiting' if it is still pending. */
async function now<T>(promise: Promise<T>): Promise<T | 'waiting'> {
  return Promise.race([promise, Promise.resolve('waiting' as const)])
}

describe('a wait for a commit', () => {
  it('ends when the high watermark passes its offset', async () => {
    const { waits: list, add } = waits()
    const [first, second] = [add(4, 1000), add(9, 1000)]
    list.advance(4, null)
    expect(await now(first)).toBe('waiting')
    list.advance(9, null)
    expect(await now(first)).toBeNull()
    expect(await now(second)).toBe('waiting')
    list.advance(10, 'NOT_ENOUGH_REPLICAS_AFTER_APPEND')
    expect(await now(second)).toBe('NOT_ENOUGH_REPLICAS_AFTER_APPEND')
    expect(list.size).toBe(0)
  })

  it('is ordered by offset, even if added later', async () => {
    const { waits: list, add } = waits()
    const later = add(9, 1000)
    const repeated = add(4, 1000)
    list.advance(5, null)
    expect(await now(repeated)).toBeNull()
    expect(await now(later)).toBe('waiting')
  })

  it('times out after its own timeout, and leaves no timer behind', async () => {
    const { time, add } = waits()
    const [long, short] = [add(1, 500), add(2, 100)]
    time.advance(151)
    expect(await now(short)).toBe('REQUEST_TIMED_OUT')
    expect(await now(long)).toBe('waiting')
    time.advance(400)
    expect(await now(long)).toBe('REQUEST_TIMED_OUT')
    time.advance(100)
    expect(time.pendingCount).toBe(0)
    const again = add(3, 100)
    time.advance(200)
    expect(await now(again)).toBe('REQUEST_TIMED_OUT')
  })

  it('ends with the leadership', async () => {
    const { waits: list, add } = waits()
    const wait = add(1, 500)
    list.end('NOT_LEADER_OR_FOLLOWER')
    expect(await now(wait)).toBe('NOT_LEADER_OR_FOLLOWER')
  })

  it('may be added from the callback of another, and shares one timer', () => {
    const { time, waits: list } = waits()
    const ended: (string | null)[] = []
    const onCommit = (error: string | null) => {
      ended.push(error)
      if (ended.length < 3) list.add(ended.length, 100, { onCommit })
    }
    list.add(0, 100, { onCommit })
    time.advance(150)
    expect([ended.length, time.pendingCount]).toEqual([1, 1])
    time.advance(400)
    expect(ended).toEqual(['REQUEST_TIMED_OUT', 'REQUEST_TIMED_OUT', 'REQUEST_TIMED_OUT'])
    expect(time.pendingCount).toBe(0)
  })
})
