// Three brokers agree on queues in memory and on routes, through races, lost streams and fencing.

import * as fc from 'fast-check'
import { describe, expect, it, vi } from 'vitest'
import {
  admin,
  always,
  binding,
  durable,
  exclusive,
  fanout,
  TopologyCluster,
  transient,
} from '../../../../../support/messaging/topology-cluster.ts'

const ids = [1, 2, 3]

async function started() {
  const cluster = new TopologyCluster(ids)
  await cluster.run(Promise.all(ids.map((id) => cluster.at(id).store.ready())))
  const on = (id: number) => cluster.at(id).topology
  const subscribe = async (id: number, name: string, exchange = 'amq.fanout') => {
    await on(id).declareQueue(admin, exclusive(name))
    await on(id).bind(admin, binding(exchange, name))
  }
  return { cluster, on, subscribe }
}

describe('queues in memory', { timeout: 300_000 }, () => {
  it('are routed to by every broker, until their connection ends, without a record', async () => {
    const { cluster, on, subscribe } = await started()
    const { offset } = cluster.image
    await cluster.run(Promise.all([subscribe(1, 'a'), subscribe(2, 'b')]))
    expect(cluster.routed(3, 'amq.fanout')).toEqual(['a', 'b'])
    await cluster.run(on(1).release('1'))
    expect(cluster.routed(3, 'amq.fanout')).toEqual(['b'])
    expect(cluster.at(3).catalog.bindings('/')).toHaveLength(1)
    expect(cluster.image.offset).toBe(offset)
  })

  it('have one owner, however claims and lost streams are timed', async () => {
    const delays = fc.array(fc.nat(4), { minLength: 3, maxLength: 3 })
    const node = fc.constantFrom(...ids)
    const cuts = fc.array(fc.tuple(fc.nat(8), node, node), { maxLength: 4 })
    await fc.assert(
      fc.property(delays, cuts, async (steps, breaks) => {
        const { cluster, on } = await started()
        const claims = steps.map((count, index) =>
          cluster.pass(count).then(() => on(index + 1).declareQueue(admin, exclusive('q'))),
        )
        for (const [count, a, b] of breaks)
          void cluster.pass(count).then(() => cluster.gateways.cut(a, b))
        const results = await cluster.run(Promise.allSettled(claims))
        const won = results.flatMap((one) => (one.status === 'fulfilled' ? one.value.id : []))
        const codes = results.flatMap((one) => (one.status === 'rejected' ? one.reason.code : []))
        expect(codes).toEqual([405, 405])
        expect(cluster.time.monotonicMs()).toBeLessThan(5_000)
        for (const id of ids) expect([cluster.at(id).catalog.queue('/', 'q')?.id]).toEqual(won)
      }),
      { numRuns: 100 },
    )
  })

  it('are shared by equal declarations, and changed through any broker', async () => {
    const { cluster, on } = await started()
    const all = await cluster.run(
      Promise.all(ids.map((id) => on(id).declareQueue(admin, transient('q')))),
    )
    expect(new Set(all.map(({ id }) => id)).size).toBe(1)
    const bound = on(2).bind(admin, binding('amq.topic', 'q', 'a.*'))
    cluster.gateways.cut(1, 2)
    await cluster.run(bound)
    expect(cluster.routed(3, 'amq.topic', 'a.b')).toEqual(['q'])
    await cluster.run(on(3).deleteQueue(admin, 'q', always))
    expect(cluster.routed(2, 'amq.topic', 'a.b')).toEqual([])
  })

  it('do not outlive a connection that closes during the declaration', async () => {
    const { cluster, on } = await started()
    await cluster.run(
      Promise.allSettled([on(1).declareQueue(admin, exclusive('q')), on(1).release('1')]),
    )
    expect(ids.flatMap((id) => cluster.at(id).catalog.queues('/'))).toEqual([])
  })

  it('can be declared elsewhere by a client that is faster than the fencing', async () => {
    const { cluster, on, subscribe } = await started()
    await cluster.run(subscribe(3, 'q'))
    cluster.gateways.stop(3)
    const again = on(1).declareQueue(admin, exclusive('q'))
    await cluster.pass(10)
    cluster.setFenced(3, true)
    expect((await cluster.run(again)).store).toEqual({ kind: 'memory', nodeId: 1 })
  })

  it('go with a fenced broker, which routes again only when it knows all others', async () => {
    const { cluster, subscribe } = await started()
    await cluster.run(subscribe(3, 'lost'))
    cluster.setFenced(3, true)
    expect(cluster.disconnected).toEqual([3])
    expect(ids.filter((id) => cluster.at(id).topology.usesMemory(admin))).toEqual([3])
    // More than one update holds.
    const names = Array.from({ length: 300 }, (_, index) => `q${index}`).sort()
    await cluster.run(Promise.all(names.map((name) => subscribe(1, name))))
    cluster.setFenced(3, false)
    expect(cluster.at(3).store.isReady).toBe(false)
    await cluster.run(cluster.at(3).store.ready())
    for (const id of ids) expect(cluster.routed(id, 'amq.fanout')).toEqual(names)
  })

  it('are told again by and to a broker that never saw that it was fenced', async () => {
    const { cluster, on, subscribe } = await started()
    await cluster.run(Promise.all([subscribe(3, 'kept'), subscribe(1, 'gone')]))
    cluster.behind.add(3)
    cluster.setFenced(3, true)
    await cluster.run(on(1).release('1'))
    cluster.behind.clear()
    cluster.setFenced(3, false)
    await cluster.pass(20)
    for (const id of ids) expect(cluster.routed(id, 'amq.fanout')).toEqual(['kept'])
  })
})

