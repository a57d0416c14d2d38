// More brokers than machines, and a machine that is lost with its local volumes.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { killNode, startNode } from '../../support/kube/harness.ts'
import { bindVolume, kubectl } from '../../support/kube/kube.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { helmInstall } from '../../support/kube/release.ts'
import {
  combined,
  conditionOf,
  idOf,
  isPodReady,
  TestCluster,
} from '../../support/kube/test-cluster.ts'

let cluster: TestCluster

// By default Kubernetes evicts the pods of a dead machine only after five minutes.
const tolerations = ['not-ready', 'unreachable'].map((name) => ({
  key: `node.kubernetes.io/${name}`,
  operator: 'Exists',
  effect: 'NoExecute',
  tolerationSeconds: 1,
}))
const template = { pod: { spec: { tolerations, terminationGracePeriodSeconds: 2 } } }

beforeAll(async () => {
  await helmInstall()
  const more = combined(1, { name: 'more', roles: ['broker'], template })
  const nodePools = [combined(3, { template }), more]
  cluster = await TestCluster.start('machines', { nodePools, lostNodeTimeoutSeconds: 15 })
})
afterAll(() => cluster.close())

const here = (...args: string[]) => kubectl('-n', cluster.namespace, ...args)
const apartIs = (status: string) =>
  cluster.until(
    (one) => conditionOf(one, 'ReplicasApart')?.status === status,
    `ReplicasApart to be ${status}`,
  )

async function samsa(line: string): Promise<string> {
  const bootstrap = ['-b', 'samsa-kafka-bootstrap:9092']
  return await here('exec', 'samsa-nodes-0', '--', 'samsa', ...line.split(' '), ...bootstrap)
}

it('places replicas on different machines, and tells and mends where they are not', async () => {
  const pods = await cluster.pods()
  const machines = new Map(pods.map((pod) => [idOf(pod), pod.spec.nodeName]))
  expect(new Set(machines.values()).size).toBe(3)
  const machineCounts = async (topic: string) => {
    const partitions = await cluster.inSync(topic)
    return partitions.map(({ replicas }) => new Set(replicas.map((id) => machines.get(id))).size)
  }
  await cluster.topic('apart', { partitions: 8, replicas: 3 })
  await cluster.topic('apart', { partitions: 16, replicas: 3 })
  await expect
    .poll(() => machineCounts('apart'), { timeout: 30_000 })
    .toEqual(Array.from({ length: 16 }, () => 3))
  await apartIs('True')

  const pair = [...machines.keys()].filter((id, _, all) =>
    all.some((other) => other !== id && machines.get(other) === machines.get(id)),
  )
  await samsa(`topic create together --replica-assignment ${pair.join(':')}`)
  expect(await samsa('cluster status')).toContain('together-0 (2 of 2 on node-')
  // No watch tells the operator of a new topic.
  await cluster.change({ rebalance: { onScaleUp: true } })
  const told = await apartIs('False')
  expect(conditionOf(told, 'ReplicasApart')?.message).toContain('together-0')
  await cluster.ready()
  await cluster.change({}, { 'samsa.io/rebalance': 'apart' })
  await apartIs('True')
  expect(await machineCounts('together')).toEqual([2])
  await cluster.ready()
})

it('rebuilds a node on another machine when its local claim is given up', async () => {
  const load = await KubeLoad.start(cluster)
  const pods = await cluster.pods()
  const outside = cluster.addresses[0]?.host
  const victim = pods.find(
    (pod) =>
      (pod.status as { hostIP?: string }).hostIP !== outside &&
      pods.filter(({ spec }) => spec.nodeName === pod.spec.nodeName).length === 1,
  )
  const machine = victim?.spec.nodeName
  if (victim === undefined || machine === undefined) throw new Error('no pod is alone')
  const claim = `data-0-samsa-${idOf(victim)}`
  const volumeOf = () => here('get', 'pvc', claim, '-o', 'jsonpath={.spec.volumeName}')
  const volume = await volumeOf()
  await bindVolume(volume, machine)
  await killNode(machine)
  try {
    const advice = `annotate pvc ${claim} samsa.io/give-up=true`
    const isAdvised = (message = '') => message.includes('is stuck') && message.includes(advice)
    await cluster.until(
      (one) => isAdvised(conditionOf(one, 'PodsReady')?.message),
      'the stuck pod to name the annotation',
      150_000,
    )
    await here(...advice.split(' '))
    await cluster.until(
      (one) =>
        conditionOf(one, 'PodsReady')?.status === 'True' &&
        conditionOf(one, 'QuorumHealthy')?.reason === 'QuorumHealthy',
      'the node to run and vote again',
    )
    await cluster.inSync(load.topic)
    await cluster.ready()
    const rebuilt = (await cluster.pods()).filter(isPodReady).find((p) => idOf(p) === idOf(victim))
    expect(rebuilt?.spec.nodeName).toMatch(/^node-/)
    expect(rebuilt?.spec.nodeName).not.toBe(machine)
    expect(await volumeOf()).not.toBe(volume)
    // Two machines are left for three replicas.
    await apartIs('False')
  } finally {
    await startNode(machine)
  }
  const { anomalies } = await load.judge('a claim that is given up')
  expect(anomalies).toEqual([])
})
