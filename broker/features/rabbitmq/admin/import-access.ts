// Plans the import of users and permissions. A name that is in use here may be somebody else's, so
// it gets neither the file's password nor its permissions.

import { createHash, timingSafeEqual } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { objectOf } from '@samsa/base/json-shape'
import { aclKey } from '@samsa/controller/acls'
import type { AclBinding } from '@samsa/controller/requests'
import { hasPassword } from '@samsa/controller/scram-credentials'
import { permissionTypes } from '../../../access/authorization/acl.ts'
import { guest } from '../../../access/security/password/log-in.ts'
import { Passwords } from '../../../access/security/password/passwords.ts'
import { TimeSlices } from '../../../runtime/time-slices.ts'
import { builtInExchanges } from '../topology/effective.ts'
import { queueOnlyPrefix } from '../topology/names.ts'
import type { Patterns } from '../topology/user-settings.ts'
import { type Call, isSet } from './call.ts'
import { ApiError } from './errors.ts'
import { denialsOf, type Grantee, grantsOf, principalOf } from './grants.ts'
import { importedReading } from './import-patterns.ts'
import type { Item, Planner } from './import-plan.ts'
import { aclsPerRequestMax } from './limits.ts'
import { type ParsedPattern, readingOf, scopesOf } from './patterns.ts'
import {
  allowedTo,
  checkEnforced,
  enforcesAcls,
  grant,
  granteeOf,
  isInVhost,
  notEnforced,
  noteGranted,
  patternsOf,
  wordingOf,
} from './permissions.ts'
import { limitsShape, parsed, shortText, wordsOf } from './shapes.ts'
import { change, settingOf, topicPermissionIn, userLimitsIn } from './user-settings.ts'
import { type Secret, secretOf, setSecret, setTags, tagRemarks, userShape } from './users.ts'

const userLimitsShape = objectOf({}, { limits: limitsShape })

export const planUser: Planner = async ({ call, name, json }) => {
  const { services } = call
  const user = parsed(userShape, json)
  const [principal, secret, tags] = [principalOf(name), secretOf(user), wordsOf(user.tags)]
  const remarks = tagRemarks(call, name, tags)
  const { limits: requested = {} } = parsed(userLimitsShape, json)
  const limits = userLimitsIn(name, requested).filter(([key, limit]) => {
    const known = settingOf(call, key)
    if (known && known.value !== limit?.value) remarks.push(`its own ${key.key} stays`)
    return known === undefined && limit !== undefined
  })
  const setLimits = async () => {
    for (const [key, limit] of limits) await change(call, key, limit)
  }
  const limiting = limits.length > 0 ? setLimits : null
  if (await hasSecret(call, name, secret)) return { create: limiting, remarks }
  const config = services.config()
  if (hasPasswordHere(call, name)) {
    // As in our own exports, which lack SCRAM's passwords. It gets nothing new: see `checkOwn`.
    if (secret === null && limiting === null) return { create: null, remarks }
    throw new ApiError(400, 'a user of this name has another password here')
  }
  if (secret === null) return { create: limiting, remarks: ['it has no password', ...remarks] }
  if (config.superUsers.has(principal) || allowedTo(call, name).length > 0) {
    throw new ApiError(400, 'this name has rights here: set its password by samsa user add')
  }
  const mayDoAll = tags.includes('administrator') || isSet(call, 'unrestricted_users')
  if (!mayDoAll && !enforcesAcls(call)) {
    throw new ApiError(400, `${notEnforced}; or accept that by --unrestricted-users`)
  }
  const create = async () => {
    await setLimits()
    if (user.tags !== undefined) remarks.push(...(await setTags(call, name, tags)))
    await setSecret(call, name, secret)
  }
  return { create, remarks }
}

function hasPasswordHere({ services }: Call, name: string): boolean {
  const config = services.config()
  const isPlainUser = config.listeners.some(({ listener }) =>
    config.listenerSecurity(listener).sasl?.plainUsers.has(name),
  )
  return isPlainUser || hasPassword(services.metadata(), name)
}

/** Our own exports list guest without a password. */
function isGuestSecret(secret: Secret): boolean {
  if (secret === null || typeof secret === 'string') return (secret ?? guest) === guest
  return createHash(secret.algorithm)
    .update(secret.salt)
    .update(guest)
    .digest()
    .equals(secret.digest)
}

async function hasSecret({ services }: Call, user: string, secret: Secret): Promise<boolean> {
  if (user === guest && services.config().guestEnable && isGuestSecret(secret)) return true
  if (typeof secret !== 'string') {
    const known = services.metadata().passwordHashes.get(user)
    if (known === undefined || secret === null) return false
    return secret.algorithm === known.algorithm && timingSafeEqual(secret.digest, known.digest)
  }
  const passwords = new Passwords(() => services.metadata())
  return (await passwords.check({ user, password: secret, host: '' })) === 'right'
}

function checkUser({ accepted }: Item, user: string): void {
  if (!accepted('user').has(user)) {
    throw new ApiError(400, 'its user is left out or not in the file')
  }
}

/** Before a change: without a password in the file, the name here may be somebody else's. */
function checkOwn({ call, accepted }: Item, user: string): void {
  const json = accepted('user').get(user)
  if (!json || secretOf(parsed(userShape, json)) !== null || !hasPasswordHere(call, user)) return
  const fix = 'if it is the same user, set this by the management API'
  throw new ApiError(400, `its user has a password here, and none in the file: ${fix}`)
}

