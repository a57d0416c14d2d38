// Applies a KafkaUser to the brokers: SCRAM credentials from the password in its Secret, ACLs and
// quotas. The user name is recorded in the status before the brokers are changed, and stays there
// until the user is removed from them. What the user had before is adopted, and stays. Deleting the
// KafkaUser removes everything, unless another takes the user over (user-handover.ts). A finalizer
// waits for that, unless the cluster is gone, or is in another namespace and keeps failing.

import type { ClusterAdmin } from '../cluster/admin.ts'
import { listenersOf } from '../desired/names.ts'
import type { KubeClient } from '../kube/client.ts'
import { isNotFound, isUnavailable, isUndeclared, KubeError } from '../kube/errors.ts'
import type { EventRecorder, KubeEvent } from '../kube/event-recorder.ts'
import { keyOf, kinds, type Secret } from '../kube/objects.ts'
import { decoded } from '../pki/authority.ts'
import { digestOf, type ScramMechanism, scramCredential } from '../pki/password.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { type KafkaUser, kafkaUser } from '../resources/kafka-user.ts'
import { bad, type Finding, unknown } from '../status/conditions.ts'
import { homeOf, recordWithCluster } from './cluster-ref.ts'
import { isDeletionDue } from './deletion-delay.ts'
import type { DeletionTimeouts } from './deletion-timeouts.ts'
import { suspensionOf } from './suspension.ts'
import { limitedUser, tenantOf } from './tenant-limits.ts'
import {
  hasFinalizer,
  isManaged,
  predecessorOf,
  successorsOf,
  type UserIndex,
  userFinalizer,
} from './user-handover.ts'
import {
  applyRights,
  dropRights,
  invalidAcl,
  requestsAny,
  unnamedRights,
  usernameOf,
  withoutAuthorization,
} from './user-rights.ts'
import { isSame } from './write-status.ts'

export interface UserReconcilerOptions extends UserIndex {
  readonly client: KubeClient
  readonly adminOf: (cluster: KafkaCluster) => ClusterAdmin
  readonly events: EventRecorder
  readonly deletionTimeouts: DeletionTimeouts
  readonly clusterOf: (namespace: string, name: string) => KafkaCluster | undefined
  readonly wallMs: () => number
}

/** Annotation of its Secret: a digest of the credentials last sent to the brokers. */
const appliedAnnotation = 'samsa.io/applied'

const mechanisms = {
  'scram-sha-256': 'SCRAM-SHA-256',
  'scram-sha-512': 'SCRAM-SHA-512',
} as const satisfies Record<string, ScramMechanism>

interface Facts {
  readonly user: KafkaUser
  readonly cluster: KafkaCluster
  /** Null for a user without credentials. */
  readonly secretName: string | null
  readonly signal: AbortSignal
}

export interface Access {
  /** The reason why the user is not ready; null if it is. */
  readonly problem: Finding | null
  /** The fields of the status that tell what the brokers know of the user. */
  readonly known: { readonly username?: string; readonly adopted?: readonly string[] }
}

export async function reconcileAccess(
  options: UserReconcilerOptions,
  facts: Facts,
): Promise<Access> {
  const { user, problem } = limitedUser(facts.user, facts.cluster)
  const access = await reconcileAllowed(options, { ...facts, user })
  // An unreachable cluster comes first: the limits are not in force then.
  const isUnknown = access.problem?.status === 'Unknown'
  return isUnknown ? access : { ...access, problem: problem ?? access.problem }
}

/** Before the Secret, with which a tenant could make the pass fail. Returns the problem, if any. */
export async function reconcileLimits(
  { adminOf }: UserReconcilerOptions,
  user: KafkaUser,
  cluster: KafkaCluster,
  signal: AbortSignal,
): Promise<Finding | null> {
  if (tenantOf(cluster, user.metadata.namespace) === undefined || !isManaged(user)) return null
  try {
    const target = { admin: adminOf(cluster), cluster, signal }
    await applyRights(target, limitedUser(user, cluster).user, new Set(user.status?.adopted))
    return null
  } catch (error) {
    if (signal.aborted || isUnavailable(error)) throw error
    return unreachable(error)
  }
}

