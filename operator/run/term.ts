// The operator's work while it is the leader: a queue for each kind of resource, and their
// passes. A term ends when the lease is lost or the operator stops; the next one begins with all
// resources. Owns the queues.

import type { Logger } from '@samsa/base/logger'
import type { ClusterAdmin } from '../cluster/admin.ts'
import type { NodeImage } from '../desired/image.ts'
import { KubeClient } from '../kube/client.ts'
import { EventRecorder } from '../kube/event-recorder.ts'
import { type Kind, keyOf, kinds } from '../kube/objects.ts'
import { reconcileCluster } from '../reconcile/cluster-reconciler.ts'
import { clusterKeyOf, type Referring } from '../reconcile/cluster-ref.ts'
import { reconcileDefinition } from '../reconcile/definitions/reconciler.ts'
import type { DefinitionResource, Row } from '../reconcile/definitions/row.ts'
import { claimKey, rows } from '../reconcile/definitions/rows.ts'
import { DeletionTimeouts } from '../reconcile/deletion-timeouts.ts'
import { reconcileMirror } from '../reconcile/mirror-reconciler.ts'
import { nameInKafka } from '../reconcile/topic-claims.ts'
import { reconcileTopic } from '../reconcile/topic-reconciler.ts'
import { reconcileUser } from '../reconcile/user-reconciler.ts'
import { claimedName } from '../reconcile/user-rights.ts'
import { reportingRefusal } from '../reconcile/write-status.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { KafkaMirror } from '../resources/kafka-mirror.ts'
import type { KafkaTopic } from '../resources/kafka-topic.ts'
import type { KafkaUser } from '../resources/kafka-user.ts'
import type { Timers } from '../timers.ts'
import { WorkQueue, type WorkQueueOptions } from '../watch/work-queue.ts'
import type { OperatorMetrics } from './metrics.ts'
import { isOtherSpec, type Watches } from './watches.ts'

export interface TermOptions {
  readonly client: KubeClient
  readonly bulkClient: KubeClient
  readonly watches: Watches
  readonly metrics: OperatorMetrics
  readonly log: Logger
  readonly adminOf: (cluster: KafkaCluster) => ClusterAdmin
  readonly image: NodeImage
  readonly clusterDomain?: string | undefined
  readonly instance: string
  readonly timers: Timers
  readonly wallMs: () => number
  readonly random: () => number
}

const stepTimeoutMs = 20_000
/** Short: losing a Kubernetes event is better than delaying a pass. */
const eventTimeoutMs = 3_000
const clusterPassTimeoutMs = 120_000
const topicPassTimeoutMs = 30_000
/** Every resource is reconciled again after this time, even without a change. */
const resyncMs = 120_000
const retry = { retryMinMs: 250, retryMaxMs: 60_000 }
const concurrentClustersMax = 4
/** Many at once, because their requests to a cluster are sent together (cluster/batch.ts). */
const concurrentTopicsMax = 64
const concurrentUsersMax = 8
const concurrentMirrorsMax = 4
/** Of each kind. */
const concurrentDefinitionsMax = 8

/** Whether the cluster did not answer in its last pass. */
function isUnreachable(cluster: KafkaCluster | undefined): boolean {
  const degraded = cluster?.status?.conditions?.find(({ type }) => type === 'Degraded')
  return degraded?.reason === 'ClusterUnreachable'
}

export class Term {
  readonly #options: TermOptions
  readonly #events: EventRecorder
  readonly #deletionTimeouts = new DeletionTimeouts()
  readonly #clusters: WorkQueue
  readonly #topics: WorkQueue
  readonly #users: WorkQueue
  readonly #mirrors: WorkQueue
  readonly #definitions = new Map<Row, WorkQueue>()

