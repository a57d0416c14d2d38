// Scaling: new brokers get their share of replicas, and departing brokers are kept running until
// they have been drained.

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

const brokers = (replicas: number) => poolOf(replicas, { name: 'b', roles: ['broker'] })
const controllers = poolOf(1, { name: 'q', roles: ['controller'] })
const spec = (replicas: number, over: object = {}) =>
  specOf({
    nodePools: [controllers, brokers(replicas)],
    topics: [{ name: 't', partitions: 12, replicas: 3 }],
    ...over,
  })

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
  stage.cluster.voters.add(0)
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const replicasOn = (id: number) =>
  stage.cluster.topics
    .get('t')
    ?.replicas.filter((ids) => ids.some((one) => stage.brokersOf(id).includes(one))).length ?? 0

async function scaledUp(over: object = {}): Promise<void> {
  stage.create(spec(3, over))
  await stage.settle()
  const topic = stage.cluster.topics.get('t')
  if (topic !== undefined) topic.replicas = topic.replicas.map(() => [1, 2, 3])
  stage.change(spec(4, over))
}

it('rebalance.onLoad sets the configs of the brokers, and wins over spec.config', async () => {
  const rebalance = { onLoad: 'Replicas', throttleBytesPerSecond: 4096 }
  stage.create(spec(3, { rebalance, config: { 'samsa.balance.mode': 'off' } }))
  await stage.settle()
  expect(await stage.cluster.brokerDefaults()).toEqual({
    'samsa.balance.mode': 'replicas',
    'samsa.balance.throttle.bytes.per.second': '4096',
  })
  expect(stage.condition('ConfigApplied')?.message).toContain('samsa.balance.mode of spec.config')
  stage.change(spec(3))
  await stage.settle()
  expect(await stage.cluster.brokerDefaults()).toEqual({})
})

describe('a broker that is added', () => {
  it('gets its share of the traffic, by one plan even if the traffic keeps changing', async () => {
    await scaledUp()
    let calls = 0
    stage.cluster.trafficOf = () => {
      const first = 4 * (calls++ % 3)
      return new Map([0, 1, 2, 3].map((at) => [`t-${first + at}`, 1e8]))
    }
    await stage.settle()
    const hot = stage.cluster.topics.get('t')?.replicas.slice(0, 4) ?? []
    expect(new Set(hot.map(([leader]) => leader))).toEqual(new Set([1, 2, 3, 4]))
    expect(hot.flat().sort((a, b) => a - b)).toEqual([1, 1, 1, 2, 2, 2, 3, 3, 3, 4, 4, 4])
    expect(stage.events('Rebalance')).toHaveLength(1)
  })

  it('gets its share of replicas under a throttle that is removed afterwards', async () => {
    await scaledUp({ rebalance: { throttleBytesPerSecond: 4096 } })
    let throttle: number | null = null
    for (let count = 0; count < 40 && replicasOn(4) === 0; count++) await stage.pass()
    throttle = stage.cluster.throttle
    expect(stage.condition('Balanced')).toMatchObject({ status: 'False', reason: 'Moving' })
    expect(stage.status().rebalance).toMatchObject({ state: 'Moving', brokers: [1, 2, 3] })
    await stage.settle()
    expect(throttle).toBe(4096)
    expect(stage.cluster.throttle).toBeNull()
    expect([1, 2, 3, 4].map(replicasOn)).toEqual([9, 9, 9, 9])
    expect(stage.status().rebalance).toMatchObject({ state: 'Done', brokers: [1, 2, 3, 4] })
    expect(stage.events('Rebalance')).toHaveLength(1)
  })

  it('gets its share even if the cluster was briefly unreachable', async () => {
    await scaledUp()
    await stage.pass()
    vi.spyOn(stage.cluster, 'describe').mockRejectedValueOnce(new Error('a timeout'))
    await stage.pass()
    expect(stage.condition('Balanced')?.reason).toBe('ClusterUnreachable')
    await stage.settle()
    expect([1, 2, 3, 4].map(replicasOn)).toEqual([9, 9, 9, 9])
  })

  it('gets its share even if another broker is drained at the same time', async () => {
    const pools = (a: number, b: number) => {
      const nodePools = [controllers, { ...brokers(a), name: 'a' }, { ...brokers(b), name: 'b' }]
      return spec(0, { nodePools })
    }
    stage.create(pools(4, 0))
    await stage.settle()
    const topic = stage.cluster.topics.get('t')
    if (topic !== undefined) topic.replicas = topic.replicas.map(() => [2, 3, 4])
    stage.change(pools(3, 3))
    await stage.settle(60)
    expect([1, 2, 3, 4, 5, 6, 7].map(replicasOn)).toEqual([6, 6, 6, 0, 6, 6, 6])
  })

  it('does not have its reassignments overwritten by the drain of another broker', async () => {
    const pools = (a: number, b: number) => {
      return spec(0, { nodePools: [controllers, { ...brokers(a), name: 'a' }, brokers(b)] })
    }
    stage.create(pools(4, 0))
    await stage.settle()
    const topic = stage.cluster.topics.get('t')
    if (topic !== undefined) topic.replicas = topic.replicas.map(() => [2, 3, 4])
    stage.cluster.reassigning = 1
    stage.change(pools(3, 3))
    for (let count = 0; count < 5; count++) await stage.pass()
    stage.cluster.reassigning = 0
    const reassign = vi.spyOn(stage.cluster, 'reassign')
    await stage.pass()
    expect(reassign).toHaveBeenCalledOnce()
    expect([1, 2, 3, 4, 5, 6, 7].map(replicasOn)).toEqual([6, 6, 6, 0, 6, 6, 6])
  })

  it('keeps its throttle while a node without replicas is removed', async () => {
    const pools = (a: number, b: number) => {
      const nodePools = [controllers, { ...brokers(a), name: 'a' }, brokers(b)]
      return spec(0, { nodePools, rebalance: { throttleBytesPerSecond: 4096 } })
    }
    stage.create(pools(4, 0))
    await stage.settle()
    stage.change(pools(4, 1))
    await stage.pass()
    stage.change(pools(3, 1))
    await stage.pass()
    expect(replicasOn(5)).toBe(9)
    expect(stage.cluster.throttle).toBe(4096)
    stage.cluster.reassigning = 9
    for (let count = 0; count < 3; count++) await stage.pass()
    expect(stage.condition('ScaleSettled')?.status).toBe('True')
    expect(stage.cluster.throttle).toBe(4096)
    stage.cluster.reassigning = 0
    await stage.settle()
    expect(stage.cluster.throttle).toBeNull()
  })

  it('stays empty if onScaleUp is false', async () => {
    await scaledUp({ rebalance: { onScaleUp: false } })
    await stage.settle()
    expect(replicasOn(4)).toBe(0)
    expect(stage.status().rebalance?.brokers).toEqual([1, 2, 3, 4])
  })

  it('waits while other replicas are moving', async () => {
    await scaledUp()
    stage.cluster.reassigning = 2
    for (let count = 0; count < 10; count++) await stage.pass()
    expect(replicasOn(4)).toBe(0)
    expect(stage.condition('Balanced')?.message).toBe('2 partitions are moving')
    stage.cluster.reassigning = 0
    await stage.settle()
    expect(replicasOn(4)).toBe(9)
  })
})

