// Caches the settings of groups: a fetch needs them for each partition, and they change rarely.

import { configOverrides, type MetadataImage } from '@samsa/controller/image'
import type { BrokerConfig } from '../../config/broker-config.ts'
import type { Overrides } from '../../config/layers.ts'
import { queueGroupDefaults } from '../../config/queues.ts'
import { type ShareGroupSettings, shareGroupSettings } from '../../config/share-groups.ts'

export class SettingsCache {
  readonly #known = new WeakMap<
    Overrides,
    { readonly broker: BrokerConfig; readonly settings: ShareGroupSettings }
  >()
  readonly #areQueues: boolean
  /** Saves the look-up of the overrides, which builds and hashes a string. */
  #last: LastSettings | null = null

  constructor({ areQueues }: { readonly areQueues: boolean }) {
    this.#areQueues = areQueues
  }

  of(groupId: string, broker: BrokerConfig, image: MetadataImage): ShareGroupSettings {
    const last = this.#last
    if (last?.image === image && last.broker === broker && last.groupId === groupId)
      return last.settings
    const settings = this.#resolve(broker, configOverrides(image, 'group', groupId))
    this.#last = { groupId, broker, image, settings }
    return settings
  }

  #resolve(broker: BrokerConfig, overrides: Overrides): ShareGroupSettings {
    const known = this.#known.get(overrides)
    if (known?.broker === broker) return known.settings
    const defaults = this.#areQueues ? queueGroupDefaults(overrides) : []
    const settings = shareGroupSettings(broker, new Map([...defaults, ...overrides]))
    this.#known.set(overrides, { broker, settings })
    return settings
  }
}

interface LastSettings {
  readonly groupId: string
  readonly broker: BrokerConfig
  readonly image: MetadataImage
  readonly settings: ShareGroupSettings
}
