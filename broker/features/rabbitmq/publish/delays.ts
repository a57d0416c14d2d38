// The messages of delayed exchanges. They wait as held records of one internal topic, which is also
// a queue: one node at a time consumes what is due, and accepts it once it is passed on.

import { backoffMs } from '@samsa/base/backoff'
import type { Logger } from '@samsa/base/logger'
import type { Controller } from '@samsa/controller/controller'
import { delayedTopic } from '@samsa/controller/topic-names'
import { longField, textOf } from '@samsa/proto/amqp/field-values'
import type { Message } from '@samsa/proto/amqp/message'
import type { MessageRecord } from '@samsa/proto/amqp/records'
import { delayHeaders, textHeader } from '@samsa/proto/record/delay'
import { ttlHeader } from '@samsa/proto/record/queue-headers'
import type { AppendResult, OnAppended } from '../../../peer/gateway/pending-batch.ts'
import type { Producer } from '../../../peer/gateway/producer.ts'
import type { Push } from '../../../queues/push/push.ts'
import type { Lock, QueueMessage, QueueSettings, Receiver } from '../../../queues/push/types.ts'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { delayedGroup } from './delayed-topic.ts'
import {
  delayMsMax,
  dueBytesMax,
  offerRetryMsMax,
  offerRetryMsMin,
  slowTargetMs,
} from './limits.ts'
import type { Miss } from './offers.ts'
import {
  copyOf,
  headerText,
  type Routed,
  sizeOf,
  storedMessage,
  storedRecord,
  withHeader,
} from './stored.ts'

export interface DelaysOptions {
  readonly controller: Pick<Controller, 'image' | 'subscribe'>
  readonly createTopic: () => Promise<void>
  readonly producer: Pick<Producer, 'append'>
  readonly push: Pick<Push, 'set' | 'remove' | 'receiver'>
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
}

/** Calls `onOffer` when the message has got its turn. */
type PassOn = (targetId: string, message: Routed, onOffer: () => void) => Promise<readonly Miss[]>

interface Wait {
  /** An exchange, or a target that has not taken the message when it was due. */
  readonly targetId: string
  readonly delayMs: number
  readonly attempt: number
}

const targetHeader = 'amqp.target'
const attemptHeader = 'amqp.attempt'
const warnEveryMs = 60_000
const none = Number.POSITIVE_INFINITY
const settings: QueueSettings = {
  ttlMs: none,
  expiresMs: none,
  isAutoDelete: false,
  isSingleActive: true,
  deliveriesMax: none,
  priorityMax: 0,
  lengthMax: none,
  bytesMax: none,
  overflow: 'reject',
  hasDeadLetters: false,
}

/** By the header x-delay; 0 if it has none that is valid. */
export function delayMsOf({ properties }: Message): number {
  const field = properties.headers?.get('x-delay')
  if (field === undefined || !'bBsuIilfdS'.includes(field.type)) return 0
  const delayMs = Math.trunc(Number(textOf(field) ?? field.value))
  return delayMs > 0 && delayMs <= delayMsMax ? delayMs : 0
}

export class Delays {
  readonly #options: DelaysOptions
  readonly #passOn: PassOn
  readonly #receiver: Receiver
  readonly #unsubscribe: () => void
  /** Also the id of the queue. */
  #topicId: string | undefined
  #creating: Promise<void> | null = null
  #dueBytes = 0
  #warnedMs = Number.NEGATIVE_INFINITY
  #retry: { cancel(): void } | null = null
  #isClosed = false

  constructor(options: DelaysOptions, passOn: PassOn) {
    this.#options = options
    this.#passOn = passOn
    this.#receiver = options.push.receiver(() => dueBytesMax - this.#dueBytes)
    this.#unsubscribe = options.controller.subscribe(() => this.#followTopic())
    this.#followTopic()
  }

  add(exchangeId: string, record: MessageRecord, onDone: OnAppended): void {
    const message = storedMessage(record, { queue: delayedTopic, partition: 0, offset: -1 })
    const delayMs = delayMsOf(message)
    // As in RabbitMQ's plugin, consumers see the delay negated, and so it does not apply again.
    const marked = withHeader(message, 'x-delay', longField(-delayMs))
    this.#hold(marked, { targetId: exchangeId, delayMs, attempt: 0 }, onDone)
  }

