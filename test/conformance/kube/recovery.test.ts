// Two, then three, of three controllers lose their volumes; every acknowledged record is read.

import { afterEach, beforeAll, expect, it } from 'vitest'
import { runSamsa, succeeded } from '../../support/cli/run-cli.ts'
import { pageCommand } from '../../support/docs/page-command.ts'
import { kubectl } from '../../support/kube/kube.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { conditionOf, idOf, separate, TestCluster } from '../../support/kube/test-cluster.ts'

let cluster: TestCluster
beforeAll(() => helmInstall())
afterEach(() => cluster.close())

const here = (...args: string[]) => kubectl('-n', cluster.namespace, ...args)
const plugIn = async (args: string[]) =>
  succeeded(await runSamsa([...args, '-n', cluster.namespace])).stdout

async function loseAndRecover(count: number): Promise<void> {
  const { clusterId, voters = [] } = await cluster.status()
  const lost = (await cluster.pods()).filter((pod) => voters.includes(idOf(pod))).slice(0, count)
  const selector = `samsa.io/node-id in (${lost.map(idOf).join()})`
  await here('delete', 'pvc', '-l', selector, '--wait=false')
  await here('delete', 'pods', '-l', selector)
  await cluster.until(
    (one) => conditionOf(one, 'StorageReady')?.message.includes('kubectl samsa recover') === true,
    'the status to name the way back',
    180_000,
  )
  await plugIn(pageCommand('operating/recovery.md', /^kubectl/, { shop: cluster.name }))
  const { status, metadata } = await cluster.ready(400_000)
  expect(status?.clusterId).toBe(clusterId)
  expect(status?.voters).toHaveLength(3)
  expect(metadata.annotations).not.toHaveProperty(['samsa.io/recover'])
  expect(await plugIn(['kube', 'status'])).toContain('every partition has an in-sync replica left')
  expect(await here('get', 'pods', '-o', 'jsonpath={..initContainers}')).toBe('')
}

it.each([
  { name: 'combined', spec: {}, losses: [2] },
  { name: 'separate', spec: { nodePools: separate(3, 3) }, losses: [2, 3] },
])(
  '$name controllers lose $losses of three volumes',
  async ({ name, spec, losses }) => {
    cluster = await TestCluster.start(`recovery-${name}`, spec)
    const load = await KubeLoad.start(cluster)
    const { acked } = await load.judge('before the volumes are lost')
    for (const count of losses) {
      await cluster.inSync(load.topic)
      await loseAndRecover(count)
      await cluster.inSync(load.topic)
      expect(await load.readAgain(cluster)).toEqual({ anomalies: [], records: acked })
    }
  },
  1_200_000,
)
