// The MQTT events of a history. A payload is `publisher:number`; a will's is `id.will:connection`.

export type MqttHappening =
  | {
      /** A will counts as sent with its CONNECT. */
      readonly type: 'mqttSent'
      readonly payload: string
      readonly qos: number
      readonly retainedAs?: string
    }
  /** PUBACK or PUBREC has arrived; for a will, its accepted connection has ended. */
  | { readonly type: 'mqttPromised'; readonly payload: string }
  | {
      /** A persistent session, all members of a group, or one connection of a clean session. */
      readonly type: 'mqttSubscribed'
      readonly reader: string
      readonly kind: 'persistent' | 'shared' | 'clean'
    }
  | { readonly type: 'mqttReceived'; readonly payload: string; readonly reader: string }
  /** What a new subscriber gets at the end, by name. */
  | { readonly type: 'mqttRetained'; readonly payloads: Readonly<Record<string, string>> }

export function isWill(payload: string): boolean {
  return payload.includes('.will:')
}
