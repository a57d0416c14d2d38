// The routes of permissions, which are stored as ACLs (grants.ts). ACLs that deny always stay.
// For a user whom no ACL limits, a deleted permission becomes a ban from its vhost.

import { isDeepStrictEqual } from 'node:util'
import { objectOf, text } from '@samsa/base/json-shape'
import { aclKey } from '@samsa/controller/acls'
import type { AclBinding, Outcome } from '@samsa/controller/requests'
import { ownedTopics } from '@samsa/controller/topology/state'
import { permissionTypes, resourceTypes, wildcard } from '../../../access/authorization/acl.ts'
import { hasAuthorizer } from '../../../protocols/shared/rules/caller.ts'
import { digestOf, vhostPrefix } from '../topology/names.ts'
import type { Patterns } from '../topology/user-settings.ts'
import {
  api,
  type Call,
  inVhost,
  putResponse,
  type Routes,
  userNames,
  userOf,
  vhostsOf,
  withClusterRight,
} from './call.ts'
import { ApiError, found } from './errors.ts'
import { type Grantee, grantsOf, patternsIn, principalOf, scopeOf } from './grants.ts'
import { aclsPerRequestMax } from './limits.ts'
import { covers, isAll, readingOf } from './patterns.ts'
import { parsed } from './shapes.ts'
import { change, changeIfPossible, settingOf } from './user-settings.ts'

export const permissionRoutes: Routes = {
  'GET permissions': withClusterRight('DESCRIBE', shownPermissions),
  'GET vhosts/:vhost/permissions': withClusterRight('DESCRIBE', shownPermissions),
  'GET users/:user/permissions': withClusterRight('DESCRIBE', shownPermissions),
  'GET permissions/:vhost/:user': withClusterRight('DESCRIBE', (call, user) =>
    found(shownPermissions(call, user)[0], `permission of '${user}'`),
  ),
  'PUT permissions/:vhost/:user': withClusterRight('ALTER', async (call, user) => {
    const patterns = patternsOf(call.body())
    checkEnforced(call, user, patterns)
    if (!enforcesAcls(call)) return putResponse(true, await noteGranted(call, user, patterns))
    const grantee = granteeOf(call, user)
    const { acls, remarks } = grantsOf(grantee, patterns)
    const old = replaceable(call, grantee)
    const kept = new Set(acls.map(aclKey))
    await revoke(
      call,
      old.filter((acl) => !kept.has(aclKey(acl))),
      `user '${user}'`,
    )
    await grant(call, acls, grantee, patterns)
    const hasExisted = old.length > 0 || wordingOf(call, user) !== undefined
    return putResponse(hasExisted, [...remarks, ...(await noteGranted(call, user, patterns))])
  }),
  'DELETE permissions/:vhost/:user': withClusterRight('ALTER', async (call, user) => {
    if (!isLimited(call, user)) return await ban(call, user)
    const old = replaceable(call, granteeOf(call, user))
    found(old[0] ?? wordingOf(call, user), `permission of '${user}'`)
    await revoke(call, old, `user '${user}'`)
    await change(call, { kind: 'wording', user, vhost: call.actor.vhost }, undefined)
  }),
}

async function ban(call: Call, user: string): Promise<void> {
  const [{ vhost }, principal] = [call.actor, principalOf(user)]
  const isKnown = userNames(call).includes(user) || wordingOf(call, user) !== undefined
  if (!isKnown || settingOf(call, { kind: 'ban', user, vhost })) {
    throw new ApiError(404, `no permission of '${user}'`)
  }
  await change(call, { kind: 'ban', user, vhost }, { isBanned: true })
  await change(call, { kind: 'wording', user, vhost }, undefined)
  const closeReason = `the permission of user '${user}' is deleted`
  await call.messaging.connections.find({ principal, vhost, closeReason })
}

const permissionShape = objectOf({ configure: text, write: text, read: text })

/** Without the other fields, because the result is stored and compared. */
export function patternsOf(json: unknown): Patterns {
  const { configure, write, read } = parsed(permissionShape, json)
  return { configure, write, read }
}

/**
 * Ends a ban, and keeps the patterns as they were written: tools compare them with what they read
 * back. Returns remarks.
 */
export async function noteGranted(call: Call, user: string, patterns: Patterns): Promise<string[]> {
  const { vhost } = call.actor
  await change(call, { kind: 'ban', user, vhost }, undefined)
  const acls = allowedTo(call, user)
  const isNeeded = !isDeepStrictEqual(patterns, actualPatterns(call, user, acls))
  const wording = isNeeded ? { ...patterns, rights: rightsMark(call, user, acls) } : undefined
  return await changeIfPossible(call, { kind: 'wording', user, vhost }, wording)
}

/** Undefined, too, if the user's rights have changed since. `acls` are its own that allow. */
export function wordingOf(call: Call, user: string, acls?: readonly AclBinding[]) {
  const wording = settingOf(call, { kind: 'wording', user, vhost: call.actor.vhost })
  if (wording === undefined) return undefined
  const { rights, ...patterns } = wording
  return rights === rightsMark(call, user, acls ?? allowedTo(call, user)) ? patterns : undefined
}

function rightsMark(call: Call, user: string, acls: readonly AclBinding[]): string {
  const keys = acls.filter((acl) => isInVhost(acl, call.actor.vhost)).map(aclKey)
  return digestOf(JSON.stringify([isFree(call, user), enforcesAcls(call), keys.toSorted()]))
}

function isFree({ services }: Call, user: string): boolean {
  return !hasAuthorizer(services) || services.config().superUsers.has(`User:${user}`)
}

function actualPatterns(call: Call, user: string, acls: readonly AclBinding[]): Patterns | null {
  return isFree(call, user) ? everything : patternsIn(acls, call.actor.vhost)
}

