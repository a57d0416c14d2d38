// A subscription as a session keeps it, and how those that overlap combine. Pure.

import type { Qos, Subscription } from '@samsa/proto/mqtt/message'

export interface Requested extends Subscription {
  /** Only for a shared subscription: which of the client's blocks of packet ids it uses. */
  readonly block?: number
}

export interface Subscribed extends Requested {
  /** The session's version from which it applies. */
  readonly since: number
}

/** How a message is sent to a client. */
export interface DeliveryOptions {
  readonly qos: Qos
  readonly retain: boolean
  readonly identifiers: readonly number[]
}

const noIdentifiers: readonly number[] = []

/** One copy for all subscriptions: at the highest QoS, and with all identifiers. */
export function deliveryOptionsOf(
  message: Pick<DeliveryOptions, 'qos' | 'retain'>,
  subscriptions: readonly Subscription[],
): DeliveryOptions {
  let qos: Qos = 0
  let retain = false
  let identifiers: number[] | undefined
  for (const one of subscriptions) {
    if (one.qos > qos) qos = one.qos < message.qos ? one.qos : message.qos
    retain ||= one.retainAsPublished && message.retain
    if (one.identifier === 0) continue
    identifiers ??= []
    identifiers.push(one.identifier)
  }
  return { qos, retain, identifiers: identifiers ?? noIdentifiers }
}

/** Estimated memory, if it shares no level with another filter. */
export function subscriptionBytes(filter: string): number {
  return 300 + 200 * filter.split('/').length + 6 * filter.length
}
