// Several Helm releases in one Kubernetes: an upgrade from 0.1.0, and an install by a namespace
// owner with no rights beyond it. None of this may delete the CRDs, which would delete all
// KafkaClusters.

import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { run } from '../../support/conformance/processes.ts'
import { dropNamespace, kubectl, kubectlApply, makeNamespace } from '../../support/kube/kube.ts'
import {
  chart,
  helmInstall,
  helmUninstall,
  image,
  releaseNamespace,
} from '../../support/kube/release.ts'
import { combined, TestCluster } from '../../support/kube/test-cluster.ts'

const older = mkdtempSync(join(tmpdir(), 'samsa-chart-'))
const definitions = new URL('../../../manifests/definitions.yaml', import.meta.url).pathname
const { repository, tag } = image()

beforeAll(async () => {
  await helmUninstall()
  await kubectl('delete', 'crd', '--ignore-not-found', ...crds)
  makeOlderChart()
  for (const namespace of ['former', 'owned']) await makeNamespace(namespace)
})
afterAll(async () => {
  rmSync(older, { recursive: true })
  await helm('uninstall', 'samsa', '--namespace', 'former', '--ignore-not-found')
  for (const namespace of ['former', 'owned']) await dropNamespace(namespace)
  await kubectl('delete', 'clusterrole', 'samsa-view', 'samsa-edit', 'samsa-install')
  // The CRDs belong to an uninstalled release, and a new release would not update them.
  await helmUninstall()
  await kubectl('delete', 'crd', ...crds)
  await helmInstall()
})

const crds = [
  'kafkaclusters',
  'kafkatopics',
  'kafkausers',
  'kafkamirrors',
  'kafkaqueues',
  'kafkaexchanges',
  'kafkapolicies',
  'kafkaschemas',
].map((kind) => `${kind}.samsa.io`)
const uidOf = (...what: string[]) => kubectl('get', ...what, '-o', 'jsonpath={..metadata.uid}')

/** Builds the chart as in 0.1.0: a value alone controls the CRDs, and nothing records them. */
function makeOlderChart(): void {
  cpSync(chart, older, { recursive: true })
  const change = (name: string, from: string, to: string) => {
    const path = join(older, name)
    const text = readFileSync(path, 'utf8')
    expect(text).toContain(from)
    writeFileSync(path, text.replace(from, to))
  }
  const condition = 'eq (include "samsa.definitions" . | trim) "true"'
  for (const name of readdirSync(join(older, 'templates/crds'))) {
    change(`templates/crds/${name}`, condition, '.Values.crds.install')
  }
  change('values.yaml', '\n  install:\n', '\n  install: true\n')
  change('templates/deployment.yaml', 'samsa.io/definitions: ', 'example.org/other: ')
  for (const name of ['refusals', 'people', 'rollback-guard'])
    rmSync(join(older, `templates/${name}.yaml`))
}

async function helm(...args: readonly string[]): Promise<string> {
  const { code, text } = await run('helm', args, { allowFailure: true })
  return code === 0 ? '' : text
}

/** Returns the error if the upgrade is refused, otherwise an empty string. */
function upgrade(from: string, namespace: string, ...values: string[]): Promise<string> {
  const set = [`image.repository=${repository}`, `image.tag=${tag}`, 'replicas=1', ...values]
  const where = ['--namespace', namespace, '--wait', '--timeout', '90s']
  const settings = set.flatMap((value) => ['--set', value])
  return helm('upgrade', '--install', 'samsa', from, ...where, ...settings)
}

it('a reinstalled release adopts the CRDs that it left behind', async () => {
  await helmInstall()
  const before = await uidOf('crd', ...crds)
  await helmUninstall()
  await helmInstall()
  expect(await uidOf('crd', ...crds)).toBe(before)
  const path = 'jsonpath={.metadata.annotations.samsa\\.io/definitions}'
  const deployment = ['-n', releaseNamespace, 'get', 'deployment', 'samsa-operator']
  expect(await kubectl(...deployment, '-o', path)).toBe('true')
  await helmUninstall()
  await kubectl('delete', 'crd', ...crds)
})

it('an upgrade from 0.1.0 deletes no CRD, whatever its values', async () => {
  const roles = 'clusterWide=false'
  expect(await upgrade(older, 'former', roles, 'crds.keep=false')).toBe('')
  const spec = {
    paused: true,
    nodePools: [combined(1)],
    listeners: [{ name: 'plain', port: 9092, type: 'internal' }],
  }
  const metadata = { name: 'precious' }
  const object = { apiVersion: 'samsa.io/v1', kind: 'KafkaCluster', metadata, spec }
  await kubectlApply('former', [object])
  const cluster = ['-n', 'former', 'kafkacluster', 'precious']
  const before = [await uidOf('crd', ...crds), await uidOf(...cluster)]
  expect(before[1]).not.toBe('')
  // Omits crds.keep=false, the value that allowed Helm to delete the CRDs.
  expect(await upgrade(chart, 'former', roles)).toBe('')
  expect([await uidOf('crd', ...crds), await uidOf(...cluster)]).toEqual(before)
  expect(await upgrade(chart, 'former', roles, 'crds.keep=false')).toBe('')
  const refused = await upgrade(chart, 'former', roles, 'crds.install=false')
  expect(refused).toContain('this would delete the definitions')
  expect(await upgrade(chart, 'former', roles)).toBe('')
  expect(await upgrade(chart, 'former', roles, 'crds.install=false')).toBe('')
  expect([await uidOf('crd', ...crds), await uidOf(...cluster)]).toEqual(before)
})

it('the owner of a namespace installs an operator there, with no right beyond it', async () => {
  await kubectl('apply', '--server-side', '--force-conflicts', '-f', definitions)
  const binding = ['create', 'rolebinding', 'owner', '--clusterrole=admin', '--user=owner']
  await kubectl('-n', 'owned', ...binding)
  const asOwner = ['--kube-as-user', 'owner', '--namespace', 'owned']
  const values = [`image.repository=${repository}`, `image.tag=${tag}`, 'clusterWide=false']
  const set = values.flatMap((value) => ['--set', value])
  expect(await helm('install', 'samsa', chart, ...asOwner, '--wait', ...set)).toBe('')
  // Upgrade too: there are two releases, with the administrator's, and neither owns the CRDs.
  expect(await helm('upgrade', 'samsa', chart, ...asOwner, '--wait', ...set)).toBe('')
  const cluster = new TestCluster('owned')
  const config = { 'default.replication.factor': 1, 'min.insync.replicas': 1 }
  await cluster.create({ nodePools: [combined(1)], config })
  await cluster.ready()
  expect(await helm('uninstall', 'samsa', ...asOwner)).toBe('')
})

it('a second operator for all namespaces is refused', async () => {
  await helmInstall()
  const refused = await upgrade(chart, 'owned')
  expect(refused).toContain('release samsa in samsa-system looks after all namespaces already')
})
