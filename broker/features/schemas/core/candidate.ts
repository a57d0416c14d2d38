// A schema that a request brings, and how it compares with stored versions. Stored texts are
// compared in their parsed forms, since another registry or release may have printed them.

import { incompatibilitiesMax } from '@samsa/proto/schema/limits'
import { hasLostIndexes } from '@samsa/proto/schema/schema'
import { qualified, type Reference, referencesMax } from '@samsa/proto/schema/subjects'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import { refuse } from '../errors.ts'
import type { Results } from '../thread/tasks.ts'
import type { Offer, Schema, Version } from '../types.ts'
import {
  type Call,
  isInvalid,
  latest,
  neededBy,
  type Placed,
  refuseReference,
  shown,
  sourceOf,
  typeOf,
} from './call.ts'
import { type Contract, contractFor, contractText, withoutNumber } from './contracts.ts'
import { isOfTopic } from './rights.ts'
import { configOf } from './settings.ts'
import { allRestored, hashOf, identityOf } from './stored.ts'

/** A version that is the candidate, but for the indexes of Protobuf's messages. */
interface Relative {
  readonly version: Version
  /** Java's deserializer finds each message that can only be a record. */
  readonly isUsable: boolean
  /** The version was printed from the candidate, and has lost indexes by that. */
  readonly isDamaged: boolean
}

export class Candidate {
  /** The subject's versions that are not deleted. */
  readonly live: readonly Version[]
  readonly #call: Call
  readonly #config: ReturnType<typeof configOf>
  readonly #schema: Placed
  /** What a version must have to be the same; a part that is left out matches any. */
  readonly #request: Contract
  readonly #normalizes: boolean
  /** Java's serializer skips declared entries of maps in its indexes if it asks to normalize. */
  readonly #folds: boolean
  /** It may have the types in its text that a version has by references. */
  readonly #mayInline: boolean
  #forms: Promise<Results['forms']> | null = null

  /** An imported schema inherits nothing from earlier versions or the config. */
  constructor(call: Call, { subject, schema: provided, normalize }: Offer, isImport = false) {
    this.live = shown(call.state.versionsOf(subject))
    this.#call = call
    this.#config = configOf(call, subject)
    const [last, config] = isImport ? [undefined, {}] : [this.live.at(-1), this.#config]
    const base = provided.schema || !(provided.metadata ?? provided.ruleSet) ? provided : last
    if (!base?.schema) refuse('invalidSchema', 'Empty schema: send its text as "schema".')
    this.#normalizes = normalize === true || (!isImport && this.#config.normalize === true)
    this.#folds = normalize === true && base.schema.includes('map_entry')
    this.#request = isImport
      ? { metadata: provided.metadata ?? {}, ruleSet: provided.ruleSet ?? {} }
      : provided
    if ((base.references?.length ?? 0) > referencesMax) {
      refuse('tooLarge', `A schema can refer to at most ${referencesMax} others.`)
    }
    const references = (base.references ?? []).map((one) => pinned(call, one, subject))
    this.#mayInline = !isImport && typeOf(base) === 'AVRO' && references.length === 0
    this.#schema = {
      subject,
      schemaType: base.schemaType,
      references: this.#normalizes
        ? references.sort((a, b) => (a.name < b.name ? -1 : 1))
        : references,
      ...contractFor(provided, last, config),
      schema: base.schema,
    }
  }

