// A KafkaCluster with the in-memory API server, a fake kubelet and a fake Samsa cluster; the test
// triggers each reconcile pass. For tests of single steps and of whole scenarios.

import { brokerIdsOf } from '@samsa/proto/node-brokers'
import type { NodeImage } from '../../../operator/desired/image.ts'
import type { KubeClient } from '../../../operator/kube/client.ts'
import { EventRecorder } from '../../../operator/kube/event-recorder.ts'
import { reconcileCluster } from '../../../operator/reconcile/cluster-reconciler.ts'
import { type KafkaCluster, kafkaCluster } from '../../../operator/resources/kafka-cluster.ts'
import { connect } from '../kube-api/connect.ts'
import type { Json } from '../kube-api/field-sets.ts'
import { KubeApiServer } from '../kube-api/server.ts'
import type { StoredObject } from '../kube-api/store.ts'
import { withDefaults } from './defaults.ts'
import { FakeCluster } from './fake-cluster.ts'
import { type FakeKubelet, fakeKubelet } from './fake-kubelet.ts'

export const clusterPlace = {
  collection: 'samsa.io/v1/kafkaclusters',
  namespace: 'ns',
  name: 'c',
} as const

export const poolOf = (replicas: number, over: object = {}) => ({
  name: 'nodes',
  roles: ['broker', 'controller'],
  replicas,
  volumes: [{ id: 0, size: '10Gi' }],
  ...over,
})

export const specOf = (over: object = {}) => ({
  nodePools: [poolOf(3)],
  listeners: [{ name: 'plain', port: 9092, type: 'internal' }],
  ...over,
})

/** Long, because certificates are generated and the machine may be busy. */
const timeoutMs = 20_000

type Status = NonNullable<KafkaCluster['status']>

export class Stage {
  readonly server: KubeApiServer
  readonly kubelet: FakeKubelet
  readonly cluster: FakeCluster
  readonly client: KubeClient
  /** Steps that threw, and events that could not be written. */
  readonly failures: unknown[] = []
  /** The node image that the operator is configured with. */
  image: NodeImage = {
    name: 'registry:5000/samsa:test',
    pullPolicy: 'IfNotPresent',
    pullSecrets: [],
  }
  clusterDomain: string | undefined
  /** For the pools of brokers in every spec. */
  brokersPerPod = 1
  /** The operator's clock. */
  nowMs = Date.now()

  private constructor(server: KubeApiServer) {
    this.server = server
    this.kubelet = fakeKubelet(server.store)
    this.cluster = new FakeCluster(server.store)
    this.client = connect(server, timeoutMs)
  }

  static async open(): Promise<Stage> {
    return new Stage(await KubeApiServer.start())
  }

  async close(): Promise<void> {
    this.kubelet.stop()
    await this.server.close()
  }

  create(spec: object = specOf()): void {
    this.server.store.create(clusterPlace, {
      apiVersion: 'samsa.io/v1',
      kind: 'KafkaCluster',
      metadata: {},
      spec: this.#stored(spec),
    })
  }

  /** Replaces the whole spec, like `kubectl apply`. */
  change(spec: object): void {
    const now = this.server.store.get(clusterPlace) as unknown as { [field: string]: Json }
    const next = this.#stored(spec)
    this.server.store.replace(clusterPlace, { ...now, spec: next })
  }

  #stored(spec: object): Json {
    const whole = withDefaults(kafkaCluster.spec, spec) as KafkaCluster['spec']
    const { brokersPerPod } = this
    const nodePools = whole.nodePools.map((pool) =>
      brokersPerPod > 1 && pool.roles.includes('broker') ? { ...pool, brokersPerPod } : pool,
    )
    return { ...whole, nodePools } as unknown as Json
  }

  brokersOf(...nodeIds: number[]): number[] {
    return nodeIds.flatMap((id) => brokerIdsOf(id, this.brokersPerPod))
  }

  /** The last broker of each node, which has the replicas of new topics. */
  lastOf(...nodeIds: number[]): number[] {
    return nodeIds.flatMap((id) => this.brokersOf(id).slice(-1))
  }

  annotate(annotations: Record<string, string>): void {
    this.server.store.mergePatch(clusterPlace, { metadata: { annotations } })
  }

  /** Like `kubectl delete pvc --wait=false`: the claim lasts until no pod uses it. */
  deleteClaim(name: string): void {
    const { store } = this.server
    const place = { collection: 'v1/persistentvolumeclaims', namespace: 'ns', name }
    const finalize = (finalizers: string[]) => store.mergePatch(place, { metadata: { finalizers } })
    const isUsed = () => JSON.stringify(this.list('v1/pods')).includes(`"claimName":"${name}"`)
    finalize(isUsed() ? ['kubernetes.io/pvc-protection'] : [])
    store.mergePatch(place, { spec: { volumeName: `pv-${name}` } })
    store.delete(place)
    if (!isUsed()) return
    const stop = store.subscribe(() => {
      if (isUsed()) return
      stop()
      finalize([])
    })
  }

  deletePod(name: string): void {
    this.server.store.delete({ collection: 'v1/pods', namespace: 'ns', name })
  }

  /** The server.properties in a pod's Secret. */
  properties(name: string): string {
    const secret = this.server.store.get({ collection: 'v1/secrets', namespace: 'ns', name })
    const data = secret['data'] as Record<string, string>
    return Buffer.from(data['server.properties'] ?? '', 'base64').toString()
  }

  async passes(count: number): Promise<void> {
    for (let done = 0; done < count; done++) await this.pass()
  }

  async pass(): Promise<number | null> {
    const { client } = this
    const onError = (error: unknown) => this.failures.push(error)
    const wallMs = () => this.nowMs
    const events = new EventRecorder({ client, instance: 'test', wallMs, onError })
    const options = {
      client,
      events,
      adminOf: () => this.cluster,
      image: this.image,
      clusterDomain: this.clusterDomain,
      wallMs,
      stepTimeoutMs: timeoutMs,
      onStepFailure: (_cluster: string, condition: string, error: unknown) =>
        this.failures.push([condition, error]),
    }
    return reconcileCluster(options, 'ns', 'c', new AbortController().signal)
  }

  /** Runs passes until the cluster is ready; returns their count. */
  async settle(passesMax = 40): Promise<number> {
    for (let count = 1; count <= passesMax; count++) {
      await this.pass()
      if (this.condition('Ready')?.status === 'True') return count
    }
    throw new Error(`not ready: ${JSON.stringify(this.status(), null, 1)}`)
  }

  status(): Status {
    return this.server.store.get(clusterPlace)['status'] ?? {}
  }

  condition(type: string) {
    return this.status().conditions?.find((one) => one.type === type)
  }

  list(collection: string): StoredObject[] {
    return this.server.store.list(collection, 'ns')
  }

  names(collection: string): string[] {
    return this.list(collection)
      .map(({ metadata }) => metadata.name)
      .sort()
  }

  podUids(): string[] {
    return this.list('v1/pods')
      .map(({ metadata }) => metadata.uid)
      .sort()
  }

  events(reason: string): string[] {
    return this.list('events.k8s.io/v1/events').flatMap((event) =>
      event['reason'] === reason ? [String(event['note'])] : [],
    )
  }
}
