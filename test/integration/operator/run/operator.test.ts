// The running operator, with fakes for the API server, the kubelet and the Samsa cluster: it
// receives resources and reports their status over HTTP.

import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { NodeTransport } from '../../../../operator/kube/node-transport.ts'
import type { KubeTransport } from '../../../../operator/kube/transport.ts'
import {
  type Operator,
  type OperatorOptions,
  startOperator,
} from '../../../../operator/run/operator.ts'
import { waitFor } from '../../../support/conformance/wait.ts'
import { connect, realTimers } from '../../../support/kube-api/connect.ts'
import type { Json } from '../../../support/kube-api/field-sets.ts'
import { KubeApiServer } from '../../../support/kube-api/server.ts'
import { ApiError } from '../../../support/kube-api/store.ts'
import { FakeCluster } from '../../../support/operator/fake-cluster.ts'
import { type FakeKubelet, fakeKubelet } from '../../../support/operator/fake-kubelet.ts'

const clusters = { collection: 'samsa.io/v1/kafkaclusters', namespace: 'ns', name: 'c' }
const topics = { collection: 'samsa.io/v1/kafkatopics', namespace: 'ns', name: 't' }
const lease = { collection: 'coordination.k8s.io/v1/leases', namespace: 'ns', name: 'operator' }

let server: KubeApiServer
let kubelet: FakeKubelet
let cluster: FakeCluster
let running: Operator[]

beforeEach(async () => {
  server = await KubeApiServer.start()
  kubelet = fakeKubelet(server.store)
  cluster = new FakeCluster(server.store)
  running = []
})

afterEach(async () => {
  for (const operator of running) await operator.close()
  kubelet.stop()
  await server.close()
})

/** A transport that can be cut, to simulate a killed operator process. */
function cuttable(): { readonly transport: KubeTransport; cut(): void } {
  const real = new NodeTransport({ server: server.url, authorize: async () => {} })
  let isCut = false
  const pass = <T>(send: () => Promise<T>): Promise<T> =>
    isCut ? Promise.reject(new Error('cut off')) : send()
  return {
    transport: {
      request: (request) => pass(() => real.request(request)),
      stream: (request) => pass(() => real.stream(request)),
      close: () => real.close(),
    },
    cut: () => {
      isCut = true
      real.close()
    },
  }
}

async function start(
  instance: string,
  namespaces: string[] = [],
  adminOf: OperatorOptions['adminOf'] = () => cluster,
) {
  const link = cuttable()
  const operator = await startOperator({
    transport: link.transport,
    namespaces,
    image: { name: 'samsa:test', pullPolicy: 'IfNotPresent', pullSecrets: [] },
    instance,
    lease: { namespace: 'ns', name: 'operator', durationMs: 2_000, renewMs: 100 },
    http: { host: '127.0.0.1', port: 0 },
    adminOf,
    onGone: () => {},
    log: { debug() {}, info() {}, warn() {}, error() {} },
    timers: realTimers,
    wallMs: Date.now,
    random: Math.random,
  })
  running.push(operator)
  return { operator, cut: () => link.cut() }
}

const kafkaCluster = (over: object = {}): Json => ({
  apiVersion: 'samsa.io/v1',
  kind: 'KafkaCluster',
  metadata: { name: 'c', namespace: 'ns' },
  spec: {
    nodePools: [
      {
        name: 'nodes',
        roles: ['broker', 'controller'],
        replicas: 3,
        topologyKey: 'zone',
        volumes: [{ id: 0, size: '10Gi' }],
      },
    ],
    listeners: [{ name: 'plain', port: 9092, type: 'internal' }],
    ...over,
  },
})

interface Status {
  observedGeneration?: number
  conditions?: { type: string; status: string; reason: string }[]
}

function isReady(place: typeof clusters, generation: number): boolean {
  const { observedGeneration, conditions } = (server.store.find(place)?.['status'] ?? {}) as Status
  const ready = conditions?.find(({ type }) => type === 'Ready')
  return ready?.status === 'True' && observedGeneration === generation
}

const until = (is: () => boolean, what: string) => waitFor(is, { what, timeoutMs: 20_000 })
const podUids = () => server.store.list('v1/pods', 'ns').map(({ metadata }) => metadata.uid)

async function createByHttp(): Promise<void> {
  const client = connect(server)
  const kind = { apiVersion: 'samsa.io/v1', kind: 'KafkaCluster', plural: 'kafkaclusters' }
  await client.create(kind, kafkaCluster() as never)
}

async function get(operator: Operator, path: string): Promise<{ status: number; text: string }> {
  const response = await fetch(`http://127.0.0.1:${operator.httpPort}${path}`)
  return { status: response.status, text: await response.text() }
}

