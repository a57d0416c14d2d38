// Queues as topics, policies and limits. What RabbitMQ does alike is in test/conformance/rabbit.

import { perVhostMax } from '@samsa/broker/features/rabbitmq/topology/limits'
import { checkPolicy, matcherOf } from '@samsa/broker/features/rabbitmq/topology/policies'
import { configOverrides } from '@samsa/controller/image'
import { describe, expect, it } from 'vitest'
import {
  admin,
  always,
  binding,
  durable,
  exclusive,
  policy,
  TopologyCluster,
} from '../../../../../support/messaging/topology-cluster.ts'

describe('the topic of a queue', () => {
  it.each([
    [[1], 1],
    [[1, 2, 3, 4], 3],
  ])('on the brokers %j has %i replicas', async (ids, count) => {
    const cluster = new TopologyCluster(ids)
    await cluster.run(cluster.at(1).topology.declareQueue(admin, durable('orders')))
    const configs = configOverrides(cluster.image, 'topic', 'orders')
    expect(cluster.image.topicsByName.get('orders')?.partitions[0]?.replicas).toHaveLength(count)
    expect(configs.get('min.insync.replicas')).toBe('2')
    expect(configs.get('queue.groups')).toBe('orders.queue')
  })

  it('has another name where Kafka would refuse it, also in a race', async () => {
    const cluster = new TopologyCluster()
    const declared = ['a.b', 'a_b', 'a b', '__consumer_offsets'].map((name) =>
      cluster.at(1).topology.declareQueue(admin, durable(name)),
    )
    const queues = await cluster.run(Promise.all(declared))
    expect(queues.map(({ topic }) => topic.replace(/--\w+$/, ''))).toEqual([
      'a.b',
      '_queue.a_b',
      '_queue.a-b',
      '_queue.__consumer_offsets',
    ])
  })

  it('is adopted, and so kept, if a Kafka client creates it during the declaration', async () => {
    const cluster = new TopologyCluster()
    const { topology } = cluster.at(1)
    const declared = topology.declareQueue(admin, durable('orders'))
    cluster.createTopic('orders')
    expect((await cluster.run(declared)).isAdopted).toBe(true)
    await topology.deleteQueue(admin, 'orders', always)
    expect([cluster.image.topicsByName.size, cluster.image.definitions.size]).toEqual([1, 0])
  })

  it('gets no limit on its length by being adopted', async () => {
    const cluster = new TopologyCluster()
    const { topology } = cluster.at(1)
    cluster.createTopic('t')
    await topology.putPolicy(admin, policy('p', '', { 'max-length': 0 }))
    await expect(topology.declareQueue(admin, durable('t', { 'x-max-length': 0 }))).rejects.toThrow(
      'queue.length.max',
    )
    expect((await topology.declareQueue(admin, durable('t'))).settings.lengthMax).toBe(Infinity)
  })

  it('is only read if compaction would remove confirmed messages', async () => {
    const cluster = new TopologyCluster()
    const { topology } = cluster.at(1)
    cluster.createTopic('compacted')
    await expect(topology.declareQueue(admin, durable('compacted'))).rejects.toThrow('x-topic')
    await topology.declareQueue(admin, durable('compacted', { 'x-topic': 'compacted' }))
  })

  it('is not deleted on a condition that cannot be checked', async () => {
    const { topology, catalog } = new TopologyCluster().at(1)
    await topology.declareQueue(admin, durable('q'))
    await expect(topology.deleteQueue(admin, 'q', { ...always, ifEmpty: true })).rejects.toThrow(
      'no leader',
    )
    expect(catalog.queues('/')).toHaveLength(1)
  })
})

describe('a binding', () => {
  it('is the same whatever the order of its arguments and the types of their numbers', async () => {
    const { topology, catalog } = new TopologyCluster().at(1)
    const desired = {
      ...binding('amq.match', 'q'),
      arguments: durable('', { a: 1, b: 2 }).arguments,
    }
    await topology.declareQueue(admin, durable('q'))
    await topology.bind(admin, desired)
    const table = new Map([
      ['b', { type: 'b', value: 2 }],
      ['a', { type: 'I', value: 1 }],
    ] as const)
    await topology.unbind(admin, { ...desired, arguments: table })
    expect(catalog.bindings('/')).toEqual([])
  })

  it('changes without a rebuild of the others', async () => {
    const cluster = new TopologyCluster()
    const { topology, catalog } = cluster.at(1)
    const indexOf = () => catalog.keyIndex(topology.findExchange(admin, 'amq.topic'))
    await topology.declareQueue(admin, durable('q'))
    await topology.bind(admin, binding('amq.topic', 'q', 'a'))
    const [index, [first]] = [indexOf(), catalog.bindings('/')]
    await topology.bind(admin, binding('amq.topic', 'q', 'b'))
    expect(cluster.routed(1, 'amq.topic', 'b')).toEqual(['q'])
    expect(indexOf()).toBe(index)
    expect(catalog.bindings('/')[0]).toBe(first)
  })

  it('is refused once the vhost has used its memory, until some is freed', async () => {
    const { topology } = new TopologyCluster().at(1)
    await topology.declareQueue(admin, exclusive('q'))
    const fill = async () => {
      for (let index = 0; index < 2_000; index++)
        await topology.bind(admin, binding('amq.topic', 'q', `${index}`.padEnd(255, '.')))
    }
    await expect(fill()).rejects.toThrow("memory limit for definitions in vhost '/'")
    await topology.release('1')
    await topology.declareQueue(admin, exclusive('q'))
  })
})

