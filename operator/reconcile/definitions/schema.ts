// The row of KafkaSchema. Registering a schema that the subject has changes nothing, so each pass
// registers it. Versions are only added: serializers may register theirs beside it.

import { path } from '@samsa/kafka-client/schema-registry/registry'
import { qualified, type Reference, topicOfSubject } from '@samsa/proto/schema/subjects'
import { kinds } from '../../kube/objects.ts'
import { type KafkaSchema, kafkaSchema } from '../../resources/kafka-schema.ts'
import { bad, good } from '../../status/conditions.ts'
import { isOwnTopic, type Tenant } from '../tenant-limits.ts'
import { isEmpty, type Table } from './declaration.ts'
import { findingOf, registry } from './requests.ts'
import type { Outcome, Pass, Row } from './row.ts'

const settingNames = ['compatibility', 'compatibilityPolicy'] as const

const subjectOf = ({ spec, metadata }: KafkaSchema) => qualified(spec.subject ?? metadata.name)
const targetsOf = (schema: KafkaSchema) =>
  (schema.spec.references ?? []).map(({ subject }) => qualified(subject, subjectOf(schema)))

/** With the prefix `shop-`, the subject `shop-value` is still that of another's topic. */
function isOwnSubject(tenant: Tenant, subject: string): boolean {
  return isOwnTopic(tenant, topicOfSubject(subject) ?? subject)
}

export const schemaRow: Row<KafkaSchema> = {
  kind: kinds.kafkaSchema,
  definition: kafkaSchema,
  identity: (schema) => ({ noun: 'subject', name: subjectOf(schema) }),
  needs: (schema) => targetsOf(schema).map((name) => ({ noun: 'subject', name })),
  isWithin: (tenant, schema) => isOwnSubject(tenant, subjectOf(schema)),
  // Who may read a schema may read what it refers to.
  foreign: (tenant, schema) =>
    targetsOf(schema)
      .filter((subject) => !isOwnSubject(tenant, subject))
      .map((subject) => `a reference to the subject ${subject}`),
  keep,

  async remove(pass, schema) {
    const versions = await versionsOf(pass, subjectOf(schema))
    if (versions.length === 0) return null
    await pass.announce(`${pass.what} softly, with ${versions.length} versions`)
    await registry.remove(pass, path`/subjects/${subjectOf(schema)}`)
    return null
  },
}

async function versionsOf(pass: Pass, subject: string): Promise<number[]> {
  return (await registry.find<number[]>(pass, path`/subjects/${subject}/versions`)) ?? []
}

async function keep(
  pass: Pass,
  schema: KafkaSchema,
  predecessor: KafkaSchema | undefined,
): Promise<Outcome<KafkaSchema>> {
  // The config of such a name would be that of all subjects of the context.
  if (/^(:\.[^:]*:)?$/.test(subjectOf(schema))) {
    return { finding: bad('Refused', 'the subject names only a context') }
  }
  // First, because the level decides whether the schema is accepted.
  const settings = await reconcileSettings(
    pass,
    schema,
    schema.status?.settings ?? predecessor?.status?.settings,
  )
  const outcome = await register(pass, schema).catch((error: unknown): Outcome<KafkaSchema> => {
    if (pass.signal.aborted) throw error
    return { finding: findingOf(error) }
  })
  const { settings: _before, ...status } = outcome.status ?? schema.status ?? {}
  return { ...outcome, status: { ...status, ...(settings.length > 0 && { settings }) } }
}

/** Returns the names of the settings that the spec has. */
async function reconcileSettings(
  pass: Pass,
  schema: KafkaSchema,
  before: readonly string[] = [],
): Promise<string[]> {
  const { spec } = schema
  const named = settingNames.filter((name) => spec[name] !== undefined)
  const left = settingNames.filter((name) => before.includes(name) && !named.includes(name))
  if (named.length + left.length === 0) return []
  const url = path`/config/${subjectOf(schema)}`
  const own = await registry.find<Table>(pass, `${url}?defaultToGlobal=false`)
  const { compatibilityLevel, ...rest } = own ?? {}
  const present: Table = { ...rest, compatibility: compatibilityLevel }
  const mustRemove = left.some((name) => present[name] !== undefined)
  if (!mustRemove && named.every((name) => present[name] === spec[name])) return named
  // The API can only remove all of a subject's config.
  if (mustRemove) await registry.remove(pass, url)
  const desired = Object.fromEntries([
    ...Object.entries(present).filter(
      ([key, value]) => value !== undefined && !left.some((name) => name === key),
    ),
    ...named.map((name) => [name, spec[name]] as const),
  ])
  if (!isEmpty(desired)) await registry.call(pass, 'PUT', url, desired)
  return named
}

async function register(pass: Pass, schema: KafkaSchema): Promise<Outcome<KafkaSchema>> {
  const { spec, status: before = {} } = schema
  const subject = subjectOf(schema)
  const references: Reference[] = []
  for (const one of spec.references ?? []) {
    const versions = await versionsOf(pass, qualified(one.subject, subject))
    const { version = versions.at(-1) ?? 1 } = one
    if (!versions.includes(version)) {
      const text = `the schema waits for version ${version} of subject ${one.subject}`
      return { finding: bad('ReferenceNotFound', text) }
    }
    references.push({ ...one, version })
  }
  const versions = await versionsOf(pass, subject)
  const { metadata, ruleSet, normalize = false } = spec
  const offer = {
    schemaType: spec.type.toUpperCase(),
    schema: spec.schema,
    references,
    metadata,
    ruleSet,
  }
  const url = path`/subjects/${subject}/versions?normalize=${normalize}`
  const { id, version } = await registry.call<{ id: number; version: number }>(
    pass,
    'POST',
    url,
    offer,
  )
  const which = `version ${version} of ${pass.what}, with the id ${id}`
  if (!versions.includes(version)) {
    const note = `registered ${which}`
    await pass.record({ type: 'Normal', reason: 'SchemaRegistered', action: 'Register', note })
  }
  const latestVersion = Math.max(version, versions.at(-1) ?? 0)
  const isLost = before.version !== undefined && !versions.includes(before.version)
  const note = `version ${before.version} with the id ${before.id} was gone; now it is ${which}`
  const later = `the schema is version ${version}, and the subject's latest is ${latestVersion}`
  return {
    finding: good('Ready', latestVersion > version ? later : ''),
    status: { name: subject, id, version, latestVersion },
    loss: isLost ? { reason: 'SchemaRecreated', note } : null,
  }
}