describe('the operator', () => {
  it('brings up a cluster and its topics, and reports their status', async () => {
    const { operator } = await start('a')
    await until(() => operator.isLeader, 'the operator leads')
    await createByHttp()
    await until(() => isReady(clusters, 1), 'the cluster is ready')
    server.store.create(topics, {
      apiVersion: 'samsa.io/v1',
      kind: 'KafkaTopic',
      metadata: {},
      spec: { clusterRef: { name: 'c' }, partitions: 2, replicas: 3 },
    })
    await until(() => isReady(topics, 1), 'the topic is ready')
    server.store.mergePatch(topics, { spec: { partitions: 6 } })
    await until(() => cluster.topics.get('t')?.replicas.length === 6, 'partitions are added')
    expect(await get(operator, '/healthz')).toMatchObject({ status: 200 })
    expect(await get(operator, '/readyz')).toMatchObject({ status: 200 })
    const { text } = await get(operator, '/metrics')
    expect(text).toContain('samsa_operator_leader 1')
    expect(text).toContain('samsa_operator_cluster_ready{namespace="ns",name="c"} 1')
    expect(text).toContain('samsa_operator_resources{kind="KafkaTopic",namespace="ns"} 1')
    expect(text).toMatch(/reconciliations_total\{kind="KafkaCluster",result="successful"\} \d/)
  })

  it('killed during a rolling restart has a successor finish it, each pod once', async () => {
    const first = await start('a')
    await createByHttp()
    await until(() => isReady(clusters, 1), 'the cluster is ready')
    const before = podUids()
    let downMax = 0
    server.store.subscribe(() => {
      downMax = Math.max(downMax, 3 - cluster.alive().size)
    })
    server.store.mergePatch(clusters, { spec: { config: { 'socket.listen.backlog.size': 99 } } })
    await until(() => kubelet.started.length >= 4, 'the first pod is replaced')
    first.cut()
    const second = await start('b')
    expect(second.operator.isLeader).toBe(false)
    await until(() => second.operator.isLeader, 'the other operator leads')
    await until(() => isReady(clusters, 2), 'the cluster is ready again')
    expect(podUids().filter((uid) => before.includes(uid))).toEqual([])
    expect(kubelet.started).toHaveLength(6)
    expect(downMax).toBe(1)
    expect(first.operator.isLeader).toBe(false)
  })

  it('does not let unresponsive clusters delay another cluster or its topics', async () => {
    let givenUp = 0
    const never = (...args: unknown[]) =>
      new Promise<never>((_resolve, reject) => {
        const signal = args.at(-1) as AbortSignal
        signal.addEventListener('abort', () => {
          givenUp++
          reject(signal.reason)
        })
      })
    const silent = Object.assign(new FakeCluster(server.store), { describe: never, topic: never })
    const topicOf = (name: string) => ({
      apiVersion: 'samsa.io/v1',
      kind: 'KafkaTopic',
      metadata: {},
      spec: { clusterRef: { name } },
    })
    const conditions = [{ type: 'Degraded', status: 'Unknown', reason: 'ClusterUnreachable' }]
    for (const namespace of ['a', 'b', 'c', 'd']) {
      server.store.create({ ...clusters, namespace }, kafkaCluster())
      server.store.mergePatch({ ...clusters, namespace }, { status: { conditions } }, 'status')
      for (let index = 0; index < 16; index++) {
        server.store.create({ ...topics, namespace, name: `t${index}` }, topicOf('c'))
      }
    }
    const { operator } = await start('a', [], ({ metadata }) =>
      metadata.namespace === 'ns' ? cluster : silent,
    )
    await until(() => operator.isLeader, 'the operator leads')
    await createByHttp()
    await until(() => isReady(clusters, 1), 'the cluster is ready')
    server.store.create(topics, topicOf('c'))
    await until(() => isReady(topics, 1), 'the topic is ready')
    expect(givenUp).toBe(0)
  })

  it('gives the lease up when it stops, so that another need not wait', async () => {
    const { operator } = await start('a')
    await until(() => operator.isLeader, 'the operator leads')
    await operator.close()
    const { spec } = server.store.get(lease) as unknown as { spec: { holderIdentity: string } }
    expect(spec.holderIdentity).toBe('')
    await until(() => server.watchCount === 0, 'its watches are closed')
  })

  it('reconciles only its own namespaces', async () => {
    const { operator } = await start('a', ['other'])
    await until(() => operator.isLeader, 'the operator leads')
    server.store.create(clusters, kafkaCluster())
    const other = { ...clusters, namespace: 'other' }
    server.store.create(other, kafkaCluster())
    await until(() => isReady(other, 1), 'the cluster of its namespace is ready')
    expect(server.store.get(clusters)['status']).toBeUndefined()
  })

  it('recovers when all watches break and the watch history is compacted', async () => {
    const { operator } = await start('a')
    await until(() => operator.isLeader, 'the operator leads')
    server.store.compact()
    server.dropWatches('break')
    await createByHttp()
    await until(() => isReady(clusters, 1), 'the cluster is ready')
  })
})

