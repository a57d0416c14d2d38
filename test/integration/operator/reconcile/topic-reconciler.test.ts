// KafkaTopic scenarios.

import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { AdminError } from '../../../../operator/cluster/admin.ts'
import { EventRecorder } from '../../../../operator/kube/event-recorder.ts'
import { Patience } from '../../../../operator/reconcile/patience.ts'
import {
  nameInKafka,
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

const place = (name: string, namespace = 'ns') => ({ collection, namespace, name })
const topic = (name: string, namespace?: string) =>
  server.store.get(place(name, namespace)) as unknown as KafkaTopic

function create(name: string, spec: object, namespace?: string): void {
  const body = { apiVersion: 'samsa.io/v1', kind: 'KafkaTopic', metadata: {}, spec }
  server.store.create(place(name, namespace), body as unknown as Json)
}

async function pass(name: string, namespace?: string): Promise<string | undefined> {
  const { signal } = new AbortController()
  await reconcileTopic(options, topic(name, namespace), signal)
  return server.store.find(place(name, namespace)) === undefined
    ? 'gone'
    : topic(name, namespace).status?.conditions?.[0]?.reason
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
  owner = { metadata: { name: 'c', namespace: 'ns' }, spec: {} } as unknown as KafkaCluster
  const client = connect(server)
  options = {
    client,
    clusterOf: (namespace, name) => (namespace === 'ns' && name === 'c' ? owner : undefined),
    adminOf: () => cluster,
    topicsNamed: (name) =>
      (server.store.list(collection) as unknown as KafkaTopic[]).filter(
        (one) => nameInKafka(one) === name,
      ),
    events: new EventRecorder({ client, instance: 'test', wallMs: Date.now, onTrouble: () => {} }),
    patience: new Patience(),
    wallMs: () => nowMs,
  }
})

afterEach(() => server.close())

const clusterRef = { name: 'c' }

describe('a KafkaTopic', () => {
  it('is created, gains partitions, and has exactly the configs in its spec', async () => {
    create('t', { clusterRef, partitions: 2, replicas: 3, config: { 'retention.ms': 5 } })
    expect(await pass('t')).toBe('Ready')
    expect(cluster.topics.get('t')?.config).toEqual({ 'retention.ms': '5' })
    server.store.mergePatch(place('t'), { spec: { partitions: 6, config: null } })
    expect(await pass('t')).toBe('Ready')
    expect(topic('t').status).toMatchObject({ partitions: 6, replicas: 3, observedGeneration: 2 })
    expect(cluster.topics.get('t')?.config).toEqual({})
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
    })
    const groups = ['odd', 'even'].map((name) => ({ name, config: { 'share.filter': 'a = 1' } }))
    server.store.mergePatch(place('t'), { spec: { replicas: 3, groups } })
    expect(await pass('t')).toBe('Refused')
    expect(topic('t').status?.conditions?.[0]?.message).toBe(refused)
    expect([...cluster.groups.keys()]).toEqual(['even'])
    expect(cluster.topics.get('t')?.replicas.map((ids) => ids.length)).toEqual([3, 3])
  })

  it('changes its replication factor', async () => {
    create('t', { clusterRef, partitions: 2, replicas: 1 })
    await pass('t')
    server.store.mergePatch(place('t'), { spec: { replicas: 3 } })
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
    server.store.mergePatch(place('t'), { spec: { replicas: 2 } })
    await pass('t')
    expect(cluster.topics.get('t')?.replicas.map(String)).toEqual(['0,2', '0,2'])
  })

  it('reports too few brokers or a missing cluster', async () => {
    create('t', { clusterRef, partitions: 1, replicas: 1 })
    await pass('t')
    server.store.mergePatch(place('t'), { spec: { replicas: 9 } })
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
    server.store.delete(place('t'))
    expect(server.store.find(place('t'))).toBeUndefined()
    expect(cluster.topics.has('t')).toBe(true)
    create('d', { clusterRef, partitions: 1, replicas: 1, deletionPolicy: 'Delete' })
    await pass('d')
    server.store.delete(place('d'))
    expect(await pass('d')).toBe('gone')
    expect(cluster.topics.has('d')).toBe(false)
  })

  it('can be deleted when its cluster is gone', async () => {
    create('d', { clusterRef, partitions: 1, replicas: 1, deletionPolicy: 'Delete' })
    await pass('d')
    owner = undefined
    server.store.delete(place('d'))
    expect(await pass('d')).toBe('gone')
  })

  it('is deleted after 30 s if its cluster does not answer, leaving the topic', async () => {
    create('d', { clusterRef, partitions: 1, replicas: 1, deletionPolicy: 'Delete' })
    await pass('d')
    server.store.delete(place('d'))
    options = {
      ...options,
      adminOf: () => {
        throw new Error('nobody answers')
      },
    }
    // The operator may have been down during this time.
    nowMs += 60_000
    expect(await pass('d')).toBe('Ready')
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
  const change = (spec: Json) => server.store.mergePatch(place('t'), { spec })
  const warnings = () =>
    server.store
      .list('events.k8s.io/v1/events')
      .flatMap((event) => (event['reason'] === 'RecordsWillBeDeleted' ? [event['note']] : []))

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
    expect(warnings()).toEqual(['topic t: retention.ms falls from no limit to 604800000'])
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
    create('t', { clusterRef, partitions: 1 })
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
    server.store.mergePatch(place('t'), { status: { topicId: 't' } }, 'status')
    await pass('t')
    expect(cluster.topics.get('t')?.config).toEqual({})
  })

  it('neither changes nor deletes an internal one', async () => {
    const [name, compact] = ['__consumer_offsets', { 'cleanup.policy': 'compact' }]
    await cluster.createTopic({ name, partitions: 1, replicas: 1, config: compact })
    create('t', { clusterRef, topicName: name, pruneAdopted: true, deletionPolicy: 'Delete' })
    server.store.mergePatch(place('t'), { metadata: { finalizers: ['samsa.io/topic'] } })
    expect(await pass('t')).toBe('InternalTopic')
    server.store.delete(place('t'))
    expect(await pass('t')).toBe('gone')
    expect(cluster.topics.get(name)?.config).toEqual(compact)
  })
})
