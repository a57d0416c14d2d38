// Puts a copy of a message into each of its targets, in the order of the calls. Owns a budget for
// the copies that wait for their queues. What exceeds it is kept once, and copied as room returns.

import type { Controller } from '@samsa/controller/controller'
import type { MessageRecord } from '@samsa/proto/amqp/records'
import { bytesOfText } from '@samsa/proto/amqp/strings'
import { partitionOfKey } from '@samsa/proto/record/murmur2'
import type { AppendResult, OnAppended } from '../../../peer/gateway/pending-batch.ts'
import type { Producer } from '../../../peer/gateway/producer.ts'
import type { PutResult, Queues } from '../../../queues/push/types.ts'
import type { Clock } from '../../../runtime/clock.ts'
import type { Catalog } from '../topology/catalog.ts'
import type { Exchange, Queue } from '../topology/model.ts'
import { budgetExcessMax, targetBytes } from './limits.ts'
import type { MqttSide, MqttTarget } from './mqtt-target.ts'
import {
  copyOf,
  headersWithTtl,
  type Routed,
  sizeOf,
  storedMessage,
  storedRecord,
} from './stored.ts'

/** An exchange is a target only if it delays the message. */
export type Target = Queue | Exchange | MqttTarget

/**
 * `diverted`: a full queue has refused it, and its dead letter is stored. `full`: it may fit later.
 * `invalid`: it never will, unless the target is changed. `failed`: it may be stored.
 */
export type CopyOutcome = 'stored' | 'diverted' | 'full' | 'invalid' | 'failed'
export type OnOutcome = (outcome: CopyOutcome, target: Target) => void

export interface CopiesOptions {
  readonly catalog: Pick<Catalog, 'queueById'>
  readonly controller: Pick<Controller, 'image'>
  readonly producer: Pick<Producer, 'append'>
  readonly push: Pick<Queues, 'put'>
  readonly mqtt: Pick<MqttSide, 'store'>
  readonly clock: Clock
  readonly budgetBytes: number
  /** Whether a copy waits for a queue in memory whose node has no room, or counts as refused. */
  readonly isBlocking: boolean
  readonly delay: (exchange: Exchange, record: MessageRecord, onDone: OnAppended) => void
  /** Resolves with whether the dead letter of the refused record is stored. Never rejects. */
  readonly divert: (queue: Queue, record: MessageRecord) => Promise<boolean>
}

interface Pending {
  record: MessageRecord
  readonly routingKey: string
  readonly targets: readonly Target[]
  readonly onOutcome: OnOutcome
  /** The index of the first target without a copy. */
  next: number
}

const nowhere = { queue: '', partition: 0, offset: -1 }

export class Copies {
  readonly #options: CopiesOptions
  readonly #line = new Set<Pending>()
  #lineBytes = 0
  #copiedBytes = 0
  #onRoom: (() => void)[] = []
  #isAdvanceDue = false

  constructor(options: CopiesOptions) {
    this.#options = options
  }

  get hasRoom(): boolean {
    return this.#line.size === 0 && this.#copiedBytes < this.#options.budgetBytes
  }

  get isOverfull(): boolean {
    return this.#lineBytes > budgetExcessMax * this.#options.budgetBytes
  }

  whenRoom(action: () => void): void {
    this.#onRoom.push(action)
    this.#advanceSoon()
  }

  /** Takes any message: the caller limits them by `hasRoom`. May call `onOutcome` at once. */
  add(message: Routed, targets: readonly Target[], onOutcome: OnOutcome): void {
    const { routingKey } = message
    const pending = { record: storedRecord(message), routingKey, targets, onOutcome, next: 0 }
    if (this.#line.size === 0 && this.#copyWhileRoom(pending)) return
    // A view would keep all that the socket read with it.
    pending.record = copyOf(pending.record)
    this.#line.add(pending)
    this.#lineBytes += bytesOf(pending)
  }

  /** Returns whether all targets have a copy. */
  #copyWhileRoom(pending: Pending): boolean {
    const { targets } = pending
    while (pending.next < targets.length) {
      if (this.#copiedBytes >= this.#options.budgetBytes) return false
      this.#copy(pending, targets[pending.next++] as Target)
    }
    return true
  }

  /** Not at once, which could be amid the copies of another message. */
  #advanceSoon(): void {
    if (this.#isAdvanceDue || this.#line.size + this.#onRoom.length === 0) return
    this.#isAdvanceDue = true
    queueMicrotask(() => {
      this.#isAdvanceDue = false
      for (const pending of this.#line) {
        if (!this.#copyWhileRoom(pending)) return
        this.#line.delete(pending)
        this.#lineBytes -= bytesOf(pending)
      }
      if (this.hasRoom) for (const action of this.#onRoom.splice(0)) action()
    })
  }

  #copy({ record, routingKey, onOutcome }: Pending, target: Target): void {
    const { delay, divert, mqtt } = this.#options
    const isQueue = target.kind === 'queue'
    const kept = isQueue && target.deadLetters?.takesRefused === true ? copyOf(record) : null
    const [bytes, bodyBytes] = [sizeOf(record), record.value?.length ?? 0]
    const onDone = (result: AppendResult | PutResult) => {
      this.#copiedBytes -= bytes
      this.#advanceSoon()
      if (!isQueue || result !== 'full' || kept === null) {
        return onOutcome(this.#outcomeOf(result, target, bodyBytes), target)
      }
      // It never rejects.
      void divert(target, kept).then((isStored) =>
        onOutcome(isStored ? 'diverted' : 'full', target),
      )
    }
    this.#copiedBytes += bytes
    if (isQueue) this.#put(target, routingKey, record, onDone)
    else if (target.kind === 'exchange') delay(target, record, onDone)
    // It never rejects.
    else void mqtt.store(storedMessage(copyOf(record), nowhere)).then(onDone)
  }

  #outcomeOf(result: AppendResult | PutResult, target: Target, bodyBytes: number): CopyOutcome {
    if (result === 'crowded') return 'full'
    if (target.kind !== 'queue') return result === 'deleted' ? 'failed' : result
    const { id, store, settings } = target
    if (result === 'deleted') {
      // RabbitMQ confirms a message whose queue was deleted meanwhile.
      const isGone = store.kind === 'memory' || this.#options.catalog.queueById(id) === undefined
      return isGone ? 'stored' : 'failed'
    }
    return result === 'full' && bodyBytes > settings.bytesMax ? 'invalid' : result
  }

  #put(
    queue: Queue,
    routingKey: string,
    original: MessageRecord,
    onDone: (result: AppendResult | PutResult) => void,
  ): void {
    const { push, producer, controller, clock, isBlocking } = this.#options
    const key = queue.isAdopted ? bytesOfText(routingKey) : null
    // A message keeps a policy's time to live if that changes. An adopted topic has other readers.
    const { ttlMs, earlierTtl } = queue.settings
    const headers =
      earlierTtl && !queue.isAdopted ? headersWithTtl(original, ttlMs) : original.headers
    const record = { key, value: original.value, headers, timestampMs: clock.nowMs() }
    if (queue.store.kind === 'memory') return push.put(queue.id, record, onDone, isBlocking)
    const { topicId } = queue.store
    const topic = key && controller.image().topicsById.get(topicId)
    const partition = key && topic ? partitionOfKey(key, topic.partitions.length) : 0
    producer.append({ topicId, partition }, record, onDone)
  }
}

function bytesOf({ record, targets }: Pending): number {
  return sizeOf(record) + targets.length * targetBytes
}
