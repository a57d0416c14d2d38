// This node's current configuration, with dynamic changes, and that of each topic. Owns the cache
// of both, which metadata changes refresh.

import { configKey, configOverrides, isMirrored, type MetadataImage } from '@samsa/controller/image'
import { shareStateTopic } from '@samsa/controller/topic-names'
import { type BrokerConfig, withDynamicConfigs } from './broker-config.ts'
import type { Overrides } from './layers.ts'
import { shareStateBytesMax } from './limits.ts'
import { queueTopicDefaults, replicasOf, topicsOfChangedQueues } from './queues.ts'
import { resolveTopicConfig, type TopicConfig } from './topic-configs.ts'

interface KnownTopic {
  /** `#imageCount` when the overrides were last compared. */
  imageCount: number
  readonly overrides: Overrides
  /** A queue needs a majority of them. */
  readonly replicas: number
  readonly config: TopicConfig
}

export class CurrentConfig {
  readonly #staticConfig: BrokerConfig
  readonly #image: () => MetadataImage
  #broker: BrokerConfig
  #dynamic: readonly (Overrides | undefined)[] = []
  readonly #topics = new Map<string, KnownTopic>()
  #lastImage: MetadataImage | null = null
  /** Cached topics store this counter, because a reference would keep an old image in memory. */
  #imageCount = 0

  constructor(staticConfig: BrokerConfig, image: () => MetadataImage) {
    this.#staticConfig = staticConfig
    this.#image = image
    this.#broker = staticConfig
  }

  get broker(): BrokerConfig {
    return this.#broker
  }

  topic(name: string): TopicConfig {
    const image = this.#image()
    if (image !== this.#lastImage) {
      const before = (this.#lastImage ?? image).queuesByGroup
      for (const topic of topicsOfChangedQueues(before, image.queuesByGroup)) this.forget(topic)
      this.#lastImage = image
      this.#imageCount++
    }
    const imageCount = this.#imageCount
    const known = this.#topics.get(name)
    // Fast path: each append calls this several times, and looking up the overrides builds and
    // hashes a string.
    if (known?.imageCount === imageCount) return known.config
    const overrides = configOverrides(image, 'topic', name)
    const [isMirror, replicas] = [isMirrored(image, name), replicasOf(image, name)]
    const isSame = known?.overrides === overrides && known.replicas === replicas
    if (isSame && known.config.isMirror === isMirror) {
      known.imageCount = imageCount
      return known.config
    }
    const ofQueues = queueTopicDefaults(image, name, this.#broker)
    const { catalog, of } = this.#broker
    const isKept = catalog.sections.some((section) => section.keepsTopic?.(of(section), name))
    let config = resolveTopicConfig(this.#broker, overrides, { isMirror, isKept, ofQueues })
    if (name === shareStateTopic && config.maxMessageBytes < shareStateBytesMax) {
      config = { ...config, maxMessageBytes: shareStateBytesMax }
    }
    // Only for existing topics, so that requests for random names fill no memory.
    if (replicas > 0) this.#topics.set(name, { imageCount, overrides, replicas, config })
    return config
  }

  /**
   * Applies the image's broker configs. If they `changed`, the configs of any topic may have, too.
   */
  refresh(): { changed: boolean; warnings: readonly string[] } {
    const image = this.#image()
    const keys = [configKey('broker', String(this.#staticConfig.nodeId)), configKey('broker', '')]
    const dynamic = keys.map((key) => image.configs.get(key))
    if (dynamic.every((overrides, index) => overrides === this.#dynamic[index])) {
      return { changed: false, warnings: [] }
    }
    this.#dynamic = dynamic
    const none: Overrides = new Map()
    const [broker = none, clusterDefault = none] = dynamic
    const { config, warnings } = withDynamicConfigs(this.#staticConfig, { broker, clusterDefault })
    this.#broker = config
    this.#topics.clear()
    return { changed: true, warnings }
  }

  forget(topic: string): void {
    this.#topics.delete(topic)
  }
}
