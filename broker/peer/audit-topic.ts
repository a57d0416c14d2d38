// Copies the lines of a broker's audit log, if configured, to the topic __samsa_audit, which is
// created for the first of them. The leader of its single partition writes the lines of all
// brokers, in one order.

import type { Logger } from '@samsa/base/logger'
import type { MetadataImage } from '@samsa/controller/image'
import { auditTopic } from '@samsa/controller/topic-names'
import type { Audit } from '../access/audit/audit.ts'
import type { AuditLine } from '../access/audit/event.ts'
import { type AuditRecord, TopicQueue } from '../access/audit/topic-queue.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import { createInternalTopic } from '../config/create-internal-topic.ts'
import { InternalTopic } from '../partition/io/internal-topic.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import type { Clock, Timers } from '../runtime/clock.ts'
import type { BrokerCalls } from './broker-calls.ts'
import type { ControllerClient } from './controller-client.ts'

export interface AuditTopicOptions {
  readonly staticConfig: BrokerConfig
  readonly client: ControllerClient
  readonly calls: BrokerCalls
  readonly replicas: () => ReplicaManager
  readonly log: {
    readonly audit: Pick<Audit, 'close'>
    copyTo(copy: (line: AuditLine) => void): void
    countDropped(target: 'topic'): void
  }
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
}

export class AuditTopic {
  readonly #options: AuditTopicOptions
  readonly #queue: TopicQueue | null

  constructor(options: AuditTopicOptions) {
    const { staticConfig, log, replicas, calls, logger } = options
    this.#options = options
    const topic = new InternalTopic(() => this.#image().topicsByName.get(auditTopic), replicas)
    calls.serve('appendAudit', async (records) => {
      await topic.append(0, records, { timestampMs: this.#options.clock.nowMs() })
    })
    this.#queue = staticConfig.auditTopicEnable
      ? new TopicQueue({
          append: (records) => this.#append(records),
          timers: options.timers,
          onDropped: () => log.countDropped('topic'),
          onFailing: (error) =>
            logger.warn({ topic: auditTopic, error }, 'the audit topic cannot be written yet'),
        })
      : null
    log.copyTo((line) => this.#copy(line))
  }

  #image(): MetadataImage {
    return this.#options.client.image()
  }

  #copy(line: AuditLine): void {
    if (this.#queue === null) return
    const entry = {
      time: new Date(this.#options.clock.nowMs()),
      node: this.#options.staticConfig.nodeId,
      ...line,
    }
    const value = Buffer.from(JSON.stringify(entry))
    this.#queue.push({ key: Buffer.from(line.principal), value })
  }

  async #append(records: readonly AuditRecord[]): Promise<void> {
    if (!this.#image().topicsByName.has(auditTopic)) await this.#create()
    const { calls } = this.#options
    await calls.call(calls.leaderOf(auditTopic, 0), 'appendAudit', records)
  }

  #create(): Promise<void> {
    const { client, staticConfig } = this.#options
    return createInternalTopic(auditTopic, staticConfig, client)
  }

  async close(): Promise<void> {
    // The counts of repeated events belong in the topic, too.
    this.#options.log.audit.close()
    this.#options.log.copyTo(() => {})
    await this.#queue?.close()
  }
}
