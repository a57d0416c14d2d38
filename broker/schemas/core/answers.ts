// A stored version as clients get it.

import { refuse } from '../errors.ts'
import type { Version } from '../terms.ts'
import { type Call, sourceOf, typeOf } from './call.ts'
import { restored } from './stored.ts'

/** Only the fields that clients know. */
export function described(stored: Version): Version {
  const { subject, version, id, guid, references, metadata, ruleSet, schema, deleted } = stored
  return {
    subject,
    version,
    id,
    guid,
    ...(typeOf(stored) !== 'AVRO' && { schemaType: stored.schemaType }),
    ...(references?.length && { references }),
    ...(metadata && { metadata }),
    ...(ruleSet && { ruleSet }),
    schema,
    ...(deleted && { deleted }),
  }
}

/** As in Confluent's registry, the formats of one type of schema mean nothing to the others. */
export async function formatted(call: Call, found: Version, format?: string): Promise<Version> {
  const stored = await restored(call, found)
  const asked = `${typeOf(stored)} ${format}`
  if (asked === 'PROTOBUF ignore_extensions') {
    refuse('invalidSchema', `format=${format} is not supported: leave it out.`)
  }
  if (asked !== 'PROTOBUF serialized' && asked !== 'AVRO resolved') return described(stored)
  const schema = await call.threads.serialize(call.principal, sourceOf(call, stored))
  return { ...described(stored), schema }
}
