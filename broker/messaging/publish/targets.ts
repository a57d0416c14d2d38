// The targets of a message, also of one that the broker has stored and routes again. Pure.

import { emptyTable } from '@samsa/proto/amqp/field-table'
import { MessagingError } from '../errors.ts'
import { passedExchanges, route } from '../routing/route.ts'
import type { Catalog } from '../topology/catalog.ts'
import type { Exchange } from '../topology/model.ts'
import type { Target } from './copies.ts'
import { delayMsOf } from './delays.ts'
import { routingKeysOf } from './routing-keys.ts'
import type { Routed } from './stored.ts'

/** Throws a MessagingError for too many keys. */
export function targetsOf(
  catalog: Catalog,
  exchange: Exchange | undefined,
  message: Routed,
  keys = routingKeysOf(message),
): readonly Target[] {
  if (exchange === undefined) return []
  const { path, properties } = message
  const headers = properties.headers ?? emptyTable
  const targets = route(catalog, exchange, keys, headers, delayMsOf(message) > 0, properties)
  // A cycle in which no client takes part would never end.
  return path
    ? targets.filter(({ kind, name }) => kind !== 'queue' || !path.includes(name))
    : targets
}

/** The exchanges that a publish passes at once. Throws like `targetsOf`. */
export function exchangesOf(catalog: Catalog, vhost: string, message: Routed): Exchange[] {
  const exchange = catalog.exchange(vhost, message.exchange)
  if (exchange === undefined) return []
  const { properties } = message
  const [keys, headers] = [routingKeysOf(message), properties.headers ?? emptyTable]
  return passedExchanges(catalog, exchange, keys, headers, delayMsOf(message) > 0, properties)
}

/** It cannot be refused any more, so with too many keys in CC and BCC only its own counts. */
export function targetsOfStored(
  catalog: Catalog,
  exchange: Exchange | undefined,
  message: Routed,
): readonly Target[] {
  try {
    return targetsOf(catalog, exchange, message)
  } catch (error) {
    if (!(error instanceof MessagingError)) throw error
    return targetsOf(catalog, exchange, message, [message.routingKey])
  }
}
