// A stored version as clients get it.

import { prefixOf, qualified } from '@samsa/proto/schema/subjects'
import { refuse } from '../errors.ts'
import type { Format, Version } from '../types.ts'
import { type Call, neededBy, sourceOf, typeOf } from './call.ts'
import { restored } from './stored.ts'

type Request = Format & { readonly subject?: string | undefined }

/** Only the fields that clients know. */
export function described(stored: Version): Version {
  const { subject, version, id, guid, references, metadata, ruleSet, schema, ts } = stored
  return {
    subject,
    version,
    id,
    guid,
    schemaType: typeOf(stored),
    ...(references?.length && { references }),
    ...(metadata && { metadata }),
    ...(ruleSet && { ruleSet }),
    schema,
    ...(ts !== undefined && { ts }),
    deleted: stored.deleted === true,
  }
}

export async function formatted(call: Call, found: Version, request: Request): Promise<Version> {
  const stored = await restored(call, found)
  const schema = await textOf(call, stored, request)
  return described({ ...stored, references: referencesFor(stored, request), schema })
}

/** As in Confluent's registry, the formats of one type of schema mean nothing to the others. */
async function textOf(call: Call, stored: Version, { format }: Request): Promise<string> {
  const key = `${typeOf(stored)} ${format}`
  if (key === 'PROTOBUF ignore_extensions') {
    refuse('invalidSchema', `format=${format} is not supported: leave it out.`)
  }
  if (key !== 'PROTOBUF serialized' && key !== 'AVRO resolved') return stored.schema
  const inlined = format === 'resolved' ? neededBy(call, stored).values() : []
  for (const one of inlined) call.rights.demandVersion(one)
  return call.threads.serialize(call.principal, sourceOf(call, stored))
}

/** A client asks for references in its own context, which may have other subjects of those names. */
function referencesFor({ subject, references }: Version, request: Request) {
  const prefix = prefixOf(subject)
  const isElsewhere = prefix !== prefixOf(qualified(request.subject))
  if (!isElsewhere && !(prefix && request.referenceFormat === 'qualified')) return references
  return references?.map((one) =>
    one.subject.startsWith(':.') ? one : { ...one, subject: (prefix || ':.:') + one.subject },
  )
}
