// The targets of a message, also of one that the broker has stored and routes again. Pure.

import { emptyTable } from '@samsa/proto/amqp/field-table'
import type { ExchangeRule } from '@samsa/proto/mqtt/rules'
import { MessagingError } from '../errors.ts'
import { passedExchanges, route } from '../routing/route.ts'
import type { Catalog } from '../topology/catalog.ts'
import type { Exchange } from '../topology/model.ts'
import type { Target } from './copies.ts'
import { delayMsOf } from './delays.ts'
import { mqttTarget, reachesMqtt } from './mqtt-target.ts'
import { routingKeysOf } from './routing-keys.ts'
import type { Routed } from './stored.ts'

/** Throws a MessagingError for too many keys. */
export function targetsOf(
  catalog: Catalog,
  mqttRules: readonly ExchangeRule[],
  exchange: Exchange | undefined,
  message: Routed,
  keys = routingKeysOf(message),
): readonly Target[] {
  if (exchange === undefined) return []
  const { path, properties, routingKey } = message
  const [headers, delays] = [properties.headers ?? emptyTable, delayMsOf(message) > 0]
  const all = route(catalog, exchange, keys, headers, delays, properties)
  // A cycle in which no client takes part would never end.
  const targets = path
    ? all.filter(({ kind, name }) => kind !== 'queue' || !path.includes(name))
    : all
  if (mqttRules.length === 0) return targets
  const passed = () => passedExchanges(catalog, exchange, keys, headers, delays, properties)
  return reachesMqtt(mqttRules, { first: exchange, routingKey }, passed)
    ? [...targets, mqttTarget]
    : targets
}

/** It cannot be refused any more, so with too many keys in CC and BCC only its own counts. */
export function targetsOfStored(
  catalog: Catalog,
  mqttRules: readonly ExchangeRule[],
  exchange: Exchange | undefined,
  message: Routed,
): readonly Target[] {
  try {
    return targetsOf(catalog, mqttRules, exchange, message)
  } catch (error) {
    if (!(error instanceof MessagingError)) throw error
    return targetsOf(catalog, mqttRules, exchange, message, [message.routingKey])
  }
}