  constructor(options: TermOptions) {
    this.#options = options
    const { instance, wallMs, log, watches } = options
    const { transport } = options.client
    const client = new KubeClient({ transport, timeoutMs: eventTimeoutMs })
    const onError = (error: unknown) => log.warn({ error }, 'an event was not recorded')
    this.#events = new EventRecorder({ client, instance, wallMs, onError })
    this.#clusters = this.#queue(kinds.kafkaCluster, {
      concurrency: concurrentClustersMax,
      isSlow: (key) => isUnreachable(watches.cluster(key)),
      passTimeoutMs: clusterPassTimeoutMs,
      work: (key, signal) => this.#reconcileCluster(key, signal),
    })
    this.#topics = this.#queue(kinds.kafkaTopic, {
      concurrency: concurrentTopicsMax,
      isSlow: (key) => this.#isOfUnreachable(watches.topic(key)),
      passTimeoutMs: topicPassTimeoutMs,
      work: (key, signal) => this.#reconcileTopic(key, signal),
    })
    this.#users = this.#queue(kinds.kafkaUser, {
      concurrency: concurrentUsersMax,
      isSlow: (key) => this.#isOfUnreachable(watches.user(key)),
      passTimeoutMs: topicPassTimeoutMs,
      work: (key, signal) => this.#reconcileUser(key, signal),
    })
    this.#mirrors = this.#queue(kinds.kafkaMirror, {
      concurrency: concurrentMirrorsMax,
      isSlow: (key) => this.#isOfUnreachable(watches.mirror(key)),
      passTimeoutMs: clusterPassTimeoutMs,
      work: (key, signal) => this.#reconcileMirror(key, signal),
    })
    for (const row of rows) {
      const queue = this.#queue(row.kind, {
        concurrency: concurrentDefinitionsMax,
        isSlow: (key) => this.#isOfUnreachable(watches.definitions.get(row, key)),
        // An exchange may have a thousand bindings to make.
        passTimeoutMs: clusterPassTimeoutMs,
        work: (key, signal) => this.#reconcileDefinition(row, key, signal),
      })
      this.#definitions.set(row, queue)
    }
  }

  get depths(): ReadonlyMap<string, { readonly queued: number; readonly running: number }> {
    return new Map([
      ['KafkaCluster', this.#clusters.counts],
      ['KafkaTopic', this.#topics.counts],
      ['KafkaUser', this.#users.counts],
      ['KafkaMirror', this.#mirrors.counts],
      ...[...this.#definitions].map(([row, { counts }]) => [row.kind.kind, counts] as const),
    ])
  }

  begin(): void {
    const { watches } = this.#options
    for (const cluster of watches.clusters()) this.#clusters.add(keyOf(cluster))
    for (const topic of watches.topics()) this.#topics.add(keyOf(topic))
    for (const user of watches.users()) this.#users.add(keyOf(user))
    for (const mirror of watches.mirrors()) this.#mirrors.add(keyOf(mirror))
    for (const { row, resource } of watches.definitions.all()) this.#add(row, resource)
  }

  cluster(key: string, now: KafkaCluster | null, isSpec: boolean): void {
    if (!isSpec) return
    if (now === null) this.#clusters.forget(key)
    else this.#clusters.add(key, { preempt: true })
    const { watches } = this.#options
    for (const topic of watches.topics()) {
      if (clusterKeyOf(topic) === key) this.#topics.add(keyOf(topic))
    }
    for (const user of watches.users()) {
      if (clusterKeyOf(user) === key) this.#users.add(keyOf(user))
    }
    for (const mirror of watches.mirrors()) {
      if (clusterKeyOf(mirror) === key) this.#mirrors.add(keyOf(mirror))
    }
    for (const { row, resource } of watches.definitions.all()) {
      if (clusterKeyOf(resource) === key) this.#add(row, resource)
    }
  }

  owned(clusterKey: string): void {
    if (this.#options.watches.cluster(clusterKey) !== undefined) this.#clusters.add(clusterKey)
  }

  topic(key: string, now: KafkaTopic | null, before: KafkaTopic | null): void {
    if (now !== null) return this.#topics.add(key, { preempt: true })
    this.#topics.forget(key)
    if (before === null) return
    // Another resource may have waited for this one to give up the topic.
    for (const other of this.#options.watches.topicsNamed(nameInKafka(before))) {
      if (clusterKeyOf(other) === clusterKeyOf(before)) this.#topics.add(keyOf(other))
    }
  }

  user(key: string, now: KafkaUser | null, before: KafkaUser | null): void {
    if (now === null) this.#users.forget(key)
    else this.#users.add(key, { preempt: true })
    const isStaying = now !== null && now.metadata.deletionTimestamp === undefined
    if (before === null || isStaying) return
    // Another resource may take the user over.
    for (const other of this.#options.watches.usersNamed(claimedName(before))) {
      if (keyOf(other) !== key) this.#users.add(keyOf(other))
    }
  }

  ownedByUser(userKey: string): void {
    if (this.#options.watches.user(userKey) !== undefined) this.#users.add(userKey)
  }

  mirror(key: string, now: KafkaMirror | null): void {
    if (now === null) this.#mirrors.forget(key)
    else this.#mirrors.add(key)
  }

  /** No pass is cut short: its status is the only record of what it has adopted and bound. */
  definition(row: Row, now: DefinitionResource | null, before: DefinitionResource | null): void {
    const resource = now ?? before
    if (resource === null) return
    const [{ definitions }, claim] = [this.#options.watches, claimKey(row, resource)]
    if (now === null) {
      this.#definitions.get(row)?.forget(keyOf(resource))
      // Another resource may have waited for this one to give up.
      for (const other of definitions.claiming(claim)) this.#add(row, other)
    } else if (isOtherSpec(now, before)) this.#add(row, now)
    // Also for a new status: a binding's queue, or a schema's reference, may be there now.
    for (const other of definitions.needing(claim)) this.#add(other.row, other.resource)
  }

  async close(): Promise<void> {
    const queues = [
      this.#clusters,
      this.#topics,
      this.#users,
      this.#mirrors,
      ...this.#definitions.values(),
    ]
    await Promise.all(queues.map((queue) => queue.close()))
  }

  #add(row: Row, resource: DefinitionResource): void {
    this.#definitions.get(row)?.add(keyOf(resource))
  }

  #isOfUnreachable(resource: Referring | undefined): boolean {
    const { watches } = this.#options
    return resource !== undefined && isUnreachable(watches.cluster(clusterKeyOf(resource)))
  }

  #queue(
    where: Kind,
    own: Pick<WorkQueueOptions, 'concurrency' | 'isSlow' | 'passTimeoutMs' | 'work'>,
  ): WorkQueue {
    const { timers, random, metrics, log, client, wallMs } = this.#options
    const { kind } = where
    const work = (key: string, signal: AbortSignal) => {
      const [namespace = '', name = ''] = key.split('/')
      const options = { client, wallMs, events: this.#events }
      return reportingRefusal(options, where, { namespace, name }, signal, () =>
        own.work(key, signal),
      )
    }
    return new WorkQueue({
      ...own,
      ...retry,
      resyncMs,
      timers,
      random,
      work: (key, signal) => metrics.timed(kind, () => work(key, signal)),
      onFailure: (key, error, attempts) =>
        log.warn({ kind, key, attempts, error }, 'a pass has failed'),
    })
  }

  async #reconcileCluster(key: string, signal: AbortSignal): Promise<number | null> {
    const { client, adminOf, image, clusterDomain, wallMs, log } = this.#options
    const [namespace = '', name = ''] = key.split('/')
    const options = {
      client,
      events: this.#events,
      adminOf,
      image,
      clusterDomain,
      wallMs,
      stepTimeoutMs,
      onStepFailure: (cluster: string, condition: string, error: unknown) =>
        log.warn({ namespace, cluster, condition, error }, 'a step has failed'),
    }
    return await reconcileCluster(options, namespace, name, signal)
  }

  async #reconcileTopic(key: string, signal: AbortSignal): Promise<number | null> {
    const topic = this.#options.watches.topic(key)
    return topic === undefined ? null : reconcileTopic(this.#ofResources(), topic, signal)
  }

  async #reconcileUser(key: string, signal: AbortSignal): Promise<number | null> {
    const user = this.#options.watches.user(key)
    return user === undefined ? null : reconcileUser(this.#ofResources(), user, signal)
  }

  async #reconcileMirror(key: string, signal: AbortSignal): Promise<number | null> {
    const mirror = this.#options.watches.mirror(key)
    return mirror === undefined ? null : reconcileMirror(this.#ofResources(), mirror, signal)
  }

  async #reconcileDefinition(row: Row, key: string, signal: AbortSignal): Promise<number | null> {
    const cached = this.#options.watches.definitions.get(row, key)
    if (cached === undefined) return null
    const { namespace, name, generation } = cached.metadata
    const options = this.#ofResources()
    // After an edit during a pass, the cache may lack the status that this pass has written.
    const resource =
      cached.status?.observedGeneration === generation
        ? cached
        : await options.client.get<DefinitionResource>(row.kind, namespace, name, signal)
    return resource && (await reconcileDefinition(options, row, resource, signal))
  }

  #ofResources() {
    const { bulkClient: client, watches, adminOf, wallMs } = this.#options
    return {
      client,
      adminOf,
      wallMs,
      events: this.#events,
      deletionTimeouts: this.#deletionTimeouts,
      ...watches.index,
    }
  }
}
