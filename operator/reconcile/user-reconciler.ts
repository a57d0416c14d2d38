// Reconciles a KafkaUser: its credentials in a Secret in its namespace, and its access to the
// brokers (user-access.ts). A Secret of another owner is never overwritten. A generated password
// changes only when an annotation requests it; a deleted one is restored.

import { makeLeaf } from '@samsa/proto/key-stores/issue'
import { isOwnedBy, isRestored, listenersOf, userLabels } from '../desired/names.ts'
import type { KubeClient } from '../kube/client.ts'
import { isConflict } from '../kube/errors.ts'
import { keyOf, kinds, type Metadata, type Secret } from '../kube/objects.ts'
import {
  decoded,
  encoded,
  formerAuthorities,
  isSameData,
  providedAuthority,
  type SecretData,
} from '../pki/authority.ts'
import { leafDue, trustDelayMs } from '../pki/decide.ts'
import { passwordOf, randomSecret } from '../pki/password.ts'
import { keyStoreFiles, trustStoreFiles } from '../pki/pkcs12.ts'
import { isPair, readCertificate } from '../pki/read.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { type KafkaUser, kafkaUser } from '../resources/kafka-user.ts'
import { bad, type Finding, good } from '../status/conditions.ts'
import { followTemplate, templateRefused } from '../steps/template-metadata.ts'
import { clusterKeyOf, homeOf, olderRival } from './cluster-ref.ts'
import { passwordChangedAt, podsRestarted, restartFinding } from './password-users.ts'
import { suspensionOf } from './suspension.ts'
import {
  type Access,
  dropAccess,
  isKnownOtherwise,
  letGo,
  reconcileAccess,
  reconcileLimits,
  type UserReconcilerOptions,
} from './user-access.ts'
import { nameRefusal, passesTo } from './user-handover.ts'
import { claimedName } from './user-rights.ts'
import { writeStatus } from './write-status.ts'

/** Annotation of a KafkaUser: a changed value requests a new password or certificate. */
export const rotateAnnotation = 'samsa.io/rotate'
/** Annotation of its Secret: the value of `rotateAnnotation` that its content was created for. */
const rotationAnnotation = 'samsa.io/rotation'

const checkMs = 600_000
const requeueAfterMs = 10_000
/** Applications' pods are not watched, so only a pass notices that they have restarted. */
const restartRequeueMs = 30_000
const deleteRequeueMs = 2_000
const dayMs = 86_400_000

interface Outcome {
  readonly credentials: Finding
  /** The problem with the user's access to the brokers; null if there is none. */
  readonly access?: Finding | null
  readonly restarted?: Finding | null
  readonly requeueAfterMs: number
  /** Undefined: unchanged. */
  readonly status?: Partial<NonNullable<KafkaUser['status']>> | undefined
}

/** Returns the delay until the next pass; null: after a change, or at the periodic resync. */
export async function reconcileUser(
  options: UserReconcilerOptions,
  user: KafkaUser,
  signal: AbortSignal,
): Promise<number | null> {
  const isDeleted = user.metadata.deletionTimestamp !== undefined
  const outcome = await (isDeleted ? leave : keep)(options, user, signal)
  if (outcome === null) return null
  const { credentials } = outcome
  const isCreated = credentials.status === 'True'
  const findings = new Map([
    ['Ready', isCreated ? (outcome.access ?? good('Ready')) : credentials],
    ['CredentialsReady', credentials],
  ])
  if (outcome.restarted) findings.set(podsRestarted, outcome.restarted)
  await writeStatus(options, kinds.kafkaUser, user, { findings, fields: outcome.status }, signal)
  return outcome.requeueAfterMs
}

/**
 * Handles a deleted KafkaUser; null when done. Kubernetes deletes its Secret by the owner
 * reference.
 */
async function leave(
  options: UserReconcilerOptions,
  user: KafkaUser,
  signal: AbortSignal,
): Promise<Outcome | null> {
  const problem = await letGo(options, user, signal)
  return problem === null ? null : { credentials: problem, requeueAfterMs: deleteRequeueMs }
}

