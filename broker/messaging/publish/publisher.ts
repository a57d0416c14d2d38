// Routes messages and puts a copy into each queue: those of clients, dead letters, and delayed ones
// that are due. Owns the budget of the copies that wait for their queues.

import { emptyTable } from '@samsa/proto/amqp/field-table'
import type { Message } from '@samsa/proto/amqp/message'
import type { MessageRecord } from '@samsa/proto/amqp/records'
import { bytesOfText } from '@samsa/proto/amqp/strings'
import { partitionOfKey } from '@samsa/proto/record/murmur2'
import type { AppendResult, OnAppended } from '../../peer/gateway/pending-batch.ts'
import type { DeadMessage, QueueSpec } from '../../queues/push/terms.ts'
import { ByteBudget } from '../../runtime/byte-budget.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { MessagingError } from '../errors.ts'
import { route } from '../routing/route.ts'
import type { Catalog } from '../topology/catalog.ts'
import type { Exchange, Queue } from '../topology/model.ts'
import { Delays, type DelaysOptions, delayMsOf } from './delays.ts'
import { budgetExcessMax, partialLettersMs } from './limits.ts'
import type { Publishing, PublishWaiter } from './publishing.ts'
import { routingKeysOf } from './routing-keys.ts'
import {
  copyOf,
  headersWithTtl,
  type Routed,
  sizeOf,
  storedMessage,
  storedRecord,
} from './stored.ts'
import { deadLetterOf } from './x-death.ts'

export interface PublisherOptions extends DelaysOptions {
  readonly catalog: Catalog
  /** Resolves when the catalog has the queues of all nodes. */
  readonly ready: () => Promise<unknown>
  readonly budgetBytes: number
}

type Target = Queue | Exchange
/** `diverted`: a full queue has refused it, and its dead letter is stored. */
type Fate = 'stored' | 'diverted' | 'missed'

export class Publisher implements Publishing {
  readonly #options: PublisherOptions
  readonly #budget: ByteBudget
  readonly #delays: Delays
  /** The targets that have a dead letter whose write will be repeated; oldest attempt first. */
  readonly #partial = new Map<string, { readonly atMs: number; readonly reached: Set<string> }>()

  constructor(options: PublisherOptions) {
    this.#options = options
    this.#budget = new ByteBudget(options.budgetBytes)
    this.#delays = new Delays(options, (targetId, message) => this.#passOn(targetId, message))
  }

  get hasRoom(): boolean {
    return !this.#budget.isSpent
  }

  whenRoom(action: () => void): void {
    // The action publishes, which must not happen amid the copies of another message.
    this.#budget.wait(() => queueMicrotask(action))
    this.#budget.give(0)
  }

  publish(vhost: string, message: Message, waiter: PublishWaiter): boolean {
    const exchange = this.#options.catalog.exchange(vhost, message.exchange)
    const targets = this.#route(exchange, message, routingKeysOf(message))
    if (targets.length === 0) return false
    const record = storedRecord(message)
    let left = targets.length
    let isStored = true
    const onFate = (fate: Fate) => {
      isStored &&= fate === 'stored'
      if (--left === 0) waiter.onOutcome(isStored)
    }
    for (const target of targets) this.#copy(target, message, record, onFate)
    return true
  }

  /** Rejects unless all their targets have them. A repetition writes only what is missing. */
  async writeDeadLetters({ id }: QueueSpec, messages: readonly DeadMessage[]): Promise<void> {
    const { catalog, clock, ready } = this.#options
    await ready()
    const queue = catalog.queueById(id)
    if (queue === undefined) return
    const letters = messages.map((dead) => {
      const key = `${id}/${dead.partition}/${dead.record.offset}`
      return { key, dead, reached: this.#partial.get(key)?.reached ?? new Set<string>() }
    })
    const writes = letters.map(({ dead, reached }) => this.#bury(queue, dead, reached))
    const [missed] = (await Promise.all(writes)).flat()
    const nowMs = clock.monotonicMs()
    for (const { key } of letters) this.#partial.delete(key)
    for (const [key, { atMs }] of this.#partial) {
      if (nowMs - atMs < partialLettersMs) break
      this.#partial.delete(key)
    }
    if (missed === undefined) return
    for (const { key, reached } of letters) this.#partial.set(key, { atMs: nowMs, reached })
    const why = `${missed.kind} '${missed.name}' does not take them: it is full or unavailable`
    throw new BrokerError('NOT_ENOUGH_REPLICAS', why)
  }

  /** As in RabbitMQ, a dead letter without a route is dropped. */
  async #bury(queue: Queue, dead: DeadMessage, reached?: Set<string>): Promise<Target[]> {
    const { catalog, clock } = this.#options
    const { name, vhost, deadLetters } = queue
    const { record, reason, partition } = dead
    if (deadLetters === null) return []
    const message = storedMessage(record, { queue: name, partition, offset: record.offset })
    const letter = deadLetterOf(message, { queue: name, reason, nowMs: clock.nowMs() }, deadLetters)
    const targets = this.#routeStored(catalog.exchange(vhost, letter.exchange), letter)
    return this.#copyToAll(targets, letter, reached)
  }

  async #passOn(targetId: string, message: Routed): Promise<string[]> {
    const { catalog, ready } = this.#options
    await ready()
    const queue = catalog.queueById(targetId)
    const targets = queue ? [queue] : this.#routeStored(catalog.exchangeById(targetId), message)
    return (await this.#copyToAll(targets, message)).map(({ id }) => id)
  }

  /** It cannot be refused any more, so with too many keys in CC and BCC only its own counts. */
  #routeStored(exchange: Exchange | undefined, message: Routed): readonly Target[] {
    try {
      return this.#route(exchange, message, routingKeysOf(message))
    } catch (error) {
      if (!(error instanceof MessagingError)) throw error
      return this.#route(exchange, message, [message.routingKey])
    }
  }

