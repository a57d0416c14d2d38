// Routes for the schema registry: its subjects, and a version with its differences from another.

import { forEachLimited } from '@samsa/base/limited-tasks'
import { IncompatibleError, isUnknownTopic, KafkaError } from '@samsa/kafka-client/errors'
import { concurrentRequestsMax } from '@samsa/kafka-client/schema-registry/limits'
import {
  type Config,
  RegistryError,
  type SchemaRegistry,
} from '@samsa/kafka-client/schema-registry/registry'
import {
  linesOf,
  nameOf,
  referencesOf,
  typeOf,
  type Version,
} from '@samsa/kafka-client/schema-registry/version'
import { diffArrays } from 'diff'
import { HttpError } from '../http/errors.ts'
import { type Call, get, type Route } from '../http/routes.ts'
import { diffEditsMax, summariesTimeMs, summarizedSubjectsMax } from '../limits.ts'
import type { SubjectSummaries, SubjectSummary, SubjectView } from '../model.ts'
import { typeNames } from '../records/preview.ts'

export const schemaRoutes: readonly Route[] = [
  get('/api/schemas', (call) => registryOf(call).subjects()),
  get('/api/schemas/:subject', describe),
  get('/api/schema-summaries', summaries),
  get('/api/topics/:topic/subject', valueSubject),
]

export function registryOf({ schemas, isOther }: Call): SchemaRegistry {
  if (schemas === null) throw new HttpError(409, 'the console runs with --schema-registry none')
  // Another registry is asked with the console's password, whatever this person may see.
  if (isOther && !schemas.registry.isOfCluster) {
    throw new HttpError(403, "a console with a log-in shows only the cluster's own registry")
  }
  return schemas.registry
}

export function levelIn({ compatibilityLevel }: Config): string | null {
  return typeof compatibilityLevel === 'string' ? compatibilityLevel : null
}

/** For `catch`: what is deleted or hidden from this user is left out. */
function unlessHidden(error: unknown): null {
  if (error instanceof RegistryError && [403, 404].includes(error.status)) return null
  throw error
}

/** Of the first subjects that contain `find`. */
async function summaries(call: Call): Promise<SubjectSummaries> {
  const registry = registryOf(call)
  const find = call.query.get('find')?.toLowerCase() ?? ''
  const names = (await registry.subjects()).filter((one) => one.toLowerCase().includes(find))
  const levelOf = (scope: string) =>
    registry.config(scope, { inherited: true }).then(levelIn, unlessHidden)
  const untilMs = performance.now() + summariesTimeMs
  const subjects: SubjectSummary[] = []
  const first = names.slice(0, summarizedSubjectsMax)
  await forEachLimited(first, concurrentRequestsMax, async (subject) => {
    if (performance.now() > untilMs || call.request.socket.destroyed) return
    const latest = await registry.version(subject, 'latest').catch(unlessHidden)
    if (latest === null) return
    const { version, id } = latest
    const type = typeNames[typeOf(latest)]
    subjects.push({ subject, version, id, type, compatibility: await levelOf(subject) })
  })
  return { compatibility: await levelOf(''), subjects }
}

/** The subject that serializers use for the topic's values, if it exists. */
async function valueSubject({
  cluster,
  schemas,
  names,
}: Call): Promise<{ subject: string | null }> {
  const subject = `${names.topic}-value`
  if (schemas === null) return { subject: null }
  try {
    // A broker loads its registry at the first request. Without this topic it has no schemas.
    if (schemas.registry.isOfCluster) await cluster.refresh(['_schemas']).catch(unlessRefused)
    const versions = await schemas.registry.versions(subject).catch(unlessHidden)
    return { subject: versions?.length ? subject : null }
  } catch (error) {
    if (error instanceof IncompatibleError || isUnknownTopic(error)) return { subject: null }
    throw error
  }
}

function unlessRefused(error: unknown): void {
  const isRefused = error instanceof KafkaError && error.kafkaError === 'TOPIC_AUTHORIZATION_FAILED'
  if (!isRefused) throw error
}

/** `version`: the latest if absent. `against`: the version to compare it with. */
async function describe(call: Call): Promise<SubjectView> {
  const registry = registryOf(call)
  const subject = call.names.subject ?? ''
  const against = Number(call.query.get('against'))
  const [versions, config, own, shown, other] = await Promise.all([
    registry.versions(subject),
    registry.config(subject, { inherited: true }),
    registry.config(subject, { inherited: false }),
    registry.version(subject, Number(call.query.get('version')) || 'latest'),
    against ? registry.version(subject, against) : null,
  ])
  return {
    versions,
    version: shown.version,
    id: shown.id,
    type: typeNames[typeOf(shown)],
    compatibility: levelIn(config),
    isInherited: levelIn(own) === null,
    text: linesOf(shown).join('\n'),
    references: referencesOf(shown),
    runs: changesOf(other ?? shown, shown),
  }
}

/** Two versions may differ in more than their schemas. */
function allLines(version: Version): string[] {
  const references = referencesOf(version).map((one) => `${one.name}: ${nameOf(one)}`)
  const json = (value: unknown) => (value ? linesOf({ schema: JSON.stringify(value) }) : [])
  const parts = {
    References: references,
    Metadata: json(version.metadata),
    Rules: json(version.ruleSet),
  }
  const more = Object.entries(parts).filter(([, lines]) => lines.length > 0)
  return [...linesOf(version), ...more.flatMap(([title, lines]) => ['', `// ${title}`, ...lines])]
}

export function changesOf(older: Version, newer: Version): SubjectView['runs'] {
  const [before, after] = [allLines(older), allLines(newer)]
  const changes = diffArrays(before, after, { maxEditLength: diffEditsMax }) ?? [
    { added: false, removed: true, value: before },
    { added: true, removed: false, value: after },
  ]
  return changes.map(({ added, removed, value }) => ({
    sign: added ? '+' : removed ? '-' : ' ',
    lines: value,
  }))
}
