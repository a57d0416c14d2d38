// KafkaTopic scenarios.

import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { AdminError } from '../../../../operator/cluster/admin.ts'
import { EventRecorder } from '../../../../operator/kube/event-recorder.ts'
import { DeletionTimeouts } from '../../../../operator/reconcile/deletion-timeouts.ts'
import { nameInKafka } from '../../../../operator/reconcile/topic-claims.ts'
import {
  reconcileTopic,
  type TopicReconcilerOptions,
} from '../../../../operator/reconcile/topic-reconciler.ts'
import type { KafkaCluster } from '../../../../operator/resources/kafka-cluster.ts'
import type { KafkaTopic } from '../../../../operator/resources/kafka-topic.ts'
import { connect } from '../../../support/kube-api/connect.ts'
import type { Json } from '../../../support/kube-api/field-sets.ts'
import { KubeApiServer } from '../../../support/kube-api/server.ts'
import { ApiError } from '../../../support/kube-api/store.ts'
import { FakeCluster } from '../../../support/operator/fake-cluster.ts'

const collection = 'samsa.io/v1/kafkatopics'
let server: KubeApiServer
let cluster: FakeCluster
let owner: KafkaCluster | undefined
let options: TopicReconcilerOptions
let nowMs: number

const target = (name: string, namespace = 'ns') => ({ collection, namespace, name })
const topic = (name: string, namespace?: string) =>
  server.store.get(target(name, namespace)) as unknown as KafkaTopic

function create(name: string, spec: object, namespace?: string): void {
  const body = { apiVersion: 'samsa.io/v1', kind: 'KafkaTopic', metadata: {}, spec }
  server.store.create(target(name, namespace), body as unknown as Json)
}

async function pass(name: string, namespace?: string): Promise<string | undefined> {
  const { signal } = new AbortController()
  await reconcileTopic(options, topic(name, namespace), signal)
  return server.store.find(target(name, namespace)) === undefined
    ? 'gone'
    : topic(name, namespace).status?.conditions?.[0]?.reason
}

/** As `KIND: NOTE`. */
const events = (reason: string) =>
  server.store.list('events.k8s.io/v1/events').flatMap((event) => {
    const { kind } = event['regarding'] as { kind: string }
    return event['reason'] === reason ? [`${kind}: ${String(event['note'])}`] : []
  })

function changeCluster(spec: object): void {
  owner = { ...owner, spec } as unknown as KafkaCluster
}

beforeEach(async () => {
  server = await KubeApiServer.start()
  nowMs = Date.now()
  cluster = new FakeCluster(server.store)
  for (const id of [0, 1, 2]) {
    cluster.registered.add(id)
    server.store.create(
      { collection: 'v1/pods', namespace: 'ns', name: `p${id}` },
      {
        metadata: { labels: { 'samsa.io/node-id': String(id) } },
        status: { conditions: [{ status: 'True' }] },
      },
    )
  }
  const metadata = { name: 'c', namespace: 'ns', uid: 'c' }
  owner = { kind: 'KafkaCluster', metadata, spec: {} } as unknown as KafkaCluster
  const client = connect(server)
  options = {
    client,
    clusterOf: (namespace, name) => (namespace === 'ns' && name === 'c' ? owner : undefined),
    adminOf: () => cluster,
    queuesOn: () => [],
    topicsNamed: (name) =>
      (server.store.list(collection) as unknown as KafkaTopic[]).filter(
        (one) => nameInKafka(one) === name,
      ),
    events: new EventRecorder({ client, instance: 'test', wallMs: Date.now, onError: () => {} }),
    deletionTimeouts: new DeletionTimeouts(),
    wallMs: () => nowMs,
  }
})

afterEach(() => server.close())

const clusterRef = { name: 'c' }

