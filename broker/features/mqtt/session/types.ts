// What a connection and its session ask of each other, wherever the session is kept. Types only.

import type { Delivery, Message, Subscription, Will } from '@samsa/proto/mqtt/message'
import type { MqttError } from '@samsa/proto/mqtt/reasons'
import type { Actor } from '../rights.ts'

/** A CONNECT whose log-in has succeeded. */
export interface ConnectRequest {
  /** Plain data: it is stored, and sent to other nodes. */
  readonly actor: Actor
  readonly cleanStart: boolean
  /** Before 5.0: 0 with Clean Session, else `neverExpires`. */
  readonly expirySeconds: number
  readonly receiveMax: number
  readonly will: Will | null
}

export interface ClientSocket {
  /** After it was false, the socket calls `onRoom`. Some messages may be on their way meanwhile. */
  readonly hasRoom: boolean
  /** Sends CONNACK. */
  accept(isSessionPresent: boolean): void
  /** Sends PUBLISH; false if it is too large for the client. Must not call the session. */
  deliver(message: Message, delivery: Delivery): boolean
  /** Sends PUBREL. */
  release(packetId: number): void
  /** Refuses or disconnects the client. The socket then calls `close`, as after any other end. */
  end(error: MqttError): void
  /** The same for a takeover, once the packets that the client has sent are carried out. */
  handOver(error: MqttError): void
}

export type AckType = 'puback' | 'pubrec' | 'pubcomp'

/**
 * Gets a reason code for each filter, or one; none after `end`. `text` may explain a refusal. May
 * be called at once.
 */
export type OnResponse = (reasons: readonly number[], text?: string) => void

/** Before `accept`, only `close` may be called. */
export interface ClientSession {
  /** Several may be under way, with different filters; only one of them with shared filters. */
  subscribe(subscriptions: readonly Subscription[], onResponse: OnResponse): void
  /** Until the answer, hold back the client's later packets, except acknowledgements and pings. */
  unsubscribe(filters: readonly string[], onResponse: OnResponse): void
  /**
   * A PUBLISH of QoS 2, also a repeated one; answered when it is in its topic. Several may be under
   * way: they keep their order in a partition, but their responses may not.
   */
  publishOnce(packetId: number, message: Message, onResponse: OnResponse): void
  /** The client's PUBREL. */
  release(packetId: number, onResponse: OnResponse): void
  acknowledge(type: AckType, packetId: number, reason: number): void
  onRoom(): void
  /**
   * Call it once for every session, when the connection's publishes are settled: its will and the
   * client's next CONNACK wait for that. `expirySeconds` is that of a DISCONNECT.
   */
  close(how: { readonly sendsWill: boolean; readonly expirySeconds?: number | undefined }): void
}
