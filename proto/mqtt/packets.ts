// The packets that clients send, decoded. Older versions appear as 5.0 would express them.

import type { Message, Subscription, Version, Will } from './message.ts'
import type { MqttError } from './reasons.ts'

/** The high four bits of a packet's first byte. */
export const packetTypes = {
  connect: 1,
  connack: 2,
  publish: 3,
  puback: 4,
  pubrec: 5,
  pubrel: 6,
  pubcomp: 7,
  subscribe: 8,
  suback: 9,
  unsubscribe: 10,
  unsuback: 11,
  pingreq: 12,
  pingresp: 13,
  disconnect: 14,
} as const

export interface Connect {
  readonly type: 'connect'
  readonly version: Version
  /** Mosquitto's `try_private`: asks for No Local and Retain As Published before 5.0. */
  readonly isBridge: boolean
  /** Empty if the server is to choose it. */
  readonly clientId: string
  readonly cleanStart: boolean
  readonly sessionExpirySeconds: number
  readonly keepAliveSeconds: number
  readonly will: Will | null
  /** Both are empty if they were not sent. */
  readonly user: string
  readonly password: string
  readonly receiveMax: number
  /** 0 for no limit. */
  readonly packetBytesMax: number
  readonly wantsReasonStrings: boolean
}

export interface Publish extends Message {
  readonly type: 'publish'
  readonly packetId: number
  /** 0 for none. With one, the name may be empty. */
  readonly alias: number
  /** Of the packet after its fixed header. */
  readonly bytes: number
  /** Set if the payload was not read, because the packet is too large. */
  readonly refusal?: MqttError
}

export interface Ack {
  readonly type: 'puback' | 'pubrec' | 'pubrel' | 'pubcomp'
  readonly packetId: number
  readonly reason: number
}

export interface Subscribe {
  readonly type: 'subscribe'
  readonly packetId: number
  readonly subscriptions: readonly Subscription[]
}

export interface Unsubscribe {
  readonly type: 'unsubscribe'
  readonly packetId: number
  readonly filters: readonly string[]
}

export interface Disconnect {
  readonly type: 'disconnect'
  readonly reason: number
  readonly sessionExpirySeconds: number | undefined
}

export type Packet =
  Connect | Publish | Ack | Subscribe | Unsubscribe | Disconnect | { readonly type: 'pingreq' }
