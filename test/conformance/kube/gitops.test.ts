// What Git does to a cluster without a person looking: renames with pruning, and rollbacks of the
// chart. Also a topic that is deleted under its resource, and a pause. No record is lost.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { addressText } from '@samsa/proto/address'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { kinds } from '../../../operator/kube/objects.ts'
import type { KafkaTopic } from '../../../operator/resources/kafka-topic.ts'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { Minio } from '../../support/conformance/minio.ts'
import { run } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { repositoryDir } from '../../support/conformance/target.ts'
import { kubectl, kubectlApply, read } from '../../support/kube/kube.ts'
import { helm, helmInstall, releaseNamespace, removeSamsa } from '../../support/kube/release.ts'
import { combined, conditionOf, TestCluster } from '../../support/kube/test-cluster.ts'

/** The first node's address, reachable from pods on all nodes. */
const host = process.env['SAMSA_KUBE_IP'] === 'ipv6' ? '[fd89::1]' : '10.89.0.1'
const patiently = { timeout: 180_000, interval: 1_000 }
const namespace = 'gitops'
/** Installed in this order, so that each is the Helm revision of its position. */
const releases = ['38a3b9f', '9b81077']
let work: string
let minio: Minio
let cluster: TestCluster

const here = (...args: string[]) => kubectl('-n', namespace, ...args)
const samsa = (line: string, input = '') =>
  samsaOutput(cluster.addresses.map(addressText).join(), line.split(' '), { input })
const topicOf = (name: string) => read<KafkaTopic>(kinds.kafkaTopic, namespace, name)
const reasonOf = async (name: string) =>
  (await topicOf(name))?.status?.conditions?.find(({ type }) => type === 'Ready')?.reason
const untilReason = (name: string, reason: string | undefined) =>
  expect.poll(() => reasonOf(name), patiently).toBe(reason)
const notes = (reason: string) =>
  here('get', 'events', `--field-selector=reason=${reason}`, '-o', 'jsonpath={..message}')
const prune = (name: string) => here('delete', 'kafkatopic', name, '--wait=false')
const chartOf = (commit: string) => join(work, commit, 'charts/samsa')

async function apply(name: string, spec: object, how: readonly string[] = []): Promise<void> {
  const input = JSON.stringify(cluster.topicObject(name, spec))
  await run('kubectl', ['apply', ...how, '-f', '-'], { input })
}

/** The charts of the releases run today's image: what counts here is what Helm has stored. */
async function upgradeThroughReleases(): Promise<void> {
  await removeSamsa()
  for (const commit of releases) {
    const archive = ['archive', `--prefix=${commit}/`, commit, 'charts']
    const { stdout } = await run('git', archive, { cwd: repositoryDir })
    await run('tar', ['-x', '-C', work], { input: stdout })
    await helmInstall({ from: chartOf(commit), values: ['replicas=1'] })
  }
  await helmInstall({ values: ['replicas=1'] })
}

/** Each upgrade creates the admission policies anew, and the API server loads them every second. */
async function untilDefinitionsGuarded(): Promise<void> {
  const schema = '/spec/versions/0/schema/openAPIV3Schema'
  const patch = JSON.stringify([
    { op: 'add', path: `${schema}/title`, value: '0.0.0' },
    { op: 'add', path: `${schema}/properties/other`, value: { type: 'string' } },
  ])
  const args = ['patch', 'crd', 'kafkatopics.samsa.io', '--dry-run=server', '--type=json']
  const tryOlder = () => kubectl(...args, '-p', patch).catch(String)
  await expect.poll(tryOlder, patiently).toContain("Samsa's definitions stay")
}

