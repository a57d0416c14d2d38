// All that `_schemas` says, with its indexes. Only `replay` changes it. It parses no schema, so it
// also serves those that another registry has accepted and this one would not. Pure.

import { prefixOf, qualified, type SubjectVersion } from '@samsa/proto/schema/subjects'
import { numberMax, recordOverheadBytes, skippedIds, valueOverheadBytes } from '../limits.ts'
import type { Config, Version } from '../types.ts'
import { guidsOf, recordedGuid } from './guids.ts'
import { contextOf } from './names.ts'
import {
  type Change,
  configRecord,
  type Fields,
  fieldsOf,
  highestIdName,
  highestIdRecord,
  isInt32,
  isVersion,
  modeRecord,
  versionRecord,
  writerName,
  writerRecord,
} from './records.ts'

/** It also has the fields of its record that are unknown here. */
type Stored = Omit<Version, 'deleted'> & { deleted: boolean }
type Index = Map<string, Stored[]>

export class State {
  /** By subject, or by the prefix of a context. */
  readonly configs = new Map<string, Config>()
  readonly modes = new Map<string, string>()
  readonly contexts = new Set<string>()
  readonly #bySubject: Index = new Map()
  readonly #byId: Index = new Map()
  readonly #byGuid: Index = new Map()
  readonly #byReferencedSubject: Index = new Map()
  readonly #highestIds = new Map<string, number>()
  readonly #recordedIds = new Map<string, number>()
  /** The memory of each key that has a value, readable or not. */
  readonly #sizes = new Map<string, number>()
  /** How other registries wrote a key, if with other spaces or in another order. */
  readonly #spellings = new Map<string, readonly string[]>()
  #sortedSubjects: string[] | null = null
  #writer: unknown
  sizeBytes = 0
  versionCount = 0

  subjects(): readonly string[] {
    this.#sortedSubjects ??= [...this.#bySubject.keys()].sort()
    return this.#sortedSubjects
  }

  /** In ascending order. Like the other lists, it includes soft-deleted versions. */
  versionsOf(subject: string): readonly Version[] {
    return this.#bySubject.get(subject) ?? []
  }

  at({ subject, version }: SubjectVersion): Version | undefined {
    return this.versionsOf(subject).findLast((one) => one.version === version)
  }

  withId(prefix: string, id: number): readonly Version[] {
    return this.#byId.get(prefix + id) ?? []
  }

  /** Those that are served with this guid come before those that also answer to it. */
  withGuid(provided: string): readonly Version[] {
    const guid = provided.toLowerCase()
    const all = this.#byGuid.get(guid) ?? []
    return all.toSorted((a, b) => Number(b.guid === guid) - Number(a.guid === guid))
  }

  referrersOf(subject: string): readonly Version[] {
    return this.#byReferencedSubject.get(subject) ?? []
  }

  referrersTo({ subject, version }: SubjectVersion): Version[] {
    return this.referrersOf(subject).filter((from) =>
      from.references?.some(
        (to) => to.version === version && qualified(to.subject, from.subject) === subject,
      ),
    )
  }

  highestId(prefix: string): number {
    return this.#highestIds.get(prefix) ?? 0
  }

  /** Also if its record cannot be read. */
  isTaken(subjectVersion: SubjectVersion): boolean {
    return this.#sizes.has(versionRecord(subjectVersion, null).key)
  }

