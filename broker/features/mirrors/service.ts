// The mirrors of a broker. Their code, and the Kafka client in it, is loaded on first use.

import { offsetsTopic } from '@samsa/controller/topic-names'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type {
  MirrorChange,
  MirrorReport,
  MirrorSourceResponse,
  MirrorsResponse,
} from '@samsa/proto/kafka/mirrors'
import { tryOwnTopic } from '../../protocols/shared/rules/topics.ts'
import type { FeatureContext, FeatureService } from '../feature.ts'
import { mqtt } from '../mqtt/feature.ts'
import { OnFirstUse } from '../on-first-use.ts'
import type { AsSource } from './as-source.ts'
import type { MirrorContext } from './context.ts'
import { registerMirrorMetrics } from './metrics.ts'
import type { Mirrors } from './mirrors.ts'

export class MirrorService implements FeatureService {
  readonly #node: FeatureContext
  readonly #mirrors = new OnFirstUse(() => this.#load())
  readonly #onBytes: MirrorContext['onBytes']
  #asSource: AsSource | null = null
  #unsubscribe = () => {}

  constructor(node: FeatureContext) {
    this.#node = node
    this.#onBytes = registerMirrorMetrics(node.registry, () => this.#mirrors.part?.reports() ?? [])
  }

  start(): void {
    const update = () => {
      if (this.#mirrors.part !== null) this.#mirrors.part.update()
      // Never rejects.
      else if (this.#isUsed) void this.#mirrors.openOr(this.#node.onFault)
    }
    this.#mirrors.start()
    this.#unsubscribe = this.#node.controller.subscribe(update)
    update()
  }

  async describe(): Promise<MirrorsResponse> {
    return this.#respondWith(this.#isUsed ? (await this.#mirrors.open()).reports() : [])
  }

  async change(change: MirrorChange): Promise<MirrorsResponse> {
    const mirrors = await this.#mirrors.open()
    const { changeMirror } = await import('./changes.ts')
    return this.#respondWith(await changeMirror(change, mirrors, this.#context()))
  }

  async asSource(knownEdition: string): Promise<MirrorSourceResponse> {
    const loaded = await import('./as-source.ts')
    this.#asSource ??= new loaded.AsSource(this.#node.config().internalTopics)
    return this.#asSource.respond(this.#node.metadata(), knownEdition)
  }

  close(): Promise<void> {
    this.#unsubscribe()
    return this.#mirrors.close()
  }

  get #isUsed(): boolean {
    return this.#node.metadata().mirrors.size > 0
  }

  #respondWith(mirrors: MirrorReport[]): MirrorsResponse {
    const offsets = this.#node.metadata().topicsByName.get(offsetsTopic)
    const groupPartitionCount = offsets?.partitions.length ?? 0
    return { errorCode: errorCodes.NONE, errorMessage: null, groupPartitionCount, mirrors }
  }

  async #load(): Promise<() => Mirrors> {
    const { Mirrors } = await import('./mirrors.ts')
    return () => {
      const mirrors = new Mirrors(this.#context())
      mirrors.update()
      return mirrors
    }
  }

  #context(): MirrorContext {
    const services = this.#node.services()
    return {
      ...services,
      logger: this.#node.logger,
      onBytes: this.#onBytes,
      createOffsetsTopic: () => tryOwnTopic(services, offsetsTopic),
      startMqtt: async () => (await this.#node.serviceOf(mqtt).open()).ready(),
      loadDefinitionCheck: async () => (await import('../rabbitmq/topology/check.ts')).checkForeign,
      loadResourceNames: async () => (await import('../rabbitmq/topology/names.ts')).resourcesOf,
    }
  }
}
