// The operations that find and list schemas. Lists leave out what the caller may not read.

import { prefixOf, qualified } from '@samsa/proto/schema/subjects'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import { refuse } from '../errors.ts'
import { listCharsMax } from '../limits.ts'
import type { Page, RequestOf, Version } from '../types.ts'
import {
  type Call,
  type Handlers,
  inAnyContext,
  readableSubject,
  readableVersion,
  readableVersions,
  shown,
  sourceOf,
  subjectFor,
} from './call.ts'
import { anyPrefix, bareName, contextOf } from './names.ts'
import { described, formatted } from './responses.ts'
import { allRestored } from './stored.ts'

type Named = Partial<RequestOf<'getById'> & RequestOf<'getByGuid'>>

export const reads = {
  getById: schemaOf,
  getByGuid: schemaOf,

  resolve(call, request) {
    const versions = named(call, request)
    const found = versions.find(({ subject }) => prefixOf(subject) === '') ?? versions[0]
    if (found === undefined) return null
    return { source: sourceOf(call, found), id: found.id, subjects: subjectsOf(versions) }
  },

  async getVersion(call, request) {
    const found = await inAnyContext(call, request.subject, (subject) =>
      readableVersion(call, { subject, version: request.version }, request),
    )
    return formatted(call, found, request)
  },

  getByMetadata(call, request) {
    const versions = readableVersions(call, readableSubject(call, request.subject), request)
    const found = versions.findLast(({ metadata }) =>
      request.pairs.every(([key, value]) => metadata?.properties?.[key] === value),
    )
    return formatted(call, found ?? refuse('schemaNotFound', 'Schema not found'), request)
  },

  listContexts({ state }, { contextPrefix = '', ...page }) {
    const contexts = [...new Set(state.contexts).add('.')]
    return pageOf(contexts.filter((name) => name.startsWith(contextPrefix)).sort(), page)
  },

  async listSubjects(call, request) {
    const versions = await inTimeSlices(listed(call, { ...request, latestOnly: true }))
    const isLive = (subject: string) => call.state.versionsOf(subject).some((one) => !one.deleted)
    const subjects = subjectsOf(versions).filter((one) => !request.deletedOnly || !isLive(one))
    return pageOf(subjects, request)
  },

  async listSchemas(call, request) {
    const versions = await inTimeSlices(listed(call, request))
    return inTimeSlices(describedAll(await allRestored(call, pageOf(versions, request))))
  },

  listVersions(call, request) {
    const subject = readableSubject(call, request.subject)
    const all = readableVersions(call, subject, { deleted: request.deleted || request.deletedOnly })
    return pageOf(shown(all, request), request).map(({ version, deleted }) =>
      deleted && request.deletedAsNegative ? -version : version,
    )
  },

  subjectsOfId(call, request) {
    return pageOf(subjectsOf(shown(allReadable(call, request), request)), request)
  },

  versionsOfId(call, request) {
    const versions = pageOf(shown(allReadable(call, request), request), request)
    return versions.map(({ subject, version }) => ({ subject, version }))
  },

  idsOfGuid(call, request) {
    const ids = new Map(allReadable(call, request).map((one) => [contextOf(one.subject), one.id]))
    return Array.from(ids, ([context, id]) => ({ context, id }))
  },

  referencedBy(call, request) {
    const subject = readableSubject(call, request.subject)
    const { version } = request
    const found = readableVersion(call, { subject, version }, { deleted: version > 0 })
    const referrers = shown(call.state.referrersTo(found))
    return pageOf(
      [...new Set(referrers.map(({ id }) => id))].sort((a, b) => a - b),
      request,
    )
  },
} satisfies Partial<Handlers>

async function schemaOf(call: Call, request: Named) {
  const found = await formatted(call, firstReadable(call, request), request)
  const { subject, version, id: _id, ...schema } = found
  return {
    ...(request.guid === undefined && { subject, version }),
    ...schema,
    ...(request.fetchMaxId && { maxId: call.state.highestId(prefixOf(subject)) }),
  }
}

/** The versions with an id or guid. */
function named(call: Call, { id = 0, guid, subject: hint }: Named): readonly Version[] {
  const { state } = call
  if (guid !== undefined) return state.withGuid(guid)
  const subject = subjectFor(call, hint)
  const own = state.withId(prefixOf(subject), id)
  if (subject === '' || prefixOf(subject) !== '' || state.versionsOf(subject).length > 0) return own
  // A consumer names only its topic's subject, which may be in any context.
  for (const context of state.contexts) {
    const other = state.withId(`:${context}:`, id)
    if (other.some((one) => bareName(one.subject) === subject)) return other
  }
  return own
}

/** Prefers the request's subject: a faulty registry may have given one id to two schemas. */
function firstReadable(call: Call, request: Named): Version {
  const versions = named(call, request)
  const [first] = versions
  const [name, hint] = [request.guid ?? request.id, qualified(request.subject)]
  if (first === undefined) refuse('schemaNotFound', `Schema ${name} not found`)
  const mayRead = (one: Version) => call.rights.mayReadVersion(one)
  const found =
    versions.find((one) => one.subject === hint && mayRead(one)) ?? versions.find(mayRead)
  if (found === undefined) call.rights.demand('DESCRIBE', first.subject, { isSecret: true })
  return found ?? first
}

function allReadable(call: Call, request: Named): Version[] {
  firstReadable(call, request)
  return named(call, request)
    .filter((one) => call.rights.mayReadVersion(one))
    .sort((a, b) =>
      a.subject === b.subject ? a.version - b.version : a.subject < b.subject ? -1 : 1,
    )
}

function* listed({ state, rights }: Call, request: RequestOf<'listSchemas'>) {
  const { subjectPrefix = anyPrefix, latestOnly } = request
  const isAnywhere = subjectPrefix.startsWith(anyPrefix)
  const start = isAnywhere ? subjectPrefix.slice(anyPrefix.length) : qualified(subjectPrefix)
  const found: Version[] = []
  for (const subject of state.subjects()) {
    yield
    if (!isAnywhere && prefixOf(subject) !== prefixOf(start)) continue
    if (!bareName(subject).startsWith(bareName(start))) continue
    const versions = rights.readable(shown(state.versionsOf(subject), request))
    for (const one of latestOnly ? versions.slice(-1) : versions) found.push(one)
  }
  return found
}

function* describedAll(versions: readonly Version[]) {
  const all: Version[] = []
  let chars = 0
  for (const version of versions) {
    chars += JSON.stringify(version).length
    if (chars > listCharsMax) {
      refuse('tooLarge', `The list is too long: ask for parts, by offset and limit=${all.length}.`)
    }
    all.push(described(version))
    yield
  }
  return all
}

function subjectsOf(versions: readonly Version[]): string[] {
  return [...new Set(versions.map(({ subject }) => subject))]
}

function pageOf<Item>(items: readonly Item[], { offset = 0, limit = -1 }: Page): Item[] {
  const start = Math.max(offset, 0)
  return items.slice(start, limit < 0 ? undefined : start + limit)
}