  /** The records after which no deletion can make an id free again. */
  highestIdRecords(): Change[] {
    return [...this.#highestIds]
      .filter(([prefix, id]) => id !== this.#recordedIds.get(prefix))
      .map(([prefix, id]) => highestIdRecord(prefix, id))
  }

  /**
   * A writer's first records. A copy of another cluster's topic may lack its last ids, which
   * producers and records still have, so it skips ahead.
   */
  openingRecords(clusterId: string): Change[] {
    const isCopy = this.#writer !== undefined && this.#writer !== clusterId
    if (!isCopy) return [...this.highestIdRecords(), writerRecord(clusterId)]
    const skips = Array.from(new Set(['', ...this.#highestIds.keys()]), (prefix) =>
      highestIdRecord(prefix, Math.min(this.highestId(prefix) + skippedIds, numberMax)),
    )
    return [...skips, writerRecord(clusterId)]
  }

  /** One for each spelling: a value would return once the others' tombstones have expired. */
  tombstones({ key }: Change): Change[] {
    if (!this.#sizes.has(key)) return []
    return [key, ...(this.#spellings.get(key) ?? [])].map((one) => ({ key: one, value: null }))
  }

  /** False if the record cannot be read. Unknown types of records are skipped. */
  replay(record: Change, timestampMs?: number): boolean {
    const key = fieldsOf(record.key)
    // Karapace deletes by an empty value.
    const value = record.value ? fieldsOf(record.value) : null
    if (key === undefined) return false
    const subject = qualified(typeof key.subject === 'string' ? key.subject : '')
    switch (key.keytype) {
      case 'SCHEMA': {
        if (!isInt32(key.version)) return false
        const subjectVersion = { subject, version: key.version }
        this.#account(versionRecord(subjectVersion, null), record.key, value)
        return value !== undefined && this.#replayVersion(subjectVersion, value, timestampMs)
      }
      case 'CONFIG': {
        this.#account(configRecord(subject, null), record.key, value)
        const { subject: _, ...config } = value ?? {}
        if (value) this.configs.set(subject, config)
        else this.configs.delete(subject)
        break
      }
      case 'MODE':
        this.#account(modeRecord(subject, null), record.key, value)
        if (typeof value?.mode === 'string') this.modes.set(subject, value.mode)
        else this.modes.delete(subject)
        break
      case 'DELETE_SUBJECT':
        for (const one of this.#bySubject.get(subject) ?? []) {
          if (isInt32(value?.version) && one.version <= value.version) one.deleted = true
        }
        break
      case 'CLEAR_SUBJECT':
        if (value) this.#clear(subject)
        break
      case 'CONTEXT':
        if (value && typeof key.context === 'string') this.contexts.add(key.context)
        else this.contexts.delete(key.context as string)
        break
      case 'NOOP':
        if (subject === writerName) this.#writer = value?.clusterId
        if (!subject.endsWith(highestIdName) || !isInt32(value?.id)) return true
        this.#recordedIds.set(prefixOf(subject), value.id)
        this.#sawId(subject, value.id)
        break
      default:
        return true
    }
    return value !== undefined
  }

  #account({ key }: Change, spelling: string, value: Fields | null | undefined): void {
    const size = value === null ? 0 : recordOverheadBytes + 2 * key.length + memoryOf(value)
    this.sizeBytes += size - (this.#sizes.get(key) ?? 0)
    if (size === 0) this.#sizes.delete(key)
    else this.#sizes.set(key, size)
    if (spelling === key) return
    this.#spellings.set(key, [...new Set(this.#spellings.get(key)).add(spelling)])
  }

  #sawId(subject: string, id: number): void {
    const prefix = prefixOf(subject)
    if (id > this.highestId(prefix)) this.#highestIds.set(prefix, id)
  }

  #replayVersion(
    subjectVersion: SubjectVersion,
    value: Fields | null,
    timestampMs?: number,
  ): boolean {
    const highest = this.versionsOf(subjectVersion.subject).at(-1)?.version ?? 0
    const before = subjectVersion.version > highest ? undefined : this.at(subjectVersion)
    if (before !== undefined) this.#remove(before)
    if (value === null) return true
    if (isInt32(value.id)) this.#sawId(subjectVersion.subject, value.id)
    if (!isVersion(value)) return false
    const guid = recordedGuid(value)
    const ts = typeof value.ts === 'number' ? value.ts : timestampMs
    const stored = Object.assign(value, subjectVersion, {
      guid,
      ts,
      deleted: value.deleted === true,
    })
    for (const [index, key] of this.#entriesOf(stored)) {
      const list = index.get(key)
      if (list === undefined) index.set(key, [stored])
      else list.push(stored)
    }
    const versions = this.#bySubject.get(subjectVersion.subject)
    if (subjectVersion.version < highest) versions?.sort((a, b) => a.version - b.version)
    if (versions?.length === 1) this.#sortedSubjects = null
    this.contexts.add(contextOf(subjectVersion.subject))
    this.versionCount++
    return true
  }

  #remove(version: Version): void {
    for (const [index, key] of this.#entriesOf(version)) {
      const rest = index.get(key)?.filter((one) => one !== version) ?? []
      if (rest.length > 0) index.set(key, rest)
      else index.delete(key)
    }
    if (!this.#bySubject.has(version.subject)) this.#sortedSubjects = null
    this.versionCount--
  }

  #entriesOf(version: Version): (readonly [Index, string])[] {
    const { subject, id, references = [] } = version
    const referenced = new Set(references.map((one) => qualified(one.subject, subject)))
    return [
      [this.#bySubject, subject],
      [this.#byId, prefixOf(subject) + id],
      ...Array.from(guidsOf(version), (guid) => [this.#byGuid, guid] as const),
      ...Array.from(referenced, (name) => [this.#byReferencedSubject, name] as const),
    ]
  }

  /** The versions of a subject, or of a whole context. */
  within(scope: string): readonly Version[] {
    if (scope !== prefixOf(scope)) return this.versionsOf(scope)
    return this.subjects().flatMap((name) =>
      prefixOf(name) === scope ? this.versionsOf(name) : [],
    )
  }

  /** Confluent's registry so drops soft-deleted versions before an import. */
  #clear(scope: string): void {
    for (const one of this.within(scope)) if (one.deleted) this.replay(versionRecord(one, null))
  }
}

/** Not the length of its JSON: a list of empty rules takes twenty times that. */
function memoryOf(json: unknown): number {
  const textBytes = (text: string) => text.length * (/[\u0100-\uffff]/.test(text) ? 2 : 1)
  const values = [json]
  let bytes = 0
  for (const value of values) {
    if (typeof value === 'string') bytes += textBytes(value)
    if (typeof value !== 'object' || value === null) continue
    for (const [name, inner] of Object.entries(value)) {
      bytes += valueOverheadBytes + textBytes(name)
      values.push(inner)
    }
  }
  return bytes
}