describe('a pool that other pools replace', () => {
  const replaced = async () => {
    const volumes = [{ id: 0, size: '1Gi' }]
    const separate = [
      { ...poolOf(3, { name: 'controllers', roles: ['controller'] }), volumes },
      { ...poolOf(3, { name: 'brokers', roles: ['broker'] }), volumes },
    ]
    stage.cluster.voters.add(1).add(2)
    stage.create(specOf({ nodePools: [poolOf(3)] }))
    await stage.settle()
    stage.change(specOf({ nodePools: separate }))
  }

  it("is in the new nodes' voter list, so they do not form a separate cluster", async () => {
    await replaced()
    await stage.pass()
    const place = { collection: 'v1/secrets', namespace: 'ns', name: 'c-controllers-3' }
    const { data } = stage.server.store.get(place) as { data?: Record<string, string> }
    const text = Buffer.from(data?.['server.properties'] ?? '', 'base64').toString()
    const voters = /controller.quorum.voters=(.*)/.exec(text)?.[1] ?? ''
    expect(voters.match(/\d+@c-\w+-\d/g)?.toSorted()).toEqual(
      [0, 1, 2]
        .map((id) => `${id}@c-nodes-${id}`)
        .concat(['3@c-controllers-3', '4@c-controllers-4', '5@c-controllers-5']),
    )
  })

  it('keeps the replicas of internal topics until all new brokers are there', async () => {
    const name = '__consumer_offsets'
    const copies = () => stage.cluster.topics.get(name)?.replicas[0]?.toSorted()
    await replaced()
    await stage.cluster.createTopic({ name, partitions: 1, replicas: 3, config: {} })
    stage.kubelet.isHanging = ({ metadata }) => /^c-brokers-[78]$/.test(metadata.name)
    for (let count = 0; count < 4; count++) await stage.pass()
    expect(copies()).toEqual([0, 1, 2])
    expect(stage.condition('ScaleSettled')?.message).toContain('broker 7, 8 is down')
    stage.kubelet.isHanging = () => false
    for (const id of [7, 8]) {
      stage.server.store.delete({ collection: 'v1/pods', namespace: 'ns', name: `c-brokers-${id}` })
    }
    await stage.settle()
    expect(copies()).toEqual([6, 7, 8])
  })

  it('keeps its nodes if a cluster with another id answers', async () => {
    await replaced()
    const before = stage.podUids()
    const describe = stage.cluster.describe.bind(stage.cluster)
    vi.spyOn(stage.cluster, 'describe').mockImplementation(async (...args) => ({
      ...(await describe(...args)),
      clusterId: 'another',
      partitions: [],
      quorum: { leaderId: 3, voters: [3, 4, 5], caughtUp: [3, 4, 5], observers: [] } as never,
    }))
    for (let count = 0; count < 5; count++) await stage.pass()
    expect(stage.podUids()).toEqual(expect.arrayContaining(before))
    expect(stage.condition('ScaleSettled')?.reason).toBe('AnotherCluster')
  })
})

