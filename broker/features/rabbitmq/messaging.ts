// Joins the parts of RabbitMQ's model on one node, for AMQP, STOMP and the management API: the
// topology, the way into queues, the way out, and the clients' sessions.

import type { Logger } from '@samsa/base/logger'
import { withTimeout } from '@samsa/base/with-timeout'
import type { Controller } from '@samsa/controller/controller'
import { isRestingQueue } from '@samsa/controller/image'
import { delayedTopic } from '@samsa/controller/topic-names'
import type { ClientQuotas } from '../../access/quota/client-quotas.ts'
import type { BrokerConfig } from '../../config/broker-config.ts'
import { createInternalTopic } from '../../config/create-internal-topic.ts'
import type { TopicConfig } from '../../config/topic-configs.ts'
import type { Producer } from '../../peer/gateway/producer.ts'
import type { Gateway } from '../../peer/gateway/service.ts'
import type { CallerServices } from '../../protocols/shared/rules/caller.ts'
import { registerQueueMetrics } from '../../queues/push/metrics.ts'
import { Push, type PushOptions } from '../../queues/push/push.ts'
import type { QueueSpec, Queues } from '../../queues/push/types.ts'
import type { QueueReplicas } from '../../queues/share-groups/queue-replicas.ts'
import type { SharePartitions } from '../../queues/share-partition/share-partitions.ts'
import { Streams, type StreamsOptions } from '../../queues/stream/streams.ts'
import type { Clock, Timers } from '../../runtime/clock.ts'
import type { MetricsRegistry } from '../../runtime/prometheus.ts'
import { ClusterConnections } from './admin/cluster-connections.ts'
import { listenersOf, type NodeStats, type ProcessStats } from './admin/node-stats.ts'
import { MessagingError } from './errors.ts'
import type { MqttSide } from './publish/mqtt-target.ts'
import { Publisher } from './publish/publisher.ts'
import { Rights } from './rights.ts'
import { PublishGate } from './routing/publish-gate.ts'
import { Sessions } from './session/sessions.ts'
import { RetentionReconciler } from './stream/retention-reconciler.ts'
import { Catalog, type QueueFollower } from './topology/catalog.ts'
import { Declarers } from './topology/declarers.ts'
import { drainTimeoutMs } from './topology/limits.ts'
import type { Actor } from './topology/model.ts'
import { DefinitionStore } from './topology/store.ts'
import { Topology } from './topology/topology.ts'

export interface MessagingOptions
  extends CallerServices,
    Pick<StreamsOptions, 'reader' | 'lookUps'> {
  readonly nodeId: number
  readonly config: () => BrokerConfig
  readonly heapBytesMax: number
  readonly topicConfig: (topic: string) => TopicConfig
  readonly replicas: StreamsOptions['replicas'] &
    PushOptions['replicas'] & { readonly inContact: boolean }
  readonly controller: Controller
  readonly gateway: Gateway
  readonly producer: Producer
  readonly sharePartitions: SharePartitions
  readonly lengths: Pick<Push, 'set' | 'remove'>
  readonly isGroupIdTaken: (groupId: string) => Promise<boolean>
  readonly queueReplicas: Pick<QueueReplicas, 'empty'>
  readonly isDiskFull: () => boolean
  readonly stats: () => Promise<ProcessStats>
  readonly mqtt: MqttSide
  readonly quotas: ClientQuotas
  readonly registry: MetricsRegistry
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
}

function byType(followers: Record<'streams' | 'queues', readonly QueueFollower[]>): QueueFollower {
  const { streams, queues } = followers
  return {
    set(queue) {
      for (const follower of queue.type === 'stream' ? streams : queues) follower.set(queue)
    },
    remove(id) {
      for (const follower of [...streams, ...queues]) follower.remove(id)
    },
  }
}

export class Messaging {
  readonly rights: Rights
  readonly push: Push
  /** Also of streams. */
  readonly counts: Pick<Queues, 'stats' | 'touch'>
  readonly catalog: Catalog
  readonly topology: Topology
  readonly publisher: PublishGate
  readonly sessions: Sessions
  readonly connections: ClusterConnections
  readonly #publisher: Publisher
  readonly #streams: Streams
  readonly #retention: RetentionReconciler
  readonly #store: DefinitionStore
  readonly #timers: Timers
  readonly #unsubscribe: () => void

