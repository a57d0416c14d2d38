// Queues that push, on topics and in memory: turns, credit, requests and limits.

import { roomBytes as linkRoomBytes } from '@samsa/broker/peer/gateway/limits'
import {
  busyCreditBytesMax,
  creditBytesMax,
  limitBytesPerLock,
  overrunBytesMax,
  putBatchBytes,
} from '@samsa/broker/queues/push/limits'
import { RecordBundleBuilder } from '@samsa/broker/queues/push/record-bundle'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { PushCluster, queueId, type TestQueue } from '../../../../support/push-cluster.ts'

describe.each(['topic', 'memory'] as const)('a queue of the kind %s', (kind) => {
  const open = (queue: TestQueue = {}) => PushCluster.open({ kind, ...queue })

  it('serves the highest priority first, and equal ones in turn', async () => {
    const cluster = await open()
    const [near, far] = [await cluster.consume(1), await cluster.consume(2)]
    const urgent = await cluster.consume(3, { priority: 1, prefetch: 2 })
    await cluster.publish('abcdef', { compression: 'gzip' })
    expect([urgent, near, far].map(({ seen }) => seen.join(''))).toEqual(['ab', 'ce', 'df'])
    expect(await cluster.stats()).toMatchObject({ ready: 0, unacked: 6, consumers: 3 })
  })

  it('requeues in place up to the delivery limit, and dead-letters what is rejected', async () => {
    const cluster = await open({ deliveriesMax: 2 })
    await cluster.publish('abcd')
    const { seen, locks } = await cluster.consume(2, { prefetch: 1 })
    for (const outcome of ['requeue', 'requeue', 'reject', 'accept'] as const) {
      locks.pop()?.settle(outcome)
      await cluster.pass()
    }
    expect(seen.join('')).toBe('aa*bcd')
    expect(cluster.dead).toEqual(['a:delivery_limit', 'b:rejected'])
  })

  it('keeps locks at a cancel, and requeues them at a close', async () => {
    const cluster = await open({ isSingleActive: true })
    const [first, next] = [await cluster.consume(2, { prefetch: 1 }), await cluster.consume(3)]
    await cluster.publish('ab')
    expect(next.seen).toEqual([])
    first.consumer.cancel()
    await cluster.pass()
    await cluster.until(first.receiver.close())
    expect(next.seen.join('')).toBe('ba*')
  })

  it('activates a consumer of higher priority once the former has settled all', async () => {
    const cluster = await open({ isSingleActive: true, activatesByPriority: true })
    const former = await cluster.consume(2)
    await cluster.publish('a')
    const [higher, later] = [await cluster.consume(3, { priority: 1 }), await cluster.consume(1)]
    await cluster.publish('b')
    expect([former.seen, higher.seen]).toEqual([['a'], []])
    former.locks[0]?.settle('accept')
    await cluster.pass()
    higher.consumer.cancel()
    await cluster.pass()
    await cluster.publish('c')
    expect([former.seen, higher.seen, later.seen]).toEqual([['a', 'c'], ['b'], []])
  })

  it('leaves an expired head out of the count of a get', async () => {
    const cluster = await open()
    await cluster.publish('a')
    await cluster.publish('b', { headers: { 'x-ttl-ms': '10' } })
    await cluster.pass(100)
    const receiver = cluster.node(2).receiver(() => 1)
    expect(await cluster.until(receiver.get(queueId))).toMatchObject({ ready: 0 })
  })

  it('does not mark what was on its way to a cancelled consumer', async () => {
    const cluster = await open({ isSingleActive: true })
    const first = await cluster.consume(2, {
      prefetch: 3,
      deliver: (): void => first.consumer.cancel(),
    })
    const next = await cluster.consume(3)
    await cluster.publish('abcd')
    expect(next.seen.join('')).toBe('bcd')
  })

  it('lets an exclusive consumer be the only one', async () => {
    const cluster = await open()
    const { consumer } = await cluster.consume(2)
    await expect(cluster.consume(3, { isExclusive: true })).rejects.toThrow('exclusive')
    consumer.cancel()
    await cluster.consume(2, { isExclusive: true })
    await expect(cluster.consume(3)).rejects.toThrow('exclusive')
  })

  it('peeks without a trace, gets its own requeue, and purges only what is ready', async () => {
    const cluster = await open()
    await cluster.publish('abc')
    const push = cluster.node(2)
    const peeked = await cluster.until(push.peek(queueId, 2))
    expect(peeked.map(({ value }) => String(value))).toEqual(['a', 'b'])
    const receiver = push.receiver(() => 1)
    const get = () => cluster.until(receiver.get(queueId))
    const got = await get()
    expect(got).toMatchObject({ ready: 2, message: { offset: 0, deliveryCount: 1 } })
    got?.lock.settle('requeue')
    expect(await get()).toMatchObject({ message: { offset: 0, deliveryCount: 2 } })
    expect(await cluster.until(push.purge(queueId))).toBe(2)
    expect(await get()).toBeNull()
    expect(await cluster.stats()).toMatchObject({ ready: 0, unacked: 1, deadLettered: 0 })
  })

  it('expires messages without consumers', async () => {
    const cluster = await open({ ttlMs: 5000 })
    await cluster.publish('a', { headers: { 'x-ttl-ms': '1000' } })
    await cluster.publish('b')
    await cluster.pass(2000)
    expect(cluster.dead).toEqual(['a:expired'])
    await cluster.pass(4000)
    expect(cluster.dead).toEqual(['a:expired', 'b:expired'])
  })

  it('gives a message without time to live only to a waiting consumer', async () => {
    const cluster = await open({ ttlMs: 0 })
    const { seen } = await cluster.consume(2, { prefetch: 1 })
    await cluster.publish('ab')
    await cluster.pass(100)
    expect([seen, cluster.dead]).toEqual([['a'], ['b:expired']])
  })

  it('delivers together and by priority, up to the highest that the queue has', async () => {
    const cluster = await open({ priorityMax: 5 })
    for (const text of '05391') await cluster.publish(text, { headers: { 'x-priority': text } })
    const bundles = vi.spyOn(RecordBundleBuilder.prototype, 'build')
    onTestFinished(() => bundles.mockRestore())
    expect((await cluster.consume(2)).seen.join('')).toBe('59310')
    expect(bundles.mock.results.filter(({ value }) => value.bytes.length > 0)).toHaveLength(1)
  })

  it('applies a changed prefetch to credit that the leader already has', async () => {
    const cluster = await open()
    const { seen, consumer } = await cluster.consume(2, { prefetch: 5 })
    consumer.setPrefetch(1)
    await cluster.publish('abcd')
    expect(seen.join('')).toBe('a')
    consumer.setPrefetch(3)
    await cluster.pass()
    expect(seen.join('')).toBe('abc')
  })

  it.each([
    [1, creditBytesMax],
    [20, overrunBytesMax],
  ])('bounds what %i consumers on a full socket get', async (count, bytesMax) => {
    const cluster = await open()
    const sizeBytes = 256 * 1024
    let roomBytes = 1
    const receiver = cluster.node(1).receiver(() => roomBytes)
    const offsets: number[] = []
    const deliver = ({ offset }: { offset: number }) => {
      roomBytes -= sizeBytes
      offsets.push(offset)
    }
    for (let index = 0; index < count; index++)
      await cluster.consume(1, { isAutoAck: true, deliver }, receiver)
    for (let index = 0; index < 8; index++)
      await cluster.publish(Array(3).fill('x'.repeat(sizeBytes)))
    expect(-roomBytes).toBeLessThan(bytesMax + sizeBytes)
    expect(await cluster.stats()).toMatchObject({ ready: 24 - offsets.length, unacked: 0 })
    roomBytes = Infinity
    receiver.onRoom()
    await cluster.pass()
    expect(offsets).toEqual([...Array(24).keys()])
  })

  it('sends little beyond the room of its socket to a consumer with much to work on', async () => {
    const cluster = await open()
    const sizeBytes = 100_000
    let roomBytes = 3 * creditBytesMax
    const receiver = cluster.node(1).receiver(() => roomBytes)
    const deliver = () => {
      roomBytes -= sizeBytes
    }
    await cluster.consume(1, { prefetch: 100, deliver }, receiver)
    for (let index = 0; index < 10; index++)
      await cluster.publish(Array(5).fill('x'.repeat(sizeBytes)))
    expect(roomBytes).toBeLessThanOrEqual(0)
    expect(-roomBytes).toBeLessThan(busyCreditBytesMax + sizeBytes)
  })

  it('cancels consumers and refuses requests when it is deleted', async () => {
    const cluster = await open()
    const { seen } = await cluster.consume(2, { prefetch: 1 })
    await cluster.publish('ab')
    const stats = cluster.stats()
    cluster.delete()
    await expect(stats).rejects.toMatchObject({ kafkaError: 'UNKNOWN_TOPIC_OR_PARTITION' })
    expect(seen).toEqual(['a', 'cancelled'])
    expect(cluster.node(1).memory.usedBytes).toBe(0)
  })

  it('is unused after its last consumer, before the next request is answered', async () => {
    const cluster = await open({ isAutoDelete: true })
    const [first, last] = [await cluster.consume(2), await cluster.consume(3)]
    first.consumer.cancel()
    await cluster.pass(5000)
    expect(cluster.isDeleted).toBe(false)
    last.consumer.cancel()
    await expect(cluster.until(cluster.node(3).touch(queueId))).rejects.toThrow('deleted')
  })

  it('expires after the last touch, whoever asks for its counts', async () => {
    const cluster = await open({ expiresMs: 5000 })
    await cluster.pass(4000)
    await cluster.until(cluster.node(2).touch(queueId))
    await cluster.pass(4000)
    await cluster.stats()
    await cluster.pass(2000)
    expect(cluster.isDeleted).toBe(true)
  })
})

