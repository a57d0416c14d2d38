// The settings of a vhost, which are stored in the arguments of its record, under RabbitMQ's
// names. Pure.

import type { Definition } from '@samsa/controller/topology/definitions'
import { decodeTable, type FieldTable } from '@samsa/proto/amqp/field-table'
import { tableFromJson, tableToJson } from '@samsa/proto/amqp/field-values'
import type { Queue } from './model.ts'

export const limitNames = ['max-connections', 'max-queues'] as const

export type VhostSettings = {
  readonly description?: string | undefined
  readonly tags?: readonly string[] | undefined
  readonly default_queue_type?: Queue['type'] | undefined
  readonly protected_from_deletion?: true | undefined
} & { readonly [Name in (typeof limitNames)[number]]?: number | undefined }

export function settingsIn(vhost: Definition | undefined): VhostSettings {
  return vhost === undefined ? {} : tableToJson(decodeTable(vhost.arguments))
}

/** Never empty: the controller takes a record without arguments for a repeated declaration. */
export function settingsTable(settings: VhostSettings): FieldTable {
  const provided = Object.entries(settings).filter(([, value]) => value !== undefined)
  const defaults = { description: '', tags: [] }
  return tableFromJson({ ...defaults, ...Object.fromEntries(provided) })
}
