// The operations that bring a schema: register it, look it up, or check its compatibility.

import { prefixOf, qualified } from '@samsa/proto/schema/subjects'
import { refuse } from '../errors.ts'
import { numberMax } from '../limits.ts'
import type { Offer, Version } from '../types.ts'
import {
  type Call,
  type Handlers,
  inAnyContext,
  latest,
  type Placed,
  readableSubject,
  readableVersions,
  refuseReference,
  subjectFor,
  typeOf,
  versionAmong,
} from './call.ts'
import { Candidate } from './candidate.ts'
import { contractText, numberIn, withNumber } from './contracts.ts'
import { distinctGuidFor, guidFor } from './guids.ts'
import { bareName, checkName, contextOf } from './names.ts'
import { contextRecord, versionRecord } from './records.ts'
import { described, formatted } from './responses.ts'
import { demandWritable, modeOf } from './settings.ts'

export const registrations = {
  async register(call, request) {
    const subject = subjectFor(call, request.subject)
    checkName(subject)
    if (bareName(subject) === '') refuse('invalidSubject', 'The name of the subject is empty.')
    // Serializers register what their schema refers to, also if that is there already.
    if (!call.rights.reaches('WRITE', subject)) call.rights.demand('WRITE', subject)
    const isImport = (request.schema.id ?? 0) > 0 && modeOf(call, subject) === 'IMPORT'
    const version = await (isImport ? imported : registered)(call, { ...request, subject })
    return formatted(call, version, request)
  },

  async lookUp(call, request) {
    const found = await inAnyContext(call, request.subject, async (subject) => {
      const versions = readableVersions(call, subject, request)
      const candidate = new Candidate(call, { ...request, subject })
      return (await candidate.findIn(versions)) ?? usable(candidate, versions)
    })
    return formatted(call, found, request)
  },

  async check(call, { version, ...offer }) {
    const subject = readableSubject(call, offer.subject)
    const candidate = new Candidate(call, { ...offer, subject })
    const { live } = candidate
    let messages: string[] = []
    if (version !== undefined && (version !== latest || live.length > 0)) {
      messages = await candidate.incompatibilities([versionAmong(live, version)])
    } else if (!(await candidate.findIn(live))) messages = await candidate.incompatibilities()
    return { is_compatible: messages.length === 0, messages }
  },
} satisfies Partial<Handlers>

/** A number below 1 demands none. */
function fits(provided: number | undefined, actual: number): boolean {
  return provided === undefined || provided <= 0 || provided === actual
}

/**
 * A descriptor has other indexes than the text of the same file, if a message follows a map. That
 * does no harm to a client that cannot add a version, as long as its records are not such messages.
 */
async function usable(candidate: Candidate, versions: readonly Version[]) {
  const relatives = await candidate.relativesIn(versions)
  const found = relatives.find(({ isUsable }) => isUsable)
  const [other] = relatives
  if (found !== undefined) return found.version
  if (other === undefined) refuse('schemaNotFound', 'Schema not found')
  const why = `version ${other.version.version} gives nested messages other indexes`
  const fix = 'Register this form too, or declare the nested messages before the map fields.'
  return refuse('schemaNotFound', `Schema not found: ${why}. ${fix}`)
}

async function registered(call: Call, offer: Offer): Promise<Version> {
  const { state } = call
  const { subject, schema: provided } = offer
  const candidate = new Candidate(call, offer)
  const version = nextVersion(call, subject)
  const known = await knownVersion(call, candidate, offer, version)
  if (known !== undefined) return known
  demandWritable(call, subject)
  if (modeOf(call, subject) === 'IMPORT') {
    refuse('notPermitted', `Subject '${subject}' is in IMPORT mode: give an id, or set READWRITE.`)
  }
  if ((provided.id ?? 0) > 0) {
    refuse('notPermitted', `Subject '${subject}' is not in IMPORT mode: leave out the id.`)
  }
  if (!fits(provided.version, version)) refuse('invalidSchema', `The next version is ${version}.`)
  let schema = await candidate.printed()
  if (provided.version === latest || numberIn(schema) !== undefined)
    schema = withNumber(schema, version)
  for (const one of schema.references ?? []) {
    if (state.at({ ...one, subject: qualified(one.subject, subject) })?.deleted)
      refuseReference(one)
  }
  const messages = await candidate.incompatibilities()
  if (messages.length > 0) {
    // Tools look for these words.
    const what = 'Schema being registered is incompatible with an earlier schema'
    refuse('incompatible', `${what} for subject "${subject}": ${messages.join('; ')}`)
  }
  return add(call, { ...schema, version, ...identifiersFor(call, schema) })
}

