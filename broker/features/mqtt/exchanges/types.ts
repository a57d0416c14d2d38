// What MQTT needs of RabbitMQ's model, which lies above it and is loaded apart. Types only.

import type { Message } from '@samsa/proto/amqp/message'

export interface Waiter {
  onOutcome(isStored: boolean): void
  /** The message is in MQTT's log already. */
  readonly isFromMqtt?: true
}

/** As `Publishing` in rabbitmq/publish/publishing.ts. */
export interface ExchangePublishing {
  publish(vhost: string, message: Message, waiter: Waiter): boolean
  readonly hasRoom: boolean
  whenRoom(action: () => void): void
}

export interface ExchangeCatalog {
  exchange(
    vhost: string,
    name: string,
  ): { readonly id: string; readonly isInternal: boolean; readonly isDelayed: boolean } | undefined
  bindingsFrom(id: string): ReadonlySet<unknown>
}

export interface Model {
  readonly catalog: ExchangeCatalog
  readonly publisher: ExchangePublishing
}
