// The chart's life cycle: install an older version, upgrade it with its CRDs, uninstall while
// clusters keep running, reinstall. Also an install with Roles limited to one namespace.

import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { run } from '../../support/conformance/processes.ts'
import { dropNamespace, kubectl, kubectlApply } from '../../support/kube/kube.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import {
  chart,
  helm,
  helmInstall,
  helmUninstall,
  operatorPods,
  releaseNamespace,
} from '../../support/kube/release.ts'
import { TestCluster } from '../../support/kube/test-cluster.ts'

const older = mkdtempSync(join(tmpdir(), 'samsa-chart-'))
const patiently = { timeout: 60_000, interval: 500 }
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

/** Ready may be an earlier operator's word; a config that reaches a broker shows this one at work. */
async function reconciles(retentionMs: number): Promise<void> {
  const config = { 'log.retention.ms': retentionMs }
  await cluster.change({ config })
  await cluster.ready()
  const applied = () => cluster.brokerConfig(0, 'log.retention.ms')
  await expect.poll(applied, patiently).toBe(String(retentionMs))
}

it('an upgrade of the chart updates its CRDs and restarts no broker', async () => {
  await helmInstall({ from: older, values: ['replicas=1'] })
  expect(await columns('kafkaclusters')).toBe('')
  cluster = await TestCluster.start('charted')
  const before = await cluster.incarnations()
  await helmInstall()
  expect(await columns('kafkaclusters')).toContain('Ready')
  const replicas = ['get', 'deployment', 'samsa-operator', '-o', 'jsonpath={.status.readyReplicas}']
  expect(await kubectl('-n', releaseNamespace, ...replicas)).toBe('2')
  await reconciles(3_600_000)
  expect(await cluster.incarnations()).toEqual(before)
})

it('an uninstall keeps CRDs and clusters, and a reinstall manages them again', async () => {
  const load = await KubeLoad.start(cluster)
  const before = await cluster.incarnations()
  await helmUninstall()
  await expect.poll(operatorPods, patiently).toEqual([])
  await load.goesOn()
  expect(await kubectl('-n', 'charted', 'get', 'kafkaclusters', '-o', 'name')).toContain('/samsa')
  expect(await cluster.incarnations()).toEqual(before)
  await helmInstall()
  await reconciles(7_200_000)
  expect(await cluster.incarnations()).toEqual(before)
  const { anomalies } = await load.judge('a release that went and came back')
  expect(anomalies).toEqual([])
})

it('an operator with Roles works in its namespace alone, and can be deleted with it', async () => {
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
    // No operator manages the other cluster: a later change here is carried out, and that one not.
    const { metadata } = await cluster.get()
    await cluster.change({ paused: true })
    const own = await TestCluster.start(namespace, { nodePools: oneNode, config: alone })
    await own.topic('orders', { partitions: 2, replicas: 1, deletionPolicy: 'Delete' })
    expect(await own.admin.partitions('orders')).toHaveLength(2)
    expect((await cluster.status()).observedGeneration).toBe(metadata.generation)
    await kubectlApply(namespace, [alice])
    const finalizers = ['kafkatopics,kafkausers', '-o', 'jsonpath={..finalizers[*]}']
    const held = () => kubectl('-n', namespace, 'get', ...finalizers)
    await expect.poll(held, patiently).toBe('samsa.io/topic samsa.io/user')
    await dropNamespace(namespace, 120_000)
  } finally {
    await helm('uninstall', 'samsa', '-n', namespace, '--ignore-not-found')
  }
})

it('the operator makes the token of its PodMonitor, and an upgrade keeps it', async () => {
  await kubectlApply('default', [podMonitors])
  await kubectl('wait', '--for=condition=Established', 'crd', podMonitors.metadata.name)
  const here = (...args: string[]) => kubectl('-n', releaseNamespace, ...args)
  const token = async () =>
    atob(await here('get', 'secret', 'samsa-operator-metrics', '-o', 'jsonpath={.data.token}'))
  const statusFor = async (bearer: string) => {
    const request = JSON.stringify({ headers: { authorization: `Bearer ${bearer}` } })
    const script = `fetch('http://127.0.0.1:8080/metrics', ${request})
      .then(({ status }) => console.log(status))`
    return Number(await here('exec', 'deployment/samsa-operator', '--', 'node', '-e', script))
  }
  try {
    await helmInstall({ values: ['podMonitor.enabled=true'] })
    const first = await token()
    await helmInstall({ values: ['podMonitor.enabled=true', 'podMonitor.labels.team=a'] })
    expect(await token()).toBe(first)
    expect([await statusFor(first), await statusFor('wrong')]).toEqual([200, 401])
  } finally {
    await helmUninstall()
    await kubectl('delete', 'crd', podMonitors.metadata.name)
  }
})

it('the API server accepts the plain manifests', async () => {
  const manifests = new URL('../../../manifests/samsa.yaml', import.meta.url).pathname
  const response = await kubectl('apply', '--server-side', '--dry-run=server', '-f', manifests)
  expect(response).toContain('deployment.apps/samsa-operator serverside-applied (server dry run)')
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
const alice = {
  apiVersion: 'samsa.io/v1',
  kind: 'KafkaUser',
  metadata: { name: 'alice' },
  spec: { clusterRef: { name: 'samsa' }, authentication: { type: 'scram-sha-512' } },
}
/** Stands in for the definition that the Prometheus operator brings. */
const podMonitors = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'podmonitors.monitoring.coreos.com' },
  spec: {
    group: 'monitoring.coreos.com',
    names: { kind: 'PodMonitor', plural: 'podmonitors' },
    scope: 'Namespaced',
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
        },
      },
    ],
  },
}
