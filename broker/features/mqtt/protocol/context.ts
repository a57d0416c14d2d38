// What the connections of a node share. Types only.

import type { Logger } from '@samsa/base/logger'
import type { Message } from '@samsa/proto/mqtt/message'
import type { Outgoing } from '@samsa/proto/mqtt/outgoing'
import type { MqttError } from '@samsa/proto/mqtt/reasons'
import type { Arrivals } from '../../../network/arrivals.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import type { ByteBudget } from '../../../runtime/byte-budget.ts'
import type { YoungMemory } from '../../../runtime/young-memory.ts'
import type { Mqtt } from '../mqtt.ts'
import type { Totals } from './metrics.ts'
import type { Traffic } from './traffic.ts'

export interface MqttOptions {
  readonly services: Pick<
    BrokerServices,
    | 'admissions'
    | 'audit'
    | 'authorizer'
    | 'clock'
    | 'config'
    | 'logIn'
    | 'passwordLogIn'
    | 'quotas'
    | 'timers'
    | 'unread'
  >
  readonly mqtt: Pick<
    Mqtt,
    | 'sysStats'
    | 'owners'
    | 'publisher'
    | 'ready'
    | 'registry'
    | 'retainedAdmission'
    | 'rights'
    | 'sessions'
  >
  readonly logger: Logger
}

export interface NodeContext extends MqttOptions {
  readonly arrivals: Arrivals
  /** For clients that have not logged in, which must not hold up the others. */
  readonly firstArrivals: Arrivals
  readonly unanswered: ByteBudget
  /** Only under a memory limit: it saves memory, but costs processor time. */
  readonly youngMemory: YoungMemory | null
  readonly totals: Totals
  readonly traffic: Traffic
  /** Counts and logs it: before 5.0 a client is told nothing. */
  onEnded(error: MqttError, client: object): void
  /** The same for a refused message whose client stays connected. */
  onDropped(error: MqttError, message: object): void
  outgoing(message: Message): Outgoing
}
