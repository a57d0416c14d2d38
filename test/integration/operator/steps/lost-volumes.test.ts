// Deleted claims: the operator lets none go that holds the last copy, and founds no other cluster.

import { brokerIdStep } from '@samsa/proto/node-brokers'
import { emptyMetadataLog } from '@samsa/proto/readiness'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { clusterPlace, poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

async function running(nodes: number, replicas = nodes): Promise<void> {
  stage.create(specOf({ nodePools: [poolOf(nodes)], topics: [{ name: 't', replicas }] }))
  await stage.settle()
}

const restart = () => stage.annotate({ 'samsa.io/restart-at': 'now' })
const claimUids = () => stage.list('v1/persistentvolumeclaims').map((one) => one.metadata.uid)
const mayFoundQuorum = (pod: string) => stage.properties(pod).includes('controller.quorum.voters=')
const podPlace = (name: string) => ({ collection: 'v1/pods', namespace: 'ns', name })

describe.each([1, 2])('a claim that is being deleted (%i brokers in each pod)', (brokersPerPod) => {
  beforeEach(() => {
    stage.brokersPerPod = brokersPerPod
  })

  it.each([
    [1, [0]],
    [3, [0, 1, 2]],
  ])('keeps its pod through a restart (%i nodes, claims %j)', async (nodes, deleted) => {
    await running(nodes)
    const [pods, claims] = [stage.podUids(), claimUids()]
    for (const id of deleted) stage.deleteClaim(`data-0-c-${id}`)
    restart()
    await stage.passes(6)
    expect(stage.podUids()).toEqual(pods)
    expect(claimUids()).toEqual(claims)
    expect(stage.condition('StorageReady')).toMatchObject({ status: 'False' })
    expect(stage.condition('Ready')).toMatchObject({ status: 'False', reason: 'ClaimDeleted' })
    expect(stage.events('ClaimDeleted')[0]).toContain('kubectl patch pv pv-data-0-c-0')
    expect(stage.status().rollout?.blockedBy?.[0]).toContain('c-nodes-0 holds a deleted claim')
  })

  it('stops drains, also of a single node, unless they are forced', async () => {
    await running(1)
    const budget = () => stage.list('policy/v1/poddisruptionbudgets')[0]?.['spec']
    stage.deleteClaim('data-0-c-0')
    await stage.pass()
    expect(budget()).toMatchObject({ minAvailable: 1 })
    expect(stage.condition('DisruptionAllowed')?.status).toBe('False')
    stage.annotate({ 'samsa.io/allow-drain': 'true' })
    await stage.pass()
    expect(budget()).toMatchObject({ minAvailable: 0 })
  })

  it.each([
    ['has ended', { phase: 'Failed', conditions: [] }],
    ['is stuck', { phase: 'Pending', conditions: [] }],
  ])('keeps a pod that %s', async (_what, status) => {
    await running(1)
    const pods = stage.podUids()
    stage.deleteClaim('data-0-c-0')
    stage.server.store.mergePatch(podPlace('c-nodes-0'), { status }, 'status')
    stage.nowMs += 3_600_000
    restart()
    await stage.passes(3)
    expect(stage.podUids()).toEqual(pods)
  })

  it('keeps only the pod that has the one replica of a partition', async () => {
    await running(3, 1)
    const { uid } = stage.server.store.get(podPlace('c-nodes-0')).metadata
    const before = stage.podUids()
    stage.deleteClaim('data-0-c-0')
    restart()
    await stage.passes(10)
    expect(stage.podUids().filter((one) => before.includes(one))).toEqual([uid])
    expect(stage.condition('StorageReady')?.message).toContain('all records of t-0')
  })

  it('keeps its pod while another cluster answers, which cannot have its data', async () => {
    await running(3)
    const claims = claimUids()
    stage.cluster.clusterId = 'another'
    stage.deleteClaim('data-0-c-1')
    restart()
    await stage.passes(6)
    expect(claimUids()).toEqual(claims)
  })

  it('goes with the next restart if other nodes have all its data', async () => {
    await running(3)
    const before = claimUids()
    stage.deleteClaim('data-0-c-1')
    await stage.pass()
    expect(stage.condition('StorageReady')?.message).toContain('other nodes have all data')
    restart()
    await stage.settle()
    expect(claimUids().filter((uid) => !before.includes(uid))).toHaveLength(1)
    expect(stage.events('ClaimReplaced')).toEqual([expect.stringContaining('data-0-c-1')])
  })
})

describe.each([1, 2])(
  'a deleted claim while the cluster is scaled (%i brokers in each pod)',
  (brokersPerPod) => {
    beforeEach(() => {
      stage.brokersPerPod = brokersPerPod
    })

    const scale = (nodes: number) => stage.change(specOf({ nodePools: [poolOf(nodes)] }))
    const holders = () =>
      stage.cluster.topics
        .get('t')
        ?.replicas.flat()
        .map((id) => id % brokerIdStep)

    async function withReplicasOn(nodes: number, replicas: number[][]): Promise<void> {
      await running(nodes, 1)
      const topic = stage.cluster.topics.get('t')
      if (topic !== undefined) topic.replicas = replicas.map((ids) => stage.lastOf(...ids))
    }

    it('gets no replica and no further weight in the quorum', async () => {
      await withReplicasOn(3, [[2]])
      stage.deleteClaim('data-0-c-0')
      scale(1)
      await stage.passes(4)
      expect(holders()).toEqual([2])
      expect(stage.cluster.voters.size).toBe(3)
      expect(stage.condition('ScaleSettled')?.message).toContain('node 0 has a deleted claim')
      stage.deletePod('c-nodes-0')
      await stage.settle()
      expect(holders()).toEqual([0])
    })

    it('gets no replica from a rebalance', async () => {
      await withReplicasOn(3, [[1], [1], [1]])
      stage.deleteClaim('data-0-c-0')
      stage.annotate({ 'samsa.io/rebalance': 'now' })
      await stage.passes(2)
      expect(holders()).toEqual([1, 1, 1])
      expect(stage.condition('Balanced')?.reason).toBe('ClaimDeleted')
    })

    it('does not keep its broker from being removed entirely', async () => {
      await withReplicasOn(3, [[2]])
      scale(1)
      stage.deleteClaim('data-0-c-2')
      await stage.settle()
      expect(holders()).toEqual([0])
      expect([...stage.cluster.registered]).toEqual(stage.brokersOf(0))
      expect(stage.names('v1/secrets')).not.toContain('c-nodes-2')
    })

    it('leaves no replica on a removed broker whose pod has gone with it', async () => {
      await withReplicasOn(5, [[0, 4]])
      const nodePools = [poolOf(3)]
      stage.change(specOf({ nodePools, rebalance: { onScaleDown: false } }))
      await stage.pass()
      stage.deleteClaim('data-0-c-4')
      stage.deletePod('c-nodes-4')
      await stage.passes(6)
      expect(stage.condition('ScaleSettled')?.reason).toBe('BrokersNotEmpty')
      scale(3)
      await stage.settle()
      expect(holders()).not.toContain(4)
      expect([...stage.cluster.registered]).toEqual(stage.brokersOf(0, 1, 2))
    })
  },
)

describe.each([1, 2])('a cluster that has an id (%i brokers in each pod)', (brokersPerPod) => {
  beforeEach(() => {
    stage.brokersPerPod = brokersPerPod
  })

  /** Nodes without a quorum do not become ready. */
  async function lose(nodes: number, lost: readonly number[]): Promise<void> {
    await running(nodes)
    stage.kubelet.isBad = () => true
    for (const id of lost) stage.deleteClaim(`data-0-c-${id}`)
    for (let id = 0; id < nodes; id++) stage.deletePod(`c-nodes-${id}`)
    await stage.passes(3)
  }

  it('takes the list of voters from its founder, without a restart', async () => {
    stage.create()
    await stage.pass()
    expect(mayFoundQuorum('c-nodes-0')).toBe(true)
    const pods = stage.podUids()
    await stage.settle()
    expect(mayFoundQuorum('c-nodes-0')).toBe(false)
    expect(stage.properties('c-nodes-0')).toMatch(/bootstrap.servers=c-nodes-0\S+,c-nodes-1\S+,/)
    expect(stage.podUids()).toEqual(pods)
  })

  it('has no founder when it is created again on its volumes', async () => {
    await running(3)
    stage.server.store.delete(clusterPlace)
    stage.create()
    await stage.pass()
    expect(mayFoundQuorum('c-nodes-0')).toBe(false)
  })

  it.each([
    [1, [0]],
    [3, [0, 2]],
    [3, [0, 1, 2]],
  ])('keeps it, and names the cause, when %i controllers lose claims %j', async (nodes, lost) => {
    await lose(nodes, lost)
    expect(mayFoundQuorum('c-nodes-0')).toBe(false)
    expect(stage.status().clusterId).toBe('cluster-id')
    const { reason, message } = stage.condition('Ready') ?? {}
    expect(reason).toBe('VolumesLost')
    expect(message).toContain(`${lost.length} of ${nodes} controllers lost their claims`)
    expect(message).toContain('samsa.io/abandon-cluster-id=cluster-id')
  })

  it('does not blame the volumes while a majority of them is left', async () => {
    await lose(3, [1])
    expect(stage.condition('StorageReady')?.status).toBe('True')
  })

  it('is not Ready while another cluster answers', async () => {
    await running(3)
    stage.cluster.clusterId = 'another'
    await stage.passes(2)
    expect(stage.condition('Ready')).toMatchObject({ status: 'False', reason: 'AnotherCluster' })
    expect(stage.status().clusterId).toBe('cluster-id')
  })

  it('is founded anew when that id is abandoned, and only once', async () => {
    await lose(1, [0])
    stage.annotate({ 'samsa.io/abandon-cluster-id': 'a-typo' })
    await stage.passes(2)
    expect(mayFoundQuorum('c-nodes-0')).toBe(false)
    stage.annotate({ 'samsa.io/abandon-cluster-id': 'cluster-id' })
    stage.kubelet.isBad = () => !mayFoundQuorum('c-nodes-0')
    stage.cluster.clusterId = 'second'
    await stage.settle()
    expect(stage.status().clusterId).toBe('second')
    expect(stage.events('Abandoned')).toHaveLength(1)
    expect(mayFoundQuorum('c-nodes-0')).toBe(false)
  })

  it('is not abandoned while a volume has its data', async () => {
    await lose(3, [0, 1])
    const pods = stage.podUids()
    stage.annotate({ 'samsa.io/abandon-cluster-id': 'cluster-id' })
    await stage.passes(2)
    expect(mayFoundQuorum('c-nodes-0')).toBe(false)
    expect(stage.podUids()).toEqual(pods)
    expect(stage.events('NotAbandoned')[0]).toContain('delete data-0-c-2 and their pods')
  })
})

describe('volumes that are empty under their claims', () => {
  async function report(empty: readonly number[]): Promise<void> {
    for (const [id, name] of stage.names('v1/pods').entries()) {
      const status = { podIP: name, conditions: [{ type: 'Ready', status: 'False' }] }
      stage.server.store.mergePatch(podPlace(name), { status }, 'status')
      stage.cluster.reports.set(name, empty.includes(id) ? emptyMetadataLog : 'starting')
    }
    await stage.pass()
  }

  it('are lost once half of the controllers report them', async () => {
    await running(3)
    await report([1])
    expect(stage.condition('StorageReady')?.status).toBe('True')
    await report([0, 2])
    const { reason, message } = stage.condition('StorageReady') ?? {}
    expect(reason).toBe('VolumesLost')
    expect(message).toContain('2 of 3 controllers have empty volumes (data-0-c-0, data-0-c-2)')
    expect(message).toContain('kubectl samsa recover')
    expect(stage.events('VolumesLost')).toEqual([message])
  })

  it('are lost for a cluster that was restored without its status', async () => {
    await running(1)
    stage.server.store.delete(clusterPlace)
    stage.create(specOf({ nodePools: [poolOf(1)] }))
    await stage.pass()
    await report([0])
    expect(stage.condition('StorageReady')?.reason).toBe('VolumesLost')
  })

  it('are as they should be before the founding', async () => {
    stage.create()
    await stage.pass()
    await report([0, 1, 2])
    expect(stage.condition('StorageReady')?.status).toBe('True')
  })
})
