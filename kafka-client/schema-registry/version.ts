// Schemas in the shapes of Confluent's API, and the references between them.

import { printable } from '@samsa/base/text'
import { parseJson, printJson } from '@samsa/proto/schema/ordered-json'
import { type Schema, type SchemaType, schemaTypes } from '@samsa/proto/schema/schema'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import {
  qualified,
  type Reference,
  referencesMax,
  type SubjectVersion,
} from '@samsa/proto/schema/subjects'
import { indentationMax } from './limits.ts'

export type { Reference }

export interface Definition {
  /** Absent for Avro, the registries' original format. */
  readonly schemaType?: string
  readonly schema: string
  readonly references?: readonly Reference[]
  readonly metadata?: unknown
  readonly ruleSet?: unknown
}

export interface Version extends SubjectVersion, Definition {
  readonly id: number
}

export function typeOf({ schemaType }: Definition): SchemaType {
  const found = schemaTypes.find((one) => one === (schemaType ?? 'AVRO'))
  if (found !== undefined) return found
  throw new SchemaError(`schemas of the type ${printable(String(schemaType))} are not known here`)
}

export function nameOf({ subject, version }: SubjectVersion): string {
  return `version ${version} of ${subject}`
}

/** Of a subject or a context. */
export const scopeName = (scope: string) => scope || 'the default context'

export type Referrer = Definition & { readonly subject?: string }

/** A reference that names no context stays in that of its schema. */
export function referencesOf({ references, subject }: Referrer): Reference[] {
  return (references ?? []).map((one) => ({ ...one, subject: qualified(one.subject, subject) }))
}

/** With the texts of all direct and indirect references. */
export async function resolved(
  root: Referrer,
  find: (reference: Reference) => Version | Promise<Version>,
): Promise<Schema> {
  const references: Schema['references'][number][] = []
  const seen = new Set<string>()
  const visit = async (referrer: Referrer) => {
    for (const one of referencesOf(referrer)) {
      if (seen.has(one.name)) continue
      if (seen.add(one.name).size > referencesMax) {
        throw new SchemaError(`the schema refers to more than ${referencesMax} others`)
      }
      const found = await find(one)
      await visit(found)
      references.push({ name: one.name, text: found.schema })
    }
  }
  await visit(root)
  return { type: typeOf(root), text: root.schema, references }
}

/** The text for people: registries store JSON on one line. */
export function linesOf({ schemaType, schema }: Definition): string[] {
  const isKept = schemaType === 'PROTOBUF' || indentationOf(schema) > indentationMax
  return (isKept ? schema : printJson(parseJson(schema), '  ')).trimEnd().split(/\r?\n/)
}

function indentationOf(json: string): number {
  let [depth, total] = [0, 0]
  for (const mark of json.replace(/\\./g, '').replace(/"[^"]*"/g, '')) {
    if ('[{'.includes(mark)) depth++
    else if (']}'.includes(mark)) depth--
    else if (mark !== ',') continue
    total += 2 * depth
  }
  return total
}