it('the default queue type of / can be changed, and leaves existing queues alone', async () => {
  const cluster = new TopologyCluster()
  const { topology } = cluster.at(1)
  const typeOf = async (name: string) => (await topology.declareQueue(admin, durable(name))).type
  await typeOf('old')
  await topology.putVhost(admin, { default_queue_type: 'quorum' })
  await topology.putVhost(admin)
  expect([await typeOf('old'), await typeOf('new')]).toEqual(['classic', 'quorum'])
  await topology.putVhost(admin, { default_queue_type: 'classic' })
  expect([await typeOf('last'), cluster.disconnected]).toEqual(['classic', []])
})

describe('policies', () => {
  it('have one winner, whose limits count where they are below the arguments', async () => {
    const { topology, catalog } = new TopologyCluster().at(1)
    const settings = () => catalog.queue('/', 'jobs')?.settings
    await topology.putPolicy(admin, policy('low', 'ob', { 'message-ttl': 9, 'max-length': 7 }))
    await topology.declareQueue(admin, durable('jobs', { 'x-message-ttl': 5 }))
    expect(settings()).toMatchObject({ ttlMs: 5, lengthMax: 7 })
    await topology.putPolicy(admin, policy('high', '^j', { 'message-ttl': 3 }, 1))
    expect(settings()).toMatchObject({ ttlMs: 3, lengthMax: Infinity })
    await topology.putPolicy(admin, policy('high', '^other', { 'message-ttl': 3 }, 1))
    expect(settings()).toMatchObject({ ttlMs: 5, lengthMax: 7 })
    await topology.deletePolicy(admin, 'low')
    expect(settings()).toMatchObject({ lengthMax: Infinity })
  })

  it('keep the time from which their message-ttl holds until it is new to a queue', async () => {
    const cluster = new TopologyCluster()
    const { topology, catalog } = cluster.at(1)
    const put = async (pattern: string, table: object) => {
      cluster.time.advance(5)
      await topology.putPolicy(admin, policy('p', pattern, table))
      return cluster.time.nowMs() - (catalog.queue('/', 'a')?.settings.earlierTtl?.untilMs ?? 0)
    }
    for (const name of 'ab') await topology.declareQueue(admin, durable(name))
    expect(await put('a', { 'message-ttl': 9 })).toBe(0)
    expect(await put('a|c', { 'message-ttl': 9, 'max-length': 7 })).toBe(5)
    expect(await put('a|b', { 'message-ttl': 9 })).toBe(0)
    expect(await put('a|b', { 'message-ttl': 8 })).toBe(0)
  })

  it('match without backtracking, and can exclude a prefix', () => {
    expect(matcherOf('^(a+)+$')(`${'a'.repeat(254)}b`)).toBe(false)
    expect(['amq.x', 'xamq.'].map(matcherOf('^(?!amq\\.).*'))).toEqual([false, true])
  })

  it.each([
    ['(a)\\1', { expires: 1 }, 'RE2'],
    ['a{900}b{900}', { expires: 1 }, 'too large'],
    ['a', { 'federation-upstream': 'u' }, 'not supported: federation-upstream'],
    ['a', { expires: 0 }, 'at least 1'],
  ])('refuse %s with %j', (pattern, table, text) => {
    expect(() => checkPolicy(policy('p', pattern, table))).toThrow(text)
  })

  it('are limited in number, and can still be replaced then', async () => {
    const { topology } = new TopologyCluster().at(1)
    const put = (index: number) =>
      topology.putPolicy(admin, policy(`${index}`, 'z', { expires: 1 }))
    for (let index = 0; index < perVhostMax.policy; index++) await put(index)
    await expect(put(-1)).rejects.toThrow("policy limit in vhost '/'")
    await put(0)
  })
})
