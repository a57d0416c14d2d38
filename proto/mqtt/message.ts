// What MQTT's clients publish and subscribe to, in the terms of 5.0 for all versions.

export type Qos = 0 | 1 | 2
/** The protocol level: 3 is MQTT 3.1, and 4 is 3.1.1. */
export type Version = 3 | 4 | 5
export const versionNames = { 3: '3.1', 4: '3.1.1', 5: '5.0' } as const

export type UserProperty = readonly [name: string, value: string]

/** The properties that pass from a publisher to subscribers. Strings must pass `isValidString`. */
export interface MessageProperties {
  /** 1 for UTF-8, else 0. */
  readonly payloadFormat?: number | undefined
  /** In a delivery: those that remain. */
  readonly expirySeconds?: number | undefined
  readonly contentType?: string | undefined
  readonly responseTopic?: string | undefined
  /** At most 65,535 bytes. */
  readonly correlationData?: Buffer | undefined
  readonly userProperties?: readonly UserProperty[] | undefined
}

export const noProperties = Object.freeze({})

export interface Message {
  /** MQTT's topic name; "topic" always means Kafka's. */
  readonly name: string
  readonly payload: Buffer
  readonly qos: Qos
  readonly retain: boolean
  readonly properties: MessageProperties
}

export interface Will extends Message {
  readonly delaySeconds: number
}

export interface Subscription {
  /** As the client has written it, with `$share/NAME/` if it is shared. */
  readonly filter: string
  readonly qos: Qos
  readonly noLocal: boolean
  readonly retainAsPublished: boolean
  /** Retained messages are sent: 0 always, 1 if the subscription is new, 2 never. */
  readonly retainHandling: 0 | 1 | 2
  /** 0 for none. */
  readonly identifier: number
}

/** What differs between the subscribers of a message. */
export interface Delivery {
  readonly qos: Qos
  readonly retain: boolean
  readonly dup: boolean
  /** 0 at QoS 0. */
  readonly packetId: number
  /** Of the subscriptions that match. */
  readonly identifiers: readonly number[]
}

/** As a session's expiry in seconds. */
export const neverExpires = 0xffff_ffff
