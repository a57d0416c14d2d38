// Who makes a request, in any protocol: what that user may do, and what the audit log records.
// Remembers the rights that a request rests on, so that a stream can be ended when it loses one.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Audit } from '../../../access/audit/audit.ts'
import type { AuditEvent } from '../../../access/audit/event.ts'
import {
  clusterResource,
  type Operation,
  type ResourceType,
  wildcard,
} from '../../../access/authorization/acl.ts'
import type { Authorizer } from '../../../access/authorization/authorizer.ts'
import { assert } from '../../../runtime/assert.ts'
import { BrokerError } from '../../../runtime/errors.ts'

/** Verified by the node that has the client's connection. */
export interface Identity {
  /** In Kafka's form, `User:alice`. */
  readonly principal: string
  readonly host: string
  /** The listener that the client is connected to. */
  readonly listener: string
}

export interface CallerServices {
  /** Null: no authorizer, everything is allowed. */
  authorizer(): Authorizer | null
  readonly audit: Pick<Audit, 'record' | 'isEnabledFor'>
}

/** The types for which Kafka has an error of its own. */
type Refusable = 'TOPIC' | 'GROUP' | 'CLUSTER'
type Right = readonly [Operation, Refusable, name: string, shown: string]

export function hasAuthorizer(services: Pick<CallerServices, 'authorizer'>): boolean {
  return services.authorizer() !== null
}

export class Caller<Who extends Identity = Identity> {
  readonly identity: Who
  readonly #services: CallerServices
  readonly #api: string | undefined
  #required: Map<string, Right> | null = null
  #isFiltering = false

  /** `api` names the request in the audit log. */
  constructor(services: CallerServices, identity: Who, api?: string) {
    this.identity = identity
    this.#services = services
    this.#api = api
  }

  /**
   * Throws unless the caller has the right, which the request then needs for as long as it lasts.
   * For a topic that was requested by id, pass that as `shown`: its name may be a secret.
   */
  require(operation: Operation, type: Refusable, name = clusterResource, shown = name): void {
    if (this.#services.authorizer() === null) return
    assert(!this.#isFiltering, 'a refusal is audited')
    const key = `${operation} ${type} ${name}`
    if (this.#required?.has(key) && this.mayQuietly(operation, type, name)) return
    if (!this.may(operation, type, name)) throw this.refusal(operation, type, shown)
    this.#required ??= new Map()
    this.#required.set(key, [operation, type, name, shown])
  }

  /** The error for a required right that the caller no longer has; null if it has all. */
  lostRight(): BrokerError | null {
    for (const [operation, type, name, shown] of this.#required?.values() ?? []) {
      if (this.mayQuietly(operation, type, name)) continue
      this.decided(false, operation, type, name)
      return this.refusal(operation, type, shown)
    }
    return null
  }

  /** For one item of a request, whose refusal does not end the request. */
  may(operation: Operation, type: ResourceType, name = clusterResource): boolean {
    if (this.#services.authorizer() === null) return true
    return this.decided(this.mayQuietly(operation, type, name), operation, type, name)
  }

  /** Without an audit event: for filters, and where one of several rights suffices. */
  mayQuietly(operation: Operation, type: ResourceType, name = clusterResource): boolean {
    return this.#services.authorizer()?.allows(this.identity, operation, type, name) ?? true
  }

  mayOnAny(operation: Operation, type: ResourceType): boolean {
    const authorizer = this.#services.authorizer()
    if (authorizer === null) return true
    const isAllowed = authorizer.allowsAny(this.identity, operation, type)
    return this.decided(isAllowed, operation, type, wildcard)
  }

  /** For a resource with two names: a right under either does, unless one of them is denied. */
  mayQuietlyByEither(operation: Operation, type: ResourceType, name: string, other: string) {
    if (this.mayQuietly(operation, type, name)) return !this.isDenied(operation, type, other)
    if (this.isDenied(operation, type, name)) return false
    // Or allow.everyone.if.no.acl.found would open a resource that has ACLs under its first name.
    const isNamed = this.#services.authorizer()?.hasEntries(type, other) === true
    return isNamed && this.mayQuietly(operation, type, other)
  }

  /** Whether a DENY forbids the operation, and not only the lack of an ALLOW. */
  isDenied(operation: Operation, type: ResourceType, name: string): boolean {
    return this.#services.authorizer()?.denies(this.identity, operation, type, name) ?? false
  }

  /** Whether memory is worth spending on it before its request is known. See `allowsSomething`. */
  hasRights(topicPrefix = ''): boolean {
    return this.#services.authorizer()?.allowsSomething(this.identity, topicPrefix) ?? true
  }

  /** Those of the `required` bits that it has, as in Kafka's fields of authorized operations. */
  allowedBits(required: number, type: ResourceType, name: string): number {
    return this.#services.authorizer()?.allowedBits(this.identity, required, type, name) ?? required
  }

  refusal(operation: Operation, type: Refusable, shown: string): BrokerError {
    const what = type === 'CLUSTER' ? 'cluster' : `${type.toLowerCase()} ${shown}`
    const text = `${this.identity.principal} needs an ACL that allows ${operation} on the ${what}`
    return new BrokerError(`${type}_AUTHORIZATION_FAILED`, text)
  }

  /** The request is decided: later checks only filter its response, and are not audited. */
  beginFiltering(): void {
    this.#isFiltering = true
  }

  /** Records a decision in the audit log, and returns it. */
  decided(isAllowed: boolean, operation: Operation, type: ResourceType, name: string): boolean {
    const event = isAllowed ? 'allowed' : 'denied'
    if (!this.#isFiltering && this.#services.audit.isEnabledFor(event)) {
      this.record({ event, operation, resource: `${type}:${name}` })
    }
    return isAllowed
  }

  /** `resource` is such as `TOPIC:orders`. */
  recordChange(resource: string, change?: string, error: KafkaErrorName | `${number}` = 'NONE') {
    this.record({
      event: 'change',
      resource,
      ...(change !== undefined && { change }),
      ...(error !== 'NONE' && { error }),
    })
  }

  record({ event, ...details }: Omit<AuditEvent, keyof Identity | 'api'>): void {
    const { principal, host, listener } = this.identity
    const api = this.#api === undefined ? {} : { api: this.#api }
    this.#services.audit.record({ event, principal, host, listener, ...api, ...details })
  }
}
