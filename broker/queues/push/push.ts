// Queues that push their messages to consumers on any node. Owns the table of queues and their
// leaders, and passes messages between the gateway, the dispatchers of this node (leader/) and its
// consumers (consumer/). Knows no exchanges and no client protocol.

import type { MetadataDelta, MetadataImage } from '@samsa/controller/image'
import type { RecordInput } from '@samsa/proto/record/batch-builder'
import type { MemoryBudgets } from '../../config/memory-budgets.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import { calls } from '../../peer/calls.ts'
import type { Gateway } from '../../peer/gateway/service.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { SetMap } from '../../runtime/set-map.ts'
import { storedBytesOf } from '../backlog/stored-bytes.ts'
import { openQueue } from '../share-partition/open-queue.ts'
import type { SharePartitions } from '../share-partition/share-partitions.ts'
import { LockBudget, MessageBudget } from './budgets.ts'
import { QueueClient } from './consumer/queue-client.ts'
import { QueueReceiver, untilStored } from './consumer/receiver.ts'
import { Leaders, type Leadership, type LeadersOptions } from './leader/leaders.ts'
import { MemorySource } from './leader/memory-source.ts'
import type { Source, SourceHost } from './leader/source.ts'
import { queueUserOf, TopicSource } from './leader/topic-source.ts'
import { absenceMsMax, tickMs } from './limits.ts'
import type { Address, Call, Message, PushLink, PushLinks, Response } from './messages.ts'
import { Puts } from './puts.ts'
import type { PutResult, QueueMessage, QueueSpec, QueueStats, Queues, Receiver } from './types.ts'

export interface PushOptions extends Omit<LeadersOptions, 'links' | 'open'> {
  readonly config: () => { readonly memory: Pick<MemoryBudgets, 'limitBytes'> }
  readonly gateway: Gateway
  readonly replicas: Pick<ReplicaManager, 'find'>
  readonly shares: SharePartitions
  /** Whether the group's queue is a mirror that is not promoted yet. */
  readonly isResting?: (groupId: string) => boolean
}

interface Known {
  readonly queue: QueueSpec
  /** By partition. */
  readonly leaderships: readonly Leadership[]
}

const noQueue = new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', 'the queue was deleted')
const resting = new BrokerError(
  'POLICY_VIOLATION',
  'the queue is a mirror until samsa mirror promote',
)
const stopped = new BrokerError('LEADER_NOT_AVAILABLE', 'the node stops: connect to another')

export class Push implements Queues {
  readonly leaders: Leaders
  readonly memory: MessageBudget
  readonly locks: LockBudget
  readonly #options: PushOptions
  readonly #links: PushLinks
  readonly #known = new Map<string, Known>()
  /** The ids of the known queues that read each topic. */
  readonly #byTopicId = new SetMap<string>()
  /** Those of a mirror, which have neither leaders nor clients until they are promoted. */
  readonly #resting = new Map<string, QueueSpec>()
  #lastImage: MetadataImage | undefined
  readonly #clients = new Map<string, QueueClient>()
  /** Those that a tick visits, so that idle queues cost nothing. */
  readonly #busy = new Set<QueueClient>()
  /** By node. */
  readonly #puts = new Map<number, Puts>()
  #timer: { cancel(): void }
  #isClosed = false

