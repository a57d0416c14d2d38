// Samsa's own tagged field of DescribeCluster by which the commands and the console ask about MQTT,
// so that they need no other port or log-in.

import { bytes, errorText, int16, nullable, string } from '../wire/types.ts'

export const mqttAdminTag = 10_103

/** `about` and `after` are UTF-8, and can be too long for a string. */
export const mqttAdminRequest = { action: string, about: bytes, after: bytes }
/** `page` is an MqttPage as JSON. */
export const mqttAdminResponse = {
  errorCode: int16,
  errorMessage: nullable(errorText),
  page: nullable(bytes),
}

export interface SessionInfo {
  /** `$share/NAME/FILTER` for a shared subscription. */
  readonly clientId: string
  /** Empty for a shared subscription. */
  readonly principal: string
  /** Null while the client is offline, and for a shared subscription. */
  readonly connection: { readonly nodeId: number; readonly host: string } | null
  /** How long it outlives its connection. */
  readonly expirySeconds: number
  /** Null while the client is connected, and for a shared subscription. */
  readonly offlineMs: number | null
  readonly subscriptions: readonly { readonly filter: string; readonly qos: number }[]
  /** Sent and not acknowledged. */
  readonly inFlight: number
  /** At most so many messages wait. */
  readonly queued: number
  /** The same for each Kafka topic that has some, by its id. */
  readonly queuedByTopicId?: Readonly<Record<string, number>>
}

/** Checked when a session is ended: its client may have returned since it was listed. */
export interface SessionCondition {
  readonly principal?: string | undefined
  readonly offlineMsMin?: number | undefined
}

export interface EndSessions extends SessionCondition {
  readonly clientIds: readonly string[]
}

export interface Publish {
  readonly name: string
  /** In base64. */
  readonly payload: string
  readonly qos: 0 | 1 | 2
  readonly retain: boolean
}

export interface ImportUsers {
  /** `hash` is as in Mosquitto's password file, or null for a user with a certificate. */
  readonly users: readonly { readonly name: string; readonly hash: string | null }[]
  /** Imports users even if no ACLs limit them. */
  readonly unrestrictedUsers: boolean
  readonly execute: boolean
}

export interface ImportedUser {
  readonly name: string
  readonly outcome: 'new' | 'exists' | 'left out' | 'failed'
  readonly remark: string | null
}

/** Of `about`: that of MQTT's strings. */
export const aboutBytesMax = 65_535
/** Of a list in `about`. */
export const aboutItemsMax = 500

export interface RetainedInfo {
  readonly name: string
  readonly topic: string
  readonly qos: number
  readonly sizeBytes: number
  /** The beginning of the payload; null if it is not UTF-8. */
  readonly preview: string | null
}

/** Sorted by client id or name. */
export interface MqttPage<Item> {
  readonly items: readonly Item[]
  /** The `after` of the next page; null after the last. */
  readonly next: string | null
}

/** By action: the items of its result, which for a change are those that it concerns. */
export interface MqttItems {
  /** About a part of a client id or principal. */
  readonly sessions: SessionInfo
  /** About a client id. */
  readonly 'end-session': string
  /** About EndSessions as JSON. */
  readonly 'end-sessions': string
  /** About ImportUsers as JSON. */
  readonly 'import-users': ImportedUser
  /** About Publish as JSON; the item is the topic that stores the message. */
  readonly publish: string
  /** About a filter, as is the next. */
  readonly retained: RetainedInfo
  readonly 'delete-retained': string
}