async function keep(
  options: UserReconcilerOptions,
  user: KafkaUser,
  signal: AbortSignal,
): Promise<Outcome> {
  const home = homeOf(user)
  const cluster = options.clusterOf(home.namespace, home.name)
  const hold = suspensionOf(kafkaUser, user, cluster)
  if (hold !== null) return { credentials: hold, requeueAfterMs: checkMs }
  if (cluster === undefined) {
    const credentials = bad('ClusterNotFound', `there is no KafkaCluster ${home.name}`)
    return { credentials, requeueAfterMs: checkMs }
  }
  const refusal = nameRefusal(user, cluster) ?? conflictOf(options, user, cluster)
  // Remove the user from the brokers if its name or credentials are outdated, its namespace is no
  // longer allowed, or its name belongs to another KafkaUser.
  const isOver = refusal !== null || isKnownOtherwise(user)
  const problem = isOver ? await dropAccess(options, user, cluster, signal) : null
  if (problem !== null) return { credentials: problem, requeueAfterMs }
  const known = isOver ? {} : user.status
  if (refusal !== null) return { credentials: refusal, requeueAfterMs, status: known }
  const { authentication } = user.spec
  if (authentication === undefined) {
    const credentials = good('NoCredentials', 'the spec asks for none')
    const access = await reconcileAccess(options, { user, cluster, secretName: null, signal })
    return {
      credentials,
      access: access.problem,
      requeueAfterMs: requeueAfter(access),
      status: access.known,
    }
  }
  const unlimited = isOver ? null : await reconcileLimits(options, user, cluster, signal)
  const { name: ownName, namespace } = user.metadata
  const secretName = user.spec.secretName ?? ownName
  const present = await options.client.get<Secret>(kinds.secret, namespace, secretName, signal)
  const isOurs =
    present === null || isOwnedBy(user, present) || isRestored(userLabels(user), present)
  if (!isOurs) {
    const text = `Secret ${secretName} is there and not of this KafkaUser: it is left alone`
    // Soon: it may be that of a KafkaUser that is about to be pruned.
    return { credentials: unlimited ?? bad('SecretConflict', text), requeueAfterMs, status: known }
  }
  const make = authentication.type === 'tls' ? certificateOf : passwordSecret
  const created = await make(options, { user, cluster, present, signal })
  if (created.problem !== null) {
    return {
      credentials: unlimited ?? bad('NoCredentials', created.problem),
      requeueAfterMs,
      status: known,
    }
  }
  const { client } = options
  const desired =
    created.data &&
    secretOf(user, secretName, created.data, changeOf(present, created.data, options.wallMs()))
  const secret = desired === null ? present : await client.apply(kinds.secret, desired, signal)
  const template = user.spec.template?.secret
  const refused =
    secret && (await followTemplate({ client, signal }, kinds.secret, secret, template))
  const until = created.untilMs === null ? {} : { certificateNotAfter: isoSeconds(created.untilMs) }
  const access = await reconcileAccess(options, { user, cluster, secretName, signal })
  const restarted = secret && (await restartFinding(options, user, secret, signal))
  const restartMs = restarted?.status === 'False' ? restartRequeueMs : checkMs
  return {
    credentials: good('CredentialsReady', `in Secret ${secretName}`),
    access: access.problem ?? (refused === null ? null : bad(templateRefused, refused)),
    restarted,
    requeueAfterMs: Math.min(requeueAfter(access), restartMs),
    status: { ...access.known, secretName, ...until },
  }
}

const requeueAfter = ({ problem }: Access) =>
  problem?.status === 'Unknown' ? requeueAfterMs : checkMs

/**
 * Two KafkaUsers with one name in a cluster would be the same principal, with the rights of both.
 */
function conflictOf(
  { usersNamed }: UserReconcilerOptions,
  user: KafkaUser,
  cluster: KafkaCluster,
): Finding | null {
  const { uid } = user.metadata
  const name = claimedName(user)
  const key = clusterKeyOf(user)
  const rivals = [...usersNamed(name)].filter(
    (one) => clusterKeyOf(one) === key && one.metadata.uid !== uid && !passesTo(one, user),
  )
  const allowed = rivals.filter((one) => nameRefusal(one, cluster) === null)
  const hasName = ({ status }: KafkaUser) => status?.username !== undefined
  // A rival that the brokers still know keeps the name until it is removed from them, even if its
  // namespace is no longer allowed.
  const former = hasName(user) ? undefined : rivals.find(hasName)
  const owner = olderRival(user, allowed) ?? former
  if (owner === undefined) return null
  const text = `user ${name} belongs to KafkaUser ${keyOf(owner)}`
  return bad('ResourceConflict', text)
}

