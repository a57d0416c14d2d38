// spec.bucket and spec.restore: what nodes get, which changes are held back, and the status.

import { originOf } from '@samsa/broker/features/tiering/lineage'
import type { BucketStatus, BucketTopic } from '@samsa/kafka-client/bucket/status'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { decoded, encoded } from '../../../../operator/pki/authority.ts'
import type { Json } from '../../../support/kube-api/field-sets.ts'
import { clusterPlace, poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage
beforeEach(async () => {
  stage = await Stage.open()
})
afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const url = 's3://logs/shop'
const place = (plural: string, name: string) => ({
  collection: `v1/${plural}`,
  namespace: 'ns',
  name,
})
const single = (over: object = {}) => specOf({ nodePools: [poolOf(1)], ...over })
const pools = (brokers: number) => [
  poolOf(1, { name: 'controllers', roles: ['controller'] }),
  poolOf(brokers, { name: 'brokers', roles: ['broker'] }),
]
const filesOf = (name: string) =>
  decoded(stage.server.store.get(place('secrets', name))['data'] as Record<string, string>)
const whyNotReady = () => stage.condition('Ready')?.message

function putSecret(values: Record<string, string>): void {
  const [{ store }, at, data] = [stage.server, place('secrets', 'mine'), encoded(values)]
  if (store.find(at) !== undefined) store.mergePatch(at, { data })
  else store.create(at, { apiVersion: 'v1', kind: 'Secret', metadata: {}, data })
}
const mine = { secretName: 'mine' }

const tiered: BucketTopic = {
  name: 'events',
  isTiered: true,
  isPaused: false,
  partitionCount: 1,
  reportedCount: 1,
  localBytes: 1,
  remoteBytes: 0,
  pendingBytes: 0,
  lagMs: 1,
  problem: null,
  partitions: [],
}

function report(over: Partial<BucketStatus> = {}): void {
  stage.cluster.bucketStatus = {
    bucket: url,
    lagMs: 1,
    metadataLagMs: 1,
    maxLagMs: 9,
    problems: [],
    topics: [tiered],
    localTopics: [],
    deletedTopics: [],
    restoredFrom: null,
    restoreReport: [],
    keptClusters: [],
    ...over,
  }
}

async function start(spec: object): Promise<void> {
  stage.create(spec)
  await stage.settle()
}

/** The names of the pods that are replaced until the cluster is ready. */
async function replaced(): Promise<string[]> {
  const before = stage.kubelet.started.length
  await stage.settle()
  return stage.kubelet.started.slice(before)
}

async function expectHeld(spec: object, why: string): Promise<void> {
  const state = () => [stage.podUids(), stage.names('v1/pods').map(filesOf), stage.status().bucket]
  const before = state()
  stage.change(spec)
  await stage.passes(2)
  expect(whyNotReady()).toContain(why)
  expect(state()).toEqual(before)
}

describe('a bucket', { timeout: 120_000 }, () => {
  it('waits for its Secrets, gives them to brokers alone, and follows their changes', async () => {
    await start(specOf({ nodePools: pools(1) }))
    expect(stage.condition('BackupReady')).toMatchObject({ status: 'False', reason: 'NoBucket' })
    const bucket = { url, credentials: mine, ca: mine, encryption: mine }
    const spec = specOf({ nodePools: pools(1), bucket, encryption: mine })
    await expectHeld(spec, 'Secret mine of spec.bucket.credentials is not there')
    putSecret({ AWS_ACCESS_KEY_ID: 'me', 'ca.crt': 'authority', keys: 'first' })
    await expectHeld(spec, 'must have AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY')
    putSecret({ AWS_SECRET_ACCESS_KEY: 'hunter2\n' })
    expect(await replaced()).toEqual(['c-brokers-1', 'c-controllers-0'])
    expect(stage.properties('c-brokers-1')).toContain('samsa.bucket.secret.access.key=hunter2\n')
    expect(stage.properties('c-controllers-0')).toContain(`samsa.bucket=${url}\n`)
    const elsewhere = [filesOf('c-controllers-0'), stage.list('v1/pods'), stage.status()]
    expect(JSON.stringify(elsewhere)).not.toMatch(/hunter2|first\\n/)

    putSecret({ keys: 'second' })
    expect(await replaced()).toEqual([])
    expect(filesOf('c-brokers-1')).toMatchObject({
      'bucket-keys': 'second\n',
      'bucket-ca.crt': 'authority\n',
    })
    putSecret({ AWS_SECRET_ACCESS_KEY: 'hunter3' })
    expect(await replaced()).toEqual(['c-brokers-1'])

    stage.server.store.delete(place('secrets', 'mine'))
    stage.deletePod('c-brokers-1')
    await stage.pass()
    expect(stage.names('v1/pods')).toContain('c-brokers-1')
    expect(stage.properties('c-brokers-1')).toContain('hunter3')
  })

  it('gives brokers the client of an outside catalog, and follows its changes', async () => {
    putSecret({ 'client-id': 'shop', 'client-secret': 'hunter2' })
    const config = {
      'samsa.table.catalog.url': 'https://catalog.example.com',
      'samsa.table.catalog.scope': 'all',
    }
    const spec = { nodePools: pools(1), config, bucket: { url, catalogCredentials: mine } }
    await start(specOf(spec))
    expect(stage.properties('c-brokers-1')).toContain('samsa.table.catalog.client.secret=hunter2\n')
    expect(JSON.stringify([filesOf('c-controllers-0'), stage.list('v1/pods')])).not.toMatch(
      'hunter',
    )
    putSecret({ 'client-secret': 'hunter3' })
    expect(await replaced()).toEqual(['c-brokers-1'])
    const plain = { 'samsa.table.catalog.client.secret': 'plain' }
    await expectHeld(specOf({ ...spec, config: plain }), 'set spec.bucket.catalogCredentials')
  })

  it('serves its tables on a listener with the protocol catalog', async () => {
    const plain = { name: 'plain', port: 9092, type: 'internal', tls: false }
    const catalog = { ...plain, name: 'tables', port: 8181, protocol: 'catalog' }
    await start(single({ bucket: { url }, listeners: [plain, catalog] }))
    expect(stage.properties('c-nodes-0')).toContain('samsa.listener.protocol.map=TABLES:catalog')
    for (const kind of ['v1/services', 'networking.k8s.io/v1/networkpolicies']) {
      expect(JSON.stringify(stage.list(kind))).toContain('"port":8181')
    }
    expect(JSON.stringify(stage.status())).toMatch(/c-kafka-bootstrap[\w.-]*:8181/)
  })

  it('gets a role by the ServiceAccount, also while the store is down', async () => {
    await start(single({ bucket: { url } }))
    report({ problems: ['broker 0: the store is down'] })
    const metadata = { annotations: { 'eks.amazonaws.com/role-arn': 'shop' } }
    stage.change(
      single({ bucket: { url }, template: { serviceAccount: { metadata } }, console: {} }),
    )
    expect(await replaced()).toEqual(['c-nodes-0'])
    const withRole = stage.list('v1/serviceaccounts').filter((one) => one.metadata.annotations)
    expect(withRole).toMatchObject([{ metadata: { name: 'c-kafka', ...metadata } }])
    const [deployment] = stage.list('apps/v1/deployments')
    expect(deployment).toHaveProperty('spec.template.spec.serviceAccountName', 'c-kafka-console')
  })

  it('stays while topics need it', async () => {
    putSecret({ keys: 'first' })
    const bucket = { url, encryption: mine }
    await start(single({ bucket }))
    stage.cluster.bucketStatus = 'silent'
    await expectHeld(single(), 'samsa.io/accept-bucket=none')
    report()
    stage.annotate({ 'samsa.io/accept-bucket': 'none' })
    await expectHeld(single(), 'for tiered topics such as events: put spec.bucket back')
    await expectHeld(single({ bucket: { url } }), 'put spec.bucket.encryption back')
    await expectHeld(single({ bucket, config: { 'samsa.bucket': '/tmp' } }), 'set spec.bucket.url')
    await expectHeld(single({ bucket: { ...bucket, url: 's3://new' } }), 'accept-bucket=s3://new')
    stage.annotate({ 'samsa.io/accept-bucket': 's3://new' })
    expect(await replaced()).toHaveLength(1)
    expect(stage.status().bucket).toEqual({ url: 's3://new', encrypted: true })
    report({ topics: [{ ...tiered, isTiered: false }] })
    stage.change(single())
    expect(await replaced()).toHaveLength(1)
    expect(stage.status().bucket).toBeUndefined()
    expect(JSON.stringify(filesOf('c-nodes-0'))).not.toContain('bucket')
  })

  it('can be corrected if it never worked', async () => {
    await start(single({ bucket: { url: 's3://lgos' } }))
    report({ metadataLagMs: null })
    stage.change(single({ bucket: { url } }))
    expect(await replaced()).toHaveLength(1)
  })

  it('has a condition that does not touch Ready, and is written only for news', async () => {
    await start(single({ bucket: { url } }))
    const version = () => stage.server.store.get(clusterPlace).metadata.resourceVersion
    const cases: [string, (count: number) => Partial<BucketStatus>][] = [
      ['True', (lagMs) => ({ lagMs })],
      ['Unknown', () => ({ lagMs: null })],
      ['Unknown', () => ({ problems: ['broker 1 does not answer'] })],
      [
        'False',
        (count) => ({ problems: [`cannot write id/data-0000000000000007-${count} in ${url}`] }),
      ],
    ]
    for (const [status, reportAt] of cases) {
      report(reportAt(1))
      expect(await stage.pass()).toBeLessThanOrEqual(30_000)
      const written = version()
      report(reportAt(2))
      expect(await stage.settle()).toBe(1)
      expect([stage.condition('BackupReady')?.status, version()]).toEqual([status, written])
    }
    report({ localTopics: ['orders'] })
    await stage.pass()
    const advice = 'samsa.backup.all.topics.enable: "true" in spec.config'
    expect(stage.condition('BackupReady')?.message).toContain(advice)
  })
})

describe('a restore', { timeout: 120_000 }, () => {
  const restoring = (brokers: number, restore: object, config: object = {}) =>
    specOf({ nodePools: pools(brokers), bucket: { url }, restore, config })
  const setStatus = (name: string, status: Json) =>
    stage.server.store.mergePatch(place('pods', name), { status }, 'status')
  const retired = { 'samsa.restore.retired.clusters': 'old' }

  it('tells why it fails, takes a correction at once, and then rolls nothing', async () => {
    stage.kubelet.isHanging = () => true
    stage.create(restoring(2, {}, retired))
    await stage.passes(2)
    expect(stage.properties('c-brokers-1')).toContain('brokers=2\nsamsa.restore.from=latest\n')
    expect(stage.properties('c-brokers-1')).toContain('samsa.restore.new.if.empty=true\n')
    expect(stage.condition('BackupReady')).toMatchObject({ status: 'Unknown', reason: 'Restoring' })

    const message = 'samsa: set samsa.restore.from to one of these clusters: old, other'
    const containerStatuses = [{ lastState: { terminated: { exitCode: 1, message } } }]
    for (const id of [1, 2]) setStatus(`c-brokers-${id}`, { phase: 'Running', containerStatuses })
    await stage.pass()
    expect(stage.condition('BackupReady')?.message).toContain('spec.restore.clusterId to one of')
    stage.change(restoring(2, { clusterId: 'old' }, retired))
    await stage.pass()
    expect(stage.names('v1/pods')).toEqual(['c-controllers-0'])
    expect(stage.properties('c-brokers-1')).toContain('samsa.restore.from=old\n')
    expect(stage.properties('c-brokers-1')).not.toContain('if.empty')

    stage.kubelet.isHanging = () => false
    await stage.pass()
    setStatus('c-controllers-0', { conditions: [{ type: 'Ready', status: 'True' }] })
    report({ restoredFrom: 'old', restoreReport: ['Restored 1 topic.'] })
    expect(await replaced()).toEqual([])
    expect(stage.properties('c-brokers-1')).not.toMatch(/samsa.restore.(from|brokers)/)

    stage.cluster.bucketStatus = 'silent'
    stage.change(restoring(3, { clusterId: 'old' }, retired))
    expect(await replaced()).toEqual(['c-brokers-3'])
    expect(stage.cluster.defaults).toEqual(retired)
    expect(stage.condition('BackupReady')?.status).toBe('Unknown')
    expect(stage.status().restore).toEqual({ clusterId: 'old', report: ['Restored 1 topic.'] })
    expect([...stage.events('Restored'), ...stage.events('NoEffect')]).toEqual([
      'Restored 1 topic.',
    ])
  })

  it('founds a cluster by the same spec, which then neither rolls nor warns', async () => {
    await start(single({ bucket: { url }, restore: {} }))
    report()
    expect(stage.kubelet.started).toEqual(['c-nodes-0'])
    stage.deletePod('c-nodes-0')
    await stage.settle()
    expect(stage.properties('c-nodes-0')).not.toContain('samsa.restore')
    expect(stage.events('NoEffect')).toEqual([])
  })

  it('holds back a new cluster beside backups, until the spec names them', async () => {
    const spec = (config: object) => specOf({ nodePools: pools(1), bucket: { url }, config })
    stage.kubelet.isHanging = () => true
    stage.create(spec({}))
    await stage.passes(2)
    expect(stage.properties('c-brokers-1')).toContain('samsa.restore.new.if.empty=true\n')
    const names = Array.from({ length: 20 }, (_, index) => `cluster-of-day-${index}`)
    const found = names.map((name) => ({
      name,
      key: '',
      sequence: 1,
      line: null,
      summary: null,
      problem: '',
    }))
    const wishes = { restoreFrom: null, isNewIfEmpty: true, ignoredClusters: [] }
    const refusal = await Promise.resolve()
      .then(() => originOf(found, 'id', wishes))
      .catch(String)
    const containerStatuses = [{ lastState: { terminated: { exitCode: 1, message: refusal } } }]
    setStatus('c-brokers-1', { phase: 'Running', containerStatuses } as Json)
    await stage.pass()
    expect(stage.condition('BackupReady')).toMatchObject({
      reason: 'RestoreBlocked',
      message: expect.stringMatching(/spec.restore to \{\}.*day-19 to samsa.\S+ of spec.config$/),
    })
    stage.change(spec({ 'samsa.restore.ignored.clusters': names.join() }))
    await stage.pass()
    expect(stage.names('v1/pods')).not.toContain('c-brokers-1')
    expect(stage.properties('c-brokers-1')).toContain(`ignored.clusters=${names.join()}\n`)
  })

  it('is the advice when all volumes are lost, and follows it', async () => {
    await start(single({ bucket: { url } }))
    stage.kubelet.isBad = () => true
    stage.deleteClaim('data-0-c-0')
    stage.deletePod('c-nodes-0')
    await stage.passes(3)
    expect(whyNotReady()).toMatch(/restore the backup in s3:.*set spec.restore to.*abandon-cluster/)
    stage.change(single({ bucket: { url }, restore: {} }))
    stage.annotate({ 'samsa.io/abandon-cluster-id': 'cluster-id' })
    await stage.passes(3)
    expect(stage.properties('c-nodes-0')).toContain('samsa.restore.from=latest\n')
  })

  it('never reaches a cluster that exists, even while that is down', async () => {
    await start(single({ bucket: { url } }))
    stage.deletePod('c-nodes-0')
    stage.change(single({ bucket: { url }, restore: { clusterId: 'old' } }))
    await stage.pass()
    expect(stage.properties('c-nodes-0')).not.toContain('samsa.restore')
    expect(await replaced()).toEqual([])
    expect(stage.events('NoEffect').join()).toContain('spec.restore has no effect')
  })
})
