// Ordinary mistakes cost no records: deleted claims, an emptied volume, a resource for a topic that
// exists. A spec that cannot work costs no pod.

import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type KubeObject, kinds } from '../../../operator/kube/objects.ts'
import type { KafkaTopic } from '../../../operator/resources/kafka-topic.ts'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { run } from '../../support/conformance/processes.ts'
import { kubeClient, kubectl, read } from '../../support/kube/kube.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { combined, conditionOf, TestCluster, volume } from '../../support/kube/test-cluster.ts'

let cluster: TestCluster

const patiently = { timeout: 90_000, interval: 500 }
const here = (...args: string[]) => kubectl('-n', cluster.namespace, ...args)
const server = () => cluster.addresses.map(({ host, port }) => `${host}:${port}`).join()
const untilReason = (reason: string) =>
  cluster.until((one) => conditionOf(one, 'Ready')?.reason === reason, reason)

beforeAll(() => helmInstall())

/** Deletes all claims, asks for a restart, and then does what the condition advises. */
async function deleteAndSaveClaims(replicas: number): Promise<void> {
  const load = await KubeLoad.start(cluster, replicas)
  const { acked } = await load.judge('before the claims are deleted')
  const [{ clusterId }, before] = [await cluster.status(), await cluster.incarnations()]
  await here('delete', 'pvc', '--all', '--wait=false')
  await cluster.restart()
  const told = await cluster.until(
    ({ status }) => status?.rollout?.blockedBy?.length === replicas,
    'the restart to wait for every claim',
  )
  expect(conditionOf(told, 'Ready')).toMatchObject({ status: 'False', reason: 'ClaimDeleted' })
  expect(await cluster.incarnations()).toEqual(before)
  const advice = /kubectl patch pv .*?'.*?'/.exec(conditionOf(told, 'StorageReady')?.message ?? '')
  await run('sh', ['-c', advice?.[0] ?? 'false'])
  await here('delete', 'pods', '-l', 'samsa.io/cluster')
  await cluster.ready(180_000)
  expect((await cluster.status()).clusterId).toBe(clusterId)
  await cluster.inSync(load.topic)
  expect(await load.readAgain(cluster)).toEqual({ anomalies: [], records: acked })
}