export const planTopicPermission: Planner = (item) => {
  const { call, json } = item
  const user = parsed(shortText, json.user, 'user')
  checkUser(item, user)
  const { place: key, patterns } = topicPermissionOrFix(call, user, json)
  const known = settingOf(call, key)
  if (known !== undefined && (known.write !== patterns.write || known.read !== patterns.read)) {
    throw new ApiError(400, 'the user has another topic permission for this exchange, which stays')
  }
  if (known === undefined) checkOwn(item, user)
  const denials = new Set(denialsOf(granteeOf(call, user), json).map(aclKey))
  const isDenied = [...call.services.metadata().accessControlEntries.values()].some(
    (acl) => acl.permissionType === permissionTypes.DENY && denials.has(aclKey(acl)),
  )
  return {
    create: known === undefined ? () => change(call, key, patterns) : null,
    remarks: isDenied ? ['an ACL denies the whole exchange: delete it by samsa acl remove'] : [],
  }
}

function topicPermissionOrFix(call: Call, user: string, json: unknown) {
  try {
    return topicPermissionIn(call, user, json)
  } catch (error) {
    if (!(error instanceof ApiError)) throw error
    const fix = 'rewrite it in the file, or a new permission denies the whole exchange'
    throw new ApiError(400, `${error.message}: ${fix}`)
  }
}

export const planPermission: Planner = async (item) => {
  const { call, name: user, json } = item
  const { vhost } = call.actor
  if (settingOf(call, { kind: 'ban', user, vhost }) !== undefined) {
    throw new ApiError(400, 'it was deleted here: set it again by PUT /api/permissions')
  }
  const patterns = patternsOf(json)
  checkEnforced(call, user, patterns)
  if (!enforcesAcls(call)) {
    // Nothing is stored for it: it begins to hold when its user and its vhost exist.
    const isNew = item.isNew('user', user) || item.isNew('vhost', vhost)
    return { create: isNew ? async () => undefined : null }
  }
  checkUser(item, user)
  const grantee = granteeOf(call, user)
  const { acls, remarks } = grantsOf(grantee, patterns, await readerOf(item, patterns))
  const known = new Set(
    allowedTo(call, user)
      .filter((acl) => isInVhost(acl, vhost))
      .map(rightKey),
  )
  // One that allows nothing is only its wording.
  const isThere = known.size > 0 || wordingOf(call, user) !== undefined
  if (isThere && acls.every((acl) => known.has(rightKey(acl)))) return { create: null, remarks }
  checkOwn(item, user)
  // Somebody may have narrowed them since an earlier import.
  if (known.size > 0 && !isUntouched(call, grantee, patterns, known)) {
    throw new ApiError(400, 'the user has other ACLs in this vhost, which stay')
  }
  const all = [...denialsFor(item, grantee), ...acls]
  if (all.length > aclsPerRequestMax) {
    throw new ApiError(
      400,
      `it needs more than ${aclsPerRequestMax} ACLs: use prefixes in its patterns`,
    )
  }
  const create = async () => {
    await grant(call, all, grantee, patterns)
    remarks.push(...(await noteGranted(call, user, patterns)))
  }
  return { create, remarks }
}

/** A right under either name of a queue is the same permission. */
function rightKey(acl: AclBinding): string {
  const { resourceName: name } = acl
  const plain = name.startsWith(queueOnlyPrefix) ? name.slice(queueOnlyPrefix.length) : name
  return aclKey({ ...acl, resourceName: plain })
}

/** Reads the permission's patterns with the names of its vhost in the file. */
async function readerOf(
  { call, accepted }: Item,
  declared: Patterns,
): Promise<(pattern: string) => ParsedPattern> {
  const patterns = new Set(Object.values(declared))
  if ([...patterns].every((pattern) => readingOf(pattern)?.isExact)) return scopesOf
  const builtIn = builtInExchanges(call.actor.vhost).map(({ name }) => name)
  const names = new Set([...builtIn, ...accepted('exchange').keys(), ...accepted('queue').keys()])
  names.delete('')
  const [readings, slices] = [new Map<string, ParsedPattern>(), new TimeSlices()]
  for (const one of patterns) readings.set(one, await importedReading(one, names, slices))
  return (pattern) => readings.get(pattern) ?? scopesOf(pattern)
}

/** Whether the user's ACLs are what these patterns became earlier, when fewer names were known. */
function isUntouched(call: Call, grantee: Grantee, declared: Patterns, known: ReadonlySet<string>) {
  const { user, vhost } = grantee
  if (settingOf(call, { kind: 'wording', user, vhost }) !== undefined) {
    return isDeepStrictEqual(wordingOf(call, user), declared)
  }
  if (Object.values(declared).some((pattern) => readingOf(pattern) === null)) return false
  const earlier = new Set(grantsOf(grantee, declared).acls.map(rightKey))
  return earlier.size === known.size && [...earlier].every((key) => known.has(key))
}

/** For the user's topic permissions that are left out. */
function denialsFor({ file, accepted }: Item, grantee: Grantee) {
  const { user, vhost } = grantee
  const kept = new Set(
    [...accepted('topic-permission').values()].flatMap((json) =>
      json.user === user ? [json.exchange] : [],
    ),
  )
  return (file.topic_permissions ?? [])
    .filter((json) => json.user === user && json.vhost === vhost && !kept.has(json.exchange))
    .flatMap((topicPermission) => denialsOf(grantee, topicPermission))
}
