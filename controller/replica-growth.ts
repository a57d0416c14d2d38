// Decides when internal topics get more replicas: after a new broker has joined. Replicas that an
// operator removes from a broker are not added again; every controller keeps track of that, so it
// also holds after a change of the active one.

import type { BrokerId, MetadataImage } from './image.ts'
import type { Round } from './periodic-task.ts'
import { isActive } from './replication/partition-context.ts'

export interface ReplicaGrowthOptions {
  readonly image: () => MetadataImage
  readonly hasAllReplicas: (image: MetadataImage) => boolean
  /** Whether replicas were removed between the two images. */
  readonly hasLostReplicas: (before: MetadataImage, after: MetadataImage) => boolean
  /**
   * Resolves with the number of partitions that get more replicas. Rejects on an inactive
   * controller.
   */
  readonly grow: () => Promise<number>
}

export class ReplicaGrowth {
  readonly #options: ReplicaGrowthOptions
  /**
   * Brokers already considered: they were present when all replicas existed, or when an operator
   * removed some.
   */
  #settled: ReadonlySet<BrokerId> = new Set()
  #seen: MetadataImage | null = null
  /** Whether all active brokers of `#seen` are settled. */
  #isDone = false

  constructor(options: ReplicaGrowthOptions) {
    this.#options = options
  }

  async round(): Promise<Round> {
    const { hasAllReplicas, hasLostReplicas, grow } = this.#options
    const image = this.#options.image()
    if (this.#isDone && image === this.#seen) return { count: 0, more: false }
    const isEnough = hasAllReplicas(image) || hasLostReplicas(this.#seen ?? image, image)
    this.#seen = image
    // A broker that was unregistered counts as new when it returns.
    this.#settled = new Set([...this.#settled].filter((id) => image.brokers.has(id)))
    const active = [...image.brokers.values()].filter(isActive).map(({ id }) => id)
    this.#isDone = active.every((id) => this.#settled.has(id))
    if (this.#isDone) return { count: 0, more: false }
    if (!isEnough) {
      const count = await grow()
      this.#seen = this.#options.image()
      return { count, more: false }
    }
    this.#settled = new Set([...this.#settled, ...active])
    return { count: 0, more: false }
  }
}