  #route(exchange: Exchange | undefined, message: Routed, keys: string[]): readonly Target[] {
    if (exchange === undefined) return []
    const { path, properties } = message
    const headers = properties.headers ?? emptyTable
    const targets = route(this.#options.catalog, exchange, keys, headers, delayMsOf(message) > 0)
    // A cycle in which no client takes part would never end.
    return path
      ? targets.filter(({ kind, name }) => kind !== 'queue' || !path.includes(name))
      : targets
  }

  /** Resolves with the targets that were missed. Skips those in `reached`, and adds the others. */
  async #copyToAll(
    targets: readonly Target[],
    message: Routed,
    reached = new Set<string>(),
  ): Promise<Target[]> {
    const record = storedRecord(message)
    const missing = () => targets.filter(({ id }) => !reached.has(id))
    const copyTo = async (target: Target) => {
      const fate = await new Promise((resolve) => this.#copy(target, message, record, resolve))
      if (fate !== 'missed') reached.add(target.id)
    }
    await Promise.all(missing().map(copyTo))
    return missing()
  }

  #copy(
    target: Target,
    message: Routed,
    record: MessageRecord,
    onFate: (fate: Fate) => void,
  ): void {
    const { catalog, budgetBytes } = this.#options
    if (this.#budget.usedBytes > budgetExcessMax * budgetBytes) return onFate('missed')
    const isQueue = target.kind === 'queue'
    const kept = isQueue && target.deadLetters?.takesRefused === true ? copyOf(record) : null
    const bytes = sizeOf(record)
    const onDone = (result: AppendResult) => {
      this.#budget.give(bytes)
      if (isQueue && result === 'full' && kept !== null) return this.#divert(target, kept, onFate)
      // RabbitMQ confirms a message whose queue was deleted meanwhile.
      const isGone =
        isQueue &&
        result === 'deleted' &&
        (target.store.kind === 'memory' || catalog.queueById(target.id) === undefined)
      onFate(result === 'stored' || isGone ? 'stored' : 'missed')
    }
    this.#budget.take(bytes)
    if (isQueue) this.#put(target, message.routingKey, record, onDone)
    else this.#delays.add(target.id, message, onDone)
  }

  #divert(queue: Queue, refused: MessageRecord, onFate: (fate: Fate) => void): void {
    const record = { ...refused, headers: [...refused.headers], offset: -1, timestampMs: -1 }
    this.#bury(queue, { record, partition: 0, reason: 'maxlen' }).then(
      (missed) => onFate(missed.length === 0 ? 'diverted' : 'missed'),
      () => onFate('missed'),
    )
  }

  #put(queue: Queue, routingKey: string, given: MessageRecord, onDone: OnAppended): void {
    const { push, producer, controller, clock } = this.#options
    const key = queue.isAdopted ? bytesOfText(routingKey) : null
    // A message keeps a policy's time to live if that changes. An adopted topic has other readers.
    const { ttlMs, earlierTtl } = queue.settings
    const headers = earlierTtl && !queue.isAdopted ? headersWithTtl(given, ttlMs) : given.headers
    const record = { key, value: given.value, headers, timestampMs: clock.nowMs() }
    if (queue.store.kind === 'memory') return push.put(queue.id, record, onDone)
    const { topicId } = queue.store
    const topic = key && controller.image().topicsById.get(topicId)
    const partition = key && topic ? partitionOfKey(key, topic.partitions.length) : 0
    producer.append({ topicId, partition }, record, onDone)
  }

  close(): Promise<void> {
    return this.#delays.close()
  }
}
