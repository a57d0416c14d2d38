// Definitions, as RabbitMQ calls vhosts, exchanges, queues, bindings, policies and the settings of
// users. The image keeps them as their records.

import { MetadataRecordError } from '../errors.ts'
import { decodeRecord, type MetadataRecord, type RecordOf } from '../records/record.ts'

const definitionTypes = ['vhost', 'exchange', 'queue', 'binding', 'policy', 'userSetting'] as const

export type Definition = Extract<MetadataRecord, { type: (typeof definitionTypes)[number] }>

/** It always exists, and has no record. */
export const defaultVhost = '/'

/** Exchanges with this prefix exist in every vhost, and have no record. */
export const reservedPrefix = 'amq.'

export function definitionKey(of: Pick<Definition, 'type' | 'vhost' | 'name'>): string {
  return `${of.type}:${of.vhost.length}:${of.vhost}:${of.name}`
}

function isDefinition(record: MetadataRecord): record is Definition {
  return definitionTypes.some((type) => type === record.type)
}

export function decodeDefinition(bytes: Buffer): Definition {
  const record = decodeRecord(bytes)
  if (isDefinition(record)) return detached(record)
  throw new MetadataRecordError(`a '${record.type}' record is no definition`)
}

const noArguments = Buffer.alloc(0)

/** A view would keep its whole batch or snapshot in memory, and a pooled copy its pool. */
export function detached(definition: Definition): Definition {
  const { arguments: view } = definition
  const own = view.length === 0 ? noArguments : Buffer.from(new Uint8Array(view).buffer)
  return { ...definition, arguments: own }
}

/** Nothing refers to it, so a new one takes its place. */
export function isReplaceable({ type }: Definition): boolean {
  return type === 'policy' || type === 'userSetting'
}

export function ownsTopic(definition: Definition): definition is RecordOf<'queue'> {
  return definition.type === 'queue' && !definition.isAdopted
}