describe('a deferred message', () => {
  it('counts as ready, and goes with a purge', async () => {
    const cluster = await PushCluster.open()
    await cluster.publish('abc')
    const { seen, locks } = await cluster.consume(2, { prefetch: 1 })
    locks[0]?.settle('defer')
    await cluster.pass()
    expect([seen, await cluster.stats()]).toMatchObject([['a', 'b'], { ready: 2, unacked: 1 }])
    expect(await cluster.until(cluster.node(3).purge(queueId))).toBe(2)
    expect(await cluster.stats()).toMatchObject({ ready: 0, unacked: 1 })
  })

  it('expires after those before it', async () => {
    const cluster = await PushCluster.open({ ttlMs: 5000 })
    await cluster.publish('ab')
    const { locks, consumer } = await cluster.consume(2, { prefetch: 1 })
    consumer.cancel()
    locks[0]?.settle('defer')
    await cluster.pass(10_000)
    expect(cluster.dead).toEqual(['b:expired', 'a:expired'])
  })
})

describe('a queue on a topic', () => {
  it('gives a waiting consumer a message that has expired while it was written', async () => {
    const cluster = await PushCluster.open({ ttlMs: 1 })
    const { seen } = await cluster.consume(2, { prefetch: 1 })
    await cluster.publish('ab', { ageMs: 50 })
    await cluster.pass(100)
    expect([seen, cluster.dead]).toEqual([['a'], ['b:expired']])
  })

  it.each([
    [0, /^956701234$/],
    [1, /^9[056]{3}[17]{2}234$/],
  ])('with two priorities starves neither, at a prefetch of %i', async (prefetch, order) => {
    const cluster = await PushCluster.open({ highPriorityFrom: 5 })
    for (const text of '019253647') await cluster.publish(text, { headers: { 'x-priority': text } })
    const { seen, locks } = await cluster.consume(2, { prefetch })
    for (const lock of locks) {
      lock.settle('accept')
      await cluster.pass()
    }
    expect(seen.join('')).toMatch(order)
  })
})

