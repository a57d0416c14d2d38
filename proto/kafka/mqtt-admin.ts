// Samsa's own tagged field of DescribeCluster by which the commands and the console ask about MQTT,
// so that they need no other port or log-in.

import { bytes, errorText, int16, nullable, string } from '../wire/types.ts'

export const mqttAdminTag = 10_103

/** `about` and `after` are UTF-8, and can be too long for a string. */
export const mqttAdminRequest = { action: string, about: bytes, after: bytes }
/** `page` is an MqttPage as JSON. */
export const mqttAdminAnswer = {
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
  readonly subscriptions: readonly { readonly filter: string; readonly qos: number }[]
  /** Sent and not acknowledged. */
  readonly inFlight: number
  /** At most so many messages wait. */
  readonly queued: number
}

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

/** By action: the items of its result, which for a change are those that it has removed. */
export interface MqttItems {
  /** About a part of a client id or principal. */
  readonly sessions: SessionInfo
  /** About a client id. */
  readonly 'end-session': string
  /** About a filter, as is the next. */
  readonly retained: RetainedInfo
  readonly 'delete-retained': string
}
