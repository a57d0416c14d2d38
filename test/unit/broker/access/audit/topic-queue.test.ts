// The queue of lines for the audit topic: ordered, retried and bounded.

import { queuedBytesMax, retryMs, TopicQueue } from '@samsa/broker/access/audit/topic-queue'
import { describe, expect, it } from 'vitest'
import { FakeTime } from '../../../../support/fake-time.ts'

const record = (text: string) => ({ key: Buffer.alloc(0), value: Buffer.from(text) })
const settled = () => new Promise((resolve) => setImmediate(resolve))

function start() {
  const time = new FakeTime()
  const written: string[] = []
  const state = { isDown: false, dropped: 0, failures: 0 }
  const queue = new TopicQueue({
    append: async (records) => {
      if (state.isDown) throw new Error('nobody leads the topic')
      written.push(...records.map(({ value }) => value.toString()))
    },
    timers: time,
    onDropped: () => void state.dropped++,
    onFailing: () => void state.failures++,
  })
  return { time, written, state, queue }
}

describe('the queue for the audit topic', () => {
  it('retries failed writes in order, and reports the failure once', async () => {
    const { time, written, state, queue } = start()
    state.isDown = true
    queue.push(record('a'))
    await settled()
    queue.push(record('b'))
    time.advance(retryMs)
    await settled()
    expect([written, state.failures]).toEqual([[], 1])
    state.isDown = false
    time.advance(retryMs)
    await settled()
    expect(written).toEqual(['a', 'b'])
    expect(time.pending).toBe(0)
  })

  it('drops new records while it is at its byte limit', async () => {
    const { time, written, state, queue } = start()
    state.isDown = true
    const large = 'x'.repeat(queuedBytesMax / 4)
    for (let i = 0; i < 6; i++) queue.push(record(large))
    expect(state.dropped).toBe(2)
    await settled()
    state.isDown = false
    time.advance(retryMs)
    await settled()
    expect(written).toHaveLength(4)
    queue.push(record('after'))
    await settled()
    expect(written.at(-1)).toBe('after')
  })

  it('flushes on close, and drops the records that it cannot write', async () => {
    const { written, state, queue } = start()
    queue.push(record('last'))
    await queue.close()
    expect(written).toEqual(['last'])
    const other = start()
    other.state.isDown = true
    other.queue.push(record('lost'))
    await other.queue.close()
    expect([state.dropped, other.state.dropped]).toEqual([0, 1])
  })
})
