// Pods with two brokers are rolled, lowered to one broker and raised again, under load.

import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { combined, separate, TestCluster } from '../../support/kube/test-cluster.ts'

const rollMs = 240_000
const [first, all] = [
  [0, 1, 2],
  [0, 1, 2, 1000, 1001, 1002],
]
const withBrokers = (brokersPerPod: number, nodes = 3) => ({
  nodePools: [combined(nodes, { brokersPerPod })],
})
const sorted = (ids: Iterable<number>) => [...new Set(ids)].sort((a, b) => a - b)

let cluster: TestCluster
let written: KubeLoad

beforeAll(async () => {
  await helmInstall({ values: ['image.pullPolicy=Never'] })
  cluster = await TestCluster.start('brokers-per-pod', withBrokers(2))
})
afterAll(() => cluster.close())

async function expectOn(brokers: readonly number[]): Promise<void> {
  await cluster.findBrokers()
  expect(sorted(cluster.addresses.map(({ id }) => id))).toEqual(brokers)
  expect(sorted(await cluster.admin.brokers())).toEqual(brokers)
  const partitions = await cluster.inSync(written.topic)
  expect(sorted(partitions.flatMap(({ replicas }) => replicas))).toEqual(brokers)
  for (const { replicas } of partitions) {
    expect(sorted(replicas.map((id) => id % 1000))).toEqual(first)
  }
}

it('rolls pods with two brokers, and keeps enough replicas in sync', async () => {
  written = await KubeLoad.start(cluster)
  const before = new Set((await cluster.pods()).map(({ metadata }) => metadata.uid))
  await cluster.change({ config: { 'num.partitions': 2 } })
  await cluster.ready(rollMs)
  const { anomalies, refusals } = await written.judge('a roll')
  expect(anomalies).toEqual([])
  expect(refusals.get('NOT_ENOUGH_REPLICAS')).toBeUndefined()
  expect((await cluster.pods()).filter(({ metadata }) => before.has(metadata.uid))).toEqual([])
  await expectOn(all)
})

it('lowers them to one broker, and keeps every record', async () => {
  const load = await KubeLoad.start(cluster)
  await cluster.change(withBrokers(1))
  await cluster.ready(rollMs)
  await expectOn(first)
  expect((await load.judge('one broker in each pod')).anomalies).toEqual([])
  const { anomalies, records } = await written.readAgain(cluster)
  expect(anomalies).toEqual([])
  expect(records).toBeGreaterThan(0)
})

it('raises them to two again, and spreads the replicas', async () => {
  await cluster.change(withBrokers(2))
  await cluster.ready(rollMs)
  await expectOn(all)
  expect((await written.readAgain(cluster)).anomalies).toEqual([])
})

it('refuses the field for a pool without brokers', async () => {
  const nodePools = separate(3, 3).map((pool) => ({ ...pool, brokersPerPod: 2 }))
  await expect(cluster.change({ nodePools })).rejects.toThrow('pools with the role broker')
})

it('lowers a single node, whose brokers can only hand over to each other', async () => {
  const single = await TestCluster.start('one-pod', { ...withBrokers(2, 1), config: {} })
  onTestFinished(() => single.close())
  const load = await KubeLoad.start(single, 1)
  await single.change(withBrokers(1, 1))
  await single.ready(rollMs)
  await single.findBrokers()
  expect(await single.admin.brokers()).toEqual([0])
  expect((await load.judge('a single node')).anomalies).toEqual([])
})
