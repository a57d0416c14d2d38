// An API server outage: brokers are unaffected, and the operator resumes as soon as it ends,
// however long it lasted.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { expectFigure } from '../../support/conformance/figures.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { apiServer } from '../../support/kube/harness.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { TestCluster } from '../../support/kube/test-cluster.ts'

/** Well beyond the lease duration, and beyond the longest pause between the operator's retries. */
const awayMs = process.env['SAMSA_KUBE_LENGTH'] === 'full' ? 600_000 : 120_000

let cluster: TestCluster

beforeAll(async () => {
  await helmInstall()
  cluster = await TestCluster.start('served')
})
// The rest of Kubernetes is slow to notice that the API server is back, and to remove a namespace.
afterAll(() => cluster.close(280_000))

it('brokers outlast an API server outage; a change then applies within 5 s (19)', async () => {
  const load = await KubeLoad.start(cluster)
  const before = await cluster.incarnations()
  await apiServer('stop')
  try {
    const untilMs = performance.now() + awayMs
    while (performance.now() < untilMs) await load.goesOn()
  } finally {
    await apiServer('start')
  }
  // Change the spec at once, before the operator has noticed that the API server is back.
  await cluster.change({ config: { 'log.retention.ms': 3_600_000 } })
  const startMs = performance.now()
  const [first] = cluster.addresses
  await waitFor(
    async () => (await cluster.brokerConfig(first?.id ?? -1, 'log.retention.ms')) === '3600000',
    { what: 'the change to be seen', timeoutMs: 90_000 },
  )
  const seconds = (performance.now() - startMs) / 1000
  await cluster.ready()
  const { anomalies } = await load.judge(`${awayMs / 1000} s without the API server`)
  console.log(`the change was carried out ${seconds.toFixed(1)} s after it was made`)
  expect(anomalies).toEqual([])
  expectFigure(seconds, 5, 'seconds')
  expect(await cluster.incarnations()).toEqual(before)
})