interface Facts {
  readonly user: KafkaUser
  readonly cluster: KafkaCluster
  readonly present: Secret | null
  readonly signal: AbortSignal
}

interface Created {
  /** New content of the Secret, in base64; null if it is unchanged. */
  readonly data: SecretData | null
  readonly untilMs: number | null
  readonly problem: string | null
}

const failed = (problem: string): Created => ({ data: null, untilMs: null, problem })

async function passwordSecret(
  { client }: UserReconcilerOptions,
  { user, cluster, present, signal }: Facts,
): Promise<Created> {
  const { name, namespace, uid } = user.metadata
  const configured = user.spec.authentication?.password?.valueFrom
  let password: string
  if (configured !== undefined) {
    const source = await client.get<Secret>(kinds.secret, namespace, configured.name, signal)
    const text = decoded(source?.data)[configured.key]
    if (text === undefined) return failed(`Secret ${configured.name} has no key ${configured.key}`)
    password = text
  } else {
    const before = decoded(present?.data)['password']
    if (before !== undefined && !isRotationDue(user, present)) password = before
    else password = passwordOf(await seedOf(client, cluster, signal), uid, rotationOf(user))
  }
  const mechanism = user.spec.authentication?.type === 'scram-sha-256' ? '256' : '512'
  const login = 'org.apache.kafka.common.security.scram.ScramLoginModule'
  const jaas = `${login} required username="${name}" password="${escaped(password)}";`
  const bundle = await bundleOf(client, cluster, signal)
  // No ca.p12: a pod that takes the whole Secret as variables does not start with a binary value.
  const data = encoded({
    ...addressesFor(user, cluster),
    ...(bundle !== undefined && { 'ca.crt': bundle }),
    username: name,
    password,
    'sasl.mechanism': `SCRAM-SHA-${mechanism}`,
    'sasl.jaas.config': jaas,
    ...(user.spec.authentication?.accessKey === true && { accessKey: name, secretKey: password }),
  })
  return { data: isSame(data, user, present) ? null : data, untilMs: null, problem: null }
}

async function certificateOf(
  { client, wallMs }: UserReconcilerOptions,
  { user, cluster, present, signal }: Facts,
): Promise<Created> {
  const { name: clusterName, namespace } = cluster.metadata
  const authorityName =
    cluster.spec.certificates?.clients?.secretName ?? `${clusterName}-clients-ca`
  const find = (name: string) => client.get<Secret>(kinds.secret, namespace, name, signal)
  const authority = providedAuthority(decoded((await find(authorityName))?.data))
  const bundle = await bundleOf(client, cluster, signal)
  const signer = readCertificate(authority['ca.crt'])
  const { 'ca.crt': certificate = '', 'ca.key': key = '' } = authority
  if (signer === null || bundle === undefined || !isPair(signer, key)) {
    return failed(`the authority in Secret ${authorityName} is not there yet`)
  }
  const nowMs = wallMs()
  if (signer.untilMs <= nowMs) return failed(`the authority in Secret ${authorityName} is over`)
  const { validityDays = 365, renewalDays = 30 } = user.spec.authentication ?? {}
  const before = decoded(present?.data)
  const leaf = readCertificate(before['user.crt'])
  const isProvided = cluster.spec.certificates?.clients?.generate === false
  const trusted = isProvided ? await find(`${clusterName}-clients-ca-cert`) : null
  const policy = {
    authority: signer,
    former: formerAuthorities(signer, trusted, { nowMs, overlapMs: trustDelayMs }),
    hosts: [],
    isPair: leaf !== null && isPair(leaf, before['user.key']),
    renewalDays,
    isWindowOpen: true,
  }
  const isDue = leafDue(leaf, policy, nowMs) !== null || isRotationDue(user, present)
  let pair = { certificate: before['user.crt'] ?? '', key: before['user.key'] ?? '' }
  if (isDue) {
    const validity = { fromMs: nowMs, untilMs: nowMs + validityDays * dayMs }
    const request = { commonName: user.metadata.name, hosts: [], ...validity }
    pair = await makeLeaf({ certificate, key, untilMs: signer.untilMs }, request)
  }
  const data = {
    ...encoded(addressesFor(user, cluster)),
    ...encoded({ 'user.crt': pair.certificate, 'user.key': pair.key, 'ca.crt': bundle }),
    ...keyStoreFiles(user.metadata.name, pair, present?.data),
    ...trustStoreFiles(bundle, present?.data),
  }
  const untilMs = readCertificate(pair.certificate)?.untilMs ?? null
  return { data: isSame(data, user, present) ? null : data, untilMs, problem: null }
}

