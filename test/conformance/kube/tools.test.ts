// What other tools do to a cluster: evictions, restores of its objects, hibernation, and policies.

import { addressText } from '@samsa/proto/address'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { kinds } from '../../../operator/kube/objects.ts'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { run } from '../../support/conformance/processes.ts'
import { kubeClient, kubectl } from '../../support/kube/kube.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { combined, conditionOf, TestCluster } from '../../support/kube/test-cluster.ts'

const namespace = 'tools'
const patiently = { timeout: 240_000, interval: 1_000 }
let cluster: TestCluster

beforeAll(async () => {
  await helmInstall()
  cluster = await TestCluster.start(namespace)
  await cluster.topic('orders', { partitions: 1 })
  await samsa('produce -t orders', 'one\ntwo\n')
})
afterAll(() => cluster.close(patiently.timeout))

const here = (...args: string[]) => kubectl('-n', namespace, ...args)
const samsa = (line: string, input = '') =>
  samsaOutput(cluster.addresses.map(addressText).join(), line.split(' '), { input })
const until = (type: string, text: string) =>
  cluster.until(
    (one) => JSON.stringify(conditionOf(one, type) ?? {}).includes(text),
    `${type} to say ${text}`,
    patiently.timeout,
  )

async function expectWhole(): Promise<void> {
  await cluster.ready(patiently.timeout)
  await cluster.inSync('orders')
  expect(await samsa('consume orders -e')).toBe('one\ntwo\n')
}

it('no pod is evicted whose successor would be refused', async () => {
  const metadata = { name: 'samsa-nodes-0' }
  const input = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata })
  const path = `/api/v1/namespaces/${namespace}/pods/${metadata.name}/eviction?dryRun=All`
  const evict = () => run('kubectl', ['create', '--raw', path, '-f', '-'], { input })
  const template = { pod: { priorityClassName: 'nope' } }
  await cluster.change({ nodePools: [combined(3, { template })] })
  await until('DisruptionAllowed', 'PodCannotReturn')
  await expect(evict()).rejects.toThrow('disruption budget')
  await cluster.change({ nodePools: [combined(3)] })
  await expect.poll(evict, patiently).toBeDefined()
})

it('a lost pod returns as it was while a quota refuses its successor', async () => {
  await expectWhole()
  await here('create', 'quota', 'tight', '--hard=limits.memory=2304Mi')
  await expect.poll(() => here('get', 'quota'), patiently).toContain('2304Mi/2304Mi')
  const resources = { requests: { cpu: '100m', memory: '192Mi' }, limits: { memory: '1Gi' } }
  await cluster.change({ nodePools: [combined(3, { resources })] })
  await until('DisruptionAllowed', 'exceeded quota')
  await here('delete', 'pod', 'samsa-nodes-0')
  const shown = 'jsonpath={.items[*].spec.containers[0].resources.limits.memory}'
  const limits = () => here('get', 'pods', '-o', shown)
  await expect.poll(limits, patiently).toBe('768Mi 768Mi 768Mi')
  await cluster.change({ nodePools: [combined(3)] })
  await here('delete', 'quota', 'tight')
  await expectWhole()
})

it('peers, labels and annotations restart no pod, and a second apply changes nothing', async () => {
  const pods = await cluster.incarnations()
  const peers = (podSelector: object) => ({ metrics: { networkPolicyPeers: [{ podSelector }] } })
  await cluster.change(peers({ matchLabel: { app: 'prometheus' } }))
  await until('ListenersReady', 'check networkPolicyPeers')
  const annotations = { 'karpenter.sh/do-not-disrupt': 'true' }
  const labelled = { metadata: { labels: { team: 'a' } } }
  const spec = {
    ...peers({ matchLabels: { app: 'prometheus' } }),
    nodePools: [combined(3, { template: { pod: { metadata: { annotations } } } })],
    template: { pod: labelled, service: labelled, networkPolicy: labelled },
    tenants: [{ namespace: 'team', prefix: 'team-', quotas: { producerByteRate: 1_000 } }],
  }
  const { apiVersion, kind } = kinds.kafkaCluster
  const input = JSON.stringify({ apiVersion, kind, metadata: { name: cluster.name }, spec })
  const byGit = (verb: string) =>
    run('kubectl', ['-n', namespace, verb, '--server-side', '--force-conflicts', '-f', '-'], {
      input,
    })
  await byGit('apply')
  await cluster.ready()
  expect((await byGit('diff')).text).toBe('')
  const objects = await here('get', 'pods,services,netpol', '-l', 'team=a', '-o', 'json')
  for (const text of ['prometheus', 'do-not-disrupt', 'ClusterIP']) expect(objects).toContain(text)
  expect(await cluster.incarnations()).toEqual(pods)
})

it('pods without an owner are adopted as they run', async () => {
  const [pods, { spec }] = [await cluster.incarnations(), await cluster.get()]
  await here('delete', 'kafkacluster', cluster.name, '--cascade=orphan')
  await cluster.create(spec)
  await expectWhole()
  expect(await cluster.incarnations()).toEqual(pods)
  expect((await cluster.pods()).map(({ metadata }) => metadata.ownerReferences?.length)).toEqual([
    1, 1, 1,
  ])
})

it('a hibernated cluster wakes with its records', async () => {
  await cluster.change({ hibernated: true })
  await until('Ready', '"Hibernated"')
  expect(await cluster.pods()).toEqual([])
  await cluster.change({ hibernated: null })
  await expectWhole()
})

it('empty volumes under restored claims are reported, and recovered after a renamed pool', async () => {
  await cluster.change({ nodePools: [combined(3, { name: 'main' })] })
  await cluster.ready(2 * patiently.timeout)
  await cluster.findBrokers()
  await expectWhole()
  await cluster.change({ hibernated: true })
  await until('Ready', '"Hibernated"')
  const { items } = await cluster.list(kinds.volumeClaim)
  for (const { apiVersion, kind, metadata } of items.slice(0, 2)) {
    const { name, labels = {} } = metadata
    const own = Object.entries(metadata.annotations ?? {}).filter(([key]) =>
      key.startsWith('samsa'),
    )
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } }
    const annotations = Object.fromEntries(own)
    const restored = { apiVersion, kind, metadata: { name, namespace, labels, annotations }, spec }
    await here('delete', 'pvc', name)
    await kubeClient().create(kinds.volumeClaim, restored)
  }
  await cluster.change({ hibernated: null })
  await until('StorageReady', '2 of 3 controllers have empty volumes')
  await cluster.change({}, { 'samsa.io/recover': 'true' })
  await expectWhole()
}, 1_200_000)
