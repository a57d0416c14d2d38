// The chart's life cycle: install an older version, upgrade it with its CRDs, uninstall while
// clusters keep running, reinstall. Also an install with Roles limited to one namespace.

import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { run } from '../../support/conformance/processes.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { kubectl } from '../../support/kube/kube.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import {
  chart,
  helm,
  helmInstall,
  helmUninstall,
  leader,
  releaseNamespace,
} from '../../support/kube/release.ts'
import { TestCluster } from '../../support/kube/test-cluster.ts'

const older = mkdtempSync(join(tmpdir(), 'samsa-chart-'))
let cluster: TestCluster

beforeAll(async () => {
  await helmUninstall()
  makeOlderChart()
})
afterAll(async () => {
  rmSync(older, { recursive: true })
  await cluster.close()
  await helmInstall()
})

/** Copies the current chart, with fewer columns in its CRDs and one replica. */
function makeOlderChart(): void {
  cpSync(chart, older, { recursive: true })
  const definitions = join(older, 'templates/crds')
  for (const name of readdirSync(definitions)) {
    const path = join(definitions, name)
    const text = readFileSync(path, 'utf8')
    const without = text.replace(
      /^ {6}additionalPrinterColumns:\n(?: {8}- .*\n(?: {10}\w.*\n)*)+/m,
      '',
    )
    expect(without).not.toBe(text)
    writeFileSync(path, without)
  }
}

const columns = (kind: string) =>
  kubectl('get', 'crd', `${kind}.samsa.io`, '-o', 'jsonpath={..additionalPrinterColumns[*].name}')

it('an upgrade of the chart updates its CRDs and restarts no broker', async () => {
  await helmInstall({ from: older, values: ['replicas=1'] })
  expect(await columns('kafkaclusters')).toBe('')
  cluster = await TestCluster.start('charted')
  const before = await cluster.incarnations()
  await helmInstall()
  expect(await columns('kafkaclusters')).toContain('Ready')
  const replicas = ['get', 'deployment', 'samsa-operator', '-o', 'jsonpath={.status.readyReplicas}']
  expect(await kubectl('-n', releaseNamespace, ...replicas)).toBe('2')
  await waitFor(async () => (await leader()) !== undefined, {
    what: 'an operator to lead',
    timeoutMs: 60_000,
  })
  await cluster.ready()
  expect(await cluster.incarnations()).toEqual(before)
})

it('an uninstall keeps CRDs and clusters, and a reinstall manages them again', async () => {
  const load = await KubeLoad.start(cluster)
  const before = await cluster.incarnations()
  await helmUninstall()
  await load.goesOn()
  expect(await kubectl('-n', 'charted', 'get', 'kafkaclusters', '-o', 'name')).toContain('/samsa')
  expect(await cluster.incarnations()).toEqual(before)
  await helmInstall()
  await cluster.change({ config: { 'log.retention.ms': 7_200_000 } })
  await cluster.ready()
  expect(await cluster.incarnations()).toEqual(before)
  const { anomalies } = await load.judge('a release that went and came back')
  expect(anomalies).toEqual([])
})

it('an operator with Roles works in its namespace and has no rights outside it', async () => {
  await helmUninstall()
  const namespace = 'roles'
  // The CRDs belong to another release.
  const values = ['clusterWide=false', 'crds.install=false', 'replicas=1']
  await helmInstall({ namespace, values })
  try {
    const account = `system:serviceaccount:${namespace}:samsa-operator`
    const canI = async (...what: string[]) => {
      const asked = ['auth', 'can-i', ...what, `--as=${account}`]
      return (await run('kubectl', asked, { allowFailure: true })).stdout.toString().trim()
    }
    expect(await canI('create', 'pods', '-n', namespace)).toBe('yes')
    expect(await canI('list', 'pods', '-n', 'charted')).toBe('no')
    expect(await canI('list', 'nodes')).toBe('no')
    expect(await kubectl('get', 'clusterroles', '-o', 'name')).not.toContain('samsa')
    const own = await TestCluster.start(namespace, { nodePools: oneNode, config: alone })
    await own.topic('orders', { partitions: 2, replicas: 1 })
    expect(await own.admin.partitions('orders')).toHaveLength(2)
    // No operator manages the other cluster.
    const { metadata } = await cluster.get()
    await cluster.change({ paused: true })
    expect((await cluster.status()).observedGeneration).toBe(metadata.generation)
    await own.close()
  } finally {
    await helm('uninstall', 'samsa', '-n', namespace, '--ignore-not-found')
  }
})

it('the API server accepts the plain manifests', async () => {
  const manifests = new URL('../../../manifests/samsa.yaml', import.meta.url).pathname
  const answer = await kubectl('apply', '--server-side', '--dry-run=server', '-f', manifests)
  expect(answer).toContain('deployment.apps/samsa-operator serverside-applied (server dry run)')
})

const oneNode = [
  {
    name: 'nodes',
    roles: ['broker', 'controller'],
    replicas: 1,
    volumes: [{ id: 0, size: '1Gi' }],
  },
]
const alone = { 'default.replication.factor': 1, 'min.insync.replicas': 1 }
