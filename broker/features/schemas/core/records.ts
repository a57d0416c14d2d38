// The records of `_schemas`, as Confluent's registry writes them: keys and values are JSON. Pure.
// Compaction compares the bytes of keys, so the order of their fields must never change.

import type { Reference, SubjectVersion } from '@samsa/proto/schema/subjects'
import type { Config, Version } from '../types.ts'

export type Fields = Readonly<Record<string, unknown>>

export interface Change {
  readonly key: string
  /** Null deletes the key for good. */
  readonly value: string | null
}

/**
 * Ends the subject of a NOOP record with the highest id of a context, which would otherwise be
 * forgotten with its schema. Other registries skip NOOP records.
 */
export const highestIdName = 'samsa.highest.id'
/** The subject of a NOOP record with the cluster that wrote last. */
export const writerName = 'samsa.writer'

function change(key: Fields, value: object | null): Change {
  return { key: JSON.stringify(key), value: value && JSON.stringify(value) }
}

export function versionRecord({ subject, version }: SubjectVersion, value: Version | null): Change {
  return change({ keytype: 'SCHEMA', subject, version, magic: 1 }, value)
}

/** Soft-deletes all versions up to this one. */
export function deleteSubjectRecord({ subject, version }: SubjectVersion): Change {
  return change({ keytype: 'DELETE_SUBJECT', subject, magic: 0 }, { subject, version })
}

export function configRecord(scope: string, config: Config | null): Change {
  return change({ keytype: 'CONFIG', subject: scope || null, magic: 0 }, config)
}

export function modeRecord(scope: string, value: { mode: string } | null): Change {
  return change({ keytype: 'MODE', subject: scope || null, magic: 0 }, value)
}

export function contextRecord(context: string, exists: boolean): Change {
  const fields = { tenant: 'default', context }
  return change({ keytype: 'CONTEXT', ...fields, magic: 0 }, exists ? fields : null)
}

export function highestIdRecord(prefix: string, id: number): Change {
  return change({ keytype: 'NOOP', subject: prefix + highestIdName, magic: 0 }, { id })
}

export function writerRecord(clusterId: string): Change {
  return change({ keytype: 'NOOP', subject: writerName, magic: 0 }, { clusterId })
}

/** Without the fields that are null. Undefined unless the text is a JSON object. */
export function fieldsOf(text: string): Fields | undefined {
  try {
    const value: unknown = JSON.parse(text)
    if (typeof value !== 'object' || value === null) return undefined
    if (!Object.values(value).includes(null)) return value as Fields
    return Object.fromEntries(Object.entries(value).filter(([, field]) => field !== null))
  } catch {
    return undefined
  }
}

export function isInt32(value: unknown): value is number {
  return typeof value === 'number' && value === (value | 0)
}

export function isVersion(value: Fields): value is Fields & Omit<Version, 'guid'> {
  const { id, schema, references = [] } = value
  const isReference = (one: Partial<Reference> | null) =>
    typeof one?.name === 'string' && typeof one.subject === 'string' && isInt32(one.version)
  const hasReferences = Array.isArray(references) && references.every(isReference)
  return isInt32(id) && typeof schema === 'string' && hasReferences
}
