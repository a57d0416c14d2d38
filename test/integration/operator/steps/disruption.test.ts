// The disruption budget through the life of a cluster: it forbids evictions from before a pod is
// recreated until that pod is in sync.

import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { ApiError } from '../../../support/kube-api/store.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage
beforeEach(async () => {
  stage = await Stage.open()
})
afterEach(() => stage.close())

function minAvailable(): number | undefined {
  const [budget] = stage.list('policy/v1/poddisruptionbudgets')
  return (budget?.['spec'] as { minAvailable: number } | undefined)?.minAvailable
}

const podPlace = (id: number) => ({
  collection: 'v1/pods',
  namespace: 'ns',
  name: `c-nodes-${id}`,
})

describe.each([1, 2])('with %i brokers in each pod', (brokersPerPod) => {
  beforeEach(() => {
    stage.brokersPerPod = brokersPerPod
  })

  it("the budget forbids evictions from a pod's recreation until it is in sync", async () => {
    stage.create()
    await stage.settle()
    await stage.cluster.createTopic({ name: 't', partitions: 1, replicas: 3, config: {} })
    await stage.pass()
    expect(minAvailable()).toBe(2)
    const seen: (number | undefined)[] = []
    const stop = stage.server.store.subscribe(({ type, collection }) => {
      if (type === 'ADDED' && collection === 'v1/pods') seen.push(minAvailable())
    })
    const topic = stage.cluster.topics.get('t')
    if (topic !== undefined)
      topic.isr = (ids) => ids.filter((id) => !stage.brokersOf(1).includes(id))
    stage.server.store.delete(podPlace(1))
    await stage.pass()
    expect(seen).toEqual([3])
    await stage.pass()
    expect(minAvailable()).toBe(3)
    expect(stage.condition('DisruptionAllowed')).toMatchObject({ status: 'False' })
    expect(stage.condition('DisruptionAllowed')?.message).toContain(
      `t-0 is not in sync on ${stage.lastOf(1).join()}`,
    )
    stage.annotate({ 'samsa.io/allow-drain': 'true' })
    await stage.pass()
    expect(minAvailable()).toBe(0)
    stage.annotate({ 'samsa.io/allow-drain': 'false' })
    if (topic !== undefined) topic.isr = (ids) => [...ids]
    await stage.pass()
    expect(minAvailable()).toBe(2)
    expect(stage.condition('DisruptionAllowed')?.status).toBe('True')
    stop()
  })

  it('a roll first forbids evictions, and waits for a pod deleted meanwhile', async () => {
    stage.create()
    await stage.settle()
    const before = stage.podUids()
    // The pod is deleted between the pass's observation and its decision.
    const stop = stage.server.store.subscribe(({ type, collection }) => {
      if (type !== 'MODIFIED' || collection !== 'policy/v1/poddisruptionbudgets') return
      expect(minAvailable()).toBe(3)
      stop()
      stage.server.store.delete(podPlace(2))
    })
    stage.change(specOf({ nodePools: [poolOf(3, { resources: { limits: { memory: '1Gi' } } })] }))
    await stage.pass()
    expect(stage.podUids()).toHaveLength(2)
    await stage.settle()
    expect(stage.podUids().filter((uid) => before.includes(uid))).toEqual([])
  })

  it('allow-drain lifts the budget even while the cluster is paused', async () => {
    stage.create()
    await stage.settle()
    stage.server.store.delete(podPlace(1))
    await stage.pass()
    stage.change(specOf({ paused: true }))
    await stage.pass()
    expect(minAvailable()).toBe(3)
    stage.annotate({ 'samsa.io/allow-drain': 'true' })
    await stage.pass()
    expect(minAvailable()).toBe(0)
  })

  it('a refused budget is reported, and does not block creating or replacing pods', async () => {
    stage.create()
    await stage.settle()
    const before = stage.podUids()
    const { store } = stage.server
    const apply = store.apply.bind(store)
    store.apply = (place, manager, provided, subresource) => {
      const { spec } = provided as unknown as { spec?: { minAvailable?: number } }
      if (spec?.minAvailable === 3) throw new ApiError(403, 'Forbidden', 'no budget may be closed')
      return apply(place, manager, provided, subresource)
    }
    store.delete(podPlace(1))
    await stage.pass()
    expect(stage.podUids()).toHaveLength(3)
    expect(stage.condition('ListenersReady')).toMatchObject({ reason: 'Refused' })
    expect(stage.condition('ListenersReady')?.message).toContain('no budget may be closed')
    stage.change(specOf({ nodePools: [poolOf(3, { resources: { limits: { memory: '1Gi' } } })] }))
    await stage.settle()
    expect(stage.podUids().filter((uid) => before.includes(uid))).toEqual([])
    expect(stage.failures).toEqual([])
  })

  it('the requeue delay grows the longer the budget forbids evictions', async () => {
    stage.create()
    await stage.settle()
    await stage.cluster.createTopic({ name: 't', partitions: 1, replicas: 3, config: {} })
    const topic = stage.cluster.topics.get('t')
    if (topic !== undefined) topic.isr = (ids) => ids.slice(1)
    expect(await stage.pass()).toBe(2_000)
    stage.nowMs += 100_000
    const requeueAfterMs = await stage.pass()
    expect(requeueAfterMs).toBeGreaterThan(9_000)
    expect(requeueAfterMs).toBeLessThan(12_000)
    stage.nowMs += 86_400_000
    expect(await stage.pass()).toBe(30_000)
  })
})
