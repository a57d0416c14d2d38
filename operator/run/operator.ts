// The operator: watches, leader election, the reconciling while it is the leader (term.ts), and its
// HTTP port. Replicas that are not the leader keep watching, to be able to take over at once.
// Randomness, clocks and the transport are passed in.

import type { Logger } from '@samsa/base/logger'
import {
  type HttpOptions,
  type HttpServer,
  startHttpServer,
} from '@samsa/broker/protocols/metrics-port'
import { prepareIssuing } from '@samsa/proto/key-stores/issue'
import type { ClusterAdmin } from '../cluster/admin.ts'
import type { NodeImage } from '../desired/image.ts'
import { KubeClient } from '../kube/client.ts'
import { EventRecorder } from '../kube/event-recorder.ts'
import { LeaderLease } from '../kube/leader-lease.ts'
import type { KubeTransport } from '../kube/transport.ts'
import { DeletionTimeouts } from '../reconcile/deletion-timeouts.ts'
import { reportsNewerFields } from '../reconcile/suspension.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { Timers } from '../timers.ts'
import { Fence, fencedAdmin, fencedTransport } from './fence.ts'
import { type LeavingOptions, leaveNamespace } from './leave-namespace.ts'
import { OperatorMetrics } from './metrics.ts'
import { Term } from './term.ts'
import { isOtherSpec, Watches, type WatchHandlers } from './watches.ts'

export interface OperatorOptions {
  readonly transport: KubeTransport
  /** The namespaces whose resources are managed; empty: all. */
  readonly namespaces: readonly string[]
  /** Image of the nodes' pods. */
  readonly image: NodeImage
  /** The DNS domain of Kubernetes, unless it is the usual one. */
  readonly clusterDomain?: string | undefined
  /** Unique for each start of the process. */
  readonly instance: string
  readonly lease: {
    readonly namespace: string
    readonly name: string
    readonly durationMs: number
    readonly renewMs: number
  }
  readonly http: Pick<HttpOptions, 'host' | 'port' | 'gate'>
  readonly adminOf: (cluster: KafkaCluster) => ClusterAdmin
  /** Called when a cluster was deleted. */
  readonly onGone: (uid: string) => void
  readonly log: Logger
  readonly timers: Timers
  readonly wallMs: () => number
  readonly random: () => number
}

export interface Operator {
  readonly httpPort: number
  readonly isLeader: boolean
  /** Ends all work, releases the lease, and resolves when everything is closed. */
  close(): Promise<void>
}

/** Timeout of a request; watches have their own. */
export const requestTimeoutMs = 15_000

export async function startOperator(options: OperatorOptions): Promise<Operator> {
  const running = new RunningOperator(options)
  await running.start()
  return running
}

class RunningOperator implements Operator {
  readonly #options: OperatorOptions
  readonly #client: KubeClient
  readonly #metrics: OperatorMetrics
  readonly #watches: Watches
  readonly #lease: LeaderLease
  #http: HttpServer | null = null
  #term: Term | null = null
  #fence: Fence | null = null
  #ending: Promise<void> = Promise.resolve()
  #isClosed = false