describe('a KafkaTopic', () => {
  it('is created, gains partitions, and has exactly the configs in its spec', async () => {
    const config = { 'retention.ms': 5, preallocate: false, 'segment.ms': null }
    create('t', { clusterRef, partitions: 2, replicas: 3, config })
    expect(await pass('t')).toBe('Ready')
    expect(cluster.topics.get('t')?.config).toEqual({ 'retention.ms': '5', preallocate: 'false' })
    server.store.mergePatch(target('t'), { spec: { partitions: 6, config: null } })
    expect(await pass('t')).toBe('Ready')
    expect(topic('t').status).toMatchObject({ partitions: 6, replicas: 3, observedGeneration: 2 })
    expect(cluster.topics.get('t')?.config).toEqual({})
  })

  it.each([false, true])(
    'keeps a queue that a client has declared (pruneAdopted: %s)',
    async (pruneAdopted) => {
      create('t', { clusterRef, pruneAdopted })
      await pass('t')
      const declared = { 'queue.enable': 'true', 'queue.groups': 't.queue' }
      await cluster.setTopicConfig('t', { ...declared, 'segment.ms': '5' })
      expect(await pass('t')).toBe('Ready')
      expect(cluster.topics.get('t')?.config).toEqual(declared)
      expect(topic('t').status?.adoptedConfigs).toEqual(declared)
      server.store.mergePatch(target('t'), { spec: { config: { 'queue.groups': '' } } })
      await pass('t')
      expect(cluster.topics.get('t')?.config).toEqual({ ...declared, 'queue.groups': '' })
    },
  )

  it('stays Ready under fewer partitions, says so, and follows the rest of its spec', async () => {
    create('t', { clusterRef, partitions: 6 })
    await pass('t')
    server.store.mergePatch(target('t'), { spec: { partitions: 3, config: { 'segment.ms': 5 } } })
    expect(await pass('t')).toBe('PartitionsDiffer')
    expect(topic('t').status).toMatchObject({ partitions: 6, conditions: [{ status: 'True' }] })
    expect(cluster.topics.get('t')?.config).toEqual({ 'segment.ms': '5' })
  })

  it('gets a table only with a bucket, and not from two places', async () => {
    const table = { enabled: true, valueFormat: 'schema', commitInterval: '5m' }
    create('t', { clusterRef, table })
    create('by-config', { clusterRef, config: { 'table.enable': true } })
    expect([await pass('t'), await pass('by-config')]).toEqual(['NoBucket', 'NoBucket'])
    changeCluster({ bucket: { url: 's3://shop' } })
    expect(await pass('t')).toBe('Ready')
    expect(cluster.topics.get('t')?.config).toEqual({
      'table.enable': 'true',
      'table.value.format': 'schema',
      'table.commit.interval.ms': '300000',
    })
    server.store.mergePatch(target('t'), { spec: { config: { 'table.enable': false } } })
    expect(await pass('t')).toBe('InvalidConfig')
    server.store.mergePatch(target('t'), { spec: { table: null } })
    expect(await pass('t')).toBe('Ready')
    expect(cluster.topics.get('t')?.config).toEqual({ 'table.enable': 'false' })
  })

  it('takes units in its configs, and sets them only once', async () => {
    create('t', { clusterRef, config: { 'retention.ms': '7d', 'retention.bytes': '1KiB' } })
    const set = vi.spyOn(cluster, 'setTopicConfig')
    for (const _ of [1, 2]) await pass('t')
    const config = { 'retention.ms': '604800000', 'retention.bytes': '1024' }
    expect(cluster.topics.get('t')?.config).toEqual(config)
    expect(set).not.toHaveBeenCalled()
  })

  it('sets the configs of its groups, and keeps their other configs', async () => {
    cluster.groups.set('mailers', { 'share.session.timeout.ms': '50000' })
    const groups = [{ name: 'mailers', config: { 'share.delivery.count.limit': 3 } }]
    create('t', { clusterRef, groups })
    expect(await pass('t')).toBe('Ready')
    const expected = { 'share.session.timeout.ms': '50000', 'share.delivery.count.limit': '3' }
    expect(cluster.groups.get('mailers')).toEqual(expected)
  })

  it('changes its replication factor even if a group config is refused', async () => {
    create('t', { clusterRef, partitions: 2, replicas: 1 })
    await pass('t')
    const refused = 'group odd: INVALID_CONFIG: share.filter needs share.version=1'
    vi.spyOn(cluster, 'setGroupConfig').mockImplementation(async (group) => {
      if (group === 'odd') throw new AdminError('INVALID_CONFIG', refused)
      cluster.groups.set(group, {})
      return {}
    })
    const groups = ['odd', 'even'].map((name) => ({ name, config: { 'share.filter': 'a = 1' } }))
    server.store.mergePatch(target('t'), { spec: { replicas: 3, groups } })
    expect(await pass('t')).toBe('Refused')
    expect(topic('t').status?.conditions?.[0]?.message).toBe(refused)
    expect([...cluster.groups.keys()]).toEqual(['even'])
    expect(cluster.topics.get('t')?.replicas.map((ids) => ids.length)).toEqual([3, 3])
  })

  it('changes its replication factor', async () => {
    create('t', { clusterRef, partitions: 2, replicas: 1 })
    await pass('t')
    server.store.mergePatch(target('t'), { spec: { replicas: 3 } })
    expect(await pass('t')).toBe('Reassigning')
    expect(await pass('t')).toBe('Ready')
    expect(cluster.topics.get('t')?.replicas.map((ids) => ids.length)).toEqual([3, 3])
  })

  it('gets further replicas on other machines', async () => {
    for (const [id, nodeName] of ['x', 'x', 'y'].entries()) {
      const patch = { metadata: { labels: { 'samsa.io/cluster': 'c' } }, spec: { nodeName } }
      server.store.mergePatch({ collection: 'v1/pods', namespace: 'ns', name: `p${id}` }, patch)
    }
    create('t', { clusterRef, partitions: 2, replicas: 1 })
    await pass('t')
    server.store.mergePatch(target('t'), { spec: { replicas: 2 } })
    await pass('t')
    expect(cluster.topics.get('t')?.replicas.map(String)).toEqual(['0,2', '0,2'])
  })

  it('reports too few brokers or a missing cluster', async () => {
    create('t', { clusterRef, partitions: 1, replicas: 1 })
    await pass('t')
    server.store.mergePatch(target('t'), { spec: { replicas: 9 } })
    expect(await pass('t')).toBe('TooFewBrokers')
    create('lost', { clusterRef: { name: 'nobody' } })
    expect(await pass('lost')).toBe('ClusterNotFound')
  })

  it('belongs to the older of two resources, even if the newer is reconciled first', async () => {
    // The store takes creation times from the system clock.
    onTestFinished(() => void vi.useRealTimers())
    vi.setSystemTime(nowMs - 60_000)
    create('u', { clusterRef, topicName: 't', partitions: 2, replicas: 1 })
    vi.setSystemTime(nowMs)
    create('t', { clusterRef, partitions: 5, replicas: 1 })
    vi.useRealTimers()
    expect(await pass('t')).toBe('ResourceConflict')
    expect(cluster.topics.has('t')).toBe(false)
    expect(await pass('u')).toBe('Ready')
    expect(await pass('t')).toBe('ResourceConflict')
    expect(cluster.topics.get('t')?.replicas).toHaveLength(2)
  })

  it('leaves a topic to spec.topics of the cluster, unless both want the same configs', async () => {
    const listed = (config: object) =>
      ({ ...owner, spec: { topics: [{ name: 't', config }] } }) as unknown as KafkaCluster
    create('t', { clusterRef, config: { 'retention.ms': 5 } })
    owner = listed({ 'retention.ms': -1 })
    expect(await pass('t')).toBe('ResourceConflict')
    expect(cluster.topics.has('t')).toBe(false)
    owner = listed({ 'retention.ms': '5' })
    expect(await pass('t')).toBe('Ready')
  })

  it('comes from another namespace only where the cluster allows it', async () => {
    create('t', { clusterRef: { name: 'c', namespace: 'ns' } }, 'apps')
    expect(await pass('t', 'apps')).toBe('NamespaceNotAllowed')
    owner = { ...owner, spec: { topicNamespaces: ['apps'] } } as unknown as KafkaCluster
    expect(await pass('t', 'apps')).toBe('Ready')
  })

  it('is not held up by an older one from a namespace that is not allowed', async () => {
    create('t', { clusterRef: { name: 'c', namespace: 'ns' } }, 'apps')
    create('t', { clusterRef })
    const { metadata } = topic('t', 'apps')
    const older = { ...topic('t', 'apps'), metadata: { ...metadata, creationTimestamp: '2000' } }
    options = { ...options, topicsNamed: () => [older, topic('t')] }
    expect(await pass('t')).toBe('Ready')
  })

  it('keeps its topic when deleted, unless deletionPolicy is Delete', async () => {
    create('t', { clusterRef, partitions: 1, replicas: 1, deletionPolicy: 'Retain' })
    await pass('t')
    server.store.delete(target('t'))
    expect(server.store.find(target('t'))).toBeUndefined()
    expect(cluster.topics.has('t')).toBe(true)
    create('d', { clusterRef, partitions: 1, replicas: 1, deletionPolicy: 'Delete' })
    await pass('d')
    server.store.delete(target('d'))
    expect(await pass('d')).toBe('DeletionDelayed')
    nowMs = Date.now() + 20_000
    expect(await pass('d')).toBe('gone')
    expect(cluster.topics.has('d')).toBe(false)
    expect(events('DeletingTopic')).toEqual([
      'KafkaCluster: deleting topic d (d): KafkaTopic ns/d was deleted with deletionPolicy Delete',
    ])
  })

  it('can be deleted when its cluster is gone', async () => {
    create('d', { clusterRef, partitions: 1, replicas: 1, deletionPolicy: 'Delete' })
    await pass('d')
    owner = undefined
    server.store.delete(target('d'))
    expect(await pass('d')).toBe('gone')
  })

  it('is deleted after 30 s if its cluster does not answer, leaving the topic', async () => {
    create('d', { clusterRef, partitions: 1, replicas: 1, deletionPolicy: 'Delete' })
    await pass('d')
    server.store.delete(target('d'))
    options = {
      ...options,
      adminOf: () => {
        throw new Error('nobody answers')
      },
    }
    // The operator may have been down during this time.
    nowMs += 60_000
    expect(await pass('d')).toBe('ClusterUnreachable')
    nowMs += 31_000
    expect(await pass('d')).toBe('gone')
    const [event] = server.store.list('events.k8s.io/v1/events')
    expect(event?.['note']).toBe('topic d stays in the cluster: nobody answers')
    expect(cluster.topics.has('d')).toBe(true)
  })

  it('writes its status only when it changes', async () => {
    create('t', { clusterRef, partitions: 1, replicas: 1 })
    await pass('t')
    const before = server.store.version
    const count = server.requests.length
    await pass('t')
    expect(server.store.version).toBe(before)
    expect(server.requests.slice(count)).toEqual([])
  })
})

