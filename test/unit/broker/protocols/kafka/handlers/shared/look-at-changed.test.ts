// How many partitions the fetches of a wide session check, and when its listeners are removed.

import { RecordsWait } from '@samsa/broker/partition/io/wait'
import type { AdvanceListener } from '@samsa/broker/partition/replica/partition'
import { lookAtAllMs, sessionSafeMs } from '@samsa/broker/protocols/kafka/fetch-sessions/limits'
import { fetchWork } from '@samsa/broker/protocols/kafka/handlers/shared/fetch-work'
import { lookAtChanged } from '@samsa/broker/protocols/kafka/handlers/shared/look-at-changed'
import { atOnce } from '@samsa/broker/runtime/time-slices'
import { describe, expect, it, vi } from 'vitest'
import { batchOf } from '../../../../../../support/disk/log-fixture.ts'
import { imageWith, LoneBroker, quiet } from '../../../../../../support/replica/lone-broker.ts'
import { askedAt, SessionConsumer } from '../../../../../../support/replica/session-consumer.ts'

const indexes = Array.from({ length: 40 }, (_, index) => index)
const events = { topic: 'events', topicId: '' }
const whole = { topics: [{ ...events, partitions: indexes.map((index) => askedAt(index)) }] }
const forgetting = (partitions: number[]) => ({ forgottenTopicsData: [{ ...events, partitions }] })

async function wideSession() {
  const broker = await LoneBroker.open()
  await broker.start(imageWith(indexes.map(() => ({ replicas: [1], isr: [1] }))))
  const consumer = new SessionConsumer(broker)
  await consumer.fetch(whole)
  const listeners = new Set<AdvanceListener>()
  for (const partition of broker.replicas.all()) {
    const [listen, unlisten] = [
      partition.listen.bind(partition),
      partition.unlisten.bind(partition),
    ]
    vi.spyOn(partition, 'listen').mockImplementation((each) => {
      listeners.add(each)
      listen(each)
    })
    vi.spyOn(partition, 'unlisten').mockImplementation((each) => {
      listeners.delete(each)
      unlisten(each)
    })
  }
  await consumer.fetch()
  expect(listeners.size).toBe(indexes.length)
  consumer.looks = 0
  const append = (index: number) =>
    broker.partition(index).leading?.append(batchOf(['a record']), 'client').written
  return { broker, consumer, listeners, append }
}

describe('a fetch of a wide session', () => {
  it('checks only the partition that a record arrives in', async () => {
    const { consumer, append } = await wideSession()
    const fetching = consumer.fetch({ maxWaitMs: 500 })
    await quiet()
    await append(7)
    await fetching
    expect(consumer.rows).toMatchObject([{ partitionIndex: 7, highWatermark: 1 }])
    expect(consumer.looks).toBe(1)
  })

  it('checks all partitions after some seconds, and after new metadata', async () => {
    const { broker, consumer } = await wideSession()
    broker.time.advance(lookAtAllMs)
    await consumer.fetch()
    await consumer.fetch()
    expect(consumer.looks).toBe(indexes.length)
    broker.apply({ ...broker.image, offset: 1 })
    await consumer.fetch()
    expect(consumer.looks).toBe(2 * indexes.length)
  })

  it('still gets a record if the session is removed while it waits', async () => {
    const { consumer, listeners, append } = await wideSession()
    const fetching = consumer.fetch({ maxWaitMs: 500 })
    await quiet()
    consumer.sessions.end(consumer.sessionId, consumer.principal)
    await quiet()
    await append(7)
    await fetching
    expect(consumer.rows).toMatchObject([{ partitionIndex: 7, highWatermark: 1 }])
    expect(listeners.size).toBe(0)
  })

  it('leaves the marks alone once a later fetch has overtaken it', async () => {
    const { consumer } = await wideSession()
    const { request, context } = await consumer.begin({ isolationLevel: 1 })
    const look = lookAtChanged(
      fetchWork(request, consumer.services, context),
      [],
      new RecordsWait(),
    )
    expect(look.next().done).toBe(false)
    await consumer.fetch({ isRefused: true })
    atOnce(look)
    await consumer.fetch({ isolationLevel: 1 })
    expect(consumer.rows).toHaveLength(indexes.length)
  })
})

describe('the listeners of a wide session', () => {
  it('go with their partitions, and all go when the session becomes narrow', async () => {
    const { consumer, listeners } = await wideSession()
    await consumer.fetch(forgetting([0, 1]))
    expect(listeners.size).toBe(indexes.length - 2)
    await consumer.fetch(forgetting(indexes.slice(0, 30)))
    expect(listeners.size).toBe(0)
  })

  it('go when the session is evicted', async () => {
    const { broker, consumer, listeners } = await wideSession()
    broker.time.advance(sessionSafeMs + 1)
    consumer.restart()
    await consumer.fetch({ ...whole, sessionId: 0 })
    expect(consumer.sessions.evictedCount).toBe(1)
    expect(listeners.size).toBe(0)
  })

  it('go with the first record that no fetch waits for, and return with the next fetch', async () => {
    const { consumer, listeners, append } = await wideSession()
    await append(7)
    expect(listeners.size).toBe(indexes.length - 1)
    await consumer.fetch()
    expect(listeners.size).toBe(indexes.length)
  })
})
