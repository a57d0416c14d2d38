// Nodes with a CPU limit of 250m, under load: slow must not be taken for dead. Counts that depend
// on the speed of the machine are printed, not judged.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { eventsOf } from '../../support/chaos/check-progress.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { kubectl } from '../../support/kube/kube.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { combined, TestCluster } from '../../support/kube/test-cluster.ts'

/** Batches of the load: most of a minute, if the nodes keep up. */
const batches = 4_000

let cluster: TestCluster

beforeAll(async () => {
  await helmInstall()
  const resources = { requests: { cpu: '100m', memory: '192Mi' }, limits: { cpu: '250m' } }
  cluster = await TestCluster.start('slow', { nodePools: [combined(3, { resources })] })
})
afterAll(() => cluster.close())

it('a cluster with 250m of CPU per node is Ready, restarts no pod and loses no record', async () => {
  const incarnations = await cluster.incarnations()
  const load = await KubeLoad.start(cluster)
  await waitFor(() => eventsOf(load.history.events, 'acked').length >= batches, {
    what: `${batches} acknowledged batches`,
    timeoutMs: 240_000,
    everyMs: 1_000,
  })
  await cluster.inSync(load.topic)
  const { anomalies } = await load.judge('a CPU limit of 250m')
  expect(anomalies).toEqual([])
  await cluster.ready()
  expect(await cluster.incarnations()).toEqual(incarnations)
  const pods = await cluster.pods()
  expect(pods.map(({ status }) => status?.containerStatuses?.[0]?.restartCount)).toEqual([0, 0, 0])
  for (const { metadata } of pods) {
    const log = await kubectl('logs', '--namespace', cluster.namespace, metadata.name)
    const count = (text: string) => log.split(text).length - 1
    console.log(
      `${metadata.name}: became the active controller ${count('is the active one')} times, ` +
        `fenced ${count('session timed out')} silent brokers, ` +
        `allowed more silence ${count('was slow, not dead')} times`,
    )
  }
})