describe('a KafkaTopic for a topic that exists', () => {
  const config = { 'retention.ms': '-1', 'segment.ms': '1000' }
  const change = (spec: Json) => server.store.mergePatch(target('t'), { spec })
  const warnings = () => events('RecordsWillBeDeleted')

  beforeEach(() => cluster.createTopic({ name: 't', partitions: 2, replicas: 1, config }))

  it('keeps and lists the configs that it does not name, until it has named them', async () => {
    create('t', { clusterRef, config: { 'segment.ms': 5 } })
    for (const _ of [1, 2]) expect(await pass('t')).toBe('Ready')
    expect(cluster.topics.get('t')?.config).toEqual({ 'retention.ms': '-1', 'segment.ms': '5' })
    expect(topic('t').status?.adoptedConfigs).toEqual({ 'retention.ms': '-1' })
    change({ config: { 'retention.ms': -1 } })
    await pass('t')
    expect(topic('t').status?.adoptedConfigs ?? {}).toEqual({})
    expect(warnings()).toEqual([])
    change({ config: null })
    await pass('t')
    expect(cluster.topics.get('t')?.config).toEqual({})
    expect(warnings()).toEqual([
      'KafkaTopic: topic t: retention.ms falls from no limit to 604800000',
    ])
  })

  it('removes them with pruneAdopted', async () => {
    create('t', { clusterRef })
    await pass('t')
    change({ pruneAdopted: true })
    await pass('t')
    expect(cluster.topics.get('t')?.config).toEqual({})
    expect(warnings()).toHaveLength(1)
  })

  it('keeps them through refusals', async () => {
    create('t', { clusterRef, partitions: 3 })
    vi.spyOn(cluster, 'createPartitions').mockRejectedValueOnce(new AdminError('POLICY', 'no'))
    expect(await pass('t')).toBe('Refused')
    change({ partitions: 2, config: { odd: 1 } })
    vi.spyOn(cluster, 'setTopicConfig').mockRejectedValueOnce(new AdminError('INVALID_CONFIG', ''))
    expect(await pass('t')).toBe('Refused')
    change({ config: null })
    expect(await pass('t')).toBe('Ready')
    expect(cluster.topics.get('t')?.config).toEqual(config)
  })

  it('keeps them if the topic appears while it is being created', async () => {
    vi.spyOn(cluster, 'topic').mockResolvedValueOnce(null)
    vi.spyOn(cluster, 'createTopic').mockResolvedValue()
    create('t', { clusterRef })
    for (const _ of [1, 2]) await pass('t')
    expect(cluster.topics.get('t')?.config).toEqual(config)
  })

  it('keeps them under definitions that cannot record them', async () => {
    server.store.admit = (_collection, object) => {
      if (!JSON.stringify(object).includes('adoptedConfigs')) return object
      throw new ApiError(500, '', '.status.adoptedConfigs: field not declared in schema')
    }
    create('t', { clusterRef })
    for (const _ of [1, 2]) expect(await pass('t')).toBe('Ready')
    expect(cluster.topics.get('t')?.config).toEqual(config)
  })

  it('owns all configs if an earlier release has reconciled it', async () => {
    create('t', { clusterRef })
    server.store.mergePatch(target('t'), { status: { topicId: 't' } }, 'status')
    await pass('t')
    expect(cluster.topics.get('t')?.config).toEqual({})
  })

  it('neither changes nor deletes an internal one', async () => {
    const [name, compact] = ['__consumer_offsets', { 'cleanup.policy': 'compact' }]
    await cluster.createTopic({ name, partitions: 1, replicas: 1, config: compact })
    create('t', { clusterRef, topicName: name, pruneAdopted: true, deletionPolicy: 'Delete' })
    server.store.mergePatch(target('t'), { metadata: { finalizers: ['samsa.io/topic'] } })
    expect(await pass('t')).toBe('InternalTopic')
    server.store.delete(target('t'))
    expect(await pass('t')).toBe('gone')
    expect(cluster.topics.get(name)?.config).toEqual(compact)
  })
})

