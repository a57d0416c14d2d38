// This version takes over clusters created by the chart and operator of each release: those of
// the last one by a rolling restart, and earlier ones in the two ways of kubernetes/upgrading.md.

import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { tagImage } from '../../support/kube/harness.ts'
import { kubectl } from '../../support/kube/kube.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { PodWatch } from '../../support/kube/pod-watch.ts'
import { helmInstall, image, removeSamsa } from '../../support/kube/release.ts'
import { conditionOf, TestCluster } from '../../support/kube/test-cluster.ts'
import { releasedCommits } from '../../support/month/program.ts'

const commits = new Map(releasedCommits.map((commit, index) => [`0.${index + 1}.0`, commit]))
const last = '0.5.0'

// The operator tells releases by the tags of their images.
beforeAll(async () => {
  for (const [version, commit] of commits) await tagImage(commit, version)
})

async function createdBy(version: string): Promise<TestCluster> {
  const commit = commits.get(version)
  const chart = `${process.env['SAMSA_KUBE_RELEASED_CHARTS']}/${commit}/samsa`
  await removeSamsa()
  await helmInstall({ from: chart, values: [`image.tag=${version}`] })
  const cluster = await TestCluster.start(`released-${commit}`)
  onTestFinished(() => cluster.close(), 300_000)
  return cluster
}

const untilReason = (cluster: TestCluster, reason: string) =>
  cluster.until((one) => conditionOf(one, 'Ready')?.reason === reason, reason, 180_000)

async function untilRuns(cluster: TestCluster, version: string): Promise<void> {
  await cluster.until(({ status }) => status?.version === version, `release ${version}`, 300_000)
  await cluster.ready(120_000)
}

async function leftAlone(cluster: TestCluster): Promise<void> {
  const before = await cluster.incarnations()
  await helmInstall()
  await untilReason(cluster, 'ReleaseTooOld')
  expect(await cluster.incarnations()).toEqual(before)
}

it.each(['0.1.0', '0.2.0', '0.3.0'])(
  'a cluster of %s keeps all records through a stop',
  async (version) => {
    const cluster = await createdBy(version)
    const load = await KubeLoad.start(cluster)
    await leftAlone(cluster)
    const { acked } = await load.judge('before all pods stop')
    await cluster.change({ hibernated: true })
    await untilReason(cluster, 'Hibernated')
    await cluster.change({ hibernated: null })
    await untilRuns(cluster, image().tag)
    expect(await load.readAgain(cluster)).toEqual({ anomalies: [], records: acked })
  },
)

it('a cluster of 0.4.0 keeps all records on its way through the last release', async () => {
  const cluster = await createdBy('0.4.0')
  const load = await KubeLoad.start(cluster)
  await leftAlone(cluster)
  for (const version of [last, null]) {
    await cluster.change({ version })
    await untilRuns(cluster, version ?? image().tag)
  }
  expect((await load.judge('two rolling upgrades')).anomalies).toEqual([])
})

it('an upgrade from the last release keeps all records, in one ordered roll', async () => {
  const cluster = await createdBy(last)
  const load = await KubeLoad.start(cluster)
  const watch = await PodWatch.start(cluster)
  await helmInstall()
  await watch.until(() => watch.replaced.size === 3, 'every pod to be replaced')
  await cluster.ready(120_000)
  await cluster.until((one) => conditionOf(one, 'UpgradeFinalized')?.status === 'True', 'finalized')
  // A second roll would have begun by then.
  await watch.forSoLong(10_000)
  await cluster.ready()
  watch.stop()
  const { anomalies, refusals } = await load.judge('a new release of the operator')
  expect(anomalies).toEqual([])
  expect(refusals.get('NOT_ENOUGH_REPLICAS')).toBeUndefined()
  expect(watch.awayMax).toBe(1)
  expect([...watch.replaced.values()]).toEqual([1, 1, 1])
})

it('nodes of the last release restart under this operator, and found no second cluster', async () => {
  const pinned = await TestCluster.start('pinned', { version: last })
  const here = (...args: string[]) => kubectl('-n', pinned.namespace, ...args)
  try {
    const load = await KubeLoad.start(pinned)
    const { acked } = await load.judge('before all pods stop')
    await here('delete', 'pods', '--all')
    await pinned.inSync(load.topic, 120_000)
    expect(await load.readAgain(pinned)).toEqual({ anomalies: [], records: acked })
    await here('delete', 'pvc', '--all', '--wait=false')
    await here('delete', 'pods', '--all')
    await untilReason(pinned, 'VolumesLost')
    const log = () => here('logs', 'samsa-nodes-0')
    await expect.poll(log, { timeout: 90_000, interval: 500 }).toContain('waits to be added')
  } finally {
    await pinned.close()
  }
})
