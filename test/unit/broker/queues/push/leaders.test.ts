// Queues that push while leaders change, links are lost and nodes die.

import { absenceMsMax, requestMsMax } from '@samsa/broker/queues/push/limits'
import { registerQueueMetrics } from '@samsa/broker/queues/push/metrics'
import { Registry } from '@samsa/broker/runtime/prometheus'
import { describe, expect, it, vi } from 'vitest'
import { PushCluster, queueId } from '../../../../support/push-cluster.ts'

describe('a new leader', () => {
  it('neither delivers nor tells counts until all live nodes have claimed', async () => {
    const cluster = await PushCluster.open()
    const registry = new Registry()
    registerQueueMetrics(registry, cluster.node(3))
    const holder = await cluster.consume(2, { prefetch: 2 })
    await cluster.publish('ab')
    const other = await cluster.consume(3)
    cluster.elect(3, [1, 3])
    const stats = cluster
      .node(3)
      .stats(queueId, 1000)
      .catch((error: unknown) => error)
    await cluster.pass(5000)
    expect(await stats).toMatchObject({ kafkaError: 'LEADER_NOT_AVAILABLE' })
    expect(await registry.metrics()).not.toContain('queue="jobs"')
    // It goes to the old leader, which no longer stores it.
    holder.locks[0]?.settle('accept')
    await cluster.pass()
    cluster.inform(2)
    await cluster.pass(1000)
    expect([holder.seen, other.seen]).toEqual([['a', 'b'], []])
    expect(await registry.metrics()).toContain('_unacked{vhost="/",queue="jobs"} 1')
  })

  it('marks what a dead node held', async () => {
    const cluster = await PushCluster.open()
    await cluster.consume(1)
    await cluster.publish('a')
    const { seen } = await cluster.consume(3)
    cluster.kill(1)
    cluster.fenced.add(1)
    cluster.elect(2)
    await cluster.pass(1000)
    expect(seen).toEqual(['a*'])
  })

  it('keeps the single active consumer, although its node attaches last', async () => {
    const cluster = await PushCluster.open({ isSingleActive: true })
    const active = await cluster.consume(2)
    await cluster.consume(3)
    cluster.elect(3)
    await cluster.publish('ab')
    expect(active.seen).toHaveLength(2)
  })

  it('does not perform a purge that has timed out', async () => {
    const cluster = await PushCluster.open()
    await cluster.publish('a')
    cluster.elect(-1)
    const purge = cluster
      .node(2)
      .purge(queueId)
      .catch(() => 'refused')
    await cluster.pass(requestMsMax + 1000)
    expect(await purge).toBe('refused')
    cluster.elect(1)
    expect(await cluster.stats()).toMatchObject({ ready: 1 })
  })

  it('reads only the head of a backlog', async () => {
    const cluster = await PushCluster.open()
    for (let index = 0; index < 100; index++) await cluster.append(['x'.repeat(50_000)])
    const read = vi.spyOn(cluster.store().partition.log, 'read')
    cluster.elect(2)
    await cluster.consume(3, { prefetch: 2 })
    expect(await cluster.stats()).toMatchObject({ ready: 98, unacked: 2 })
    const reads = await Promise.all(read.mock.results.map(({ value }) => value))
    expect(reads).not.toEqual([])
    expect(Math.max(...reads.map(({ nextOffset }) => nextOffset))).toBeLessThan(30)
  })
})

it('lets no message that is being read overtake one that comes back meanwhile', async () => {
  const cluster = await PushCluster.open({ isSingleActive: true })
  const [first, next] = [await cluster.consume(2), await cluster.consume(3)]
  await cluster.publish('a')
  const { log } = cluster.store().partition
  const read = log.read.bind(log)
  const slow = Promise.withResolvers<void>()
  vi.spyOn(log, 'read').mockImplementation((...all) => slow.promise.then(() => read(...all)))
  await cluster.publish('b')
  await cluster.until(first.receiver.close())
  slow.resolve()
  await cluster.pass()
  expect(next.seen).toEqual(['a*', 'b'])
})

describe('a node that is live and cannot be reached', () => {
  it('keeps its locks for a limited time', async () => {
    const cluster = await PushCluster.open()
    await cluster.consume(2)
    await cluster.publish('a')
    const { seen } = await cluster.consume(3)
    cluster.kill(2)
    await cluster.pass(absenceMsMax / 2)
    expect(seen).toEqual([])
    await cluster.pass(absenceMsMax)
    expect(seen).toEqual(['a*'])
  })
})

describe.each([{ isAutoDelete: true }, { expiresMs: 2000 }])('a queue with %o', (settings) => {
  it.each([
    ['live', 3 * absenceMsMax],
    ['fenced', absenceMsMax / 2],
  ])('stays while a %s node has not told the new leader of its consumer', async (state, ms) => {
    const cluster = await PushCluster.open(settings)
    const [late, other] = [await cluster.consume(2), await cluster.consume(3)]
    if (state === 'fenced') cluster.fenced.add(2)
    cluster.elect(3, [1, 3])
    other.consumer.cancel()
    await cluster.pass(ms)
    cluster.inform(2)
    await cluster.pass(5000)
    expect(cluster.isDeleted).toBe(false)
    late.consumer.cancel()
    await cluster.pass(5000)
    expect(cluster.isDeleted).toBe(true)
  })

  it('is not reported by a leader that does not know of its successor', async () => {
    const cluster = await PushCluster.open(settings)
    const { consumer } = await cluster.consume(1)
    cluster.fenced.add(1)
    cluster.elect(2, [2, 3])
    await cluster.consume(3)
    consumer.cancel()
    await cluster.pass(10_000)
    expect(cluster.isDeleted).toBe(false)
  })

  it('waits for consumers that their node has disconnected', async () => {
    const cluster = await PushCluster.open(settings)
    const { consumer } = await cluster.consume(1)
    cluster.node(1).expectReturns()
    consumer.cancel()
    cluster.elect(2)
    await cluster.pass(absenceMsMax / 2)
    expect(cluster.isDeleted).toBe(false)
    await cluster.pass(absenceMsMax)
    expect(cluster.isDeleted).toBe(true)
  })

  it('is reported if its consumer left while it had no leader', async () => {
    const cluster = await PushCluster.open(settings)
    const { consumer } = await cluster.consume(2)
    cluster.elect(-1)
    consumer.cancel()
    await cluster.pass(5000)
    cluster.elect(3)
    await cluster.pass(10_000)
    expect(cluster.isDeleted).toBe(true)
  })
})

it('marks a message that another consumer never got, if later ones have overtaken it', async () => {
  const cluster = await PushCluster.open()
  let room = 1
  const overrun = cluster.node(2).receiver(() => room)
  await cluster.consume(2, {}, overrun)
  const { seen } = await cluster.consume(3)
  room = Number.NEGATIVE_INFINITY
  await cluster.publish('ab')
  expect(seen).toEqual(['b', 'a*'])
})