describe('a deleted KafkaTopic with deletionPolicy Delete', () => {
  const config = { 'retention.ms': '-1' }
  const renamed = () => create('new', { clusterRef, topicName: 't' })
  const pruned = () => server.store.delete(target('old'))

  beforeEach(async () => {
    create('old', { clusterRef, topicName: 't', config, deletionPolicy: 'Delete' })
    await pass('old')
  })

  it.each([
    ['applied first', [renamed, pruned]],
    ['pruned first', [pruned, renamed]],
  ])('hands its topic over in a rename that is %s', async (_order, steps) => {
    for (const step of steps) {
      step()
      for (const { metadata } of server.store.list(collection)) await pass(metadata.name)
    }
    expect(server.store.find(target('old'))).toBeUndefined()
    expect(await pass('new')).toBe('Ready')
    expect(topic('new').status).toMatchObject({ topicId: 't', adoptedConfigs: config })
    expect(events('TopicHandedOver')).toEqual([
      'KafkaCluster: topic t passes from KafkaTopic ns/old to KafkaTopic ns/new',
    ])
  })

  it('hands its topic over to spec.topics', async () => {
    changeCluster({ topics: [{ name: 't', config }] })
    pruned()
    nowMs += 60_000
    expect(await pass('old')).toBe('gone')
    expect(cluster.topics.has('t')).toBe(true)
  })

  it('has no successor in another cluster, a namespace that is not allowed, or a deleted one', async () => {
    create('elsewhere', { clusterRef: { name: 'other' }, topicName: 't' })
    create('t', { clusterRef: { name: 'c', namespace: 'ns' } }, 'apps')
    renamed()
    server.store.mergePatch(target('new'), { metadata: { finalizers: ['example.org/other'] } })
    server.store.delete(target('new'))
    pruned()
    nowMs += 60_000
    expect(await pass('old')).toBe('gone')
    expect(cluster.topics.has('t')).toBe(false)
  })

  it('waits for deletionDelaySeconds, in which Retain saves the topic', async () => {
    server.store.mergePatch(target('old'), { spec: { deletionDelaySeconds: 600 } })
    pruned()
    nowMs += 500_000
    expect(await pass('old')).toBe('DeletionDelayed')
    server.store.mergePatch(target('old'), { spec: { deletionPolicy: 'Retain' } })
    expect(await pass('old')).toBe('gone')
    expect(cluster.topics.has('t')).toBe(true)
  })

  it('keeps its topic if the same file is applied again during the wait', async () => {
    const { spec } = topic('old')
    pruned()
    for (const _ of [1, 2]) expect(await pass('old')).toBe('DeletionDelayed')
    server.store.apply(target('old'), 'git', { spec } as unknown as Json)
    nowMs += 60_000
    expect(await pass('old')).toBe('gone')
    expect(cluster.topics.has('t')).toBe(true)
    expect(events('DeletionCancelled')).toHaveLength(1)
  })

  it('keeps its topic if the policy left the spec just before', async () => {
    server.store.mergePatch(target('old'), { spec: { deletionPolicy: null } })
    pruned()
    nowMs += 60_000
    expect(await pass('old')).toBe('gone')
    expect(cluster.topics.has('t')).toBe(true)
  })

  it('tells of the deletion in its own namespace, too', async () => {
    changeCluster({ topicNamespaces: ['apps'] })
    const atOnce = { deletionPolicy: 'Delete', deletionDelaySeconds: 0 }
    create('u', { clusterRef: { name: 'c', namespace: 'ns' }, ...atOnce }, 'apps')
    await pass('u', 'apps')
    server.store.delete(target('u', 'apps'))
    expect(await pass('u', 'apps')).toBe('gone')
    const kinds = events('DeletingTopic').map((text) => text.split(':')[0])
    expect(kinds).toEqual(['KafkaCluster', 'KafkaTopic'])
  })
})