describe('one node', () => {
  const pod = 'samsa-nodes-0'
  // A size in Mi gets its own file system, so StorageReady does not report this machine's disk.
  const pool = (over = {}) => [combined(1, { volumes: volume('256Mi'), ...over })]

  beforeAll(async () => {
    cluster = await TestCluster.start('mistakes-one', { nodePools: pool(), config: {} })
  })
  afterAll(() => cluster.close())

  it('a KafkaTopic keeps the configs of its topic, and leaves internal ones alone', async () => {
    const described = () => samsaOutput(server(), ['topic', 'describe', 'ledger'])
    await samsaOutput(server(), ['topic', 'create', 'ledger', '--config', 'retention.ms=-1'])
    await cluster.topic('ledger', {})
    const statusOf = async (name: string) =>
      (await read<KafkaTopic>(kinds.kafkaTopic, cluster.namespace, name))?.status
    expect((await statusOf('ledger'))?.adoptedConfigs).toEqual({ 'retention.ms': '-1' })
    await cluster.topic('ledger', { partitions: 2 })
    expect(await described()).toContain('retention.ms')
    await cluster.topic('ledger', { partitions: 2, pruneAdopted: true })
    await expect.poll(described, patiently).not.toContain('retention.ms')
    expect(await here('get', 'events')).toContain('RecordsWillBeDeleted')
    const offsets = cluster.topicObject('offsets', { topicName: '__consumer_offsets' })
    await kubeClient().apply<KubeObject>(kinds.kafkaTopic, offsets)
    const reason = async () => (await statusOf('offsets'))?.conditions?.[0]?.reason
    await expect.poll(reason, patiently).toBe('InternalTopic')
  })

  it('keeps its pod under a spec that cannot work, and says why', async () => {
    const before = await cluster.incarnations()
    const says = (text: string) =>
      cluster.until((one) => conditionOf(one, 'Ready')?.message.includes(text) === true, text)
    await here('create', 'quota', 'tight', '--hard=limits.memory=768Mi,requests.cpu=100m,pods=1')
    await expect.poll(() => here('get', 'quota'), patiently).toContain('768Mi/768Mi')
    await cluster.change({ config: { 'log.retension.ms': 5_000 } })
    await says('the nearest one is log.retention.ms')
    const resources = { requests: { cpu: '100m' }, limits: { memory: '1Gi' } }
    await cluster.change({ config: null, nodePools: pool({ resources }) })
    await says('exceeded quota')
    const tolerations = [{ key: 'kafka', operator: 'Exists' }]
    const withPod = (template: object) => ({ nodePools: pool({ template: { pod: template } }) })
    await cluster.change(withPod({ toleration: tolerations }))
    await says('unknown field "spec.toleration"')
    expect(await cluster.incarnations()).toEqual(before)
    await cluster.change(withPod({ containers: [{ name: 'samsa', args: ['node', '--typo'] }] }))
    await says('--typo')
    await cluster.change(withPod({ tolerations }))
    await cluster.ready()
    expect(await here('get', 'pod', pod, '-o', 'jsonpath={.spec.tolerations}')).toContain('kafka')
    await here('delete', 'quota', 'tight')
  })

  it('serves as it was while an edit waits, also after its pod is lost, and takes the revert', async () => {
    const { spec } = await cluster.get()
    const listeners = spec.listeners.map((one) => ({ ...one, port: one.port + 100 }))
    const nodePools = spec.nodePools.map((one) => ({ ...one, volumes: volume('512Mi') }))
    const waits = () =>
      cluster.until(({ status }) => status?.rollout?.awaitingApproval === true, 'the wait')
    const topics = () => samsaOutput(server(), ['topic', 'list']).catch(String)
    const { version } = await cluster.status()
    await cluster.change({
      listeners,
      nodePools,
      version: 'typo',
      updatePolicy: { type: 'OnApproval' },
    })
    await waits()
    expect(await topics()).toContain('ledger')
    await here('delete', 'pod', pod)
    await expect.poll(topics, patiently).toContain('ledger')
    expect((await cluster.status()).version).toBe(version)
    await cluster.change({ ...spec, version: null, updatePolicy: null })
    expect(conditionOf(await cluster.ready(), 'StorageReady')?.reason).toBe('VolumesDiffer')
    await expect.poll(topics, patiently).toContain('ledger')
  })

  it('keeps a deleted claim until its volume is saved', () => deleteAndSaveClaims(1))

  it('founds no cluster on an emptied volume, also without the operator', async () => {
    await cluster.change({ paused: true })
    await untilReason('Paused')
    const wipe = 'mkdir /var/lib/samsa/0/.old; mv /var/lib/samsa/0/* /var/lib/samsa/0/.old; kill 1'
    await here('exec', pod, '--', 'sh', '-c', wipe)
    const log = () => here('logs', pod).catch(() => '')
    await expect.poll(log, patiently).toContain('waits to be added')
    await cluster.change({ paused: false })
  })

  it('says that its claim is lost, and founds a new cluster only when told to', async () => {
    const { clusterId = '' } = await cluster.status()
    await here('delete', 'pvc', '--all', '--wait=false')
    await here('delete', 'pod', pod)
    const told = await untilReason('VolumesLost')
    expect(told.status?.clusterId).toBe(clusterId)
    expect(JSON.stringify(told.status)).not.toContain('samsa dev')
    await cluster.change({}, { 'samsa.io/abandon-cluster-id': clusterId })
    const { status } = await cluster.ready(180_000)
    expect(status?.clusterId).toMatch(/^[\w-]{22}$/)
    expect(status?.clusterId).not.toBe(clusterId)
  })
})

describe('three nodes', () => {
  beforeAll(async () => {
    cluster = await TestCluster.start('mistakes-three')
  })
  afterAll(() => cluster.close())

  it('keep three deleted claims until their volumes are saved', () => deleteAndSaveClaims(3))

  it('rebuild the founder from the others when only its claim is deleted', async () => {
    const load = await KubeLoad.start(cluster)
    const { clusterId } = await cluster.status()
    await here('delete', 'pvc', 'data-0-samsa-0', '--wait=false')
    await untilReason('ClaimDeleted')
    await here('annotate', 'pod', 'samsa-nodes-0', 'samsa.io/restart-at=now')
    await cluster.ready(180_000)
    await cluster.inSync(load.topic)
    expect((await load.judge('a claim that was deleted')).anomalies).toEqual([])
    expect((await cluster.status()).clusterId).toBe(clusterId)
  })
})
