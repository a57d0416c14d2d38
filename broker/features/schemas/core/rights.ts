// One request's rights to subjects. A subject that is named after a topic has that topic's ACLs,
// and any other those of the topic resource `/subject/NAME`, which no topic can be called.
// Who may read a version may also read the versions that it refers to, as records need them.

import {
  declaresRecord,
  type SubjectVersion,
  topicAndRecordOf,
  topicOfSubject,
} from '@samsa/proto/schema/subjects'
import type { Operation } from '../../../access/authorization/acl.ts'
import type { Caller } from '../../../protocols/shared/rules/caller.ts'
import { refuse } from '../errors.ts'
import type { Schema, Version } from '../types.ts'
import { bareName } from './names.ts'
import type { State } from './state.ts'

export function isOfTopic(subject: string): boolean {
  return topicOfSubject(bareName(subject)) !== undefined
}

function resourceOf(subject: string): string {
  return topicOfSubject(bareName(subject)) ?? `/subject/${subject}`
}

export interface RightsBasis {
  /** Null allows everything. */
  readonly caller: Caller | null
  readonly principal: string
  readonly state: State
}

export class SubjectRights {
  readonly #caller: Caller | null
  readonly #state: State

  constructor({ caller, state }: RightsBasis) {
    this.#caller = caller
    this.#state = state
  }

  /** Whom a new version's record names, if it has references. */
  get author(): string | undefined {
    return this.#caller?.identity.principal
  }

  /** Whether the caller may read at least some of the subject's versions. */
  mayRead(subject: string): boolean {
    return this.#has('DESCRIBE', subject) || this.reaches('DESCRIBE', subject)
  }

  mayReadVersion(subjectVersion: SubjectVersion): boolean {
    if (this.#has('DESCRIBE', subjectVersion.subject)) return true
    return this.#isAllowedByReferrer(
      'DESCRIBE',
      subjectVersion.subject,
      this.#state.referrersTo(subjectVersion),
    )
  }

  /** The versions must be of one subject. */
  readable(versions: readonly Version[]): readonly Version[] {
    const [first] = versions
    if (first === undefined || this.#has('DESCRIBE', first.subject)) return versions
    return versions.filter((one) => this.mayReadVersion(one))
  }

  mayWrite(subject: string): boolean {
    return this.#has('WRITE', subject)
  }

  /** Whether the caller has the right to some subject that needs this one, also through others. */
  reaches(operation: Operation, subject: string): boolean {
    return this.#isAllowedByReferrer(operation, subject, this.#state.referrersOf(subject))
  }

  demandRead(subject: string): void {
    if (this.#has('DESCRIBE', subject) || !this.mayRead(subject)) this.demand('DESCRIBE', subject)
  }

  demandVersion(subjectVersion: SubjectVersion): void {
    if (!this.mayReadVersion(subjectVersion)) this.demand('DESCRIBE', subjectVersion.subject)
  }

  /**
   * `isSecret`: the caller has not named the subject, and must not learn its name. `added` is a
   * version that is about to be stored.
   */
  demand(
    operation: Operation,
    subject: string,
    { isSecret = false, added }: { isSecret?: boolean; added?: Schema } = {},
  ): void {
    const resource = this.#resourceFor(operation, subject, added)
    if (this.#caller?.may(operation, 'TOPIC', resource) !== false) return
    const what = isSecret ? 'a subject of this schema' : `the topic resource '${resource}'`
    refuse('denied', `Not authorized: this needs an ACL that allows ${operation} on ${what}.`)
  }

  /** For what concerns a whole context, such as its ids. */
  demandCluster(): void {
    if (this.#caller?.may('ALTER_CONFIGS', 'CLUSTER') !== false) return
    refuse('denied', 'Not authorized: this needs an ACL that allows ALTER_CONFIGS on the cluster.')
  }

  /** Not by the caller's own references, or a right that was once used could never be taken. */
  #isAllowedByReferrer(
    operation: Operation,
    subject: string,
    referrers: readonly Version[],
  ): boolean {
    if (this.#isShut('DESCRIBE', resourceOf(subject))) return false
    const seen = new Set(referrers)
    for (const one of seen) {
      if (one.registeredBy !== this.author && this.#has(operation, one.subject)) return true
      for (const further of this.#state.referrersTo(one)) seen.add(further)
    }
    return false
  }

  #has(operation: Operation, subject: string): boolean {
    const resource = this.#resourceFor(operation, subject)
    return this.#caller?.mayQuietly(operation, 'TOPIC', resource) ?? true
  }

  /** A topic's rights also count for a subject that begins with a record of the name that it has. */
  #resourceFor(operation: Operation, subject: string, added?: Schema): string {
    const own = resourceOf(subject)
    const named = isOfTopic(subject) ? undefined : topicAndRecordOf(bareName(subject))
    if (!named || !this.#caller?.mayQuietly(operation, 'TOPIC', named.topic)) return own
    const [first = added] = this.#state.versionsOf(subject)
    // Without a version there is nothing to read, but settings would outlast the question.
    const isTopics = first ? declaresRecord(first, named.record) : operation !== 'ALTER_CONFIGS'
    return isTopics && !this.#isShut(operation, own) ? named.topic : own
  }

  /** Whether a DENY forbids the operation. One of READ also hides the schemas. */
  #isShut(operation: Operation, resource: string): boolean {
    const isDenied = (one: Operation) => this.#caller?.isDenied(one, 'TOPIC', resource) === true
    return isDenied(operation) || (operation === 'DESCRIBE' && isDenied('READ'))
  }
}