describe.each([1, 2])('a broker that is scaled away (%i brokers in each pod)', (brokersPerPod) => {
  beforeEach(() => {
    stage.brokersPerPod = brokersPerPod
  })

  it('does not remove the throttle of a manual reassignment', async () => {
    stage.create(spec(4))
    await stage.settle()
    const topic = stage.cluster.topics.get('t')
    if (topic !== undefined) topic.replicas = topic.replicas.map(() => stage.lastOf(1, 2, 3))
    stage.cluster.reassigning = 1
    stage.cluster.throttle = 2048
    stage.change(spec(3))
    await stage.settle()
    expect(stage.names('v1/pods')).not.toContain('c-b-4')
    expect(stage.cluster.throttle).toBe(2048)
  })

  it('has its own throttle removed once no other reassignment runs', async () => {
    const over = { rebalance: { throttleBytesPerSecond: 4096 } }
    stage.create(spec(4, over))
    await stage.settle()
    const topic = stage.cluster.topics.get('t')
    if (topic !== undefined) topic.replicas = topic.replicas.map(() => stage.lastOf(2, 3, 4))
    stage.change(spec(3, over))
    await stage.pass()
    expect(replicasOn(4)).toBe(0)
    stage.cluster.reassigning = 1
    for (let count = 0; count < 5; count++) await stage.pass()
    expect(stage.cluster.throttle).toBe(4096)
    expect(stage.condition('ScaleSettled')?.message).toContain('1 other partitions')
    stage.cluster.reassigning = 0
    await stage.settle()
    expect(stage.cluster.throttle).toBeNull()
    expect(stage.names('v1/pods')).not.toContain('c-b-4')
  })

  it('is kept while it holds replicas and onScaleDown is false', async () => {
    stage.create(spec(4, { rebalance: { onScaleDown: false } }))
    await stage.settle()
    const topic = stage.cluster.topics.get('t')
    if (topic !== undefined) topic.replicas = topic.replicas.map(() => stage.lastOf(2, 3, 4))
    stage.change(spec(3, { rebalance: { onScaleDown: false }, config: { 'num.io.threads': 5 } }))
    for (let count = 0; count < 10; count++) await stage.pass()
    expect(stage.condition('ScaleSettled')).toMatchObject({ reason: 'BrokersNotEmpty' })
    expect(stage.events('BrokersNotEmpty')).toHaveLength(1)
    expect(stage.names('v1/pods')).toContain('c-b-4')
    expect(stage.cluster.defaults).toEqual({ 'num.io.threads': '5' })
    if (topic !== undefined) topic.replicas = topic.replicas.map(() => stage.lastOf(1, 2, 3))
    await stage.settle()
    expect(stage.names('v1/pods')).not.toContain('c-b-4')
  })

  it.each(['b', 'other'])('keeps its external Service until it is gone (pool %s)', async (name) => {
    const outside = { name: 'outside', port: 9094, type: 'cluster-ip' }
    const listeners = [{ name: 'plain', port: 9092, type: 'internal' }, outside]
    stage.create(spec(4, { listeners }))
    await stage.settle()
    const topic = stage.cluster.topics.get('t')
    if (topic !== undefined) topic.replicas = topic.replicas.map(() => stage.lastOf(2, 3, 4))
    stage.cluster.reassigning = 1
    const nodePools = [controllers, { ...brokers(3), name }]
    stage.change({ ...spec(3, { listeners }), nodePools })
    for (let count = 0; count < 3; count++) await stage.pass()
    expect(stage.names('v1/services')).toContain('c-kafka-outside-4')
    stage.cluster.reassigning = 0
    await stage.settle(60)
    expect(stage.names('v1/services')).not.toContain('c-kafka-outside-4')
  })

  it('is brought back if its pod dies before it is drained', async () => {
    const topics = [{ name: 't', partitions: 12, replicas: 1 }]
    stage.create(spec(4, { topics }))
    await stage.settle()
    const topic = stage.cluster.topics.get('t')
    if (topic !== undefined) topic.replicas = topic.replicas.map(() => stage.lastOf(4))
    stage.cluster.reassigning = 1
    stage.change(spec(3, { topics }))
    await stage.pass()
    stage.server.store.delete({ collection: 'v1/pods', namespace: 'ns', name: 'c-b-4' })
    await stage.pass()
    expect(stage.names('v1/pods')).toContain('c-b-4')
    stage.cluster.reassigning = 0
    await stage.settle()
    expect(stage.names('v1/pods')).not.toContain('c-b-4')
    expect(stage.names('v1/secrets')).not.toContain('c-b-4')
    expect(replicasOn(4)).toBe(0)
  })
})