describe('a KafkaTopic whose topic was deleted by someone else', () => {
  const config = { 'retention.ms': '-1' }
  const replaced = () => topic('t').status?.conditions?.find(({ type }) => type === 'Replaced')
  const createAgain = () => cluster.createTopic({ name: 't', partitions: 1, replicas: 1, config })

  beforeEach(async () => {
    await createAgain()
    create('t', { clusterRef })
    await pass('t')
  })

  it('creates it again with its adopted configs, warns, and keeps saying so', async () => {
    await cluster.deleteTopic('t')
    for (const _ of [1, 2]) expect(await pass('t')).toBe('Ready')
    expect(cluster.topics.get('t')?.config).toEqual(config)
    expect(events('TopicRecreated')).toEqual([expect.stringContaining('without its records')])
    expect(replaced()).toMatchObject({ status: 'True', reason: 'TopicRecreated' })
  })

  it('leaves the name free for a restore from the bucket', async () => {
    await cluster.deleteBackedUp('t')
    for (const _ of [1, 2]) expect(await pass('t')).toBe('TopicVanished')
    expect(cluster.topics.has('t')).toBe(false)
    expect(events('TopicVanished')).toEqual([expect.stringContaining('samsa topic restore t')])
    await createAgain()
    expect(await pass('t')).toBe('Ready')
    expect(topic('t').status).toMatchObject({ topicId: 't-2', adoptedConfigs: config })
    expect(replaced()?.reason).toBe('TopicReplaced')
  })

  it('starts empty only by an annotation for the very topic that has vanished', async () => {
    const annotations = { 'samsa.io/recreate-topic': 't' }
    server.store.mergePatch(target('t'), { metadata: { annotations } })
    await cluster.deleteBackedUp('t')
    expect(await pass('t')).toBe('Ready')
    await cluster.deleteBackedUp('t')
    expect(await pass('t')).toBe('TopicVanished')
  })

  it('waits while no broker tells what the bucket has', async () => {
    await cluster.deleteTopic('t')
    cluster.bucketStatus = 'silent'
    expect(await pass('t')).toBe('ClusterUnreachable')
    expect(cluster.topics.has('t')).toBe(false)
  })

  it('does not take a broker that is behind for a loss', async () => {
    vi.spyOn(cluster, 'topic').mockResolvedValueOnce(null)
    expect(await pass('t')).toBe('Ready')
    expect(replaced()).toBeUndefined()
  })
})

