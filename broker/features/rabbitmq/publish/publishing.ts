// What sessions see of publishing. Types only.

import type { Message } from '@samsa/proto/amqp/message'

/** Called once, perhaps before `publish` returns, and not in the order of the publishes. */
export interface PublishWaiter {
  /** `isStored`: all its queues have it. Otherwise some may, and the client gets a nack. */
  onOutcome(isStored: boolean): void
  /** The message is in MQTT's log already. */
  readonly isFromMqtt?: true
}

export interface Publishing {
  /**
   * Routes a message, also by its headers CC and BCC, and copies it into each queue, in the order
   * of the calls. The caller has checked the exchange and the rights. Returns false if there is no
   * route, and then never calls the waiter. Throws a MessagingError for too many keys.
   */
  publish(vhost: string, message: Message, waiter: PublishWaiter): boolean
  /** False while the copies that wait for their queues fill the budget: publish nothing then. */
  readonly hasRoom: boolean
  /** Not even the last messages of clients that have left can be taken. */
  readonly isOverfull: boolean
  /** Calls once, when there is room again. */
  whenRoom(action: () => void): void
}
