// Controllers and brokers are added and removed under load, by editing the resource.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { expectFigure } from '../../support/conformance/figures.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { conditionOf, separate, TestCluster } from '../../support/kube/test-cluster.ts'

let cluster: TestCluster

beforeAll(async () => {
  await helmInstall()
  cluster = await TestCluster.start('scaling', { nodePools: separate(3, 3) })
})
afterAll(() => cluster.close())

it('goes from 3 controllers to 5 and back to 3, voter by voter (scenario 8)', async () => {
  const load = await KubeLoad.start(cluster)
  const changes: number[] = []
  const watched = async (controllers: number) => {
    await cluster.change({ nodePools: separate(controllers, 3) })
    await cluster.until(
      async ({ status }) => {
        const voters = status?.voters?.length ?? 0
        if (voters !== changes.at(-1)) changes.push(voters)
        const pods = (await cluster.pods()).filter(({ metadata }) =>
          metadata.name.includes('-controllers-'),
        )
        return voters === controllers && pods.length === controllers
      },
      `${controllers} voters`,
      180_000,
    )
    await cluster.ready(60_000)
  }
  await watched(5)
  expect((await cluster.admin.quorum()).voters).toHaveLength(5)
  await watched(3)
  expect((await cluster.admin.quorum()).voters).toHaveLength(3)
  const { anomalies, p99Ms } = await load.judge('controllers 3, 5, 3')
  console.log(`voters were ${changes.join(', ')}`)
  expect(anomalies).toEqual([])
  expectFigure(p99Ms, 500, 'ms at p99')
  // Polling may miss a voter count; Raft guarantees that voters change one at a time.
  const orders = ['3,5', '3,4,5'].flatMap((up) => [`${up},3`, `${up},4,3`])
  expect(orders).toContain(changes.join())
})

it('moves a share of the replicas to a fourth broker (scenario 9)', async () => {
  const load = await KubeLoad.start(cluster)
  await cluster.change({ nodePools: separate(3, 4) })
  await cluster.until(({ status }) => status?.readyBrokers === 4, '4 brokers', 120_000)
  await cluster.findBrokers()
  const [added] = cluster.addresses.map(({ id }) => id).toSorted((a, b) => b - a)
  await waitFor(async () => (await replicasOn(added, load.topic)) >= 3, {
    what: 'the new broker to hold its share',
    timeoutMs: 120_000,
  })
  await cluster.ready(120_000)
  const { anomalies, p99Ms } = await load.judge('a fourth broker')
  console.log(`the new broker holds ${await replicasOn(added, load.topic)} of 18 replicas`)
  expect(anomalies).toEqual([])
  expectFigure(p99Ms, 500, 'ms at p99')
})

it('keeps a non-empty broker while draining is off, and applies other changes (10)', async () => {
  await cluster.change({ nodePools: separate(3, 3), rebalance: { onScaleDown: false } })
  const told = await cluster.until(
    (one) => conditionOf(one, 'ScaleSettled')?.reason === 'BrokersNotEmpty',
    'the reason to be told',
    60_000,
  )
  expect(conditionOf(told, 'ScaleSettled')?.message).toContain('onScaleDown is false')
  expect(await brokerPods()).toBe(4)
  await cluster.change({ config: { 'log.retention.ms': 7_200_000 } })
  const [first] = cluster.addresses
  await waitFor(
    async () => (await cluster.brokerConfig(first?.id ?? -1, 'log.retention.ms')) === '7200000',
    { what: 'the config to be applied nevertheless', timeoutMs: 20_000 },
  )
})

it('drains a broker, unregisters it and deletes its pod (scenario 10)', async () => {
  const load = await KubeLoad.start(cluster)
  const leaving = Math.max(...cluster.addresses.map(({ id }) => id))
  await cluster.change({ rebalance: { onScaleDown: true } })
  await cluster.until(async () => (await brokerPods()) === 3, '3 brokers', 180_000)
  await cluster.ready(60_000)
  await cluster.findBrokers()
  expect(cluster.addresses.map(({ id }) => id)).not.toContain(leaving)
  expect(await cluster.admin.brokers()).not.toContain(leaving)
  const { anomalies, p99Ms } = await load.judge('a broker leaves')
  expect(anomalies).toEqual([])
  expectFigure(p99Ms, 500, 'ms at p99')
})

async function brokerPods(): Promise<number> {
  const pods = await cluster.pods()
  return pods.filter(({ metadata }) => metadata.name.includes('-brokers-')).length
}

async function replicasOn(id: number | undefined, topic: string): Promise<number> {
  const partitions = await cluster.admin.partitions(topic)
  return partitions.filter(({ replicas }) => replicas.includes(id ?? -1)).length
}
