// The routes of users. A password becomes SCRAM keys, so that Kafka's clients can use it, too; a
// hash of RabbitMQ's is stored as it is. Tags never grant anything, and must not promise a limit
// that does not hold.

import { pbkdf2, randomBytes } from 'node:crypto'
import { promisify } from 'node:util'
import { objectOf, text, type ValueOf } from '@samsa/base/json-shape'
import type { PasswordHash } from '@samsa/controller/image'
import { scramMechanismsOf } from '@samsa/controller/scram-credentials'
import { lockOutRefusal } from '../../../access/security/last-administrator.ts'
import { guest } from '../../../access/security/password/log-in.ts'
import { scramKeysOf, scramMechanisms } from '../../../access/security/sasl/scram.ts'
import { type Call, putResponse, type Routes, userNames, userOf, withClusterRight } from './call.ts'
import { ApiError, found } from './errors.ts'
import { principalOf } from './grants.ts'
import { listed } from './lists.ts'
import {
  allowedTo,
  audited,
  enforcesAcls,
  notEnforced,
  revoke,
  shownPermissions,
} from './permissions.ts'
import { base64, parsed, words, wordsOf } from './shapes.ts'
import { changeIfPossible, limitsOf, removeSettings, settingOf } from './user-settings.ts'

export const userShape = objectOf(
  {},
  { password: text, password_hash: base64, hashing_algorithm: text, tags: words },
)
const bulkDeleteShape = objectOf({}, { users: words })

export const userRoutes: Routes = {
  'GET whoami': (call) => view(call, userOf(call.actor)),
  'GET users': withClusterRight('DESCRIBE', (call) => listed(call, userViews(call))),
  'GET users/without-permissions': withClusterRight('DESCRIBE', (call) => {
    const permitted = new Set(shownPermissions(call).map(({ user }) => user))
    return userViews(call).filter(({ name }) => !permitted.has(name))
  }),
  'GET users/:name': withClusterRight('DESCRIBE', existing),
  'PUT users/:name': withClusterRight('ALTER', async (call, name) => {
    principalOf(name)
    const user = parsed(userShape, call.body())
    const tags = user.tags === undefined ? null : wordsOf(user.tags)
    const hasExisted = userNames(call).includes(name)
    const secret = (user.password ?? user.password_hash) === undefined ? undefined : secretOf(user)
    if (secret === undefined && !hasExisted) {
      throw new ApiError(400, 'password or password_hash is missing')
    }
    // Tools repeat a user's tags with each new password, which must get through.
    const isRepeated = hasExisted && (tags === null || sameTags(tags, shownTags(call, name)))
    if (!isRepeated) checkLimited(call, name, tags ?? [])
    // First, because they may limit the user.
    const lost = tags === null ? [] : await setTags(call, name, tags)
    if (secret !== undefined) await setSecret(call, name, secret)
    // Ansible takes only 204 for a change, and that has no body.
    return putResponse(hasExisted, hasExisted ? [] : [...tagRemarks(call, name, tags), ...lost])
  }),
  'DELETE users/:name': withClusterRight('ALTER', (call, name) =>
    deleteUser(call, existing(call, name).name),
  ),
  'POST users/bulk-delete': withClusterRight('ALTER', async (call) => {
    const named = new Set(wordsOf(parsed(bulkDeleteShape, call.body()).users))
    for (const { name } of userViews(call)) if (named.has(name)) await deleteUser(call, name)
  }),
}

/** Refuses tags by which RabbitMQ would let a user do less than this user could do here. */
function checkLimited(call: Call, name: string, tags: readonly string[]): void {
  if (tags.includes('administrator')) return
  if (!enforcesAcls(call)) {
    throw new ApiError(400, `${notEnforced}; or give user '${name}' the tag administrator`)
  }
  if (!view(call, name).tags.includes('administrator')) return
  const fix = 'take it out of super.users, or remove its Alter on the cluster by samsa acl remove'
  throw new ApiError(400, `user '${name}' would stay an administrator: ${fix}`)
}

const managementTags = ['administrator', 'policymaker', 'monitoring', 'management']

/** As in RabbitMQ. A right on the cluster counts as the tag that it corresponds to. */
export function checkManagementUser(call: Call): void {
  const { actor, messaging } = call
  const tags = settingOf(call, { kind: 'tags', user: userOf(actor) })?.tags
  if (tags === undefined || tags.some((tag) => managementTags.includes(tag))) return
  if (enforcesAcls(call) && messaging.rights.mayOnCluster(actor, 'DESCRIBE')) return
  throw new ApiError(401, `Not management user: give '${userOf(actor)}' the tag management`)
}

function sameTags(a: readonly string[], b: readonly string[]): boolean {
  return a.toSorted().join() === b.toSorted().join()
}

function shownTags(call: Call, user: string): readonly string[] {
  return settingOf(call, { kind: 'tags', user })?.tags ?? view(call, user).tags
}