describe('a new KafkaTopic whose name the bucket has as a deleted topic', () => {
  const config = { 'retention.ms': '-1' }

  beforeEach(async () => {
    await cluster.createTopic({ name: 't', partitions: 2, replicas: 1, config })
    create('t', { clusterRef })
  })

  it('restores it once its last records are there, and is not Ready before', async () => {
    await cluster.deleteBackedUp('t', { isWhole: false, deletedAtMs: nowMs })
    expect(await pass('t')).toBe('TopicRestoring')
    expect(cluster.topics.has('t')).toBe(false)
    nowMs += 45_000
    expect([await pass('t'), await pass('t')]).toEqual(['TopicRestoring', 'Ready'])
    expect(topic('t').status).toMatchObject({
      topicId: 't-restored',
      adoptedConfigs: config,
      conditions: [{}, { type: 'Replaced', reason: 'TopicRestored' }],
    })
    expect(events('TopicRestored')).toEqual([expect.stringContaining('after its last upload')])
  })

  it('waits for a decision if most records would expire', async () => {
    await cluster.deleteBackedUp('t', { expiredPercent: 90 })
    expect(await pass('t')).toBe('TopicVanished')
    expect(cluster.topics.has('t')).toBe(false)
  })

  it.each([
    ['its id', {}],
    ['always', {}],
    ['another id', { remoteBytes: 0 }],
    ['another id', { cause: 'trim' }],
  ])('starts empty with %s in the annotation, and %j', async (value, deleted) => {
    await cluster.deleteBackedUp('t', deleted)
    const annotations = { 'samsa.io/recreate-topic': value === 'its id' ? 't' : value }
    server.store.mergePatch(target('t'), { metadata: { annotations } })
    expect(await pass('t')).toBe('Ready')
    expect(topic('t').status?.topicId).toBe('t-2')
  })
})

