// Exports a cluster's users with their ACLs and quotas. Passwords cannot be read, and a KafkaUser
// with `authentication` would replace them, so those with a password get none.

import { type Acl, listAcls } from '@samsa/kafka-client/access/acls'
import { describeQuotas, entityText } from '@samsa/kafka-client/access/quotas'
import { listScram } from '@samsa/kafka-client/access/users'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { KafkaError } from '@samsa/kafka-client/errors'
import { kafkaUser } from '@samsa/operator/resources/kafka-user'
import { schemaProblems } from '@samsa/operator/resources/schema-problems'
import { isPlainObject, type PlainObject } from '@samsa/operator/strimzi/fields'
import { textOf } from '../../commands/acl-list.ts'
import { aclEntries, fitsUser, isObjectName, unlessEmpty } from '../resource-parts.ts'
import type { Exported } from './exported.ts'

interface User {
  readonly acls: Acl[]
  quotas: Readonly<Record<string, number>>
  hasPassword: boolean
}

const { kind } = kafkaUser
const entriesMax = kafkaUser.spec.fields.acls.maxItems
/** What `superUser` allows everything on. */
const resourceTypeCount = 6
const stays = 'it stays in the cluster'

export async function exportUsers(cluster: Cluster, exported: Exported): Promise<void> {
  const users = new Map<string, User>()
  const userOf = (name: string) => {
    const user = users.get(name) ?? { acls: [], quotas: {}, hasPassword: false }
    users.set(name, user)
    return user
  }
  for (const { name } of await listScram(cluster)) userOf(name).hasPassword = true
  for (const acl of await listAcls(cluster, {}).catch(withoutAuthorizer)) {
    const name = /^User:([^*]+)$/.exec(acl.principal)?.[1]
    if (name === undefined) exported.leave(`ACL ${textOf(acl)}`, `it is not of one user; ${stays}`)
    else userOf(name).acls.push(acl)
  }
  for (const { entity, values } of await describeQuotas(cluster, [], { strict: false })) {
    const [{ type, name } = { type: '', name: null }, other] = entity
    if (type === 'user' && name !== null && other === undefined) userOf(name).quotas = values
    else exported.leave(`quota of ${entityText(entity)}`, `it is not of one user; ${stays}`)
  }
  // Of `a` and `CN=a` only one can have a KafkaUser, and that is the first in this order.
  const order = (name: string) => `${name.startsWith('CN=')} ${name}`
  for (const [name, user] of [...users].toSorted(([a], [b]) => (order(a) < order(b) ? -1 : 1))) {
    if (!/^(CN=)?samsa:/.test(name)) exportUser(name, user, exported)
  }
}

function withoutAuthorizer(error: unknown): Acl[] {
  if (error instanceof KafkaError && error.kafkaError === 'SECURITY_DISABLED') return []
  throw error
}

function exportUser(principal: string, user: User, exported: Exported): void {
  const title = `user ${principal}`
  const hasCertificate = principal.startsWith('CN=')
  const subject = { kind, name: hasCertificate ? principal.slice(3) : principal }
  const known = exported.specOf(subject)
  if (known !== undefined) {
    const { authentication } = known
    const isOfCertificate = isPlainObject(authentication) && authentication['type'] === 'tls'
    if (isOfCertificate === hasCertificate) return
    return exported.leave(
      title,
      `the KafkaUser for ${subject.name} has another principal; ${stays}`,
    )
  }
  if (hasCertificate && (!isObjectName(subject.name) || exported.hasName(kind, subject.name))) {
    return exported.leave(title, `no KafkaUser can have this certificate's name; ${stays}`)
  }
  if (hasCertificate) exported.note(title, 'the operator also issues a certificate of this name')
  if (user.hasPassword) exported.note(title, 'keeps its password, which is in no resource')
  exported.add(kafkaUser.spec, subject, {
    authentication: hasCertificate ? { type: 'tls' } : undefined,
    ...rightsOf(title, user.acls, exported),
    quotas: quotasOf(title, user.quotas, exported),
  })
}

function rightsOf(title: string, acls: readonly Acl[], exported: Exported): PlainObject {
  const isOnAll = (acl: Acl) =>
    [acl.permission, acl.operation, acl.patternType, acl.host].join() === 'allow,All,literal,*' &&
    acl.resourceName === (acl.resourceType === 'cluster' ? 'kafka-cluster' : '*')
  const isSuperUser = acls.filter(isOnAll).length === resourceTypeCount
  const rest = acls.filter((acl) => !(isSuperUser && isOnAll(acl)))
  const { fit = [], unfit = [] } = Object.groupBy(rest, (acl) => (fitsUser(acl) ? 'fit' : 'unfit'))
  for (const acl of unfit)
    exported.leave(`ACL ${textOf(acl)}`, `a KafkaUser cannot say it; ${stays}`)
  const entries = aclEntries(fit)
  if (entries.length > entriesMax) {
    exported.leave(title, `its ACLs beyond the first ${entriesMax} resources stay in the cluster`)
  }
  return { superUser: isSuperUser || undefined, acls: entries.slice(0, entriesMax) }
}

function quotasOf(
  title: string,
  quotas: User['quotas'],
  exported: Exported,
): PlainObject | undefined {
  const entries = Object.entries(quotas).flatMap(([key, value]) => {
    const field = key.replace(/_(\w)/g, (_, letter: string) => letter.toUpperCase())
    const spec = { clusterRef: { name: 'any' }, quotas: { [field]: value } }
    if (schemaProblems(kafkaUser.spec, spec, 'spec').length === 0) return [[field, value] as const]
    exported.leave(title, `a KafkaUser cannot have its quota ${key}=${value}; ${stays}`)
    return []
  })
  return unlessEmpty(Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1))))
}
