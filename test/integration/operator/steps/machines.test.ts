// Brokers that share machines: the status names the partitions, and plans keep replicas apart.

import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const spec = (nodes: number) =>
  specOf({ nodePools: [poolOf(nodes)], topics: [{ name: 't', partitions: 6, replicas: 2 }] })
const podPlace = (id: number) => ({ collection: 'v1/pods', namespace: 'ns', name: `c-nodes-${id}` })
const replicas = () => stage.cluster.topics.get('t')?.replicas ?? []
const apart = () => stage.condition('ReplicasApart')

/** One node for each letter, which is its machine. All replicas start on nodes 0 and 1. */
async function runningOn(machines: string): Promise<void> {
  stage.create(spec(machines.length))
  await stage.settle()
  for (const [id, nodeName] of machines.split('').entries()) {
    stage.server.store.mergePatch(podPlace(id), { spec: { nodeName } })
  }
  await stage.pass()
}

it('tells each pod its machine, also if it is of another release', async () => {
  stage.create(specOf({ version: '0.4.0' }))
  await stage.settle()
  const env = [{ name: 'SAMSA_MACHINE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }]
  const pod = stage.server.store.get(podPlace(0))
  expect(pod).toMatchObject({ spec: { containers: [{ env }] } })
  expect(JSON.stringify(pod) + stage.properties('c-nodes-0')).not.toContain('samsa.machine')
})

it('names partitions that share a machine, and a rebalance moves them apart', async () => {
  await runningOn('xxyy')
  expect(apart()).toMatchObject({ status: 'False', reason: 'MachinesShared' })
  expect(apart()?.message).toMatch(/t-0 \(2 of 2 on x\).*and 1 more.*samsa.io\/rebalance/)
  stage.annotate({ 'samsa.io/rebalance': '1' })
  await stage.settle()
  expect(replicas().map((ids) => ids.filter((id) => id < 2).length)).toEqual([1, 1, 1, 1, 1, 1])
  expect(apart()?.status).toBe('True')
})

it('leaves a cluster on one machine Ready', async () => {
  await runningOn('xxx')
  expect(apart()).toMatchObject({ status: 'False', reason: 'TooFewMachines' })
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