async function reconcileAllowed(options: UserReconcilerOptions, facts: Facts): Promise<Access> {
  const { user, cluster, signal } = facts
  const mechanism = mechanismOf(user)
  const knownWith = (adopted: readonly string[]) => ({
    username: usernameOf(user),
    ...(adopted.length > 0 && { adopted }),
  })
  const problem =
    withoutAuthorization(user, cluster) ?? invalidAcl(user) ?? withoutListener(user, cluster)
  // With the finalizer, there may be rights that the spec no longer contains.
  if (mechanism === null && !requestsAny(user) && !hasFinalizer(user)) {
    return { problem, known: knownWith([]) }
  }
  // Without a name in the status, the next pass adopts again.
  let known: Access['known'] = {}
  try {
    const adopted = new Set(await adoptedOf(options, facts))
    await noteAccess(options, facts, knownWith([...adopted]))
    known = knownWith([...adopted])
    const target = { admin: options.adminOf(cluster), cluster, signal }
    const left = [
      ...(mechanism === null ? [] : await reconcileScram(options, facts, mechanism, adopted)),
      ...(await applyRights(target, user, adopted)),
    ]
    return { problem, known: knownWith(left) }
  } catch (error) {
    if (isUndeclared(error)) return { problem: outdatedDefinitions, known }
    if (signal.aborted || isUnavailable(error)) throw error
    if (error instanceof KubeError && known.username === undefined) throw error
    return { problem: unreachable(error), known }
  }
}

const outdatedDefinitions = bad(
  'DefinitionsOutdated',
  'the user exists already, and the status cannot record what it has: upgrade the definitions',
)

/** What the user had before this resource first changed it, and the spec does not name. */
async function adoptedOf(
  options: UserReconcilerOptions,
  { user, cluster, signal }: Facts,
): Promise<readonly string[]> {
  const { spec, status, metadata } = user
  const { adminOf, events } = options
  if (isManaged(user)) return spec.pruneAdopted === true ? [] : (status?.adopted ?? [])
  const admin = adminOf(cluster)
  const mechanism = mechanismOf(user)
  const passwords = mechanism === null ? [] : await admin.scramOf(metadata.name, signal)
  if (passwords.some((one) => one === mechanism || wantsAccessKey(user))) {
    const note = `user ${metadata.name} had a password: only the one in its Secret is valid now`
    await events.record(user, {
      type: 'Warning',
      reason: 'PasswordReplaced',
      action: 'Adopt',
      note,
    })
  }
  if (spec.pruneAdopted === true) return []
  // What only the spec of a predecessor has granted ends with it.
  const predecessor = predecessorOf(options, user)
  if (predecessor !== undefined) return predecessor.status?.adopted ?? []
  const others = passwords.filter((one) => one !== mechanism).map(passwordText)
  return [...others, ...(await unnamedRights({ admin, cluster, signal }, user))]
}

const passwordText = (mechanism: string) => `password for ${mechanism}`

/**
 * Whether brokers know the user by an outdated name, or with credentials that the spec no longer
 * asks for.
 */
export function isKnownOtherwise(user: KafkaUser): boolean {
  const { username, secretName } = user.status ?? {}
  if (username === undefined) return false
  const hadCredentials = secretName !== undefined
  return username !== usernameOf(user) || (hadCredentials && !user.spec.authentication)
}

/**
 * Removes the user named in the status from the brokers. Not any other: a tenant can add our
 * finalizer to a resource, but cannot write its status. Returns the problem; null: none.
 */
