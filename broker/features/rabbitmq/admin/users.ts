// The routes of users. A password becomes SCRAM keys, so that Kafka's clients can use it, too; a
// hash of RabbitMQ's is stored as it is. Tags never grant anything: they are shown as they
// were given, and otherwise follow from the rights on the cluster.

import { pbkdf2, randomBytes } from 'node:crypto'
import { promisify } from 'node:util'
import type { PasswordHash } from '@samsa/controller/image'
import { scramMechanismsOf } from '@samsa/controller/scram-credentials'
import { guest } from '../../../access/security/password/log-in.ts'
import { scramKeysOf, scramMechanisms } from '../../../access/security/sasl/scram.ts'
import { type Call, putResponse, type Routes, userNames, userOf, withClusterRight } from './call.ts'
import { ApiError, found } from './errors.ts'
import type { Fields } from './fields.ts'
import { principalOf } from './grants.ts'
import { listed } from './lists.ts'
import { allowedTo, audited, revoke, shownPermissions } from './permissions.ts'
import { changeIfPossible, limitsOf, removeSettings, settingOf } from './user-settings.ts'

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
    const fields = call.body()
    const tags = fields.has('tags') ? fields.words('tags') : null
    const hasExisted = userNames(call).includes(name)
    if (fields.has('password') || fields.has('password_hash')) {
      await setSecret(call, name, secretOf(fields))
    } else if (!hasExisted) throw new ApiError(400, 'password or password_hash is missing')
    const lost = tags === null ? [] : await setTags(call, name, tags)
    // Ansible takes only 204 for a change, and that has no body.
    return putResponse(hasExisted, hasExisted ? [] : [...tagRemarks(call, name, fields), ...lost])
  }),
  'DELETE users/:name': withClusterRight('ALTER', (call, name) =>
    deleteUser(call, existing(call, name).name),
  ),
  'POST users/bulk-delete': withClusterRight('ALTER', async (call) => {
    const named = new Set(call.body().words('users'))
    for (const { name } of userViews(call)) if (named.has(name)) await deleteUser(call, name)
  }),
}

async function deleteUser(call: Call, name: string): Promise<void> {
  if (name === guest && call.services.config().guestEnable) {
    throw new ApiError(400, 'guest is a config of the nodes: set samsa.guest.enable=false')
  }
  await revoke(call, allowedTo(call, name), `user '${name}'`)
  await setSecret(call, name, null)
  // Last, because they limit the user.
  await removeSettings(call, name)
  const closeReason = `user '${name}' is deleted`
  await call.messaging.connections.find({ principal: principalOf(name), closeReason })
}

const algorithmPrefix = 'rabbit_password_hashing_'
const digestBytes = { sha256: 32, sha512: 64 } as const
const hashSaltBytes = 4

/** A password, its hash, or neither. */
export type Secret = string | Omit<PasswordHash, 'name'> | null

export function secretOf(fields: Fields): Secret {
  if (fields.text('password_hash', '') === '') return fields.text('password', '') || null
  const algorithm = fields.name('hashing_algorithm', 'sha256').replace(algorithmPrefix, '')
  const bytes = fields.base64('password_hash')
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

export function tagRemarks(call: Call, name: string, fields: Fields): string[] {
  const requested = fields.words('tags')
  const isPrivileged = ['administrator', 'policymaker', 'monitoring'].some((tag) =>
    requested.includes(tag),
  )
  if (!isPrivileged || view(call, name).tags.includes('administrator')) return []
  return ['tags grant nothing: allow Describe or Alter on the cluster by samsa acl add']
}

/** Only an export shows hashes. */
export function userViews(call: Call) {
  return userNames(call).map((name) => {
    const effective = view(call, name).tags
    const tags = settingOf(call, { kind: 'tags', user: name })?.tags ?? effective
    return {
      name,
      tags,
      effective_tags: effective,
      password_hash: '',
      limits: limitsOf(call, name),
    }
  })
}

function existing(call: Call, name: string) {
  return found(
    userViews(call).find((user) => user.name === name),
    `user '${name}'`,
  )
}

function view({ actor, messaging: { rights } }: Call, name: string) {
  const user = { principal: `User:${name}`, host: actor.host }
  if (rights.mayOnCluster(user, 'ALTER')) return { name, tags: ['administrator'] }
  return { name, tags: [rights.mayOnCluster(user, 'DESCRIBE') ? 'monitoring' : 'management'] }
}