const everything = { configure: '.*', write: '.*', read: '.*' }

export const notEnforced =
  'ACLs do not limit users here: set authorizer.class.name, without allow.everyone.if.no.acl.found'

export function enforcesAcls({ services }: Call): boolean {
  return hasAuthorizer(services) && !services.config().allowEveryoneIfNoAclFound
}

function isLimited(call: Call, user: string): boolean {
  return enforcesAcls(call) && !isFree(call, user)
}

/** A user whom no ACL limits can get only the patterns that allow everything. */
export function checkEnforced(call: Call, user: string, patterns: Patterns): void {
  if (isLimited(call, user)) return
  if (Object.values(patterns).every((one) => readingOf(one)?.scopes.some(isAll))) return
  const why = `no permission limits user '${user}': take it out of super.users`
  throw new ApiError(400, enforcesAcls(call) ? why : notEnforced)
}

export function granteeOf({ actor: { vhost }, services }: Call, user: string): Grantee {
  const image = services.metadata()
  const ofQueues = ownedTopics(image)
  const kafkaTopics = [...image.topicsByName.keys()].filter((topic) => !ofQueues.has(topic))
  return { user, vhost, kafkaTopics }
}

/** The ACLs that allow something, of one user or all. */
export function allowedTo({ services }: Call, user?: string): AclBinding[] {
  const principal = user === undefined ? undefined : principalOf(user)
  return [...services.metadata().accessControlEntries.values()].filter(
    (acl) =>
      acl.permissionType === permissionTypes.ALLOW &&
      acl.principal === (principal ?? acl.principal),
  )
}

export function isInVhost({ resourceType, resourceName }: AclBinding, vhost: string): boolean {
  if (resourceType !== resourceTypes.TOPIC && resourceType !== resourceTypes.GROUP) return false
  const prefix = vhostPrefix(vhost)
  return prefix === '' ? !resourceName.startsWith('_vhost.') : resourceName.startsWith(prefix)
}

/** Refuses if removing them would stop Kafka's clients, or would leave the user its rights. */
function replaceable(call: Call, { user, vhost, kafkaTopics }: Grantee): AclBinding[] {
  const acls = allowedTo(call, user).filter(
    (acl) => isInVhost(acl, vhost) || acl.resourceName === wildcard,
  )
  const isWider = acls
    .map(scopeOf)
    .some((scope) => scope.name === wildcard || kafkaTopics.some((topic) => covers(scope, topic)))
  if (!isWider) return acls
  throw new ApiError(400, `user '${user}' has rights to Kafka's topics, too: use samsa acl`)
}

/** As they were written, and also of the users whom no ACL limits. */
export function shownPermissions(call: Call, only?: string) {
  const { users } = call.messaging.catalog
  const acls = Map.groupBy(allowedTo(call, only), userOf)
  const free = userNames(call).filter((user) => user === (only ?? user) && isFree(call, user))
  const worded = users.ofKind('wording', only).map(({ user }) => user)
  return [...new Set([...free, ...acls.keys(), ...worded])].flatMap((user) =>
    vhostsOf(call).flatMap((vhost) => {
      if (users.get({ kind: 'ban', user, vhost }) !== undefined) return []
      const [there, own] = [inVhost(call, vhost), acls.get(user) ?? []]
      const patterns = wordingOf(there, user, own) ?? actualPatterns(there, user, own)
      return patterns === null ? [] : { user, vhost, ...patterns }
    }),
  )
}

/** What the ACLs allow. */
export function permissionViews(call: Call, only?: string) {
  const vhosts = vhostsOf(call)
  return [...Map.groupBy(allowedTo(call, only), userOf)].flatMap(([user, acls]) =>
    vhosts.flatMap((vhost) => {
      const patterns = patternsIn(acls, vhost)
      return patterns === null || settingOf(call, { kind: 'ban', user, vhost })
        ? []
        : { user, vhost, ...patterns }
    }),
  )
}

/** In one write, so that denials never come later than what they limit. */
export function grant(
  call: Call,
  bindings: AclBinding[],
  { user, vhost }: Grantee,
  patterns: Patterns,
) {
  const what = `allow user '${user}' in vhost '${vhost}' ${JSON.stringify(patterns)}`
  return audited(call, what, call.services.controller.createAcls({ bindings }))
}

export async function revoke(call: Call, acls: readonly AclBinding[], whose: string) {
  for (let from = 0; from < acls.length; from += aclsPerRequestMax) {
    const filters = acls.slice(from, from + aclsPerRequestMax)
    const what = `delete ${filters.length} ACLs of ${whose}`
    await audited(call, what, call.services.controller.deleteAcls({ filters }))
  }
}

/** Those of the vhost / stay, because Kafka's clients have them, too. */
export async function revokeVhost(call: Call): Promise<void> {
  const { vhost } = call.actor
  if (vhostPrefix(vhost) === '') return
  await revoke(
    call,
    allowedTo(call).filter((acl) => isInVhost(acl, vhost)),
    `vhost '${vhost}'`,
  )
}

/** Records a change by the controller in the audit log, and throws its first refusal. */
export async function audited(
  { actor, messaging }: Call,
  what: string,
  pending: Promise<Outcome | readonly Outcome[]>,
): Promise<void> {
  // Without a response it may still have been made.
  let error = 'REQUEST_TIMED_OUT'
  try {
    const refused = [await pending].flat().find((outcome) => outcome.error !== 'NONE')
    error = refused?.error ?? ''
    if (refused) throw new ApiError(400, refused.message ?? error)
  } finally {
    messaging.rights.changed(actor, { api, change: what, ...(error && { error }) })
  }
}
