// This version takes over clusters created by the chart and operator of each release.

import { expect, it, onTestFinished } from 'vitest'
import { kubectl } from '../../support/kube/kube.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { PodWatch } from '../../support/kube/pod-watch.ts'
import { helmInstall, removeSamsa } from '../../support/kube/release.ts'
import { conditionOf, TestCluster } from '../../support/kube/test-cluster.ts'
import { releasedCommit, releasedCommits } from '../../support/month/program.ts'

it.each(releasedCommits)(
  'an upgrade from %s keeps all records, in one ordered roll',
  async (from) => {
    const chart = `${process.env['SAMSA_KUBE_RELEASED_CHARTS']}/${from}/samsa`
    await removeSamsa()
    await helmInstall({ from: chart, values: [`image.tag=${from}`] })
    const cluster = await TestCluster.start(`released-${from}`)
    onTestFinished(() => cluster.close(), 300_000)
    const load = await KubeLoad.start(cluster)
    const watch = await PodWatch.start(cluster)
    await helmInstall()
    await watch.until(() => watch.replaced.size === 3, 'every pod to be replaced')
    await cluster.ready(120_000)
    // A second roll would have begun by then.
    await watch.forSoLong(10_000)
    await cluster.ready()
    watch.stop()
    const { anomalies, refusals } = await load.judge('a new release of the operator')
    expect(anomalies).toEqual([])
    expect(refusals.get('NOT_ENOUGH_REPLICAS')).toBeUndefined()
    expect(watch.awayMax).toBe(1)
    expect([...watch.replaced.values()]).toEqual([1, 1, 1])
  },
)

it('nodes of the first release restart under this operator, and found no second cluster', async () => {
  const pinned = await TestCluster.start('pinned', { version: releasedCommit })
  const here = (...args: string[]) => kubectl('-n', pinned.namespace, ...args)
  try {
    const load = await KubeLoad.start(pinned)
    const { acked } = await load.judge('before all pods stop')
    await here('delete', 'pods', '--all')
    await pinned.inSync(load.topic, 120_000)
    expect(await load.readAgain(pinned)).toEqual({ anomalies: [], records: acked })
    await here('delete', 'pvc', '--all', '--wait=false')
    await here('delete', 'pods', '--all')
    await pinned.until((one) => conditionOf(one, 'Ready')?.reason === 'VolumesLost', 'the loss')
    const log = () => here('logs', 'samsa-nodes-0')
    await expect.poll(log, { timeout: 90_000, interval: 500 }).toContain('waits to be added')
  } finally {
    await pinned.close()
  }
})
