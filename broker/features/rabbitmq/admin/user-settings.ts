// The routes of topic permissions and of users' limits, and the changes of all settings of users
// (topology/user-settings.ts).

import { isDeepStrictEqual } from 'node:util'
import { MessagingError } from '../errors.ts'
import { patternProblem } from '../topology/policies.ts'
import {
  type KeyPatterns,
  keyPattern,
  type SettingKey,
  type SettingKind,
  type SettingValues,
  userLimitNames,
} from '../topology/user-settings.ts'
import { type Call, putResponse, type Routes, vhostsOf, withClusterRight } from './call.ts'
import { ApiError, found } from './errors.ts'
import { principalOf, topicPermissionShape } from './grants.ts'
import { limitShape, parsed } from './shapes.ts'

export const userSettingRoutes: Routes = {
  'GET topic-permissions': withClusterRight('DESCRIBE', topicPermissionViews),
  'GET vhosts/:vhost/topic-permissions': withClusterRight('DESCRIBE', topicPermissionViews),
  'GET users/:user/topic-permissions': withClusterRight('DESCRIBE', topicPermissionViews),
  'GET topic-permissions/:vhost/:user': withClusterRight('DESCRIBE', existing),
  'GET topic-permissions/:vhost/:user/:exchange': withClusterRight(
    'DESCRIBE',
    (call, user, exchange) => existing(call, user, exchange)[0],
  ),
  'PUT topic-permissions/:vhost/:user': withClusterRight('ALTER', async (call, user) => {
    const { place: key, patterns } = topicPermissionIn(call, user, call.body())
    const hasExisted = settingOf(call, key) !== undefined
    await change(call, key, patterns)
    return putResponse(hasExisted)
  }),
  'DELETE topic-permissions/:vhost/:user': withClusterRight('ALTER', deleteTopicPermissions),
  'DELETE topic-permissions/:vhost/:user/:exchange': withClusterRight(
    'ALTER',
    deleteTopicPermissions,
  ),
  // Samsa's own, for `samsa user`. They also serve a name that has no password any more.
  'GET user-settings/:user': withClusterRight('DESCRIBE', settingViews),
  'DELETE user-settings/:user': withClusterRight('ALTER', removeSettings),
  'GET user-limits': withClusterRight('DESCRIBE', limitViews),
  'GET user-limits/:user': withClusterRight('DESCRIBE', limitViews),
  'PUT user-limits/:user/:name': withClusterRight('ALTER', (call, user, name) =>
    setLimits(call, user, { [name]: parsed(limitShape, call.body()).value }),
  ),
  'DELETE user-limits/:user/:name': withClusterRight('ALTER', (call, user, name) =>
    setLimits(call, user, { [name]: -1 }),
  ),
}

export function settingOf<Kind extends SettingKind>({ messaging }: Call, key: SettingKey<Kind>) {
  return messaging.catalog.users.get(key)
}

/** `undefined` removes it. */
export async function change<Kind extends SettingKind>(
  call: Call,
  key: SettingKey<Kind>,
  value: SettingValues[Kind] | undefined,
): Promise<void> {
  if (isDeepStrictEqual(settingOf(call, key), value)) return
  await call.messaging.topology.setUserSetting(call.actor, key, value)
}

export async function removeSettings(call: Call, user: string): Promise<void> {
  for (const key of call.messaging.catalog.users.all(user)) await change(call, key, undefined)
}

/** The wording of a permission is left out: it only mirrors ACLs. */
function settingViews({ messaging }: Call, user: string) {
  const all = messaging.catalog.users.all(user).filter(({ kind }) => kind !== 'wording')
  return all.map(({ kind, vhost, key, value }) => {
    const isOfVhost = kind === 'ban' || kind === 'topicPermission'
    return { kind, vhost: isOfVhost ? vhost : null, key, ...value }
  })
}

/**
 * For a setting that is only shown: its request also works when the cluster has no room for more
 * definitions. Returns remarks.
 */
export async function changeIfPossible<Kind extends 'tags' | 'wording'>(
  call: Call,
  key: SettingKey<Kind>,
  value: SettingValues[Kind] | undefined,
): Promise<string[]> {
  try {
    await change(call, key, value)
    return []
  } catch (error) {
    if (!(error instanceof MessagingError) || error.reply !== 'PRECONDITION_FAILED') throw error
    await change(call, key, undefined)
    return [`its ${key.kind} cannot be stored: ${error.reason}`]
  }
}

export function topicPermissionIn({ actor: { vhost } }: Call, user: string, json: unknown) {
  principalOf(user)
  const { exchange, write, read } = parsed(topicPermissionShape, json)
  const key = { kind: 'topicPermission', user, vhost, key: exchange } as const
  const patterns: KeyPatterns = { write, read }
  for (const pattern of Object.values(patterns)) {
    const problem = patternProblem(keyPattern(pattern, key))
    if (problem !== null) throw new ApiError(400, `'${pattern}' ${problem}`)
  }
  return { place: key, patterns }
}

export function topicPermissionViews(call: Call, only?: string) {
  const vhosts = new Set(vhostsOf(call))
  return call.messaging.catalog.users
    .ofKind('topicPermission', only)
    .filter(({ vhost }) => vhosts.has(vhost))
    .map(({ user, vhost, key, value }) => ({ user, vhost, exchange: key, ...value }))
}

function existing(call: Call, user: string, only?: string) {
  const all = topicPermissionViews(call, user).filter(
    ({ exchange }) => exchange === (only ?? exchange),
  )
  found(all[0], `topic permission of '${user}'`)
  return all
}

async function deleteTopicPermissions(call: Call, user: string, only?: string): Promise<void> {
  for (const { vhost, exchange: key } of existing(call, user, only)) {
    await change(call, { kind: 'topicPermission', user, vhost, key }, undefined)
  }
}

/** A negative one is no limit. */
export function userLimitsIn(user: string, limits: Record<string, number>) {
  principalOf(user)
  return Object.entries(limits).map(([key, value]) => {
    if (!userLimitNames.some((known) => known === key)) {
      throw new ApiError(400, `a limit must be ${userLimitNames.join(' or ')}`)
    }
    return [{ kind: 'limit', user, key }, value < 0 ? undefined : { value }] as const
  })
}

async function setLimits(call: Call, user: string, limits: Record<string, number>): Promise<void> {
  for (const [key, limit] of userLimitsIn(user, limits)) await change(call, key, limit)
}

export function limitsOf({ messaging }: Call, user: string): Record<string, number> {
  const limits = messaging.catalog.users.ofKind('limit', user)
  return Object.fromEntries(limits.map(({ key, value }) => [key, value.value]))
}

function limitViews(call: Call, only?: string) {
  const users = new Set(call.messaging.catalog.users.ofKind('limit', only).map(({ user }) => user))
  return Array.from(users, (user) => ({ user, value: limitsOf(call, user) }))
}
