// What only parsing tells about a stored version. It is found out when a request first needs it,
// and kept as long as the version.

import { hash } from 'node:crypto'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import type { Identity } from '../thread/tasks.ts'
import type { Version } from '../types.ts'
import { type Call, isInvalid, sourceOf } from './call.ts'
import { distinctGuidFor, guidFor } from './guids.ts'

/** With the hash of its meaning. Null for a version that cannot be parsed. */
export function identityOf(call: Call, stored: Version): Promise<Identity | null> {
  return once(call.identities, stored, async () => {
    const forms = await call.threads.forms(call.principal, sourceOf(call, stored))
    return { meaning: hashOf(forms.meaning), indexes: forms.indexes }
  })
}

export function hashOf(meaning: string): string {
  return hash('sha256', meaning, 'base64')
}

/**
 * An import in format 8 has printed declared entries of maps as `map<>`, which changes message
 * indexes. The guid is a hash of the original text, so it proves where that has happened.
 */
export async function restored(call: Call, stored: Version): Promise<Version> {
  if (!hasMaps(stored)) return stored
  const schema = await once(call.restoredTexts, stored, async () => {
    const { threads, principal } = call
    if (stored.guid === guidFor(stored) || stored.guid === distinctGuidFor(stored)) return null
    const source = sourceOf(call, stored)
    const text = await threads.spell(principal, source)
    if (stored.guid !== guidFor({ ...stored, schema: text })) return null
    return (await threads.forms(principal, { ...source, text })).printed
  })
  if (schema === null || schema === stored.schema) return stored
  return { ...stored, schema }
}

export async function allRestored(call: Call, versions: readonly Version[]): Promise<Version[]> {
  const all = [...versions]
  for (const [at, one] of await inTimeSlices(suspects(call, all)))
    all[at] = await restored(call, one)
  return all
}

function* suspects({ restoredTexts }: Call, versions: readonly Version[]) {
  const found: [number, Version][] = []
  for (const [at, one] of versions.entries()) {
    if (restoredTexts.get(one) !== null && hasMaps(one)) {
      if (one.guid === guidFor(one)) restoredTexts.set(one, null)
      else found.push([at, one])
    }
    yield
  }
  return found
}

function hasMaps({ schemaType, schema }: Version): boolean {
  return schemaType === 'PROTOBUF' && schema.includes('map<')
}

async function once<Value>(
  known: WeakMap<Version, Value | null>,
  stored: Version,
  find: () => Promise<Value | null>,
): Promise<Value | null> {
  if (known.has(stored)) return known.get(stored) ?? null
  const value = await find().catch((error: unknown) => {
    if (isInvalid(error)) return null
    throw error
  })
  known.set(stored, value)
  return value
}
