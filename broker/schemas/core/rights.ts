// One request's rights to subjects. A subject that is named after a topic has that topic's ACLs,
// and any other those of the topic resource `/subject/NAME`, which no topic can be called.

import type { Operation } from '../../access/authorization/acl.ts'
import type { Rights } from '../../access/authorization/authorizer.ts'
import { refuse } from '../errors.ts'
import { bareName } from './names.ts'
import type { State } from './state.ts'

/** Confluent's TopicNameStrategy and TopicRecordNameStrategy. */
const ofTopic = /^([\w.-]{1,249})-(?:key|value|(?:\w+\.)*[A-Z]\w*)$/

export function isOfTopic(subject: string): boolean {
  return ofTopic.test(bareName(subject))
}

function resourceOf(subject: string): string {
  return ofTopic.exec(bareName(subject))?.[1] ?? `/subject/${subject}`
}

export class SubjectRights {
  /** Null allows everything. */
  readonly #rights: Rights | null
  readonly #state: State

  constructor(rights: Rights | null, state: State) {
    this.#rights = rights
    this.#state = state
  }

  mayRead(subject: string): boolean {
    return this.#has('DESCRIBE', subject) || this.reaches('DESCRIBE', subject)
  }

  mayWrite(subject: string): boolean {
    return this.#has('WRITE', subject)
  }

  /** Whether the caller has the right to some subject that needs this one, also through others. */
  reaches(operation: Operation, subject: string): boolean {
    const seen = new Set([subject])
    for (const name of seen) {
      for (const { subject: referrer } of this.#state.referrersOf(name)) {
        if (!seen.has(referrer) && this.#has(operation, referrer)) return true
        seen.add(referrer)
      }
    }
    return false
  }

  demandRead(subject: string): void {
    if (this.#has('DESCRIBE', subject) || !this.mayRead(subject)) this.demand('DESCRIBE', subject)
  }

  /** `isSecret`: the caller has not named the subject, and must not learn its name. */
  demand(operation: Operation, subject: string, { isSecret = false } = {}): void {
    const resource = resourceOf(subject)
    if (this.#rights?.can(operation, 'TOPIC', resource) !== false) return
    const what = isSecret ? 'a subject of this schema' : `the topic resource '${resource}'`
    refuse('denied', `Not authorized: this needs an ACL that allows ${operation} on ${what}.`)
  }

  /** For what concerns a whole context, such as its ids. */
  demandCluster(): void {
    if (this.#rights?.canOnCluster('ALTER_CONFIGS') !== false) return
    refuse('denied', 'Not authorized: this needs an ACL that allows ALTER_CONFIGS on the cluster.')
  }

  #has(operation: Operation, subject: string): boolean {
    return this.#rights?.quietly.can(operation, 'TOPIC', resourceOf(subject)) ?? true
  }
}