describe('a queue in memory', () => {
  it.each([
    [{ lengthMax: 2, overflow: 'reject' }, 'full', []],
    [{ bytesMax: 2, overflow: 'reject' }, 'full', []],
    [{ lengthMax: 2 }, 'stored', ['b:maxlen']],
    [{ bytesMax: 2 }, 'stored', ['b:maxlen']],
  ] as const)('limits only ready messages by %o', async (limit, last, dead) => {
    const cluster = await PushCluster.open({ kind: 'memory', ...limit })
    await cluster.consume(2, { prefetch: 1 })
    expect(await cluster.publish('abcd')).toEqual(['stored', 'stored', 'stored', last])
    expect(cluster.dead).toEqual(dead)
  })

  it('goes on when a full link has room again', async () => {
    const cluster = await PushCluster.open({ kind: 'memory' })
    let count = 0
    for (const _ of 'abc') await cluster.consume(2, { prefetch: 1, deliver: () => count++ })
    await cluster.publish(Array(3).fill('x'.repeat(linkRoomBytes)))
    expect(count).toBe(3)
  })

  it('lets messages wait while the budget is used up, and keeps their order', async () => {
    const cluster = await PushCluster.open({ kind: 'memory', limitBytes: 16 * putBatchBytes })
    const results: string[] = []
    // Small ones would fit, also in the batches that are on their way behind a refused one.
    for (const name of 'AbCdEfg') {
      const value = Buffer.from(name < 'a' ? name.padEnd(putBatchBytes) : name)
      const onDone = (result: string) => results.push(`${name} ${result}`)
      cluster.node(3).put(queueId, { key: null, value }, onDone, name !== 'f')
    }
    for (let step = 0; step < 8; step++) await cluster.pass(10_000)
    expect(results).toEqual(['A stored', 'f crowded'])
    expect(String(cluster.errors[0])).toContain('their publishers wait')
    const { seen } = await cluster.consume(2, { isAutoAck: true })
    for (let step = 0; step < 10 && seen.length < 6; step++) await cluster.pass(10_000)
    expect(seen.map(([name]) => name).join('')).toBe('AbCdEg')
  })

  it('takes a message that is larger than the whole budget', async () => {
    const cluster = await PushCluster.open({ kind: 'memory', limitBytes: 8 })
    expect(await cluster.publish('a')).toEqual(['stored'])
  })
})