describe('a KafkaTopic that is held', () => {
  const newer = (subresource?: 'status') => () =>
    server.store.mergePatch(target('t'), { [subresource ?? 'spec']: { later: 1 } }, subresource)
  const ignore = (paths: string) => () =>
    server.store.mergePatch(target('t'), {
      metadata: { annotations: { 'samsa.io/ignore-fields': paths } },
    })
  const resume = () => changeCluster({})
  const reporting = (reason: string) => () => {
    const status = { ...owner?.status, conditions: [{ type: 'Ready', reason }] }
    owner = { ...owner, status } as unknown as KafkaCluster
  }

  it.each([
    ['a pause', 'Paused', () => changeCluster({ paused: true }), resume],
    ['a newer cluster', 'NewerFields', () => changeCluster({ later: 1 }), resume],
    [
      'newer fields that the watch has dropped',
      'NewerFields',
      reporting('NewerFields'),
      reporting('Ready'),
    ],
    ['a newer spec', 'NewerFields', newer(), ignore('spec.later')],
    ['a newer status', 'NewerFields', newer('status'), ignore('spec.other,status.later')],
  ])('by %s neither changes nor deletes its topic', async (_by, reason, hold, release) => {
    create('t', { clusterRef, partitions: 1, deletionPolicy: 'Delete', deletionDelaySeconds: 0 })
    await pass('t')
    hold()
    server.store.mergePatch(target('t'), { spec: { partitions: 5, config: { 'retention.ms': 1 } } })
    expect(await pass('t')).toBe(reason)
    server.store.delete(target('t'))
    expect(await pass('t')).toBe(reason)
    expect(cluster.topics.get('t')).toMatchObject({ replicas: [[0]] })
    expect(cluster.topics.get('t')?.config).toEqual({})
    release()
    expect(await pass('t')).toBe('gone')
    expect(cluster.topics.has('t')).toBe(false)
  })

  it('still owns its topic after a pause, against a rival of the same second', async () => {
    for (const name of ['t', 'u']) create(name, { clusterRef, topicName: 't' })
    const [first, second] = ['t', 'u'].toSorted((a, b) =>
      topic(a).metadata.uid < topic(b).metadata.uid ? 1 : -1,
    ) as [string, string]
    options = { ...options, topicsNamed: () => [] }
    await pass(first)
    changeCluster({ paused: true })
    await pass(first)
    resume()
    const { creationTimestamp } = topic(second).metadata
    const rival = { ...topic(first), metadata: { ...topic(first).metadata, creationTimestamp } }
    options = { ...options, topicsNamed: () => [rival] }
    expect(await pass(second)).toBe('ResourceConflict')
  })
})