describe('a broker without a controller', () => {
  it('takes messages as long as the others answer it', async () => {
    const { cluster } = await started()
    cluster.behind.add(3)
    await cluster.pass(500)
    expect(cluster.at(3).store.isReady).toBe(true)
    cluster.setFenced(3, true)
    await cluster.pass(500)
    expect(cluster.at(3).store.isReady).toBe(false)
    cluster.behind.clear()
    cluster.setFenced(3, false)
    await cluster.run(cluster.at(3).store.ready())
  })
})

describe('a stored change', () => {
  it('is answered only when all live brokers have it, also to one who repeats it', async () => {
    const { cluster, on } = await started()
    await cluster.run(on(1).declareQueue(admin, durable('q')))
    cluster.behind.add(3)
    const onResponse = vi.fn<() => void>()
    const first = on(1).bind(admin, binding('amq.fanout', 'q')).then(onResponse)
    await cluster.pass(20)
    const again = on(2).bind(admin, binding('amq.fanout', 'q')).then(onResponse)
    await cluster.pass(20)
    expect(onResponse).not.toHaveBeenCalled()
    cluster.behind.clear()
    cluster.apply([])
    await cluster.run(Promise.all([first, again]))
    expect(cluster.routed(3, 'amq.fanout')).toEqual(['q'])
  })

  it('fails by naming a broker that does not answer, and succeeds once it is fenced', async () => {
    const { cluster, on } = await started()
    cluster.gateways.stop(3)
    await expect(cluster.run(on(1).declareExchange(admin, fanout('x')))).rejects.toThrow('node 3')
    const again = on(1).declareExchange(admin, fanout('x'))
    await cluster.pass(5)
    cluster.setFenced(3, true)
    await cluster.run(again)
  })
})

describe('an auto-delete exchange', () => {
  const exchange = { ...fanout('x'), isAutoDelete: true }

  it('goes with the last binding of the cluster, whatever a fenced broker sees', async () => {
    const { cluster, on, subscribe } = await started()
    await cluster.run(on(1).declareExchange(admin, exchange))
    await cluster.run(Promise.all([subscribe(2, 'a', 'x'), subscribe(3, 'b', 'x')]))
    for (const fenced of [true, false]) {
      cluster.setFenced(3, fenced)
      await cluster.pass(20)
      expect(cluster.routed(1, 'x')).toEqual(['a'])
    }
    cluster.setFenced(2, true)
    await cluster.pass(20)
    expect(cluster.image.definitions.size).toBe(0)
  })

  it.each([0, 1, 2, 3])(
    'never takes a confirmed binding with it (%i steps apart)',
    async (steps) => {
      const { cluster, on, subscribe } = await started()
      await cluster.run(on(1).declareExchange(admin, exchange))
      await cluster.run(
        Promise.all([subscribe(1, 'a', 'x'), on(2).declareQueue(admin, exclusive('b'))]),
      )
      cluster.controllerTurns = 10
      const released = cluster.pass(steps).then(() => on(1).release('1'))
      const [bound] = await cluster.run(
        Promise.allSettled([on(2).bind(admin, binding('x', 'b')), released]),
      )
      await cluster.pass(20)
      expect(cluster.at(3).catalog.bindings('/')).toHaveLength(Number(bound.status === 'fulfilled'))
    },
  )
})
