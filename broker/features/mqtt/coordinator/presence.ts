// Arrivals and departures of clients as messages under $SYS/clients, for those whose names have a
// rule. They leave by the outbox, with the change of the session, so each is stored once.

import type { Logger } from '@samsa/base/logger'
import { noProperties } from '@samsa/proto/mqtt/message'
import { MqttError } from '@samsa/proto/mqtt/reasons'
import type { Clock } from '../../../runtime/clock.ts'
import type { Publishing } from '../feed/types.ts'
import type { Member } from './entry.ts'
import type { Outbox } from './outbox.ts'

export interface PresenceOptions {
  readonly publisher: Pick<Publishing, 'hasRule'>
  readonly outbox: Pick<Outbox, 'post'>
  readonly clock: Clock
  readonly logger: Logger
}

/** `lost`: the connection has ended without a DISCONNECT that discards the will. */
export type PresenceEvent = 'connected' | 'disconnected' | 'lost'

/** No client has this id, so no CONNACK waits for these items. Unlike wills, they are limited. */
export const fromBroker = { clientId: '', packetId: -1 } as const
const warnEveryMs = 60_000

/** One name for all events of a client, which keeps them in one partition, and so in order. */
function nameOf(clientId: string): string {
  return `$SYS/clients/${clientId.replace(/[%/+#]/g, encodeURIComponent)}`
}

export class Presence {
  readonly #options: PresenceOptions
  #quietUntilMs = 0

  constructor(options: PresenceOptions) {
    this.#options = options
  }

  isNeeded(clientId: string): boolean {
    return this.#options.publisher.hasRule(nameOf(clientId))
  }

  /** Call it while the member has the connection. */
  report({ entry, state }: Member, event: PresenceEvent): void {
    const { actor, connection, share } = state
    const { clientId, principal, host } = actor
    // A connection that is not stored came before the rule, and is forgotten with each round.
    if (share !== null || connection === null || entry.persisted === 'nothing') return
    if (!this.isNeeded(clientId)) return
    const { outbox, clock } = this.#options
    const who = { clientId, user: principal.slice('User:'.length), host, broker: connection.nodeId }
    const payload = Buffer.from(JSON.stringify({ event, ...who, timeMs: clock.nowMs() }))
    const form = { qos: 1, retain: false, properties: noProperties } as const
    const posted = outbox.post({ name: nameOf(clientId), payload, ...form }, fromBroker, entry)
    if (posted instanceof MqttError) this.onRefused(posted.message)
  }

  onRefused(reason: string): void {
    const { clock, logger } = this.#options
    if (clock.monotonicMs() < this.#quietUntilMs) return
    this.#quietUntilMs = clock.monotonicMs() + warnEveryMs
    logger.warn({ reason }, 'arrivals and departures of MQTT clients could not be stored')
  }
}