/** The authorities that clients trust; undefined until the cluster has them. */
async function bundleOf(client: KubeClient, { metadata }: KafkaCluster, signal: AbortSignal) {
  const name = `${metadata.name}-cluster-ca-cert`
  return decoded((await client.get<Secret>(kinds.secret, metadata.namespace, name, signal))?.data)[
    'ca.crt'
  ]
}

/** Of the listeners that take the user's credentials. */
function addressesFor({ spec }: KafkaUser, cluster: KafkaCluster): SecretData {
  const taking = listenersOf(cluster).filter(
    ({ authentication }) => authentication?.type === spec.authentication?.type,
  )
  const entries = (cluster.status?.listeners ?? []).flatMap(({ name, bootstrap }) =>
    bootstrap !== undefined && taking.some((one) => one.name === name)
      ? [[`bootstrap.${name}`, bootstrap]]
      : [],
  )
  return Object.fromEntries(entries)
}

/** The annotation with the time of the last change of the password. */
function changeOf(present: Secret | null, data: SecretData, nowMs: number): Record<string, string> {
  const former = present?.data?.['password']
  const isChanged = former !== undefined && former !== data['password']
  const at = isChanged ? isoSeconds(nowMs) : present?.metadata.annotations?.[passwordChangedAt]
  return at === undefined ? {} : { [passwordChangedAt]: at }
}

function secretOf(
  user: KafkaUser,
  name: string,
  data: SecretData,
  annotations: Record<string, string>,
): Secret {
  const { metadata, apiVersion, kind } = user
  const owner = { apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true }
  const own: Metadata = {
    name,
    namespace: metadata.namespace,
    labels: userLabels(user),
    annotations: { ...annotations, [rotationAnnotation]: rotationOf(user) },
    ownerReferences: [owner],
  }
  return { apiVersion: 'v1', kind: 'Secret', metadata: own, data }
}

/** The seed of a cluster's passwords; created when first needed. */
async function seedOf(
  client: KubeClient,
  { apiVersion, kind, metadata }: KafkaCluster,
  signal: AbortSignal,
): Promise<string> {
  const name = `${metadata.name}-password-seed`
  const { namespace, uid } = metadata
  const find = async () => {
    const secret = await client.get<Secret>(kinds.secret, namespace, name, signal)
    return decoded(secret?.data)['seed']
  }
  const known = await find()
  if (known !== undefined) return known
  const owner = { apiVersion, kind, name: metadata.name, uid, controller: true }
  const created: Secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, namespace, ownerReferences: [owner] },
    data: encoded({ seed: randomSecret() }),
  }
  try {
    await client.create(kinds.secret, created, signal)
  } catch (error) {
    if (!isConflict(error)) throw error
  }
  const seed = await find()
  if (seed === undefined) throw new Error(`Secret ${name} has no seed`)
  return seed
}

const rotationOf = ({ metadata }: KafkaUser) => metadata.annotations?.[rotateAnnotation] ?? ''

function isRotationDue(user: KafkaUser, present: Secret | null): boolean {
  return (present?.metadata.annotations?.[rotationAnnotation] ?? '') !== rotationOf(user)
}

/** False if the Secret must be written, even if only to set its owner. */
function isSame(data: SecretData, user: KafkaUser, present: Secret | null): boolean {
  if (present === null || !isOwnedBy(user, present)) return false
  return isSameData(data, present.data ?? {}) && !isRotationDue(user, present)
}

const escaped = (text: string) => text.replaceAll('\\', '\\\\').replaceAll('"', '\\"')
const isoSeconds = (ms: number) => new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z')
