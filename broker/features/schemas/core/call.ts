// What an operation works with, and the steps that several share. An operation changes nothing: it
// adds records to `changes`, and its response holds once they are committed.

import { type Schema as Source, schemaTypes } from '@samsa/proto/schema/schema'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import {
  prefixOf,
  qualified,
  referencesMax,
  type SubjectVersion,
} from '@samsa/proto/schema/subjects'
import { RegistryError, refuse } from '../errors.ts'
import type { SchemaThreads } from '../thread/schema-threads.ts'
import type { Identity } from '../thread/tasks.ts'
import type { OperationName, RequestOf, ResponseOf, Schema, Shown, Version } from '../types.ts'
import type { Change } from './records.ts'
import type { SubjectRights } from './rights.ts'
import type { State } from './state.ts'

export interface Call {
  readonly state: State
  readonly rights: SubjectRights
  readonly principal: string
  readonly threads: Pick<SchemaThreads, 'forms' | 'spell' | 'serialize' | 'incompatibilities'>
  /** The memory of stored.ts. */
  readonly identities: WeakMap<Version, Identity | null>
  readonly restoredTexts: WeakMap<Version, string | null>
  readonly isMirror: boolean
  readonly changes: Change[]
}

export type Handlers = {
  readonly [Name in OperationName]: (
    call: Call,
    request: RequestOf<Name>,
  ) => ResponseOf<Name> | Promise<ResponseOf<Name>>
}

export type Placed = Schema & { readonly subject: string }

export const latest = -1

/** Follows an alias. Rights are those of its target. */
export function subjectFor({ state }: Call, name: string | undefined): string {
  const subject = qualified(name)
  const alias = state.configs.get(subject)?.alias
  return alias ? qualified(alias, subject) : subject
}

export function readableSubject(call: Call, name: string): string {
  const subject = subjectFor(call, name)
  call.rights.demandRead(subject)
  return subject
}

/**
 * What `find` has in a subject. Clients name references and their topics' subjects without a
 * context, so a subject that the default context lacks is looked for in the others.
 */
export async function inAnyContext<Found>(
  call: Call,
  name: string,
  find: (subject: string) => Found | Promise<Found>,
): Promise<Found> {
  const { state, rights } = call
  const subject = subjectFor(call, name)
  const isBare = !name.startsWith(':.') && prefixOf(subject) === ''
  const contexts = isBare && state.versionsOf(subject).length === 0 ? [...state.contexts] : []
  const others = contexts.map((context) => `:${context}:${subject}`)
  for (const other of others.filter((one) => state.versionsOf(one).length > 0).sort()) {
    try {
      if (rights.mayRead(other)) return await find(other)
    } catch (error) {
      if (!isInvalid(error)) throw error
    }
  }
  return find(readableSubject(call, name))
}

/** Whether an error is a verdict on a request or a schema, and no failure of the registry. */
export function isInvalid(error: unknown): error is Error {
  return error instanceof SchemaError || error instanceof RegistryError
}

export function shown(versions: readonly Version[], { deleted, deletedOnly }: Shown = {}) {
  return versions.filter((one) => (one.deleted ? deleted || deletedOnly : !deletedOnly))
}

export function existingVersions({ state }: Call, subject: string, which?: Shown): Version[] {
  const versions = shown(state.versionsOf(subject), which)
  if (versions.length === 0) refuse('subjectNotFound', `Subject '${subject}' not found.`)
  return versions
}

export function versionAmong(versions: readonly Version[], version: number): Version {
  if (version < 1 && version !== latest) {
    refuse('invalidVersion', `Version ${version} is invalid: give a number from 1, or "latest".`)
  }
  const found = versions.findLast((one) => version === latest || one.version === version)
  return found ?? refuse('versionNotFound', `Version ${version} not found.`)
}

/** For a subject that the caller may read. */
export function readableVersions(call: Call, subject: string, which?: Shown): readonly Version[] {
  const versions = call.rights.readable(existingVersions(call, subject, which))
  if (versions.length === 0) call.rights.demand('DESCRIBE', subject)
  return versions
}

/** The latest is the last one that the caller may read. */
export function readableVersion(call: Call, { subject, version }: SubjectVersion, which?: Shown) {
  if (version !== latest) call.rights.demandVersion({ subject, version })
  return versionAmong(readableVersions(call, subject, which), version)
}

export function typeOf({ schemaType }: Pick<Schema, 'schemaType'>): string {
  return schemaType || 'AVRO'
}

/** A schema with the texts of all that it needs. */
export function sourceOf(call: Call, root: Placed): Source {
  const type = schemaTypes.find((one) => one === typeOf(root))
  if (type === undefined) refuse('invalidSchema', `schemaType is one of ${schemaTypes.join(', ')}.`)
  const references = Array.from(neededBy(call, root), ([name, one]) => ({ name, text: one.schema }))
  return { type, text: root.schema, references }
}

/** By the names of the references, each after those that it needs. */
export function neededBy({ state }: Call, root: Placed): ReadonlyMap<string, Version> {
  const needed = new Map<string, Version>()
  const seen = new Set<string>()
  const visit = (from: Placed) => {
    for (const { name, subject, version } of from.references ?? []) {
      if (seen.has(name)) continue
      if (seen.add(name).size > referencesMax) {
        refuse('tooLarge', `A schema can refer to at most ${referencesMax} others.`)
      }
      const found = state.at({ subject: qualified(subject, from.subject), version })
      if (found === undefined) refuseReference({ subject, version })
      visit(found)
      needed.set(name, found)
    }
  }
  visit(root)
  return needed
}

export function refuseReference({ subject, version }: SubjectVersion): never {
  const what = `version ${version} of subject '${subject}'`
  refuse('invalidSchema', `Invalid schema: it refers to ${what}. Register that first.`)
}
