// The operations that delete. A soft-deleted version is still found by its id, so that its records
// stay readable; only such a version can be deleted permanently.

import { prefixOf, qualified } from '@samsa/proto/schema/subjects'
import { refuse } from '../errors.ts'
import type { Version } from '../types.ts'
import {
  type Call,
  existingVersions,
  type Handlers,
  latest,
  shown,
  subjectFor,
  versionAmong,
} from './call.ts'
import { contextOf } from './names.ts'
import {
  configRecord,
  contextRecord,
  deleteSubjectRecord,
  modeRecord,
  versionRecord,
} from './records.ts'
import { demandWritable } from './settings.ts'

const softFirst = 'must be soft-deleted first: leave out permanent=true.'
const softAlready = 'was soft-deleted. Add permanent=true to delete it for good.'

export const deletions = {
  deleteVersion(call, { subject: name, version, permanent }) {
    const subject = deletableSubject(call, name)
    const versions = existingVersions(call, subject, { deleted: permanent || version !== latest })
    const found = versionAmong(versions, version)
    const what = `Version ${found.version} of subject '${subject}'`
    if (permanent && !found.deleted) refuse('versionNotSoftDeleted', `${what} ${softFirst}`)
    if (!permanent && found.deleted) refuse('versionSoftDeleted', `${what} ${softAlready}`)
    refuseIfReferenced(call, [found])
    if (permanent) erase(call, [found])
    else call.changes.push(versionRecord(found, { ...found, deleted: true }))
    if (permanent && versions.length === 1) dropSettings(call, subject)
    return found.version
  },

  deleteSubject(call, { subject: name, permanent }) {
    const subject = deletableSubject(call, name)
    const all = existingVersions(call, subject, { deleted: true })
    const [live, what] = [shown(all), `Subject '${subject}'`]
    if (permanent && live.length > 0) refuse('subjectNotSoftDeleted', `${what} ${softFirst}`)
    if (!permanent && live.length === 0) refuse('subjectSoftDeleted', `${what} ${softAlready}`)
    const toDelete = permanent ? all : live
    refuseIfReferenced(call, toDelete)
    if (permanent) erase(call, toDelete)
    // Up to the highest of all, because compaction lets this record replace an earlier one.
    else call.changes.push(deleteSubjectRecord(versionAmong(all, latest)))
    dropSettings(call, subject)
    return toDelete.map(({ version }) => version)
  },

  deleteContext(call, request) {
    const prefix = prefixOf(qualified(request.subject))
    const context = contextOf(prefix)
    call.rights.demandCluster()
    demandWritable(call, prefix)
    if (call.state.within(prefix).length > 0) {
      refuse('contextNotEmpty', `Delete the subjects of context '${context}' permanently first.`)
    }
    if (call.state.contexts.has(context)) call.changes.push(contextRecord(context, false))
    return null
  },
} satisfies Partial<Handlers>

function deletableSubject(call: Call, name: string): string {
  const subject = subjectFor(call, name)
  call.rights.demand('DELETE', subject)
  demandWritable(call, subject)
  return subject
}

/** A soft-deleted schema is still served, so what it needs cannot be deleted permanently. */
function refuseIfReferenced(call: Call, toDelete: readonly Version[]): void {
  const leaving = new Set(toDelete)
  for (const one of toDelete) {
    const referrers = shown(call.state.referrersTo(one), { deleted: one.deleted })
    const referrer = referrers.find((other) => !leaving.has(other))
    if (referrer === undefined) continue
    refuse(
      'referenced',
      `Schema ${referrer.id} refers to version ${one.version} of subject '${one.subject}': ` +
        `delete that schema ${one.deleted ? 'permanently ' : ''}first.`,
    )
  }
}

function erase({ state, changes }: Call, versions: readonly Version[]): void {
  for (const record of state.highestIdRecords()) changes.push(record)
  for (const one of versions) changes.push(...state.tombstones(versionRecord(one, null)))
}

function dropSettings({ state, changes }: Call, subject: string): void {
  changes.push(...state.tombstones(configRecord(subject, null)))
  changes.push(...state.tombstones(modeRecord(subject, null)))
}