async function deleteUser(call: Call, name: string): Promise<void> {
  if (name === guest && call.services.config().guestEnable) {
    throw new ApiError(400, 'guest is a config of the nodes: set samsa.guest.enable=false')
  }
  refuseLockOut(call, name)
  await revoke(call, allowedTo(call, name), `user '${name}'`)
  await setSecret(call, name, null)
  // Last, because they limit the user.
  await removeSettings(call, name)
  const closeReason = `user '${name}' is deleted`
  await call.messaging.connections.find({ principal: principalOf(name), closeReason })
}

function refuseLockOut({ services, actor: { principal } }: Call, name: string): void {
  const refusal = lockOutRefusal({ principal, name }, services.config(), services.metadata())
  if (refusal !== null) throw new ApiError(400, refusal)
}

const algorithmPrefix = 'rabbit_password_hashing_'
const digestBytes = { sha256: 32, sha512: 64 } as const
const hashSaltBytes = 4

/** A password, its hash, or neither. */
export type Secret = string | Omit<PasswordHash, 'name'> | null

export function secretOf(user: ValueOf<typeof userShape>): Secret {
  if (!user.password_hash) return user.password || null
  const algorithm = (user.hashing_algorithm ?? 'sha256').replace(algorithmPrefix, '')
  const bytes = Buffer.from(user.password_hash, 'base64')
  const [salt, digest] = [bytes.subarray(0, hashSaltBytes), bytes.subarray(hashSaltBytes)]
  if (
    (algorithm === 'sha256' || algorithm === 'sha512') &&
    digest.length === digestBytes[algorithm]
  ) {
    return { algorithm, salt, digest }
  }
  throw new ApiError(400, 'password_hash is not by SHA-256 or SHA-512: set a new password')
}

/** Null for a hash of Mosquitto's, which no import of definitions could read. */
export function hashJson({ algorithm, salt, digest }: PasswordHash) {
  if (!(algorithm in digestBytes)) return null
  return {
    password_hash: Buffer.concat([salt, digest]).toString('base64'),
    hashing_algorithm: algorithmPrefix + algorithm,
  }
}

export async function setSecret(call: Call, name: string, secret: Secret): Promise<void> {
  if (secret === null) refuseLockOut(call, name)
  const { controller } = call.services
  const what = `${secret === null ? 'delete' : 'set'} the password of user '${name}'`
  const scram = scramMechanismsOf(call.services.metadata(), name)
  if (typeof secret === 'string') {
    const upsertions = await scramCredentials(name, secret)
    await audited(call, what, controller.alterScramCredentials({ upsertions, deletions: [] }))
  } else if (secret === null && scram.length > 0) {
    const deletions = scram.map((mechanism) => ({ name, mechanism }))
    await audited(call, what, controller.alterScramCredentials({ upsertions: [], deletions }))
  } else await audited(call, what, controller.setPasswordHash({ name, hash: secret }))
}

/** For both mechanisms, so that no earlier password stays valid. */
function scramCredentials(name: string, password: string) {
  const all = (['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const).map(async (mechanism) => {
    const { number, hash, iterationsMin: iterations } = scramMechanisms[mechanism]
    const salt = randomBytes(24)
    const salted = await promisify(pbkdf2)(password, salt, iterations, digestBytes[hash], hash)
    return { name, mechanism: number, salt, iterations, ...scramKeysOf(mechanism, salted) }
  })
  return Promise.all(all)
}

/** Returns remarks. */
export function setTags(call: Call, user: string, tags: readonly string[]): Promise<string[]> {
  const isUsual = tags.join() === view(call, user).tags.join()
  return changeIfPossible(call, { kind: 'tags', user }, isUsual ? undefined : { tags })
}

export function tagRemarks(call: Call, name: string, tags: readonly string[] | null): string[] {
  const isPrivileged = ['administrator', 'policymaker', 'monitoring'].some((tag) =>
    tags?.includes(tag),
  )
  if (!isPrivileged || view(call, name).tags.includes('administrator')) return []
  return ['tags grant nothing: allow Describe or Alter on the cluster by samsa acl add']
}

/** Only an export shows hashes. */
export function userViews(call: Call) {
  return userNames(call).map((name) => ({
    name,
    tags: shownTags(call, name),
    effective_tags: view(call, name).tags,
    password_hash: '',
    limits: limitsOf(call, name),
  }))
}

function existing(call: Call, name: string) {
  return found(
    userViews(call).find((user) => user.name === name),
    `user '${name}'`,
  )
}

function view({ actor, messaging: { rights } }: Call, name: string) {
  const user = { principal: `User:${name}`, host: actor.host, listener: actor.listener }
  if (rights.mayOnCluster(user, 'ALTER')) return { name, tags: ['administrator'] }
  return { name, tags: [rights.mayOnCluster(user, 'DESCRIBE') ? 'monitoring' : 'management'] }
}
