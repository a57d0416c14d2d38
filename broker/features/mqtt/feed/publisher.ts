// Turns messages into records, and hands them to the gateway's producer. Owns the first records for
// each partition, which wait until its naming is stored: nobody would read a record before that.

import type { Logger } from '@samsa/base/logger'
import { mqttTopic } from '@samsa/controller/topic-names'
import type { Message } from '@samsa/proto/mqtt/message'
import { MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import { batchHeaderBytes } from '@samsa/proto/record/batch'
import type { TopicConfig } from '../../../config/topic-configs.ts'
import type { AppendedOnce, AppendOnceRequest } from '../../../partition/io/append-once.ts'
import type { TopicIdPartition } from '../../../peer/gateway/leader.ts'
import type { AppendResult, OnAppended } from '../../../peer/gateway/pending-batch.ts'
import type { Producer } from '../../../peer/gateway/producer.ts'
import type { Clock } from '../../../runtime/clock.ts'
import type { ToExchanges } from '../exchanges/to-exchanges.ts'
import { packetBytesMax, retainedMessageBytesMax } from './limits.ts'
import type { Namings } from './namings.ts'
import { type MessageRecord, recordBytes, toRecord } from './records.ts'
import { defaultRule, type Routes, type Source } from './routes.ts'
import type { Publishing, SourceId } from './types.ts'

export interface PublisherOptions extends Pick<Publishing, 'appendOnce'> {
  readonly routes: Routes
  readonly namings: Pick<Namings, 'of'>
  readonly producer: Pick<Producer, 'append'>
  readonly topicConfig: (topic: string) => Pick<TopicConfig, 'maxMessageBytes'>
  readonly exchanges: Pick<ToExchanges, 'ruleOf' | 'refusalOf' | 'pass'>
  readonly onMissingTopic: () => void
  readonly clock: Clock
  readonly logger: Logger
}

type OnDone = (error: MqttError | null) => void
type Waiting = [MessageRecord, OnAppended][]

const outcomes: Record<AppendResult, MqttError | null> = {
  stored: null,
  deleted: new MqttError(reasons.topicNameInvalid, 'The Kafka topic has been deleted.'),
  full: new MqttError(reasons.quotaExceeded, 'The Kafka topic is a queue, and full.'),
  invalid: new MqttError(reasons.payloadFormatInvalid, "Its topic refuses it: see the node's log."),
  failed: new MqttError(reasons.unspecifiedError, "It may not be stored: see the node's log."),
}

const tooLargeToRetain = new MqttError(
  reasons.packetTooLarge,
  `A retained message may have ${retainedMessageBytesMax} bytes: publish it without the flag.`,
)

export class Publisher implements Publishing {
  readonly #options: PublisherOptions
  /** Null once the naming is stored. */
  readonly #waiting = new Map<SourceId, Waiting | null>()
  readonly #missing = new Set<string>()

  constructor(options: PublisherOptions) {
    const { routes } = options
    this.#options = options
    routes.onChange(() => {
      this.#missing.clear()
      for (const [id, waiting] of this.#waiting) {
        if (waiting === null && routes.source(id)?.topic !== mqttTopic) this.#waiting.delete(id)
      }
    })
  }

  get packetBytesMax(): number {
    const { routes, topicConfig } = this.#options
    const ofTopics = routes.topics().map((topic) => topicConfig(topic).maxMessageBytes)
    return Math.min(Math.max(...ofTopics), packetBytesMax)
  }

  topicOf(name: string): string {
    return this.#options.routes.ruleOf(name).topic
  }

  hasRule(name: string): boolean {
    return this.#options.routes.ruleOf(name) !== defaultRule
  }

  topicsOf(filter: string): readonly string[] {
    return this.#options.routes.topics(filter)
  }

  hasExchange(name: string): boolean {
    return this.#options.exchanges.ruleOf(name) !== undefined
  }

  publish(message: Message, clientId: string, onDone: OnDone): void {
    if (!this.hasExchange(message.name)) return this.store(message, clientId, onDone)
    const { exchanges } = this.#options
    const refusal = exchanges.refusalOf(message.name)
    if (refusal !== null) return onDone(refusal)
    // The log first: its outcomes come in order, and those of queues do not.
    this.store(message, clientId, (error) =>
      error ? onDone(error) : exchanges.pass(message, onDone),
    )
  }

  passOn(message: Message): Promise<MqttError | null> {
    return new Promise((resolve) => this.#options.exchanges.pass(message, resolve))
  }

  /** The first half of `publish`, which is all for a message that comes from an exchange. */
  store(message: Message, clientId: string, onDone: OnDone): void {
    const { producer, clock } = this.#options
    const record = toRecord(message, clientId, clock.nowMs())
    const source = this.#sourceOf(message, record)
    if (source instanceof MqttError) return onDone(source)
    const onAppended: OnAppended = (result) => onDone(outcomes[result])
    const waiting = this.#waiting.get(source.id)
    if (waiting === null) producer.append(source.place, record, onAppended)
    else if (waiting !== undefined) waiting.push([record, onAppended])
    else this.#awaitNaming(source, [[record, onAppended]])
  }

  #awaitNaming({ id, topic, place }: Source, waiting: Waiting): void {
    const { namings, producer, logger } = this.#options
    this.#waiting.set(id, waiting)
    namings.of(id).then(
      () => {
        for (const [record, onAppended] of waiting) producer.append(place, record, onAppended)
        this.#waiting.set(id, null)
      },
      (error: unknown) => {
        logger.warn({ topic, error }, 'published messages could not be stored')
        this.#waiting.delete(id)
        for (const [, onAppended] of waiting) onAppended('failed')
      },
    )
  }

  partitionFor(message: Message, clientId: string): TopicIdPartition | MqttError {
    const source = this.#sourceOf(message, toRecord(message, clientId, 0))
    if (source instanceof MqttError) return source
    return this.#options.exchanges.refusalOf(message.name) ?? source.place
  }

  async appendOnce(request: AppendOnceRequest): Promise<AppendedOnce> {
    const { routes, namings, appendOnce } = this.#options
    const id = routes.idOf(request)
    if (this.#waiting.get(id) !== null && routes.source(id) !== undefined) {
      await namings.of(id)
      if (!this.#waiting.has(id)) this.#waiting.set(id, null)
    }
    return appendOnce(request)
  }

  #sourceOf({ name, retain }: Message, record: MessageRecord): Source | MqttError {
    const { routes, topicConfig } = this.#options
    const source = routes.sourceOf(name)
    if (source === undefined) return this.#refuseMissing(this.topicOf(name))
    const { maxMessageBytes } = topicConfig(source.topic)
    const bytes = batchHeaderBytes + recordBytes(record)
    if (retain && bytes > retainedMessageBytesMax) return tooLargeToRetain
    if (bytes <= maxMessageBytes) return source
    const fix = `raise max.message.bytes (${maxMessageBytes}) of the Kafka topic ${source.topic}`
    return new MqttError(reasons.packetTooLarge, `The message is too large: ${fix}.`)
  }

  #refuseMissing(topic: string): MqttError {
    const { logger, onMissingTopic } = this.#options
    if (topic === mqttTopic) {
      onMissingTopic()
      return new MqttError(
        reasons.serverBusy,
        `The Kafka topic ${topic} is being created: try again.`,
      )
    }
    const text = `The Kafka topic ${topic} does not exist: create it, or change samsa.mqtt.rules.`
    // Clients of 3.1.1 cannot be told.
    if (!this.#missing.has(topic)) logger.warn({ topic, reason: text }, 'MQTT refuses messages')
    this.#missing.add(topic)
    return new MqttError(reasons.topicNameInvalid, text)
  }
}
