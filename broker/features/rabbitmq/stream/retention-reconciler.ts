// Keeps the retention of the streams that this node leads equal to their arguments and policies.
// It compares instead of following changes, so a node that stops amid one leaves nothing undone.

import type { Logger } from '@samsa/base/logger'
import type { Controller } from '@samsa/controller/controller'
import { configOverrides } from '@samsa/controller/image'
import type { Timers } from '../../../runtime/clock.ts'
import type { Queue } from '../topology/model.ts'
import { retentionOf } from '../topology/retention.ts'

/** Between attempts to set the retention of a stream's topic. */
const retentionRetryMs = 5_000

export interface KeeperOptions {
  readonly nodeId: number
  readonly controller: Pick<Controller, 'image' | 'incrementalAlterConfigs'>
  readonly timers: Timers
  readonly logger: Logger
}

export class RetentionReconciler {
  readonly #options: KeeperOptions
  readonly #streams = new Map<string, Queue>()
  #state: 'idle' | 'busy' | 'closed' = 'idle'
  #timer: { cancel(): void } | null = null

  constructor(options: KeeperOptions) {
    this.#options = options
  }

  set(stream: Queue): void {
    this.#streams.set(stream.id, stream)
  }

  remove(id: string): void {
    this.#streams.delete(id)
  }

  /** Call once the catalog has a whole change. */
  check(): void {
    if (this.#state !== 'idle') return
    const resources = [...this.#streams.values()].flatMap((stream) => this.#changeOf(stream) ?? [])
    if (resources.length === 0) return
    const { controller, timers, logger } = this.#options
    const again = (delayMs: number) => {
      if (this.#state === 'closed') return
      this.#timer = timers.schedule(delayMs, () => {
        this.#state = 'idle'
        this.check()
      })
    }
    const alter = async () => {
      const results = await controller.incrementalAlterConfigs({ resources, validateOnly: false })
      const refused = results.find(({ error }) => error !== 'NONE')
      if (refused) throw new Error(`topic ${refused.name}: ${refused.message ?? refused.error}`)
      for (const { name: topic, changes } of resources) {
        const configs = changes.map(({ name, value }) => `${name}=${value}`).join()
        logger.info({ topic, configs }, "a stream's topic follows its arguments and policies")
      }
      again(0)
    }
    this.#state = 'busy'
    alter().catch((error: unknown) => {
      if (this.#state !== 'closed') logger.warn({ error }, "a stream's retention cannot be set")
      again(retentionRetryMs)
    })
  }

  #changeOf(stream: Queue) {
    const { controller, nodeId } = this.#options
    const [image, { topic: name, isAdopted }] = [controller.image(), stream]
    if (isAdopted || image.topicsByName.get(name)?.partitions[0]?.leader !== nodeId) return null
    const known = configOverrides(image, 'topic', name)
    const changes = Object.entries(retentionOf(stream))
      .map(([key, value]) => ({ name: key, operation: 'set', value: String(value) }) as const)
      .filter((change) => known.get(change.name) !== change.value)
    return changes.length === 0 ? null : ({ type: 'topic', name, changes } as const)
  }

  close(): void {
    this.#state = 'closed'
    this.#timer?.cancel()
  }
}
