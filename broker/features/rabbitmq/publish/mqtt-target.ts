// MQTT's subscribers as one more target of a message that passes the exchange of a rule. So
// publishes, dead letters and due messages reach them in the same way as they reach a queue. Pure.

import type { Message } from '@samsa/proto/amqp/message'
import { isValidName, matches } from '@samsa/proto/mqtt/names'
import { type ExchangeRule, swapSeparators } from '@samsa/proto/mqtt/rules'
import type { Exchange } from '../topology/model.ts'

export interface MqttSide {
  /** None until MQTT is used: it has no subscriber and no topic then. */
  rules(): readonly ExchangeRule[]
  /** Under the name that is its routing key. Keeps the order of the calls, and never rejects. */
  store(message: Message): Promise<'stored' | 'invalid' | 'failed'>
}

/** Its id is stored with a delayed message that waits for it. */
export const mqttTarget = { kind: 'mqtt', id: 'mqtt', name: 'MQTT' } as const
export type MqttTarget = typeof mqttTarget

/** `passed` gives all exchanges on the way from `first`, and is called only if it must be. */
export function reachesMqtt(
  rules: readonly ExchangeRule[],
  { first, routingKey }: { readonly first: Exchange; readonly routingKey: string },
  passed: () => readonly Exchange[],
): boolean {
  // The default exchange leads only to queues.
  if (first.name === '') return false
  const name = swapSeparators(routingKey)
  const fitting = rules.filter(
    ({ vhost, filter }) => vhost === first.vhost && matches(filter, name),
  )
  if (fitting.length === 0 || !isValidName(name)) return false
  const hasRule = (one: Exchange) =>
    !one.isDelayed && fitting.some(({ exchange }) => exchange === one.name)
  return hasRule(first) || passed().some(hasRule)
}