describe('shared credit', () => {
  it("leaves each receiver a few locks when another has used up the node's", async () => {
    const cluster = await PushCluster.open({ limitBytes: 8 * limitBytesPerLock })
    await cluster.publish('abcdefghijklmnop')
    const [greedy, other] = [await cluster.consume(2), await cluster.consume(2)]
    expect([greedy.seen.join(''), other.seen.join('')]).toEqual(['abcdefgh', 'ijkl'])
    greedy.consumer.cancel()
    for (const lock of greedy.locks) lock.settle('accept')
    await cluster.pass()
    expect(other.seen.join('')).toBe('ijklmnop')
  })

  it('goes to the partitions that have messages, and never exceeds the prefetch', async () => {
    const cluster = await PushCluster.open({ partitions: 3 })
    const { seen, locks } = await cluster.consume(2, { prefetch: 2 })
    await cluster.publish('a', { partition: 2 })
    await cluster.publish('bcd', { partition: 1 })
    await cluster.publish('efg', { partition: 0 })
    expect(seen.join('')).toBe('ab')
    for (const lock of locks.splice(0)) {
      lock.settle('accept')
      await cluster.pass()
    }
    expect(seen.join('')).toBe('abec')
    const got = await cluster.until(
      cluster
        .node(3)
        .receiver(() => 1)
        .get(queueId),
    )
    expect(got?.ready).toBe(2)
    expect(await cluster.stats()).toMatchObject({ ready: 2, unacked: 3, consumers: 1 })
  })

  it("holds a receiver's limit over its existing consumers", async () => {
    const cluster = await PushCluster.open()
    const first = await cluster.consume(2)
    const second = await cluster.consume(2, {}, first.receiver)
    first.receiver.setPrefetch(2)
    await cluster.publish('abcd')
    first.locks[0]?.settle('accept')
    await cluster.pass()
    expect([first.seen, second.seen]).toEqual([['a', 'b'], ['c']])
  })
})