export async function dropAccess(
  { adminOf, events }: UserReconcilerOptions,
  user: KafkaUser,
  cluster: KafkaCluster,
  signal: AbortSignal,
): Promise<Finding | null> {
  const { username, secretName } = user.status ?? {}
  if (username === undefined || !hasFinalizer(user)) return null
  const note = `deleting credentials, rights and quotas of ${username} (KafkaUser ${keyOf(user)})`
  const event = { type: 'Normal', reason: 'DeletingUser', action: 'Delete', note } as const
  await recordWithCluster(events, user, cluster, event)
  try {
    const admin = adminOf(cluster)
    if (secretName !== undefined && username === user.metadata.name) {
      const remove = await admin.scramOf(username, signal)
      if (remove.length > 0) await admin.alterScram(username, { set: [], remove }, signal)
    }
    await dropRights({ admin, cluster, signal }, username)
    return null
  } catch (error) {
    if (signal.aborted || isUnavailable(error)) throw error
    return unreachable(error)
  }
}

function unreachable(error: unknown): Finding {
  return unknown('ClusterUnreachable', error instanceof Error ? error.message : String(error))
}

function mechanismOf({ spec }: KafkaUser): ScramMechanism | null {
  const type = spec.authentication?.type
  return type === 'scram-sha-256' || type === 'scram-sha-512' ? mechanisms[type] : null
}

const wantsAccessKey = ({ spec }: KafkaUser) => spec.authentication?.accessKey === true

/** Returns the passwords of other mechanisms that remain adopted. */
async function reconcileScram(
  { client, adminOf }: UserReconcilerOptions,
  { user, cluster, secretName, signal }: Facts,
  mechanism: ScramMechanism,
  adopted: ReadonlySet<string>,
): Promise<string[]> {
  const { name, namespace } = user.metadata
  if (secretName === null) throw new Error(`the password of ${name} has no Secret`)
  const secret = await client.get<Secret>(kinds.secret, namespace, secretName, signal)
  const { password } = decoded(secret?.data)
  if (secret === null || password === undefined) throw new Error(`Secret ${secretName} is gone`)
  const admin = adminOf(cluster)
  const isApplied = (digest: string) => secret.metadata.annotations?.[appliedAnnotation] === digest
  const noteApplied = async (digest: string) => {
    if (isApplied(digest)) return
    const annotations = { [appliedAnnotation]: digest }
    await client.merge(kinds.secret, secret, { metadata: { annotations } }, signal)
  }
  if (wantsAccessKey(user)) {
    const digest = digestOf(cluster.metadata.uid, 'access key', password)
    const isKnown = isApplied(digest) && (await admin.hasAccessKey(name, signal))
    if (!isKnown) await admin.setAccessKey(name, password, signal)
    await noteApplied(digest)
    return []
  }
  const present = await admin.scramOf(name, signal)
  const others = present.filter((one) => one !== mechanism)
  const remove = others.filter((one) => !adopted.has(passwordText(one)))
  const left = others.map(passwordText).filter((text) => adopted.has(text))
  const digest = digestOf(cluster.metadata.uid, mechanism, password)
  if (present.includes(mechanism) && isApplied(digest) && remove.length === 0) return left
  // Also beside a mere removal, which would leave a user with an access key without any password.
  const set = [await scramCredential(mechanism, password)]
  await admin.alterScram(name, { set, remove }, signal)
  await noteApplied(digest)
  return left
}

function withoutListener({ spec }: KafkaUser, cluster: KafkaCluster): Finding | null {
  const type = spec.authentication?.type
  if (type === undefined) return null
  const listeners = listenersOf(cluster)
  if (listeners.some(({ authentication }) => authentication?.type === type)) return null
  const message = `no listener of KafkaCluster ${cluster.metadata.name} has authentication ${type}`
  return bad('NoListener', message)
}

/**
 * Records the user before the brokers are changed, so that cleanup can always find it. The
 * finalizer comes last: with it, what is not recorded as adopted may be removed.
 */
