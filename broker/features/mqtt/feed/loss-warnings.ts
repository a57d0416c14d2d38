// Warns of the rules' topics that compact what sessions have queued. Owns what it has said.

import type { Logger } from '@samsa/proto/logger'
import { compactionWarning } from '@samsa/proto/mqtt/rules'
import type { TopicConfig } from '../../../config/topic-configs.ts'
import type { Routes } from './routes.ts'

export interface LossWarningsOptions {
  readonly routes: Pick<Routes, 'topics' | 'sourcesOf'>
  readonly topicConfig: (topic: string) => Pick<TopicConfig, 'cleanupPolicy'>
  readonly logger: Logger
}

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
