// What the registry offers to protocols. Answers have the shapes of Confluent's JSON. Types only.

import type { Schema as Source } from '@samsa/proto/schema/schema'
import type { Reference, SubjectVersion } from '@samsa/proto/schema/subjects'
import type { Identity } from '../../protocols/shared/rules/caller.ts'

export type RegistryCaller = Identity

export interface Metadata {
  readonly tags?: Readonly<Record<string, readonly string[]>>
  readonly properties?: Readonly<Record<string, string>>
  readonly sensitive?: readonly string[]
}

/** Lists such as `domainRules`. Clients run the rules; the registry only keeps them. */
export type RuleSet = Readonly<Record<string, unknown>>

/** What an id stands for. */
export interface Schema {
  /** Records and requests leave it out for AVRO. */
  readonly schemaType?: string | undefined
  readonly references?: readonly Reference[] | undefined
  readonly metadata?: Metadata | undefined
  readonly ruleSet?: RuleSet | undefined
  readonly schema: string
}

export interface Version extends SubjectVersion, Schema {
  readonly id: number
  readonly guid: string
  /** The principal, if it has references and ACLs were in force. Answers leave it out. */
  readonly registeredBy?: string | undefined
  /** The time of its record, in milliseconds. */
  readonly ts?: number | undefined
  readonly deleted?: boolean | undefined
}

/**
 * Without `schema`, the latest version gets other metadata or rules. With the version -1, a schema
 * becomes the latest even if the subject has it.
 */
export type NewSchema = Partial<Omit<Version, 'subject' | 'registeredBy' | 'ts' | 'deleted'>>

export interface Config {
  readonly compatibilityLevel?: string
  readonly compatibilityPolicy?: string
  readonly compatibilityGroup?: string
  readonly normalize?: boolean
  readonly alias?: string
  readonly defaultMetadata?: Metadata
  readonly overrideMetadata?: Metadata
  readonly defaultRuleSet?: RuleSet
  readonly overrideRuleSet?: RuleSet
}

type Optional<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | undefined }
type Flags<Name extends string> = Optional<Record<Name, boolean>>
/** A negative limit is none. */
export type Page = Optional<{ offset: number; limit: number }>
export type Shown = Flags<'deleted' | 'deletedOnly'>
type Listing = Page & Shown & Optional<{ subjectPrefix: string }>
export type Format = Optional<{ format: string; referenceFormat: string }>
type OfSubject = { readonly subject: string }
/** Without a subject: the default context. `:.name:` is another context. */
type Scope = Optional<OfSubject>
type OfId = Scope & { readonly id: number }
export type Offer = OfSubject & Flags<'normalize'> & { readonly schema: NewSchema }
type Mode = { readonly mode: string }
type Found = Omit<Version, 'id' | keyof SubjectVersion> &
  Partial<SubjectVersion & { maxId: number }>

type Resolved = { source: Source; id: number; subjects: string[] }

/** In requests, version -1 is the latest. */
interface Operations {
  register(request: Offer & Format): Version
  lookUp(request: Offer & Format & Flags<'deleted'>): Version
  /** Without a version: against those that `register` would check. */
  check(request: Offer & Optional<{ version: number }>): {
    is_compatible: boolean
    messages: string[]
  }
  getById(request: OfId & Format & Flags<'fetchMaxId'>): Found
  getByGuid(request: { readonly guid: string } & Format): Found
  getVersion(request: SubjectVersion & Format & Flags<'deleted'>): Version
  getByMetadata(
    request: OfSubject &
      Format &
      Shown & { readonly pairs: readonly (readonly [string, string])[] },
  ): Version
  listContexts(request: Page & Optional<{ contextPrefix: string }>): string[]
  listSubjects(request: Listing): string[]
  listSchemas(request: Listing & Flags<'latestOnly'>): Version[]
  listVersions(request: OfSubject & Page & Shown & Flags<'deletedAsNegative'>): number[]
  subjectsOfId(request: OfId & Page & Shown): string[]
  versionsOfId(request: OfId & Page & Shown): SubjectVersion[]
  idsOfGuid(request: { readonly guid: string }): { context: string; id: number }[]
  referencedBy(request: SubjectVersion & Page): number[]
  deleteVersion(request: SubjectVersion & Flags<'permanent'>): number
  deleteSubject(request: OfSubject & Flags<'permanent'>): number[]
  deleteContext(request: Scope): null
  getConfig(request: Scope & Flags<'defaultToGlobal'>): Config
  /** Changes the given fields, and answers with them. */
  setConfig(request: Scope & { readonly config: Config }): Config
  deleteConfig(request: Scope): Config
  getMode(request: Scope & Flags<'defaultToGlobal'>): Mode
  setMode(request: Scope & Mode & Flags<'force'>): Mode
  deleteMode(request: Scope): Mode
  /** For the validation of records. `subjects` includes those where it is soft-deleted. */
  resolve(request: OfId | { readonly guid: string }): Resolved | null
}

export type OperationName = keyof Operations
export type RequestOf<Name extends OperationName> = Parameters<Operations[Name]>[0]
export type ResponseOf<Name extends OperationName> = ReturnType<Operations[Name]>

/**
 * Acts with the caller's rights; null is the broker itself. Rejects with a RegistryError.
 * `onChanged` is called if the request has written something.
 */
export type CallRegistry = <Name extends OperationName>(
  caller: RegistryCaller | null,
  name: Name,
  request: RequestOf<Name>,
  onChanged?: () => void,
) => Promise<ResponseOf<Name>>