  /** As it would be stored. */
  async printed(): Promise<Placed> {
    const { printed, normalized } = await this.#parse()
    return { ...this.#schema, schema: this.#normalizes ? normalized : printed }
  }

  /** The last of the versions that is this schema, with the same indexes of messages. */
  async findIn(versions: readonly Version[]): Promise<Version | undefined> {
    const similar = await this.#similar(versions)
    const withText = (text: string) =>
      similar.findLast((one) => one.schema === text && !(this.#mayInline && one.references?.length))
    const verbatim = withText(this.#schema.schema)
    if (verbatim !== undefined && !this.#folds) return verbatim
    const { printed, meaning, indexes } = await this.#parse()
    const reprinted = withText(printed)
    if (reprinted !== undefined) return reprinted
    // Also without `normalize`: Karapace has sorted the keys of what it stored, and a descriptor
    // has the full names of types, which the text of the same file need not.
    for (const one of similar.toReversed()) {
      const other = await identityOf(this.#call, one)
      const isAlike = (count: 'counted' | 'declared') =>
        other?.indexes?.[count] === indexes?.[count]
      if (other?.meaning === meaning && isAlike('counted') && isAlike('declared')) return one
    }
    return undefined
  }

  /** For when `findIn` has found none. The last comes first. */
  async relativesIn(versions: readonly Version[]): Promise<Relative[]> {
    const { meaning, indexes } = await this.#parse()
    const relatives: Relative[] = []
    for (const version of indexes ? (await this.#similar(versions)).toReversed() : []) {
      const other = await identityOf(this.#call, version)
      if (other?.meaning !== meaning) continue
      // The messages of an imported file are the types of other files' fields.
      const isUsable =
        other.indexes?.standalone === indexes?.standalone ||
        (!isOfTopic(version.subject) && this.#call.state.referrersTo(version).length > 0)
      relatives.push({ version, isUsable, isDamaged: hasLostIndexes(other.indexes, indexes) })
    }
    return relatives
  }

  /** Without `versions`: against those that the subject's config names. */
  async incompatibilities(versions = this.#predecessors()): Promise<string[]> {
    await this.#parse()
    const level = this.#config.compatibilityLevel
    if (level === 'NONE') return []
    const { threads, principal, rights } = this.#call
    const source = sourceOf(this.#call, this.#schema)
    const isLenient = this.#config.compatibilityPolicy === 'LENIENT'
    const messages: string[] = []
    for (const one of versions.toReversed()) {
      rights.demandVersion(one)
      const compare = async (role: 'writer' | 'reader') => {
        const pair = { reader: source, writer: source, [role]: sourceOf(this.#call, one) }
        const found = await threads.incompatibilities(principal, { ...pair, isLenient })
        messages.push(
          ...this.#withVisibleReasons(found, one).map(
            (why) => `${why} (${level}; the ${role} is version ${one.version})`,
          ),
        )
      }
      try {
        if (!level.startsWith('FORWARD')) await compare('writer')
        if (!level.startsWith('BACKWARD')) await compare('reader')
      } catch (error) {
        if (!isInvalid(error)) throw error
        const fix = 'delete it, or set the compatibility to NONE'
        messages.push(`version ${one.version} cannot be compared (${fix}): ${error.message}`)
      }
      if (messages.length >= incompatibilitiesMax) break
    }
    return messages
  }

  /** The reasons name fields, also those of referenced schemas. */
  #withVisibleReasons(reasons: string[], other: Version): string[] {
    const call = this.#call
    const needed = [this.#schema, other].flatMap((one) => [...neededBy(call, one).values()])
    if (reasons.length === 0 || [other, ...needed].every((one) => call.rights.mayReadVersion(one)))
      return reasons
    return ['the reasons need the right to read all schemas that the two refer to']
  }

  #predecessors(): readonly Version[] {
    const { compatibilityGroup: name, compatibilityLevel } = this.#config
    const groupOf = ({ metadata }: Schema) => name && metadata?.properties?.[name]
    const group = this.live.filter((one) => groupOf(one) === groupOf(this.#schema))
    return compatibilityLevel.endsWith('_TRANSITIVE') ? group : group.slice(-1)
  }

  async #similar(versions: readonly Version[]): Promise<Version[]> {
    return allRestored(this.#call, await inTimeSlices(this.#similarIn([...versions])))
  }

  /** Those that differ at most in their text, which may include what they refer to. */
  *#similarIn(versions: readonly Version[]) {
    const outline = outlineOf(this.#schema)
    const hasOutline = (one: Version) =>
      this.#mayInline ? typeOf(one) === 'AVRO' : outlineOf(one) === outline
    const parts = (['metadata', 'ruleSet'] as const).filter((part) => this.#request[part])
    const tests = parts.map((part) => {
      const textOf = ({ metadata, ruleSet }: Contract) =>
        contractText(part === 'ruleSet' ? { ruleSet } : { metadata: withoutNumber(metadata) })
      const expected = [this.#request, this.#schema].map(textOf)
      return (stored: Version) => expected.includes(textOf(stored))
    })
    const similar: Version[] = []
    for (const one of versions) {
      if (hasOutline(one) && tests.every((passes) => passes(one))) similar.push(one)
      yield
    }
    return similar
  }

  /** With the hash of its meaning. */
  #parse(): Promise<Results['forms']> {
    const call = this.#call
    const options = { folds: this.#folds }
    this.#forms ??= call.threads
      .forms(call.principal, sourceOf(call, this.#schema), options)
      .then((forms) => ({ ...forms, meaning: hashOf(forms.meaning) }))
    return this.#forms
  }
}

/** A reference shows a version to others, so it needs the right to read that version. */
function pinned({ state, rights }: Call, reference: Reference, beside: string): Reference {
  const { name, subject, version } = reference
  const target = qualified(subject, beside)
  rights.demandRead(target)
  const last = () =>
    rights.readable(shown(state.versionsOf(target))).at(-1) ?? refuseReference(reference)
  const number = version === latest ? last().version : version
  rights.demandVersion({ subject: target, version: number })
  return { name, subject, version: number }
}

/** The type and the references, in any order. */
function outlineOf(schema: Placed): string {
  const references = (schema.references ?? []).map(({ name, subject, version }) =>
    JSON.stringify([name, qualified(subject, schema.subject), version]),
  )
  return typeOf(schema) + references.sort().join()
}