/** The version that a registration has no need to add again. */
async function knownVersion(call: Call, candidate: Candidate, offer: Offer, next: number) {
  const { subject, schema: provided } = offer
  if (numberIn(provided) === String(next)) return undefined
  const { live } = candidate
  const named = (call.rights.mayWrite(subject) ? live : call.rights.readable(live))
    .slice(provided.version === latest ? -1 : 0)
    .filter(({ id, version }) => fits(provided.id, id) && fits(provided.version, version))
  const known = await candidate.findIn(named)
  const mayAdd = call.rights.mayWrite(subject) && modeOf(call, subject) === 'READWRITE'
  if (known !== undefined || mayAdd) return known
  return (await candidate.relativesIn(named)).find(({ isUsable }) => isUsable)?.version
}

/** Equal schemas have one guid, and within a context one id. */
function identifiersFor({ state }: Call, schema: Placed): { id: number; guid: string } {
  const [prefix, contract] = [prefixOf(schema.subject), contractText(schema)]
  const [usual, distinct] = [guidFor(schema), distinctGuidFor(schema)]
  const hasText = (one: Version) => one.schema === schema.schema && typeOf(one) === typeOf(schema)
  const isSame = (one: Version) => hasText(one) && contractText(one) === contract
  const duplicate = state
    .withGuid(distinct)
    .find((one) => prefixOf(one.subject) === prefix && isSame(one))
  // A faulty registry may have given that id to another schema, too.
  if (duplicate && state.withId(prefix, duplicate.id).every(hasText))
    return { id: duplicate.id, guid: duplicate.guid }
  const guid = state.withGuid(usual).every(isSame) ? usual : distinct
  return { id: state.highestId(prefix) + 1, guid }
}

async function imported(call: Call, offer: Offer): Promise<Version> {
  const { state } = call
  const { subject, schema: provided } = offer
  const { id = 0, version: requested = 0 } = provided
  call.rights.demandCluster()
  const candidate = new Candidate(call, offer, true)
  let holders = state.withId(prefixOf(subject), id)
  let duplicate = await candidate.findIn(holders)
  const [relative] = duplicate || holders.length === 0 ? [] : await candidate.relativesIn(holders)
  if (relative?.isDamaged) {
    const { schema } = await candidate.printed()
    const damaged = relative.version.schema
    holders = holders.map((one) =>
      one.schema === damaged ? rewrite(call, { ...one, schema }) : one,
    )
    duplicate = { ...relative.version, schema }
  }
  if (duplicate === undefined && holders.length > 0) {
    refuse('notPermitted', `Id ${id} belongs to another schema: import into another context.`)
  }
  const known = holders.findLast((one) => one.subject === subject && fits(requested, one.version))
  if (known !== undefined) return known.deleted && !relative ? add(call, known) : known
  const version = requested > 0 ? requested : nextVersion(call, subject)
  if (state.isTaken({ subject, version })) {
    const what = `Version ${version} of subject '${subject}'`
    refuse('notPermitted', `${what} has another id: delete it permanently first.`)
  }
  if (duplicate !== undefined) return add(call, { ...duplicate, subject, version })
  const schema = await candidate.printed()
  const guid = provided.guid?.toLowerCase() || guidFor(schema)
  if (!/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(guid)) {
    refuse('invalidSchema', 'The guid must be a UUID.')
  }
  return add(call, { ...schema, version, id, guid })
}

function rewrite({ rights, changes }: Call, version: Version): Version {
  rights.demand('WRITE', version.subject)
  changes.push(versionRecord(version, version))
  return version
}

function nextVersion({ state }: Call, subject: string): number {
  let version = (state.versionsOf(subject).at(-1)?.version ?? 0) + 1
  while (state.isTaken({ subject, version })) version++
  return version
}

function add({ state, rights, changes }: Call, version: Version): Version {
  rights.demand('WRITE', version.subject, { added: version })
  if (Math.max(version.id, version.version) > numberMax) {
    refuse('notPermitted', `Ids and versions end at ${numberMax}: use another context.`)
  }
  const context = contextOf(version.subject)
  if (context !== '.' && !state.contexts.has(context)) changes.push(contextRecord(context, true))
  const schemaType = typeOf(version) === 'AVRO' ? undefined : version.schemaType
  const registeredBy = version.references?.length ? rights.author : undefined
  const stored = { ...described(version), schemaType, registeredBy, ts: undefined, deleted: false }
  changes.push(versionRecord(stored, stored))
  return stored
}
