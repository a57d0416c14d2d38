// Kubernetes nodes are drained one after the other, as for machine maintenance. Afterwards the pods
// move apart again, if their volumes let them.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { expectFigure } from '../../support/conformance/figures.ts'
import { bindVolume, kubectl } from '../../support/kube/kube.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { PodWatch } from '../../support/kube/pod-watch.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { conditionOf, idOf, TestCluster } from '../../support/kube/test-cluster.ts'

let cluster: TestCluster

beforeAll(async () => {
  await helmInstall()
  cluster = await TestCluster.start('drained')
})
afterAll(() => cluster.close())

it('consecutive drains move one broker at a time, each once the last is in sync', async () => {
  const load = await KubeLoad.start(cluster)
  const watch = await PodWatch.start(cluster)
  const nodes = new Set((await cluster.pods()).map(({ spec }) => spec.nodeName ?? ''))
  expect(nodes.size).toBe(3)
  // No wait between drains: the disruption budget paces them.
  for (const node of nodes) await drain(node)
  await untilApart('ReplicasApart')
  await cluster.ready(180_000)
  expect(new Set((await cluster.pods()).map(({ spec }) => spec.nodeName))).toEqual(nodes)
  watch.stop()
  const { anomalies, refusals, p99Ms } = await load.judge('3 nodes drained')
  expect(anomalies).toEqual([])
  expect(watch.awayMax).toBe(1)
  const refused = [...refusals.keys()].filter((error) => error.startsWith('NOT_ENOUGH_REPLICAS'))
  expect(refused).toEqual([])
  expectFigure(p99Ms, 500, 'ms at p99')
})

it('pods whose volumes are bound to their machine stay, and the status says why', async () => {
  const here = (...args: string[]) => kubectl('-n', cluster.namespace, ...args)
  const [first] = await cluster.pods()
  await drain(first?.spec.nodeName ?? '', async () => {
    await untilApart('TooFewMachines')
    for (const pod of await cluster.pods()) {
      const volume = await here(
        'get',
        'pvc',
        `data-0-samsa-${idOf(pod)}`,
        '-o',
        'jsonpath={.spec.volumeName}',
      )
      await bindVolume(volume, pod.spec.nodeName ?? '')
    }
  })
  const before = await cluster.incarnations()
  await untilApart('VolumesBound')
  await cluster.ready()
  expect(await cluster.incarnations()).toEqual(before)
})

function untilApart(reason: string) {
  return cluster.until(
    (one) => conditionOf(one, 'ReplicasApart')?.reason === reason,
    `ReplicasApart to have the reason ${reason}`,
    240_000,
  )
}

async function drain(node: string, meanwhile = async () => {}): Promise<void> {
  const options = ['--ignore-daemonsets', '--delete-emptydir-data', '--timeout=240s']
  await kubectl('drain', node, `--pod-selector=samsa.io/cluster=${cluster.name}`, ...options)
  try {
    await meanwhile()
  } finally {
    await kubectl('uncordon', node)
  }
}