conformanceSuite('a cluster that Git runs', ['minio'], () => {
  beforeAll(async () => {
    work = mkdtempSync(join(tmpdir(), 'samsa-charts-'))
    await upgradeThroughReleases()
    minio = await Minio.start({ host })
    const place = { url: `s3://${minio.bucket}/gitops`, endpoint: minio.endpoint }
    const spec = {
      nodePools: [combined(1)],
      config: { 'default.replication.factor': 1, 'min.insync.replicas': 1 },
      bucket: { ...place, credentials: { secretName: 'bucket' } },
    }
    const secret = { name: 'bucket', stringData: minio.variables }
    cluster = await TestCluster.start(namespace, spec, [secret])
  }, 900_000)
  afterAll(async () => {
    await cluster.close(patiently.timeout)
    await minio.close()
    rmSync(work, { recursive: true })
    await helmInstall()
  }, 600_000)

  it('keeps a renamed topic in either order, and tells when it deletes it', async () => {
    const spec = { topicName: 'ledger', partitions: 1, deletionPolicy: 'Delete' }
    await cluster.topic('first', spec)
    await samsa('produce -t ledger', 'one\n')
    await apply('second', { ...spec, deletionDelaySeconds: 600 })
    await untilReason('second', 'ResourceConflict')
    await prune('first')
    await untilReason('second', 'Ready')
    await prune('second')
    await untilReason('second', 'DeletionDelayed')
    await apply('third', spec)
    await untilReason('third', 'Ready')
    expect(await samsa('consume ledger -e')).toBe('one\n')
    expect(await notes('TopicHandedOver')).toContain('to KafkaTopic gitops/third')
    await prune('third')
    await untilReason('third', undefined)
    expect(await samsa('topic list')).not.toContain('ledger')
    expect(await notes('DeletingTopic')).toContain('deleting topic ledger')
  })

  it('restores a topic that was deleted under its resource, under its name', async () => {
    await cluster.topic('history', { partitions: 1, config: { 'remote.storage.enable': 'true' } })
    await samsa('produce -t history', 'one\ntwo\n')
    await samsa('backup now')
    await samsa('topic delete history --yes')
    // Any change brings the next pass forward.
    await here('annotate', 'kafkatopic', 'history', 'example.org/look=1')
    await untilReason('history', 'TopicVanished')
    await samsa('topic restore history --execute')
    await untilReason('history', 'Ready')
    expect(await samsa('consume history -e')).toBe('one\ntwo\n')
  })

  it.each([[[]], [['--server-side']]])(
    'cancels a deletion when %j applies the file again',
    async (how) => {
      const spec = { partitions: 1, deletionPolicy: 'Delete', deletionDelaySeconds: 600 }
      const name = `early-${how.length}`
      await apply(name, spec, how)
      await untilReason(name, 'Ready')
      await samsa(`produce -t ${name}`, 'one\n')
      await prune(name)
      await untilReason(name, 'DeletionDelayed')
      await apply(name, spec, how)
      await untilReason(name, undefined)
      await apply(name, spec, how)
      await untilReason(name, 'Ready')
      expect(await samsa(`consume ${name} -e`)).toBe('one\n')
    },
  )

  it('restores a topic whose prune is reverted after its deletion', async () => {
    const spec = { partitions: 1, deletionPolicy: 'Delete', deletionDelaySeconds: 0 }
    await cluster.topic('late', spec)
    await samsa('produce -t late', 'one\ntwo\n')
    await here('delete', 'kafkatopic', 'late')
    await apply('late', spec)
    await untilReason('late', 'Ready')
    expect(await samsa('consume late -e')).toBe('one\ntwo\n')
  })

  it('takes back any number of partitions', async () => {
    await cluster.topic('narrow', { partitions: 2 })
    await apply('narrow', { partitions: 100_000 })
    await untilReason('narrow', 'Refused')
    await apply('narrow', { partitions: 1 })
    await untilReason('narrow', 'PartitionsDiffer')
  })

  it('shows Flux that a new resource is not reconciled yet', async () => {
    const input = JSON.stringify(cluster.topicObject('unseen', {}))
    const shown = ['-o', 'jsonpath={.status.observedGeneration}']
    const { text } = await run('kubectl', ['create', '--dry-run=server', '-f', '-', ...shown], {
      input,
    })
    expect(text).toBe('-1')
  })

  it('changes no topic while it is paused', async () => {
    const spec = { deletionPolicy: 'Delete', deletionDelaySeconds: 0 }
    for (const name of ['telemetry', 'invoices'])
      await cluster.topic(name, { ...spec, partitions: 1 })
    await cluster.change({ paused: true })
    onTestFinished(() => cluster.change({ paused: false }))
    await untilReason('invoices', 'Paused')
    await prune('invoices')
    await apply('telemetry', { ...spec, partitions: 5 })
    const seen = async () => (await topicOf('telemetry'))?.status?.observedGeneration
    await expect.poll(seen, patiently).toBe(2)
    expect(await cluster.admin.partitions('telemetry')).toHaveLength(1)
    expect(await samsa('topic list')).toContain('invoices')
    await cluster.change({ paused: false })
    await untilReason('invoices', undefined)
    await cluster.topicReady('telemetry')
    expect(await cluster.admin.partitions('telemetry')).toHaveLength(5)
  })

  it('keeps its definitions and adopted retention through helm rollback', async () => {
    await samsa('topic create keep -c retention.ms=-1')
    await cluster.topic('keep', { deletionDelaySeconds: 5 })
    const rollBack = (revision: string) =>
      helm('rollback', 'samsa', revision, '-n', releaseNamespace)
    const release = ['-n', releaseNamespace, 'get', 'deployment', 'samsa-operator', '-o']
    const version = () => kubectl(...release, 'jsonpath={.metadata.labels.helm\\.sh/chart}')
    const before = await version()
    await expect(rollBack('1')).rejects.toThrow('operators before 0.3.0')
    expect(await version()).toBe(before)
    // Helm would compare the next rollback with the one that has failed.
    await helmInstall({ values: ['replicas=1'] })
    await untilDefinitionsGuarded()
    await expect(rollBack('2')).rejects.toThrow("Samsa's definitions stay")
    await helmInstall({ from: chartOf('9b81077'), values: ['replicas=1', 'crds.install=false'] })
    expect(await topicOf('keep')).toMatchObject({
      spec: { deletionDelaySeconds: 5 },
      status: { adoptedConfigs: { 'retention.ms': '-1' } },
    })
    expect((await cluster.get()).spec.bucket).toBeDefined()
    await helmInstall({ values: ['replicas=1'] })
    await cluster.ready()
  })

  it('is left alone while it has a field of a newer release', async () => {
    const path = '/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/later'
    const define = (change: object) =>
      kubectl(
        'patch',
        'crd',
        'kafkaclusters.samsa.io',
        '--type=json',
        '-p',
        JSON.stringify([change]),
      )
    await define({ op: 'add', path, value: { type: 'string' } })
    onTestFinished(async () => void (await define({ op: 'remove', path })))
    // The API server takes a moment to serve a changed definition.
    const isHeld = async () => {
      await cluster.change({ later: 'yes' })
      return conditionOf(await cluster.get(), 'Ready')?.reason
    }
    await expect.poll(isHeld, patiently).toBe('NewerFields')
    await untilReason('keep', 'NewerFields')
    await cluster.change({}, { 'samsa.io/ignore-fields': 'spec.later' })
    await cluster.ready()
    await untilReason('keep', 'Ready')
  })

  it('takes the seed of its passwords with it when it is pruned', async () => {
    const spec = { clusterRef: { name: cluster.name }, authentication: { type: 'scram-sha-512' } }
    const user = { apiVersion: 'samsa.io/v1', kind: 'KafkaUser', metadata: { name: 'alice' }, spec }
    await kubectlApply(namespace, [user])
    const secrets = () => here('get', 'secrets', '-o', 'name')
    await expect.poll(secrets, patiently).toContain('secret/alice')
    await here('delete', `kafkacluster/${cluster.name}`, 'kafkauser/alice')
    await expect.poll(secrets, patiently).toBe('secret/bucket\n')
  })
})
