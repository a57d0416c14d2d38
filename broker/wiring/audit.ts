// The audit log of a broker: writes lines to the node's log under the name samsa.audit and, if
// configured, to the topic __samsa_audit, which is created for the first of them. The leader of its
// single partition writes the lines of all brokers, in one order.

import type { MetadataImage } from '@samsa/controller/image'
import { auditTopic } from '@samsa/controller/topic-names'
import type { Logger } from '@samsa/proto/logger'
import { Audit } from '../access/audit/audit.ts'
import type { AuditLine } from '../access/audit/event.ts'
import { type AuditRecord, TopicQueue } from '../access/audit/topic-queue.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import { InternalTopic } from '../partition/io/internal-topic.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import { appendAtLeader, serveAuditPeers } from '../peer/audit-peers.ts'
import type { BrokerClients } from '../peer/broker-clients.ts'
import type { ControllerClient } from '../peer/controller-client.ts'
import type { GrpcServer } from '../peer/grpc-server.ts'
import { Counter, type MetricsRegistry } from '../runtime/prometheus.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'
import { createOwnTopic } from './own-topic.ts'

export interface NodeAuditOptions {
  readonly file: BrokerConfig
  readonly client: ControllerClient
  readonly brokers: BrokerClients
  readonly replicas: () => ReplicaManager
  readonly registry: MetricsRegistry
  readonly events: Logger
  /** A separate logger, not affected by samsa.log.level. */
  readonly auditEvents: Logger
}

/** Enough for weeks in an ordinary cluster; otherwise retention.ms applies. */
const retentionBytes = 1024 * 1024 * 1024

export class NodeAudit {
  readonly audit: Audit
  readonly #options: NodeAuditOptions
  readonly #queue: TopicQueue | null
  readonly #topic: InternalTopic

  constructor(options: NodeAuditOptions) {
    const { file, registry, replicas, events } = options
    this.#options = options
    const dropped = new Counter({
      name: 'samsa_audit_dropped_events_total',
      help: 'Events that the audit log had no room for, by where they were to go.',
      labelNames: ['to'],
      registers: [registry],
    })
    this.#topic = new InternalTopic(() => this.#image().topicsByName.get(auditTopic), replicas)
    this.#queue = file.auditTopicEnable
      ? new TopicQueue({
          append: (records) => this.#append(records),
          timers: systemTimers,
          onDropped: () => dropped.inc({ to: 'topic' }),
          onFailing: (error) =>
            events.warn({ topic: auditTopic, error }, 'the audit topic cannot be written yet'),
        })
      : null
    this.audit = new Audit({
      kinds: file.auditEvents,
      timers: systemTimers,
      tell: (line) => this.#tell(line),
      onDropped: () => dropped.inc({ to: 'log' }),
    })
  }

  /** Accepts the events of other brokers, while this one leads the topic. */
  serve(server: GrpcServer): void {
    serveAuditPeers(server, (records) => this.#write(records))
  }

  #image(): MetadataImage {
    return this.#options.client.image()
  }

  #tell(line: AuditLine): void {
    this.#options.auditEvents.info(line, 'audit')
    if (this.#queue === null) return
    const told = { time: new Date(systemClock.nowMs()), node: this.#options.file.nodeId, ...line }
    const value = Buffer.from(JSON.stringify(told))
    this.#queue.push({ key: Buffer.from(line.principal), value })
  }

  async #append(records: readonly AuditRecord[]): Promise<void> {
    if (!this.#image().topicsByName.has(auditTopic)) await this.#create()
    const [partition] = this.#image().topicsByName.get(auditTopic)?.partitions ?? []
    const leader = partition?.leader ?? -1
    if (leader === this.#options.file.nodeId) await this.#write(records)
    else await appendAtLeader(this.#options.brokers, leader, records)
  }

  #write(records: readonly AuditRecord[]): Promise<number> {
    return this.#topic.append(0, records, { timestampMs: systemClock.nowMs() })
  }

  #create(): Promise<void> {
    const { client, file } = this.#options
    return createOwnTopic({ name: auditTopic, retentionBytes, file, image: this.#image(), client })
  }

  async close(): Promise<void> {
    this.audit.close()
    await this.#queue?.close()
  }
}
