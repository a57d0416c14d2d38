// Samsa's own tagged field of DescribeCluster by which the commands and the console ask about MQTT,
// so that they need no other port or log-in. Requests and results are JSON.

import { bytes, int16, nullable, string } from '../wire/types.ts'

export const mqttAdminTag = 10_103

export const mqttAdminRequest = { json: bytes }
export const mqttAdminAnswer = { errorCode: int16, errorMessage: nullable(string), json: bytes }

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