  constructor(options: MessagingOptions) {
    const { controller, config, lengths, logger } = options
    const image = () => controller.image()
    this.#timers = options.timers
    this.rights = new Rights(options)
    this.push = new Push({
      ...options,
      image,
      shares: options.sharePartitions,
      isResting: (groupId) => isRestingQueue(image(), groupId),
      events: {
        onUnused: (queue) => this.#deleteUnused(queue, logger),
        writeDeadLetters: (queue, messages, blocked) =>
          this.#publisher.deadLetters.write(queue, messages, blocked),
      },
      onError: (error, { vhost, name: queue }) =>
        logger.warn({ vhost, queue, error }, 'an operation on a queue failed'),
    })
    registerQueueMetrics(options.registry, this.push)
    const { rights, push } = this
    const streams = new Streams({ ...options, image, locks: push.locks })
    this.#retention = new RetentionReconciler(options)
    const ownerOf = (queueId: string) => (streams.has(queueId) ? streams : push)
    const counts: typeof this.counts = {
      stats: (queueId, timeoutMs) => ownerOf(queueId).stats(queueId, timeoutMs),
      touch: (queueId) => ownerOf(queueId).touch(queueId),
    }
    const catalog = new Catalog([
      byType({ streams: [streams, this.#retention], queues: [push, lengths] }),
    ])
    this.#streams = streams
    this.counts = counts
    this.catalog = catalog
    const shared = { ...options, image, rights, catalog, streams, counts, queues: push }
    this.#store = new DefinitionStore({
      ...shared,
      inContact: () => options.replicas.inContact,
      onFenced: () => {
        // Clients declare their queues in memory again only when they reconnect.
        this.#sendAway((actor) => this.topology.usesMemory(actor))
        this.publisher.awaitRoutes()
      },
      onVhostRemoved: (vhost) =>
        this.#disconnect(`vhost '${vhost}' is deleted`, (actor) => actor.vhost === vhost),
    })
    this.topology = new Topology({ ...shared, queues: counts, store: this.#store })
    this.#publisher = new Publisher({
      ...shared,
      push,
      declarers: new Declarers(shared),
      ready: () => this.ready(),
      createTopic: () => createInternalTopic(delayedTopic, config(), options.controller),
      budgetBytes: config().memory.grpcAppendBytes,
    })
    this.publisher = new PublishGate(this.#publisher, this.#store, () => this.#sendAway(() => true))
    this.sessions = new Sessions({ ...shared, topology: this.topology, publishing: this.publisher })
    const stats = () => this.#stats(options)
    this.connections = new ClusterConnections(options.gateway, this.sessions, image, stats)
    this.#unsubscribe = controller.subscribe((_, delta) => {
      this.#store.onMetadata()
      push.onMetadata(delta)
      streams.onMetadata()
      this.#retention.check()
    })
    this.#store.onMetadata()
    this.#retention.check()
  }

  /** Resolves when this node has the routes of all others; rejects after a time limit. */
  ready(): Promise<void> {
    return this.#store.ready()
  }

  /** Ends the sessions while the node is still in its cluster. Bounded in time. */
  async drain(): Promise<void> {
    this.push.expectReturns()
    const closed = this.sessions.close()
    // Their clients will declare them again at other nodes at once.
    this.#store.dropOwn()
    await withTimeout(closed, drainTimeoutMs, this.#timers)
  }

  async close(): Promise<void> {
    // First, so that no session waits for other brokers. Its acknowledgements still need leaders.
    this.#store.close()
    await this.sessions.close()
    this.#retention.close()
    this.#streams.close()
    await this.#publisher.close()
    await this.push.close()
    this.#unsubscribe()
  }

  async #stats({ stats, config }: MessagingOptions): Promise<NodeStats> {
    const { sessions, topology } = this
    const churn = { ...sessions.churn, ...topology.churn, queue_deleted: this.#store.deletedQueues }
    return { ...(await stats()), listeners: listenersOf(config()), churn }
  }

  #sendAway(matches: (actor: Actor) => boolean): void {
    this.push.expectReturns()
    this.#disconnect('the node has lost its cluster', matches)
  }

  #disconnect(reason: string, matches: (actor: Actor) => boolean): void {
    this.sessions.closeWhere(matches, new MessagingError('CONNECTION_FORCED', reason))
  }

  async #deleteUnused({ id, vhost, name, store }: QueueSpec, logger: Logger): Promise<void> {
    const definition = this.catalog.definition('queue', vhost, name)
    if (definition?.id !== id) return
    if (store.kind === 'topic') logger.info({ vhost, queue: name }, 'deleting an unused queue')
    await this.#store.remove(definition, null).catch((error: unknown) => {
      if (this.catalog.queueById(id) !== undefined) throw error
    })
  }
}
