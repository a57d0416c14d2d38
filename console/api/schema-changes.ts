// Routes that check and register a schema, and set a level of compatibility.

import { listOf, objectOf, oneOf, orNull, text, wholeNumber } from '@samsa/base/json-shape'
import { refuseUnseen } from '@samsa/kafka-client/access/new-names'
import {
  checkSchema,
  compatibilityLevels,
  findSchema,
  registerSchema,
  setCompatibility,
} from '@samsa/kafka-client/schema-registry/changes'
import { ifAbsent } from '@samsa/kafka-client/schema-registry/registry'
import type { Definition } from '@samsa/kafka-client/schema-registry/version'
import { schemaTypes } from '@samsa/proto/schema/schema'
import { referencesMax } from '@samsa/proto/schema/subjects'
import { type Fields, fieldsOf } from '../http/fields.ts'
import { type Call, change, query, type Route } from '../http/routes.ts'
import type { SchemaCheck } from '../model.ts'
import { changesOf, levelIn, registryOf } from './schemas.ts'

const setLevel = { action: 'set-compatibility', fields: ['level'] }

export const schemaChangeRoutes: readonly Route[] = [
  query('/api/schemas/:subject/check', check),
  change(
    '/api/schemas/:subject/versions',
    { action: 'register-schema', fields: ['type'] },
    (call) => registerSchema(registryOf(call), newSubjectOf(call), definitionIn(call.fields)),
  ),
  change('/api/schemas/:subject/compatibility', setLevel, changeLevel),
  change('/api/schema-compatibility', setLevel, changeLevel),
]

async function check(call: Call): Promise<SchemaCheck> {
  const registry = registryOf(call)
  const subject = newSubjectOf(call)
  const definition = definitionIn(call.fields)
  const verdict = await checkSchema(registry, subject, definition)
  const [config, latest] = await Promise.all([
    registry.config(subject, { inherited: true }),
    registry.version(subject, 'latest').catch(ifAbsent(null)),
  ])
  const existing = latest && (await findSchema(registry, subject, definition))
  return {
    ...verdict,
    level: levelIn(config),
    latestVersion: latest?.version ?? null,
    existingVersion: existing?.version ?? null,
    // A new version inherits metadata and rules.
    runs: latest === null ? [] : changesOf(latest, { ...latest, ...definition }),
  }
}

function newSubjectOf({ names: { subject = '' } }: Call): string {
  refuseUnseen('subject', subject)
  return subject
}

function definitionIn(fields: Fields): Definition {
  const { type, schema, references } = fieldsOf(fields, {
    type: oneOf(schemaTypes),
    schema: text,
    references: listOf(
      objectOf({ name: text, subject: text, version: wholeNumber }),
      0,
      referencesMax,
    ),
  })
  return { schemaType: type, schema, references }
}

/** `level`: null lets a subject inherit the default. */
async function changeLevel(call: Call): Promise<void> {
  const { names, fields } = call
  const levels = oneOf(compatibilityLevels)
  const { level } = fieldsOf(fields, {
    level: names.subject === undefined ? levels : orNull(levels),
  })
  await setCompatibility(registryOf(call), names.subject ?? '', level)
}