  constructor(options: OperatorOptions) {
    const { transport, log, timers, random, namespaces, instance } = options
    this.#options = options
    this.#client = new KubeClient({ transport, timeoutMs: requestTimeoutMs })
    this.#metrics = new OperatorMetrics({
      clusters: () => this.#watches.clusters(),
      topics: () => this.#watches.topics(),
      users: () => this.#watches.users(),
      mirrors: () => this.#watches.mirrors(),
      definitions: () => this.#watches.definitions.all(),
      isLeader: () => this.isLeader,
      depths: () => this.#term?.depths ?? new Map(),
    })
    const client = this.#client
    this.#watches = new Watches({ client, namespaces, timers, random, handlers: this.#handlers() })
    this.#lease = new LeaderLease({
      ...options,
      ...options.lease,
      client,
      identity: instance,
      onElected: () => this.#beginTerm(),
      onLost: (reason) => {
        log.info({ reason }, 'leads no more')
        void this.#endTerm()
      },
      onError: (error) => log.warn({ error }, 'the lease could not be taken or renewed'),
    })
  }

  get httpPort(): number {
    return this.#http?.port ?? 0
  }

  get isLeader(): boolean {
    return this.#term !== null && this.#lease.isLeader
  }

  async start(): Promise<void> {
    const { http, log } = this.#options
    this.#http = await startHttpServer({
      ...http,
      metrics: () => this.#metrics.registry.metrics(),
      notReady: () => (this.#watches.isSynced ? null : 'not everything has been listed yet'),
    })
    // Not awaited: until then the replica reports that it is not ready.
    void Promise.all([this.#watches.start(), prepareIssuing()]).then(() => {
      if (this.#isClosed) return
      log.info({}, 'has seen everything')
      this.#lease.start()
    })
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#endTerm()
    await this.#lease.close()
    await this.#leaveNamespace()
    await this.#watches.close()
    await this.#http?.close()
    this.#options.transport.close()
  }

  async #leaveNamespace(): Promise<void> {
    const { namespaces, lease, instance, adminOf, wallMs, log } = this.#options
    const isManaged = namespaces.length === 0 || namespaces.includes(lease.namespace)
    if (!isManaged || !this.#watches.isSynced) return
    const [client, watches] = [this.#client, this.#watches]
    const onError = (error: unknown) => log.warn({ error }, 'finalizers may be left')
    const options: LeavingOptions = {
      client,
      events: new EventRecorder({ client, instance, wallMs, onError }),
      deletionTimeouts: new DeletionTimeouts(),
      ...watches.index,
      adminOf,
      wallMs,
      log,
    }
    await leaveNamespace(options, lease.namespace).catch(onError)
  }

  #beginTerm(): void {
    this.#options.log.info({}, 'leads')
    // The previous term must have ended, or two passes could work on the same resource.
    void this.#ending.then(() => {
      if (this.#isClosed || !this.#lease.isLeader) return
      this.#term = this.#newTerm()
      this.#term.begin()
    })
  }

  #newTerm(): Term {
    const { adminOf, transport: open } = this.#options
    const fence = new Fence(() => this.#lease.isLeader)
    this.#fence = fence
    const transport = fencedTransport(open, fence)
    return new Term({
      ...this.#options,
      client: new KubeClient({ transport, timeoutMs: requestTimeoutMs }),
      // For topics and users, of which there may be thousands.
      bulkClient: new KubeClient({ transport, timeoutMs: requestTimeoutMs, isBulk: true }),
      adminOf: (cluster) => fencedAdmin(adminOf(cluster), fence),
      watches: this.#watches,
      metrics: this.#metrics,
    })
  }

  #endTerm(): Promise<void> {
    const term = this.#term
    this.#term = null
    this.#fence?.close()
    if (term !== null) this.#ending = term.close()
    return this.#ending
  }

  #handlers(): WatchHandlers {
    const { log, onGone } = this.#options
    return {
      cluster: (key, now, before) => {
        if (now === null && before !== null) onGone(before.metadata.uid)
        const isOtherHold = reportsNewerFields(now) !== reportsNewerFields(before)
        this.#term?.cluster(key, now, isOtherSpec(now, before) || isOtherHold)
      },
      topic: (key, now, before) => {
        if (isOtherSpec(now, before)) this.#term?.topic(key, now, before)
      },
      user: (key, now, before) => {
        if (isOtherSpec(now, before)) this.#term?.user(key, now, before)
      },
      mirror: (key, now, before) => {
        if (isOtherSpec(now, before)) this.#term?.mirror(key, now)
      },
      definition: (row, now, before) => this.#term?.definition(row, now, before),
      owned: (clusterKey) => this.#term?.owned(clusterKey),
      ownedByUser: (userKey) => this.#term?.ownedByUser(userKey),
      onWatchError: (kind, error) => {
        this.#metrics.watchErrors(kind)
        log.warn({ kind, error }, 'a watch had to begin anew')
      },
    }
  }
}
