// Starts the broker's mirrors. Their code, and the Kafka client in it, is loaded on first use.

import { offsetsTopic } from '@samsa/controller/topic-names'
import type { MirrorChange, MirrorReport, MirrorSourceAnswer } from '@samsa/proto/kafka/mirrors'
import type { AsSource } from '../features/mirrors/as-source.ts'
import type { MirrorContext } from '../features/mirrors/context.ts'
import { registerMirrorMetrics } from '../features/mirrors/metrics.ts'
import type { Mirrors } from '../features/mirrors/mirrors.ts'
import { autoCreateTopics } from '../protocols/shared/auto-create.ts'
import type { BrokerServices } from '../protocols/shared/services.ts'
import type { MqttService } from './mqtt.ts'
import type { BrokerParts } from './parts.ts'

export class MirrorService {
  readonly #context: MirrorContext
  #loading: Promise<Mirrors> | null = null
  #mirrors: Mirrors | null = null
  #asSource: AsSource | null = null

  constructor(
    services: Omit<BrokerServices, 'mirrors'>,
    { registry, logger }: BrokerParts,
    mqtt: MqttService,
  ) {
    this.#context = {
      ...services,
      logger,
      onBytes: registerMirrorMetrics(registry, () => this.#mirrors?.reports() ?? []),
      createOffsetsTopic: async () =>
        services.metadata().topicsByName.has(offsetsTopic) ||
        autoCreateTopics(services, [offsetsTopic]),
      startMqtt: async () => (await mqtt.open()).ready(),
      loadDefinitionCheck: async () =>
        (await import('../features/rabbitmq/topology/check.ts')).checkForeign,
    }
  }

  /** Returns the function that stops them. */
  start(onFault: (error: Error) => void): () => Promise<void> {
    const update = () => {
      if (this.#mirrors !== null) this.#mirrors.update()
      else if (this.#isUsed) this.#load().catch(onFault)
    }
    const unsubscribe = this.#context.controller.subscribe(update)
    update()
    return async () => {
      unsubscribe()
      await this.#loading
      this.#mirrors?.close()
    }
  }

  async reports(): Promise<MirrorReport[]> {
    return this.#isUsed ? (await this.#load()).reports() : []
  }

  async change(change: MirrorChange): Promise<MirrorReport[]> {
    const mirrors = await this.#load()
    const { changeMirror } = await import('../features/mirrors/changes.ts')
    return changeMirror(change, mirrors, this.#context)
  }

  async asSource(knownEdition: string): Promise<MirrorSourceAnswer> {
    const loaded = await import('../features/mirrors/as-source.ts')
    this.#asSource ??= new loaded.AsSource()
    return this.#asSource.answer(this.#context.metadata(), knownEdition)
  }

  get #isUsed(): boolean {
    return this.#context.metadata().mirrors.size > 0
  }

  #load(): Promise<Mirrors> {
    this.#loading ??= import('../features/mirrors/mirrors.ts').then((loaded) => {
      this.#mirrors = new loaded.Mirrors(this.#context)
      this.#mirrors.update()
      return this.#mirrors
    })
    return this.#loading
  }
}
