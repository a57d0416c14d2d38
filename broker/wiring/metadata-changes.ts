// Passes changes of the metadata on to the parts of a broker, in the order that they rely on.

import { type MetadataDelta, type MetadataImage } from '@samsa/controller/image'
import { PersistentMap } from '@samsa/controller/image/persistent-map'
import { topicsOfChangedQueues } from '../config/queues.ts'
import type { LogManager } from '../log/log-manager.ts'
import { systemClock } from '../runtime/system-time.ts'
import type { BrokerParts } from './parts.ts'
import { Replication } from './replication.ts'

export class MetadataChanges {
  readonly #parts: BrokerParts
  readonly #onLogLevel: (level: string) => void
  #logs: LogManager | null = null
  #mirrorTopics: MetadataImage['mirrorTopics'] = new Map()
  #queues: MetadataImage['queuesByGroup'] = PersistentMap.empty()

  constructor(parts: BrokerParts, onLogLevel: (level: string) => void) {
    this.#parts = parts
    this.#onLogLevel = onLogLevel
  }

  /** Subscribes before the replicas have started, so that no change is missed. */
  follow(replication: Replication): { readonly started: Promise<void>; readonly stop: () => void } {
    const { client, image, coordinators, quotas } = this.#parts
    this.#logs = replication.replicas.logs
    this.refreshConfig()
    this.#configureMirrors(image())
    this.#configureQueues(image())
    coordinators.start(image())
    quotas.update(image().clientQuotas, systemClock.monotonicMs())
    const started = replication.replicas.start(image())
    const stop = client.subscribe((next, delta) => this.#onMetadata(next, delta, replication))
    return { started, stop }
  }

  #onMetadata(image: MetadataImage, delta: MetadataDelta, replication: Replication): void {
    this.refreshConfig()
    this.#parts.coordinators.onMetadata(image, delta)
    if (delta.quotasChanged)
      this.#parts.quotas.update(image.clientQuotas, systemClock.monotonicMs())
    replication.onMetadata(image, delta)
    const changed = [...delta.changedConfigs].flatMap((key) => {
      const [type, name] = [key.slice(0, key.indexOf(':')), key.slice(key.indexOf(':') + 1)]
      return type === 'topic' && image.topicsByName.has(name) ? [name] : []
    })
    if (changed.length > 0) this.#configureLogs(changed)
    this.#configureMirrors(image)
    this.#configureQueues(image)
    if (delta.deletedTopics.length === 0) return
    for (const { name } of delta.deletedTopics) {
      this.#parts.config.forget(name)
      this.#parts.traffic.onTopicDeleted(name)
    }
    this.#parts.coordinators.onTopicsDeleted(delta)
  }

  /** Applies changed broker configs, also to the logs of all topics. */
  refreshConfig(): void {
    const { changed, warnings } = this.#parts.config.refresh()
    for (const warning of warnings)
      this.#parts.logger.warn({ warning }, 'a dynamic config was ignored')
    if (!changed) return
    this.#onLogLevel(this.#parts.config.broker.logLevel)
    this.#configureLogs([...this.#parts.image().topicsByName.keys()])
  }

  /** A promotion changes no config, but gives a log its own retention. */
  #configureMirrors({ mirrorTopics, topicsByName }: MetadataImage): void {
    const before = this.#mirrorTopics
    if (mirrorTopics === before) return
    this.#mirrorTopics = mirrorTopics
    const changed = [...new Set([...before.keys(), ...mirrorTopics.keys()])].filter(
      (name) => topicsByName.has(name) && before.get(name) !== mirrorTopics.get(name),
    )
    if (changed.length > 0) this.#configureLogs(changed)
  }

  #configureQueues({ queuesByGroup, topicsByName }: MetadataImage): void {
    const changed = topicsOfChangedQueues(this.#queues, queuesByGroup)
    this.#queues = queuesByGroup
    this.#configureLogs(changed.filter((name) => topicsByName.has(name)))
  }

  #configureLogs(topics: readonly string[]): void {
    const { image, config } = this.#parts
    for (const name of topics) {
      const partitionCount = image().topicsByName.get(name)?.partitions.length ?? 0
      this.#logs?.updateConfig(name, partitionCount, config.topic(name))
    }
  }
}
