// What a protocol gives to a session and its channels, and what they report. Types only.

import type { FieldTable } from '@samsa/proto/amqp/field-table'
import type { Json } from '@samsa/proto/amqp/field-values'
import type { Message } from '@samsa/proto/amqp/message'
import type { Peer } from '../../../network/protocol-server.ts'
import type { MessagingError } from '../errors.ts'

/** Who has logged in, and how. */
export interface Client {
  /** As in RabbitMQ's lists: `AMQP 0-9-1`, `STOMP 1.2`. */
  readonly protocol: string
  readonly peer: Peer
  readonly user: string
  readonly principal: string
  readonly mechanism: string
  readonly vhost: string
  readonly heartbeatSeconds: number
  readonly properties: Readonly<Record<string, Json>>
}

/** The connection under a session. */
export interface Transport {
  /** What it can still take of deliveries. Call `Flow.onRoom` when that is above 0 again. */
  roomBytes(): number
  /** False while the node has no memory for its deliveries; `Flow.onRoom` follows likewise. */
  isAdmitted?(): boolean
  /** `Flow.isPaused` or `blockedBy` has changed; may be called within a publish. */
  onFlow(): void
  /** The server ends the connection. The session closes by itself. */
  onForced(error: MessagingError): void
}

export interface ChannelEvents {
  /** A mandatory message had no route. Comes before its outcome. */
  onReturn(message: Message): void
  /** The channel must be closed, because a delivery was not acknowledged in time. */
  onFailed(error: MessagingError): void
}

export interface Publish {
  readonly message: Message
  readonly isMandatory: boolean
  /** With its properties, for quotas and flow control. By default that of the body. */
  readonly sizeBytes?: number
  /** Called once, perhaps at once, in any order. A message without a route counts as stored. */
  readonly onOutcome?: ((isStored: boolean) => void) | undefined
}

export interface Delivery {
  readonly tag: number
  readonly isRedelivered: boolean
  /** Its buffers are valid only until the next iteration of the event loop. */
  readonly message: Message
}

export interface Subscription {
  readonly queue: string
  readonly tag: string
  readonly noAck: boolean
  readonly exclusive: boolean
  readonly arguments: FieldTable
  /** Called before the first delivery. */
  onStarted(): void
  onDelivery(delivery: Delivery): void
  /** Its queue was deleted, or the right to read it was taken away. */
  onCancelled(): void
}

export interface ConnectionView extends Client {
  /** `127.0.0.1:50000 -> 127.0.0.1:5672` */
  readonly name: string
  readonly connectedAtMs: number
  readonly state: 'running' | 'flow' | 'blocked'
  readonly channels: readonly ChannelView[]
}

export interface ChannelView {
  readonly number: number
  readonly mode: 'plain' | 'confirm' | 'tx'
  readonly prefetch: number
  readonly globalPrefetch: number
  readonly unacked: number
  readonly unconfirmed: number
  readonly consumers: readonly ConsumerView[]
}

export interface ConsumerView extends Pick<Subscription, 'queue' | 'tag' | 'noAck' | 'exclusive'> {
  readonly prefetch: number
  /** Both are absent while it starts. */
  readonly rank?: number | undefined
  readonly priority?: number | undefined
}
