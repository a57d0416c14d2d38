// A vhost's default type of queue, which is stored in the arguments of its record. Pure.

import { decodeTable, emptyTable, type FieldTable } from '@samsa/proto/amqp/field-table'
import { textField, textOf } from '@samsa/proto/amqp/field-values'
import type { Catalog } from './catalog.ts'
import type { Queue, QueueDeclaration } from './model.ts'

const key = 'default_queue_type'

export function vhostArguments(type: Queue['type'] | null): FieldTable {
  return type === null ? emptyTable : new Map([[key, textField(type)]])
}

/** Null if none was chosen, and queues are classic. */
export function defaultTypeOf(catalog: Catalog, vhost: string): Queue['type'] | null {
  const bytes = catalog.definition('vhost', vhost)?.arguments
  const type = bytes && textOf(decodeTable(bytes).get(key))
  return type === 'quorum' || type === 'classic' ? type : null
}

/** Clients go on declaring an existing classic queue as they did before there was a default. */
export function withDefaultType(
  catalog: Catalog,
  vhost: string,
  wanted: QueueDeclaration,
): QueueDeclaration {
  const { name, isDurable, isExclusive, isAutoDelete, arguments: table } = wanted
  const mayBeQuorum = name !== '' && isDurable && !isExclusive && !isAutoDelete
  if (!mayBeQuorum || table.has('x-queue-type')) return wanted
  if (defaultTypeOf(catalog, vhost) !== 'quorum') return wanted
  return catalog.queue(vhost, name)?.type === 'classic' ? wanted : withType(wanted, 'quorum')
}

export function withType<T extends QueueDeclaration>(queue: T, type: Queue['type']): T {
  return { ...queue, arguments: new Map(queue.arguments).set('x-queue-type', textField(type)) }
}