async function noteAccess(
  { client }: UserReconcilerOptions,
  { user, secretName, signal }: Facts,
  { username, adopted }: Access['known'],
): Promise<void> {
  const { apiVersion, kind, metadata, status } = user
  const { name, namespace, finalizers = [] } = metadata
  let { resourceVersion } = metadata
  const noted = { ...status, username, adopted, secretName: secretName ?? undefined }
  if (!isSame(noted, status)) {
    // Conditional on resourceVersion: a newer status may name a user that the brokers still have.
    const object = {
      apiVersion,
      kind,
      metadata: { name, namespace, resourceVersion },
      status: noted,
    }
    const written = await client.applyStatus<KafkaUser>(kinds.kafkaUser, object, signal)
    resourceVersion = written.metadata.resourceVersion
  }
  if (hasFinalizer(user)) return
  const patch = { metadata: { finalizers: [...finalizers, userFinalizer], resourceVersion } }
  await client.merge(kinds.kafkaUser, user, patch, signal)
}

/** Handles a deleted KafkaUser. Returns what it has to wait for; null when done. */
export async function letGo(
  options: UserReconcilerOptions,
  user: KafkaUser,
  signal: AbortSignal,
): Promise<Finding | null> {
  const { client, clusterOf, deletionTimeouts } = options
  const { uid, finalizers = [], resourceVersion } = user.metadata
  if (!hasFinalizer(user)) return null
  const home = homeOf(user)
  const cluster = clusterOf(home.namespace, home.name)
  // Without the cluster there is nothing to remove, and waiting would block the namespace.
  if (cluster !== undefined && cluster.metadata.deletionTimestamp === undefined) {
    const waitsFor =
      suspensionOf(kafkaUser, user, cluster) ?? (await giveUpUser(options, user, cluster, signal))
    if (waitsFor !== null) return waitsFor
  }
  deletionTimeouts.forget(uid)
  const left = finalizers.filter((one) => one !== userFinalizer)
  // Conditional on resourceVersion: another pass may have recorded new access meanwhile.
  const patch = { metadata: { finalizers: left, resourceVersion } }
  try {
    await client.merge(kinds.kafkaUser, user, patch, signal)
  } catch (error) {
    if (!isNotFound(error)) throw error
  }
  return null
}

async function giveUpUser(
  options: UserReconcilerOptions,
  user: KafkaUser,
  cluster: KafkaCluster,
  signal: AbortSignal,
): Promise<Finding | null> {
  const { wallMs, events, deletionTimeouts } = options
  const { metadata, status } = user
  const name = usernameOf(user)
  const recordEvent = (type: KubeEvent['type'], reason: string, note: string) =>
    recordWithCluster(events, user, cluster, { type, reason, action: 'Delete', note })
  const successors = successorsOf(options, user, cluster)
  const owner = successors.find(isManaged)
  if (owner !== undefined) {
    const note = `user ${name} passes from KafkaUser ${keyOf(user)} to ${keyOf(owner)}`
    await recordEvent('Normal', 'UserHandedOver', note)
    return null
  }
  // Access ends at once, unless a successor is in sight or no spec could bring back what is lost.
  const isWorthWaiting = successors.length > 0 || status?.adopted !== undefined
  if (isWorthWaiting && !isDeletionDue(metadata, wallMs())) {
    return bad('DeletionDelayed', `user ${name} is removed unless another KafkaUser takes it over`)
  }
  const problem = await dropAccess(options, user, cluster, signal)
  if (problem === null) return null
  // A cluster in the same namespace is waited for, as deleting the namespace deletes it too. A
  // cluster elsewhere must not block the namespace's deletion forever.
  const isBeside = cluster.metadata.namespace === metadata.namespace
  if (isBeside || !deletionTimeouts.isOver(metadata.uid, wallMs())) return problem
  const note = `credentials, rights and quotas of ${name} stay in the cluster: ${problem.message}`
  await recordEvent('Warning', 'UserLeftBehind', note)
  return null
}
