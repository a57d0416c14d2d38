// Joins the parts of MQTT on one node: rights, the way through the log, sessions, and what the
// commands and the console ask.

import type { Message as AmqpMessage } from '@samsa/proto/amqp/message'
import { reasons } from '@samsa/proto/mqtt/reasons'
import { swapSeparators } from '@samsa/proto/mqtt/rules'
import type { PartitionWriter } from '../../coordinator/partition-writer.ts'
import type { MetricsRegistry } from '../../runtime/prometheus.ts'
import { Admin, type AdminOptions } from './admin/admin.ts'
import { fromAmqp } from './exchanges/convert.ts'
import { ToExchanges, type ToExchangesOptions } from './exchanges/to-exchanges.ts'
import type { Publishing } from './feed/types.ts'
import { MqttLog, type MqttLogOptions } from './log.ts'
import { Owners, type OwnersServices } from './owners.ts'
import { Retention, type RetentionOptions } from './retention.ts'
import { Rights, type RightsServices } from './rights.ts'
import { Sessions, type SessionsOptions } from './sessions.ts'
import { SysStats, type SysStatsOptions } from './sys-stats.ts'

type OfParts = MqttLogOptions &
  RightsServices &
  OwnersServices &
  SessionsOptions &
  AdminOptions &
  RetentionOptions &
  SysStatsOptions &
  ToExchangesOptions

export interface MqttOptions
  extends Omit<
    OfParts,
    | 'exchanges'
    | 'sysStats'
    | 'owners'
    | 'rights'
    | 'feed'
    | 'publisher'
    | 'retainedAdmission'
    | 'sessions'
    | 'writer'
    | 'ready'
  > {
  readonly sessionsWriter: PartitionWriter
  readonly retainedWriter: MqttLogOptions['writer']
}

const warnEveryMs = 60_000

export class Mqtt {
  readonly rights: Rights
  readonly owners: Owners
  readonly publisher: Publishing
  readonly retainedAdmission: Pick<MqttLog['retainedAdmission'], 'check'>
  readonly sessions: Sessions
  readonly retention: Retention
  readonly sysStats: SysStats
  readonly admin: Admin
  readonly registry: MetricsRegistry
  readonly #log: MqttLog
  readonly #options: MqttOptions
  #warnedMs = Number.NEGATIVE_INFINITY

  constructor(options: MqttOptions) {
    this.#options = options
    this.registry = options.registry
    this.rights = new Rights(options)
    this.owners = new Owners(options)
    const exchanges = new ToExchanges(options)
    this.#log = new MqttLog({ ...options, exchanges, writer: options.retainedWriter })
    const { feed, publisher, retainedAdmission } = this.#log
    this.sysStats = new SysStats({ ...options, publisher })
    const shared = { ...options, rights: this.rights, sysStats: this.sysStats, feed, publisher }
    this.publisher = publisher
    this.retainedAdmission = retainedAdmission
    this.sessions = new Sessions({ ...shared, owners: this.owners, writer: options.sessionsWriter })
    this.retention = new Retention({ ...options, sessions: this.sessions })
    this.admin = new Admin({
      ...shared,
      retainedAdmission,
      sessions: this.sessions,
      ready: () => this.ready(),
    })
    this.sysStats.add(() => this.sessions.counts())
    this.sysStats.add(() => this.#log.counts())
    this.sessions.onMetadata()
  }

  /** Creates MQTT's topics if they are missing, so call it only for a client that has logged in. */
  ready(): Promise<void> {
    return this.#log.ready()
  }

  /** Stores a message that has reached the exchange of a rule. `invalid`: a repeat is useless. */
  takeFromExchange(message: AmqpMessage): Promise<'stored' | 'invalid' | 'failed'> {
    const converted = fromAmqp(message, swapSeparators(message.routingKey))
    const lasting: number[] = [reasons.packetTooLarge, reasons.payloadFormatInvalid]
    return new Promise((resolve) =>
      this.#log.publisher.store(converted, `$exchange/${message.exchange}`, (error) => {
        if (error === null) return resolve('stored')
        if (error.reason === reasons.packetTooLarge) this.#warnOfSize(message, error)
        resolve(lasting.includes(error.reason) ? 'invalid' : 'failed')
      }),
    )
  }

  /** Its publisher only gets a nack. The log has the other reasons already. */
  #warnOfSize({ exchange, routingKey }: AmqpMessage, { message: reason }: Error): void {
    const { clock, logger } = this.#options
    if (clock.monotonicMs() - this.#warnedMs < warnEveryMs) return
    this.#warnedMs = clock.monotonicMs()
    logger.warn({ exchange, routingKey, reason }, 'MQTT refuses a message from an exchange')
  }

  onMetadata(): void {
    this.#log.onMetadata()
    this.sessions.onMetadata()
  }

  /** Call after the listeners have closed. */
  async close(): Promise<void> {
    await this.sessions.drain()
    this.sessions.close()
    this.#log.close()
  }
}