  constructor(options: PushOptions) {
    this.#options = options
    const limitBytes = options.config().memory.limitBytes ?? Number.POSITIVE_INFINITY
    this.memory = new MessageBudget(limitBytes)
    this.locks = new LockBudget(limitBytes)
    this.#links = options.gateway.serve(calls.push, {
      onMessage: (link, message) => this.#onMessage(link, message),
      onCall: (link, call) => this.#onCall(link, call),
      onRoom: (link) => this.#onRoom(link),
      onLost: (link) => this.#onLost(link),
    })
    const open = this.#open.bind(this)
    this.leaders = new Leaders({ ...options, links: this.#links, open })
    this.#timer = options.timers.schedule(tickMs, () => this.#tick())
  }

  /** Adds a queue, or changes its settings. Every node must know every queue. */
  set(queue: QueueSpec): void {
    if (this.#isClosed) return
    const { id: queueId, store } = queue
    if (this.#rests(queue)) {
      this.remove(queueId)
      return void this.#resting.set(queueId, queue)
    }
    this.#resting.delete(queueId)
    const before = this.#known.get(queueId)?.leaderships ?? []
    const leaderships =
      store.kind === 'memory'
        ? [{ leader: store.nodeId, leaderEpoch: 0 }]
        : (this.#options.image().topicsById.get(store.topicId)?.partitions ?? [])
    if (leaderships.length === 0) return this.remove(queueId)
    this.#known.set(queueId, { queue, leaderships })
    this.leaders.set(queue, leaderships)
    if (store.kind === 'memory') return
    this.#byTopicId.add(store.topicId, queueId)
    const client = this.#clients.get(queueId)
    for (const [partition, { leaderEpoch }] of leaderships.entries()) {
      if (before[partition]?.leaderEpoch === leaderEpoch) continue
      const attachment = client?.attachments.get(partition)
      if (attachment !== undefined) attachment.rejoin()
      // The leader may have asked too early, and waits for this node.
      else this.#linkToLeader({ queueId, partition })?.send({ type: 'join', queueId, partition })
    }
    if (leaderships.length === before.length) return
    for (const watcher of client?.watchers ?? []) watcher.onPartitions()
  }

  remove(queueId: string): void {
    const [known, client] = [this.#known.get(queueId), this.#clients.get(queueId)]
    this.#known.delete(queueId)
    const store = known?.queue.store
    if (store?.kind === 'topic') this.#byTopicId.delete(store.topicId, queueId)
    this.#resting.delete(queueId)
    this.#clients.delete(queueId)
    if (known !== undefined) this.leaders.set(known.queue, [])
    client?.close(this.#isClosed ? stopped : noQueue)
  }

  onMetadata(delta: Pick<MetadataDelta, 'changedTopics' | 'deletedTopics' | 'brokersChanged'>) {
    const changed = [...delta.changedTopics, ...delta.deletedTopics.map(({ id }) => id)]
    for (const queueId of changed.flatMap((topicId) => [...this.#byTopicId.get(topicId)])) {
      const known = this.#known.get(queueId)
      if (known !== undefined) this.set(known.queue)
    }
    if (delta.brokersChanged) this.leaders.tick()
    this.#followMirrors()
  }

  #rests({ store }: QueueSpec): boolean {
    return store.kind === 'topic' && this.#options.isResting?.(store.groupId) === true
  }

  #followMirrors(): void {
    const [before, image] = [this.#lastImage, this.#options.image()]
    if (this.#options.isResting === undefined) return
    if (image.mirrorTopics.size + this.#resting.size === 0) return
    this.#lastImage = image
    const { mirrorTopics, queuesByGroup } = image
    if (mirrorTopics === before?.mirrorTopics && queuesByGroup === before.queuesByGroup) return
    for (const queue of this.#resting.values()) if (!this.#rests(queue)) this.set(queue)
    for (const { queue } of this.#known.values()) if (this.#rests(queue)) this.set(queue)
  }

  /**
   * Call before the node disconnects its clients because it stops or is fenced. They have not left
   * their queues, which must not be deleted before they can connect again.
   */
  expectReturns(): void {
    const endMs = this.#options.clock.monotonicMs() + absenceMsMax
    for (const { attachments } of this.#clients.values()) {
      for (const attachment of attachments.values()) attachment.expectReturnUntil(endMs)
    }
  }

  #open({ store }: QueueSpec, index: number, host: SourceHost): Source | null {
    const { shares, image, clock, timers } = this.#options
    const { memory } = this
    if (store.kind === 'memory') return new MemorySource(host, { memory, clock, timers })
    const topic = image().topicsById.get(store.topicId)
    if (topic === undefined) return null
    const queue = openQueue(shares, { groupId: store.groupId, topic, index }, queueUserOf(host))
    const bytesOf = (count: number) => {
      const log = this.#options.replicas.find(topic.id, index)?.log
      return log ? storedBytesOf(log, count) : 0
    }
    return typeof queue === 'string' ? null : new TopicSource(queue, host, bytesOf)
  }

  receiver(roomBytes: () => number): Receiver {
    const queueOf = (queueId: string) => this.#client(queueId)
    const { timers } = this.#options
    return new QueueReceiver({ roomBytes, queueOf, budget: this.locks, timers })
  }

  async stats(queueId: string, timeoutMs?: number): Promise<QueueStats> {
    return this.#client(queueId).stats('stats', timeoutMs)
  }

  async touch(queueId: string): Promise<QueueStats> {
    return this.#client(queueId).stats('touch')
  }

  async purge(queueId: string): Promise<number> {
    return this.#client(queueId).purge()
  }

  async peek(queueId: string, count: number): Promise<QueueMessage[]> {
    return this.#client(queueId).peek(count)
  }

  put(
    queueId: string,
    record: RecordInput,
    onDone: (result: PutResult) => void,
    isBlocking = true,
  ): void {
    const store = this.#known.get(queueId)?.queue.store
    if (store?.kind !== 'memory') return onDone(this.#isClosed ? 'failed' : 'deleted')
    const { nodeId } = store
    const puts =
      this.#puts.get(nodeId) ?? new Puts(() => this.#links.linkTo(nodeId), this.#options.timers)
    this.#puts.set(nodeId, puts)
    puts.add(queueId, record, { onDone, isBlocking })
  }

  #client(queueId: string): QueueClient {
    const known = this.#known.get(queueId)
    if (this.#resting.has(queueId)) throw resting
    if (known === undefined) throw this.#isClosed ? stopped : noQueue
    const client: QueueClient =
      this.#clients.get(queueId) ??
      new QueueClient({
        queue: known.queue,
        partitionCount: () => (this.#known.get(queueId) ?? known).leaderships.length,
        linkToLeader: (partition) => this.#linkToLeader({ queueId, partition }),
        onBusy: () => this.#busy.add(client),
        clock: this.#options.clock,
      })
    this.#clients.set(queueId, client)
    return client
  }

  #leadershipOf({ queueId, partition }: Address): Leadership {
    return this.#known.get(queueId)?.leaderships[partition] ?? { leader: -1, leaderEpoch: -1 }
  }

  #linkToLeader(address: Address): PushLink | null {
    const { leader } = this.#leadershipOf(address)
    return leader < 0 ? null : this.#links.linkTo(leader)
  }

  #onMessage(link: PushLink, message: Message): void {
    const { type, queueId, partition } = message
    if (type === 'join' || type === 'update' || type === 'leave') {
      return this.leaders.find(message)?.onMessage(link, message)
    }
    const attachment = this.#clients.get(queueId)?.attachments.get(partition)
    if (type !== 'ask') return attachment?.onEvent(link, message)
    // The response is also a promise to take nothing more from an earlier leader.
    const isCurrent = this.#leadershipOf(message).leaderEpoch === message.leaderEpoch
    if (!isCurrent && !this.#isClosed) return
    const toLeader = this.#links.linkTo(link.nodeId)
    if (attachment !== undefined) attachment.attach(message.session, toLeader)
    else toLeader.send({ type: 'leave', queueId, partition, session: message.session })
  }

  #onCall({ nodeId }: PushLink, call: Call): Response {
    if (call.type === 'leaderEpoch') return { leaderEpoch: this.#leadershipOf(call).leaderEpoch }
    const dispatcher = this.leaders.find({ queueId: call.queueId, partition: 0 })
    if (!(dispatcher?.source instanceof MemorySource)) return {}
    const { source } = dispatcher
    // It is not asynchronous for this source.
    const offer = () => void dispatcher.deliver()
    const sender = { nodeId, isFirst: call.isFirst }
    return { results: call.bytes.flatMap((batch) => source.put(batch, sender, offer)) }
  }

  #onRoom(link: PushLink): void {
    if (link.isOutgoing) this.#puts.get(link.nodeId)?.flush()
    this.leaders.onRoom()
  }

  #onLost(link: PushLink): void {
    if (link.isOutgoing) this.#puts.get(link.nodeId)?.flush()
    for (const { dispatcher } of this.leaders.all()) dispatcher?.onLost(link)
    for (const { attachments } of this.#clients.values()) {
      for (const attachment of attachments.values()) attachment.onLost(link)
    }
  }

  #tick(): void {
    this.#timer = this.#options.timers.schedule(tickMs, () => this.#tick())
    this.leaders.tick()
    for (const client of this.#busy) if (!client.tick()) this.#busy.delete(client)
  }

  /** Call when the receivers are closed. */
  async close(): Promise<void> {
    await untilStored(this.#clients.values(), this.#options.timers)
    this.#isClosed = true
    this.#timer.cancel()
    for (const puts of this.#puts.values()) puts.close()
    for (const queueId of this.#known.keys()) this.remove(queueId)
  }
}
