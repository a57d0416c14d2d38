// Brokers that share machines: the status names the partitions, plans keep replicas apart, and
// pods move to free machines.

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { ApiError } from '../../../support/kube-api/store.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage
/** What the scheduler answers for a scout, and the scouts that it has seen. */
let free: { nodeName: string } | { refusal: string }
let scouts: object[]
/** Where it puts a node's new pod. */
let next: { nodeName: string } | undefined

beforeEach(async () => {
  stage = await Stage.open()
  free = { refusal: "0/2 nodes are available: 2 didn't match pod anti-affinity. preemption: no" }
  scouts = []
  next = undefined
  stage.kubelet.place = (pod) => {
    if (!pod.metadata.name.endsWith('-scout')) return next
    scouts.push(pod)
    return 'nodeName' in free && machines().includes(free.nodeName) ? { refusal: 'taken' } : free
  }
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const spec = (nodes: number, over: object = {}) =>
  specOf({
    nodePools: [poolOf(nodes)],
    topics: [{ name: 't', partitions: 6, replicas: 2 }],
    ...over,
  })
const podPlace = (id: number) => ({ collection: 'v1/pods', namespace: 'ns', name: `c-nodes-${id}` })
const replicas = () => stage.cluster.topics.get('t')?.replicas ?? []
const machines = () =>
  stage
    .list('v1/pods')
    .map(({ spec }) => (spec as { nodeName: string }).nodeName)
    .sort()
    .join('')
const apart = () => stage.condition('ReplicasApart')

/** One node for each letter, which is its machine. All replicas start on nodes 0 and 1. */
async function runningOn(machines: string, over: object = {}): Promise<void> {
  stage.create(spec(machines.length, over))
  await stage.settle()
  for (const [id, nodeName] of machines.split('').entries()) {
    stage.server.store.mergePatch(podPlace(id), { spec: { nodeName } })
  }
  await stage.pass()
}

it('tells each pod its machine, also if it is of another release', async () => {
  stage.create(specOf({ version: '0.5.0' }))
  await stage.settle()
  const env = [
    { name: 'SAMSA_MACHINE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
    { name: 'SAMSA_FINALIZE_UPGRADE', value: 'false' },
  ]
  const pod = stage.server.store.get(podPlace(0))
  expect(pod).toMatchObject({ spec: { containers: [{ env }] } })
  expect(JSON.stringify(pod) + stage.properties('c-nodes-0')).not.toContain('samsa.machine')
})

it('names partitions that share a machine, and a rebalance moves them apart', async () => {
  const brokers = poolOf(4, { roles: ['broker'] })
  const nodePools = [brokers, poolOf(1, { name: 'controllers', roles: ['controller'] })]
  await runningOn('xxyy', { nodePools })
  expect(apart()).toMatchObject({ status: 'False', reason: 'MachinesShared' })
  expect(apart()?.message).toMatch(/t-0 \(2 of 2 on x\).*and 1 more.*samsa.io\/rebalance/)
  stage.annotate({ 'samsa.io/rebalance': '1' })
  await stage.settle()
  expect(replicas().map((ids) => ids.filter((id) => id < 2).length)).toEqual([1, 1, 1, 1, 1, 1])
  expect(apart()?.status).toBe('True')
})

it('leaves a cluster on one machine Ready', async () => {
  await runningOn('xxx')
  await stage.passes(6)
  expect(apart()).toMatchObject({ status: 'False', reason: 'TooFewMachines' })
  expect(apart()?.message).toMatch(/add a machine.*anti-affinity\.$/)
  expect(scouts).toHaveLength(3)
  expect(stage.names('v1/pods')).toHaveLength(3)
  expect(stage.condition('Ready')?.status).toBe('True')
})

it('keeps replicas apart when it drains a broker', async () => {
  await runningOn('xxyz')
  for (const ids of replicas()) ids[1] = 3
  stage.change(spec(3))
  await stage.settle()
  expect(new Set(replicas().map(String))).toEqual(new Set(['0,2']))
})

it('does not say that replicas are apart while it does not know', async () => {
  await runningOn('xyz')
  expect(apart()?.status).toBe('True')
  stage.deletePod('c-nodes-1')
  await stage.pass()
  expect(apart()).toMatchObject({ status: 'Unknown', reason: 'NotScheduled' })
  vi.spyOn(stage.cluster, 'describe').mockRejectedValueOnce(new Error('a timeout'))
  await stage.pass()
  expect(apart()).toMatchObject({ status: 'Unknown', reason: 'ClusterUnreachable' })
})

describe('pods that share a machine', () => {
  const later = async (passes: number) => {
    stage.nowMs += 3_600_000
    await stage.passes(passes)
  }

  it('move one at a time when machines become free', async () => {
    await runningOn('xxx')
    await stage.passes(3)
    for (const [nodeName, expected] of [
      ['y', 'xxy'],
      ['z', 'xyz'],
    ] as const) {
      free = next = { nodeName }
      await later(2)
      expect(apart()?.reason).toBe('PodMoves')
      await stage.settle()
      expect(machines()).toBe(expected)
      await later(3)
    }
    expect(stage.events('PodReplaced')).toHaveLength(2)
    expect(apart()?.status).toBe('True')
  })

  it('are asked for with their own constraints, but without their priority', async () => {
    const term = { topologyKey: 'rack', labelSelector: { matchLabels: { app: 'database' } } }
    const apartFrom = (...terms: object[]) => ({
      podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms },
    })
    const own = { nodeSelector: { disk: 'fast' }, tolerations: [{ key: 'streams' }] }
    const pod = { spec: { ...own, affinity: apartFrom(term), priorityClassName: 'high' } }
    const volumes = [
      { id: 0, size: '1Gi' },
      { id: 1, size: '1Gi', accessMode: 'ReadWriteOncePod' },
    ]
    await runningOn('xxy', { nodePools: [poolOf(3, { volumes, template: { pod } })] })
    expect(scouts).toMatchObject([
      {
        metadata: { ownerReferences: [{ kind: 'Pod' }] },
        spec: {
          ...own,
          affinity: apartFrom(term, {
            labelSelector: { matchLabels: { 'samsa.io/cluster': 'c' } },
          }),
          volumes: [{ name: 'data-0' }],
          containers: [{ resources: { requests: { memory: '192Mi' } } }],
        },
      },
    ])
    expect(JSON.stringify(scouts)).not.toMatch(/priorityClassName|volumeMounts/)
  })

  it.each([
    { machines: 'xyzww', label: 'samsa.io/broker' },
    { machines: 'xxyzw', label: 'samsa.io/controller' },
  ])('may move next to a pod with another role: $label', async ({ machines, label }) => {
    const nodePools = [
      poolOf(3, { name: 'controllers', roles: ['controller'] }),
      poolOf(2, { roles: ['broker'] }),
    ]
    stage.create(spec(0, { nodePools }))
    await stage.settle()
    for (const [at, name] of stage.names('v1/pods').toSorted().entries()) {
      stage.server.store.mergePatch(
        { ...podPlace(0), name },
        { spec: { nodeName: machines.charAt(at) } },
      )
    }
    await stage.pass()
    const matchLabels = { 'samsa.io/cluster': 'c', [label]: 'true' }
    expect(JSON.stringify(scouts[0])).toContain(JSON.stringify({ matchLabels }))
  })

  it('are each restarted only once if the scheduler puts them back', async () => {
    await runningOn('xxy')
    free = { nodeName: 'z' }
    next = { nodeName: 'x' }
    for (let hour = 0; hour < 4; hour++) await later(6)
    expect(stage.events('PodReplaced')).toHaveLength(2)
    for (const ids of replicas()) ids[1] = 2
    await stage.pass()
    expect(apart()?.reason).toBe('PodsPutBack')
    // A pod that is lost later may move again.
    stage.deletePod('c-nodes-0')
    await stage.pass()
    next = { nodeName: 'z' }
    await later(6)
    expect(machines()).toBe('xyz')
  })

  it('wait for the update policy, and leave the cluster Ready meanwhile', async () => {
    free = { nodeName: 'z' }
    await runningOn('xxy', { updatePolicy: { type: 'OnApproval' } })
    await later(4)
    expect(apart()?.reason).toBe('MoveWaits')
    expect(apart()?.message).toContain('to z, and is waiting for approval')
    expect(stage.condition('Ready')?.status).toBe('True')
    expect(stage.events('PodReplaced')).toEqual([])
    next = free
    stage.annotate({ 'samsa.io/approved-generation': '1' })
    await stage.passes(5)
    expect(machines()).toBe('xyz')
  })

  it('stay while a replica is behind', async () => {
    await runningOn('xxy')
    free = { nodeName: 'z' }
    const live = await stage.cluster.describe()
    const partitions = live.partitions.map((one) => ({ ...one, isr: one.isr.slice(1) }))
    vi.spyOn(stage.cluster, 'describe').mockResolvedValue({ ...live, partitions })
    await later(4)
    expect(scouts).toHaveLength(1)
    expect(stage.events('PodReplaced')).toEqual([])
  })

  it('stay with volumes that no free machine can reach', async () => {
    free = { refusal: "0/3 nodes are available: 2 didn't match PersistentVolume's node affinity." }
    await runningOn('xxx')
    await later(4)
    expect(apart()?.reason).toBe('VolumesBound')
    expect(stage.events('PodReplaced')).toEqual([])
  })

  it('say so if Kubernetes refuses the scout', async () => {
    stage.server.store.admit = (_collection, object) => {
      if (!JSON.stringify(object['metadata']).includes('-scout"')) return object
      throw new ApiError(403, 'Forbidden', 'exceeded quota')
    }
    await runningOn('xxx')
    await stage.pass()
    expect(apart()?.reason).toBe('MachinesUnknown')
    expect(apart()?.message).toContain('exceeded quota')
  })

  it('move for the quorum alone', async () => {
    await runningOn('xyy')
    expect(apart()?.message).toMatch(/^controllers 1, 2 share a machine/)
    free = next = { nodeName: 'z' }
    await later(5)
    expect(machines()).toBe('xyz')
  })
})