describe('an operator that stops', () => {
  it.each([true, false])('lets go only if its namespace is deleted (%s)', async (isDeleted) => {
    const { operator } = await start('a')
    server.store.create(clusters, kafkaCluster())
    server.store.create({ ...clusters, namespace: 'far' }, kafkaCluster({ topicNamespaces: ['*'] }))
    const homes = ['ns', 'far']
    for (const namespace of homes) {
      const spec = { clusterRef: { name: 'c', namespace }, deletionPolicy: 'Delete' }
      const topic = { apiVersion: 'samsa.io/v1', kind: 'KafkaTopic', metadata: {}, spec }
      server.store.create({ ...topics, name: namespace }, topic)
    }
    await until(() => homes.every((name) => isReady({ ...topics, name }, 1)), 'topics are ready')
    server.store.admit = (_collection, object, before) => {
      if (!isDeleted || before !== undefined) return object
      const text = 'unable to create new content in namespace ns because it is being terminated'
      throw new ApiError(403, 'Forbidden', text)
    }
    await operator.close()
    const held = server.store
      .list(topics.collection)
      .flatMap((one) => one.metadata.finalizers ?? [])
    expect(held).toHaveLength(isDeleted ? 0 : 2)
    // The cluster of the same namespace may come back on its volumes.
    expect([...cluster.topics.keys()].sort()).toEqual(isDeleted ? ['ns'] : ['far', 'ns'])
  })
})

describe('what the API server refuses', () => {
  const users = 'samsa.io/v1/kafkausers'
  const conditionsOf = (place: typeof clusters) =>
    (server.store.find(place)?.['status'] as Status | undefined)?.conditions
  const notes = (reason: string) =>
    server.store
      .list('events.k8s.io/v1/events')
      .flatMap((event) => (event['reason'] === reason ? String(event['note']) : []))

  function createUser(name: string, type: string) {
    const place = { collection: users, namespace: 'ns', name }
    const spec = { clusterRef: { name: 'c' }, authentication: { type } }
    server.store.create(place, { apiVersion: 'samsa.io/v1', kind: 'KafkaUser', metadata: {}, spec })
    return place
  }

  beforeEach(async () => {
    await start('a')
    const listeners = ['scram-sha-512', 'tls'].map((type, index) => ({
      name: `l${index}`,
      port: 9092 + index,
      type: 'internal',
      tls: true,
      authentication: { type },
    }))
    server.store.create(clusters, kafkaCluster({ listeners }))
    await until(() => isReady(clusters, 1), 'the cluster is ready')
  })

  it('includes nothing of a user with a long name, whose Secret returns when it is lost', async () => {
    for (const [length, type] of [
      [64, 'tls'],
      [253, 'scram-sha-512'],
    ] as const) {
      const place = createUser(`${'a-'.repeat(130).slice(0, length - 1)}z`, type)
      await until(() => isReady(place, 1), 'the user is ready')
      const secret = { ...place, collection: 'v1/secrets' }
      server.store.delete(secret)
      await until(() => server.store.find(secret) !== undefined, 'the Secret is back')
    }
  })

  it('is in Ready and in an event, whatever the name and the text', async () => {
    server.store.admit = (collection, object) => {
      if (collection !== 'v1/secrets' || !object.metadata.name.startsWith('a-')) return object
      throw new ApiError(403, 'Forbidden', `no more Secrets ${'€'.repeat(1_000)}`)
    }
    const place = createUser(`${'a-'.repeat(126)}z`, 'tls')
    await until(() => conditionsOf(place) !== undefined, 'a condition')
    const message = expect.stringContaining('no more Secrets')
    expect(conditionsOf(place)).toMatchObject([{ status: 'False', reason: 'Refused', message }])
    expect(notes('Refused')).toEqual([message])
    server.store.admit = (_collection, object) => object
    await until(() => isReady(place, 1), 'the user is ready')
  })

  it("costs a cluster's status only the refused field", async () => {
    server.store.admit = (_collection, object) => {
      if ((object['status'] as { topics?: unknown })?.topics === undefined) return object
      throw new ApiError(422, 'Invalid', '"c" is invalid: [status.topics[0].name: Too long]')
    }
    server.store.mergePatch(clusters, { spec: { topics: [{ name: 'orders' }] } })
    await until(() => isReady(clusters, 2), 'the cluster is ready')
    expect(server.store.get(clusters)['status']).toMatchObject({ clusterId: 'cluster-id' })
    expect(notes('StatusRefused')).toEqual([expect.stringContaining('status.topics is not')])
  })
})
