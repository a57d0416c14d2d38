// MQTT's way through the log on one node: joins the routes, the publisher, the feed and retained
// messages, and creates their topics on first use.

import type { Logger } from '@samsa/base/logger'
import type { Controller } from '@samsa/controller/controller'
import type { Outcome } from '@samsa/controller/requests'
import { mqttTopic } from '@samsa/controller/topic-names'
import { compactionWarning } from '@samsa/proto/mqtt/rules'
import type { BrokerConfig } from '../../config/broker-config.ts'
import type { TopicConfig } from '../../config/topic-configs.ts'
import { Leaders, type LeadersOptions } from '../../peer/gateway/leaders.ts'
import { createTopics } from '../../protocols/shared/rules/topics.ts'
import type { ReadCache } from '../../queues/read/cache.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { gaugesIn, type MetricsRegistry } from '../../runtime/prometheus.ts'
import { mqttConfig } from './config.ts'
import { LogFeed } from './feed/log-feed.ts'
import { Namings } from './feed/namings.ts'
import { Publisher, type PublisherOptions } from './feed/publisher.ts'
import { Reader, type ReaderOptions } from './feed/reader.ts'
import { Routes } from './feed/routes.ts'
import type { Feed } from './feed/types.ts'
import { Retained, type RetainedOptions } from './retained/retained.ts'
import type { Counts } from './sys-stats.ts'
import { mqttTopics, newMqttTopics } from './topics.ts'

type Own = 'routes' | 'leaders' | 'reader' | 'namings' | 'onMissingTopic' | 'budgetBytes'

export interface MqttLogOptions
  extends Omit<PublisherOptions & ReaderOptions & RetainedOptions & LossWarningsOptions, Own>,
    LeadersOptions {
  readonly reader: ReaderOptions['reader']
  readonly readCache: ReadCache
  readonly config: () => BrokerConfig
  readonly controller: Pick<Controller, 'createTopics'>
  readonly registry: MetricsRegistry
}

export class MqttLog {
  readonly feed: Feed
  readonly publisher: Publisher
  readonly retainedAdmission: Retained['admission']
  readonly #options: MqttLogOptions
  readonly #routes = new Routes()
  readonly #leaders: Leaders
  readonly #retained: Retained
  readonly #lossWarnings: LossWarnings
  #creating: Promise<void> | null = null

  constructor(options: MqttLogOptions) {
    this.#options = options
    this.#leaders = new Leaders(options)
    const budgetBytes = options.config().of(mqttConfig).readBytesMax
    const [routes, leaders] = [this.#routes, this.#leaders]
    const namings = new Namings({ ...options, routes, call: (id) => this.#retained.namingOf(id) })
    const shared = { ...options, budgetBytes, routes, leaders, namings }
    const reader = new Reader(shared)
    const retained = new Retained({ ...shared, reader })
    // The next client learns why it is not created.
    const onMissingTopic = () => void this.ready().catch(() => {})
    this.#retained = retained
    this.retainedAdmission = retained.admission
    this.#lossWarnings = new LossWarnings(shared)
    this.feed = new LogFeed({ ...shared, reader, retained })
    this.publisher = new Publisher({ ...shared, onMissingTopic })
    this.#registerMetrics()
    this.onMetadata()
  }

  /** Resolves when MQTT's topics exist; rejects with the reason why they cannot. */
  async ready(): Promise<void> {
    const { topicsByName } = this.#options.image()
    if (mqttTopics.every(({ name }) => topicsByName.has(name))) return
    this.#creating ??= this.#create().finally(() => {
      this.#creating = null
    })
    await this.#creating
  }

  async #create(): Promise<void> {
    const { config, image } = this.#options
    const topics = newMqttTopics(config(), image())
    const result = await createTopics({ ...this.#options, metadata: image }, topics)
    demand(result, "MQTT's topics cannot be created.")
  }

  counts(): Counts {
    const { messages } = this.#retained
    return messages === null ? {} : { 'retained messages/count': messages.count }
  }

  #registerMetrics(): void {
    const gauge = gaugesIn(this.#options.registry)
    const [routes, retained] = [this.#routes, this.#retained]
    const isMissing = (topic: string) => topic !== mqttTopic && routes.sourcesOf(topic).length === 0
    gauge(
      'samsa_mqtt_missing_topics',
      'Topics that a rule names and that do not exist.',
      () => routes.topics().filter(isMissing).length,
    )
    for (const [field, name, help] of retainedMetrics) {
      gauge(name, help, () => retained.messages?.[field] ?? 0)
    }
  }

  onMetadata(): void {
    // First, so that a store that has lost its leadership does not act on later rules.
    this.#retained.onMetadata()
    this.#routes.update(this.#options.image())
    this.#leaders.onMetadata()
    this.#lossWarnings.onMetadata()
  }

  close(): void {
    this.#retained.close()
    this.#leaders.close()
  }
}

const retainedMetrics = [
  ['count', 'samsa_mqtt_retained_messages', 'Retained messages that this node serves.'],
  ['sizeBytes', 'samsa_mqtt_retained_bytes', 'The memory that retained messages always take.'],
  ['bytesMax', 'samsa_mqtt_retained_limit_bytes', 'Its limit, on the node that serves them.'],
  ['omittedCount', 'samsa_mqtt_retained_omitted', 'Retained messages that did not fit.'],
] as const

function demand(outcomes: readonly Outcome[], what: string): void {
  const refusal = outcomes.find(({ error }) => error !== 'NONE' && error !== 'TOPIC_ALREADY_EXISTS')
  if (refusal) throw new BrokerError(refusal.error, `${what} ${refusal.message ?? refusal.error}`)
}

interface LossWarningsOptions {
  readonly routes: Pick<Routes, 'topics' | 'sourcesOf'>
  readonly topicConfig: (topic: string) => Pick<TopicConfig, 'cleanupPolicy'>
  readonly logger: Logger
}

/** Warns of the rules' topics that compact what sessions have queued. Owns what it has said. */
export class LossWarnings {
  readonly #options: LossWarningsOptions
  #warned = new Set<string>()

  constructor(options: LossWarningsOptions) {
    this.#options = options
  }

  onMetadata(): void {
    const { routes, topicConfig, logger } = this.#options
    const before = this.#warned
    this.#warned = new Set()
    for (const topic of routes.topics()) {
      if (routes.sourcesOf(topic).length === 0) continue
      if (!topicConfig(topic).cleanupPolicy.compact) continue
      const reason = compactionWarning(topic)
      this.#warned.add(reason)
      if (!before.has(reason)) logger.warn({ topic, reason }, 'MQTT sessions can lose messages')
    }
  }
}
