// How Kafka's protocol reaches the administration of MQTT. Types only.

import type { MqttPage } from '@samsa/proto/kafka/mqtt-admin'
import type { Actor } from '../rights.ts'

export type AdminCaller = Omit<Actor, 'clientId'>

export interface Query {
  readonly about: string
  /** Empty for the first page. */
  readonly after: string
}

/** Acts with the caller's rights. Rejects with a BrokerError. */
export type MqttAdmin = (
  caller: AdminCaller,
  action: string,
  query: Query,
) => Promise<MqttPage<unknown>>
