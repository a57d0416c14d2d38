// Translates RabbitMQ's permissions to ACLs. Queues and exchanges are topic resources
// (topology/names.ts).

import { queueGroupSuffix } from '@samsa/proto/record/jobs'
import type { AuditEvent } from '../../access/audit/event.ts'
import {
  clusterResource,
  type Operation,
  type ResourceType,
  wildcard,
} from '../../access/authorization/acl.ts'
import {
  Caller,
  type CallerServices,
  hasAuthorizer,
  type Identity,
} from '../../protocols/shared/rules/caller.ts'
import { described, MessagingError, type Named } from './errors.ts'
import type { Catalog } from './topology/catalog.ts'
import type { Actor, Queue } from './topology/model.ts'
import { queueOnlyPrefix, queueOnlyResource, resourceName, vhostPrefix } from './topology/names.ts'

export type Access = 'describe' | 'create' | 'delete' | 'write' | 'read'

/** Pass the queue itself where it exists: an adopted topic has rights of its own. */
export type Guarded = Named & Partial<Pick<Queue, 'topic' | 'isAdopted'>>

/** A right on `instead` does as well, unless either is denied. */
type RequiredRight = readonly [Operation, ResourceType, name: string, instead?: string | null]

/** Has only what allow.everyone.if.no.acl.found gives. */
const nobody: Identity = { principal: '', host: '', listener: '' }

const operations = {
  describe: 'DESCRIBE',
  create: 'CREATE',
  delete: 'DELETE',
  write: 'WRITE',
  read: 'READ',
} as const

function needsOf(access: Access, what: Guarded): RequiredRight[] {
  const [operation, resource] = [operations[access], resourceName(what)]
  const instead = what.isAdopted ? null : queueOnlyResource(what)
  const needs: RequiredRight[] = [[operation, 'TOPIC', resource, instead]]
  if (what.kind === 'exchange' || (access !== 'read' && access !== 'write')) return needs
  if (access === 'read')
    needs.push([
      'READ',
      'GROUP',
      resource + queueGroupSuffix,
      instead && instead + queueGroupSuffix,
    ])
  const { isAdopted, topic = resource } = what
  if (isAdopted && topic !== resource) needs.push([operation, 'TOPIC', topic])
  return needs
}

function meets(caller: Caller, [operation, type, name, instead]: RequiredRight): boolean {
  if (!instead) return caller.mayQuietly(operation, type, name)
  return caller.mayQuietlyByEither(operation, type, name, instead)
}

export class Rights {
  readonly #services: CallerServices

  constructor(services: CallerServices) {
    this.#services = services
  }

  /** `api` names the request for the audit log. */
  callerOf(who: Identity, api?: string): Caller {
    return new Caller(this.#services, who, api)
  }

  /** For filters: leaves nothing in the audit log. */
  may(who: Identity, access: Access, what: Guarded): boolean {
    if (!hasAuthorizer(this.#services)) return true
    return needsOf(access, what).every((need) => meets(this.callerOf(who), need))
  }

  /** Whether a new queue may have its own name as a topic and a group, among those of Kafka. */
  mayTakeName(who: Identity, queue: Omit<Named, 'kind'>): boolean {
    const resource = resourceName({ ...queue, kind: 'queue' })
    return this.callerOf(who).mayQuietly('CREATE', 'TOPIC', resource)
  }

  /** Whether the actor may do anything at all in its vhost. */
  hasAny(actor: Actor): boolean {
    return this.callerOf(actor).hasRights(vhostPrefix(actor.vhost))
  }

  mayOnCluster(who: Identity, operation: Operation): boolean {
    return this.callerOf(who).mayQuietly(operation, 'CLUSTER')
  }

  /** Whether an ACL or `super.users` lets it change ACLs, or there are none. */
  isAdministrator(who: Identity): boolean {
    if (!hasAuthorizer(this.#services)) return true
    return this.mayOnCluster(who, 'ALTER') && !this.mayOnCluster(nobody, 'ALTER')
  }

  check(who: Identity, access: Access, what: Guarded, api: string): void {
    if (!hasAuthorizer(this.#services)) return
    for (const need of needsOf(access, what)) {
      if (this.#decide(who, need, api)) continue
      const permission = access === 'read' || access === 'write' ? access : 'configure'
      throw refusal(who, `${permission} access to ${described(what)}`, need)
    }
  }

  checkOnCluster(who: Identity, operation: Operation, api: string): void {
    if (this.callerOf(who, api).may(operation, 'CLUSTER')) return
    throw refusal(who, `access to ${api}`, [operation, 'CLUSTER', clusterResource])
  }

  /**
   * For dead-letter and alternate exchanges, where the broker later publishes on the actor's
   * behalf. Without a routing key, the default exchange leads to every queue of the vhost.
   */
  checkForwarding(actor: Actor, exchange: string, catalog: Pick<Catalog, 'queues'>, api: string) {
    const { vhost } = actor
    const target = { kind: 'exchange', vhost, name: exchange } as const
    if (exchange !== '') this.check(actor, 'write', target, api)
    if (exchange !== '' || !hasAuthorizer(this.#services)) return
    const any = vhostPrefix(vhost) + wildcard
    const all: RequiredRight = ['WRITE', 'TOPIC', any, any === wildcard ? queueOnlyPrefix : null]
    if (!this.#decide(actor, all, api)) throw refusal(actor, 'forwarding to any queue', all)
    // So much must not follow from allow.everyone.if.no.acl.found, nor override a denial.
    if (meets(this.callerOf(nobody), all)) this.checkOnCluster(actor, 'ALTER', api)
    const denied = catalog
      .queues(vhost)
      .find((queue) => !queue.isReadOnly && !this.may(actor, 'write', queue))
    if (denied !== undefined) this.check(actor, 'write', denied, api)
  }

  changed(
    who: Identity,
    { api, ...change }: Pick<AuditEvent, 'api' | 'resource' | 'change' | 'error'>,
  ): void {
    this.callerOf(who, api).record({ event: 'change', ...change })
  }

  #decide(who: Identity, need: RequiredRight, api: string): boolean {
    const [caller, [operation, type, name]] = [this.callerOf(who, api), need]
    return caller.decided(meets(caller, need), operation, type, name)
  }
}

/** Closes the connection. */
export function withoutRights({ principal, vhost }: Actor, what: string): MessagingError {
  const user = principal.replace(/^User:/, '')
  const why = `${what} refused for user '${user}': it needs an ACL in vhost '${vhost}'`
  return new MessagingError('NOT_ALLOWED', why)
}

function refusal({ principal }: Identity, access: string, [operation, type, name]: RequiredRight) {
  const user = principal.replace(/^User:/, '')
  const fix = `it needs ${operation} on the ${type.toLowerCase()} '${name}'`
  return new MessagingError('ACCESS_REFUSED', `${access} refused for user '${user}': ${fix}`)
}
