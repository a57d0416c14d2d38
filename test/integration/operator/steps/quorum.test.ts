// Controllers that are removed: the quorum keeps a majority, whichever of them are down.

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { clusterPlace, poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

const spec = (replicas: number) => specOf({ nodePools: [poolOf(replicas)] })

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

describe('controllers that are scaled away', () => {
  it.each([
    { from: 3, to: 1, down: [2], removed: [2, 1] },
    { from: 5, to: 3, down: [2, 4], removed: [4, 3] },
  ])('leave the quorum first if they are down ($from to $to)', async (provided) => {
    stage.create(spec(provided.from))
    await stage.settle()
    for (const id of provided.down) stage.cluster.lagging.add(id)
    stage.change(spec(provided.to))
    await stage.settle()
    const removals = stage.cluster.calls.filter((call) => call.startsWith('remove voter'))
    expect(removals).toEqual(provided.removed.map((id) => `remove voter ${id}`))
  })
})

describe('controllers that are scaled away while the cluster does not answer', () => {
  /** Like a real cluster, it cannot describe itself without a majority of its voters. */
  function needMajority(): void {
    const describe = stage.cluster.describe.bind(stage.cluster)
    vi.spyOn(stage.cluster, 'describe').mockImplementation(async () => {
      const facts = await describe()
      const { voters, caughtUp } = facts.quorum
      if (caughtUp.length <= voters.length / 2) throw new Error('the quorum has no leader')
      return facts
    })
  }

  const deletePod = (id: number) =>
    stage.server.store.delete({ collection: 'v1/pods', namespace: 'ns', name: `c-nodes-${id}` })

  it('are brought back, because the quorum needs their votes', async () => {
    stage.create(spec(3))
    await stage.settle()
    needMajority()
    stage.change(spec(1))
    for (const id of [1, 2]) deletePod(id)
    await stage.settle()
    expect([...stage.cluster.voters]).toEqual([0])
    expect(stage.names('v1/pods')).toEqual(['c-nodes-0'])
  })

  it('are brought back as they were when their pool is gone from the spec', async () => {
    const template = { pod: { spec: { priorityClassName: 'high' } } }
    const listeners = [{ name: 'outside', port: 9094, type: 'cluster-ip' }]
    stage.create(specOf({ nodePools: [poolOf(3, { template })], listeners }))
    await stage.settle()
    needMajority()
    const place = { collection: 'v1/pods', namespace: 'ns', name: 'c-nodes-1' }
    const made = () => [
      stage.server.store.find(place)?.['spec'],
      stage.server.store.find({ ...place, collection: 'v1/secrets' })?.metadata.annotations,
    ]
    const before = made()
    stage.change(specOf({ nodePools: [poolOf(3, { name: 'next' })], listeners }))
    for (const id of [1, 2]) deletePod(id)
    await stage.pass()
    expect(made()).toEqual(before)
    expect(stage.names('v1/services')).toContain('c-kafka-outside-1')
    await stage.settle()
    expect([...stage.cluster.voters]).toEqual([3, 4, 5])
    const names = ['v1/pods', 'v1/secrets'].flatMap((collection) => stage.names(collection))
    expect(names.filter((name) => /^c-nodes-\d/.test(name))).toEqual([])
  })

  it.each(['{', 'null', '{"name":"nodes"}'])('are removed if pool.json is %s', async (text) => {
    stage.create(spec(1))
    await stage.settle()
    const place = { collection: 'v1/secrets', namespace: 'ns', name: 'c-nodes-0' }
    const data = { 'pool.json': Buffer.from(text).toString('base64') }
    stage.server.store.mergePatch(place, { data })
    stage.change(specOf({ nodePools: [poolOf(1, { name: 'next' })] }))
    await stage.settle()
    expect(stage.names('v1/pods')).toEqual(['c-next-1'])
  })

  it('are brought back with certificates in a recreated cluster', async () => {
    stage.create(spec(3))
    await stage.settle()
    needMajority()
    stage.server.store.delete(clusterPlace)
    stage.create(spec(1))
    await stage.pass()
    expect(stage.names('v1/pods')).toHaveLength(3)
    expect(stage.names('v1/secrets')).toContain('c-nodes-2-identity')
    await stage.settle()
    expect(stage.names('v1/secrets')).not.toContain('c-nodes-2-identity')
  })

  it('are not brought back once they have left the quorum', async () => {
    stage.create(spec(3))
    await stage.settle()
    stage.change(spec(1))
    for (let count = 0; count < 3; count++) await stage.pass()
    expect(stage.names('v1/pods')).toEqual(['c-nodes-0'])
    vi.spyOn(stage.cluster, 'describe').mockRejectedValue(new Error('a timeout'))
    for (let count = 0; count < 3; count++) await stage.pass()
    expect(stage.names('v1/pods')).toEqual(['c-nodes-0'])
  })
})