  #hold(message: Routed, { targetId, delayMs, attempt }: Wait, onDone: OnAppended): void {
    const { value, headers: own } = storedRecord(message)
    const headers = [
      // Its time to live begins in its queues.
      ...own.filter(({ key }) => key !== ttlHeader),
      textHeader(delayHeaders.delayMs, delayMs),
      textHeader(attemptHeader, attempt),
      { key: targetHeader, value: Buffer.from(targetId) },
    ]
    const record = { key: null, value, headers, timestampMs: this.#options.clock.nowMs() }
    const append = (original: typeof record) =>
      this.#options.producer.append(
        { topicId: this.#topicId ?? '', partition: 0 },
        original,
        onDone,
      )
    if (this.#topicId !== undefined && this.#creating === null) return append(record)
    const copy = copyOf(record)
    this.#creating ??= this.#create()
    // Never rejects.
    void this.#creating.then(() => append(copy))
  }

  async #create(): Promise<void> {
    await this.#options.createTopic().catch((error: unknown) => this.#warn(error))
    this.#creating = null
  }

  #followTopic(): void {
    const { controller, push } = this.#options
    const topicId = controller.image().topicsByName.get(delayedTopic)?.id
    if (topicId === this.#topicId) return
    if (this.#topicId !== undefined) push.remove(this.#topicId)
    this.#retry?.cancel()
    this.#topicId = topicId
    if (topicId === undefined) return
    const store = { kind: 'topic', topicId, groupId: delayedGroup } as const
    push.set({ id: topicId, vhost: '', name: delayedTopic, store, settings })
    this.#consume(topicId)
  }

  #consume(queueId: string): void {
    const again = () => {
      if (this.#isClosed || queueId !== this.#topicId) return
      this.#retry = this.#options.timers.schedule(offerRetryMsMin, () => this.#consume(queueId))
    }
    const consumerOptions = { prefetch: 0, isAutoAck: false, isExclusive: false, priority: 0 }
    const deliver = (due: QueueMessage, lock: Lock) => void this.#route(copyOf(due), lock)
    this.#receiver
      .consume(queueId, { ...consumerOptions, deliver, onCancelled: again })
      .then((consumer) => (consumer === 'exclusive' ? again() : consumer.start()), again)
  }

  /** Never rejects. A queue that does not take the message holds up no other. */
  async #route(due: QueueMessage, lock: Lock): Promise<void> {
    const { timers } = this.#options
    let bytes = sizeOf(due)
    const makeRoom = () => {
      this.#dueBytes -= bytes
      bytes = 0
      this.#receiver.onRoom()
    }
    this.#dueBytes += bytes
    let timer: { cancel(): void } | undefined
    // A slow target gets no further message, so what waits for it is bounded.
    const onOffer = () => {
      timer = timers.schedule(slowTargetMs, makeRoom)
    }
    const results = await this.#offer(due, onOffer).catch((error: unknown) => {
      this.#warn(error)
      return ['failed']
    })
    if (results.every((result) => result === 'stored')) lock.settle('accept')
    else if (results.includes('invalid')) {
      this.#warn(new Error(`${delayedTopic} refuses a message, which stays until its next leader`))
    } else timers.schedule(offerRetryMsMin, () => lock.settle('requeue'))
    timer?.cancel()
    makeRoom()
  }

  /** Holds the message again for each target that has not taken it, and returns those results. */
  async #offer(due: QueueMessage, onOffer: () => void): Promise<AppendResult[]> {
    const stored = storedMessage(due, { ...due, queue: delayedTopic })
    // A node that failed may have passed it on.
    const message = due.deliveryCount > 1 ? { ...stored, isRepeat: true } : stored
    const attempt = Number(headerText(due, attemptHeader))
    const holdFor = ({ target, outcome }: Miss) => {
      // It is never dropped, but offered ever more rarely to a queue that must be changed for it.
      const delayMsMost = outcome === 'invalid' ? delayMsMax : offerRetryMsMax
      const delayMs = backoffMs(attempt, [offerRetryMsMin, delayMsMost])
      const wait = { targetId: target.id, delayMs, attempt: attempt + 1 }
      // If this node fails before it accepts the original, that can reach the queue before this.
      const again = { ...message, isRepeat: true }
      if (outcome === 'invalid') this.#warnOfRefusal(target.name)
      return new Promise<AppendResult>((resolve) => this.#hold(again, wait, resolve))
    }
    const misses = await this.#passOn(headerText(due, targetHeader), message, onOffer)
    return await Promise.all(misses.map(holdFor))
  }

  #warnOfRefusal(queue: string): void {
    const { clock, logger } = this.#options
    if (clock.monotonicMs() - this.#warnedMs < warnEveryMs) return
    this.#warnedMs = clock.monotonicMs()
    const fix = 'raise its limit on size, or give it a dead-letter exchange'
    logger.warn({ queue, fix }, 'a queue refuses a delayed message for its size or content')
  }

  #warn(error: unknown): void {
    if (!this.#isClosed) this.#options.logger.warn({ error }, 'a delayed exchange has failed')
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#unsubscribe()
    this.#retry?.cancel()
    await this.#receiver.close()
  }
}
