// Reconciles a KafkaMirror: creates the mirror, keeps its settings, promotes its topics, and
// reports its lag. Deleting the resource deletes the mirror, and never a topic.

import {
  chosenTopics,
  lossesOf,
  obstaclesOf,
  PromotionError,
} from '@samsa/kafka-client/mirror/promotion'
import { type MirrorStatus, problemsOf } from '@samsa/kafka-client/mirror/status'
import { AdminError, type ClusterAdmin } from '../cluster/admin.ts'
import { isNotFound } from '../kube/errors.ts'
import { kinds } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { type KafkaMirror, kafkaMirror } from '../resources/kafka-mirror.ts'
import { bad, type Finding, good, unknown } from '../status/conditions.ts'
import { InvalidLogInError, SecretMissingError, settingsOf } from './mirror-settings.ts'
import { suspensionOf } from './suspension.ts'
import type { TopicReconcilerOptions } from './topic-reconciler.ts'
import { writeStatus } from './write-status.ts'

export const mirrorFinalizer = 'samsa.io/mirror'

/** No watch reports the lag, or a changed Secret. */
const lagCheckMs = 15_000
const requeueAfterMs = 3_000
const linesMax = 100

export type MirrorReconcilerOptions = Omit<TopicReconcilerOptions, 'topicsNamed' | 'queuesOn'>

interface Pass extends MirrorReconcilerOptions {
  readonly mirror: KafkaMirror
  readonly admin: ClusterAdmin
  readonly signal: AbortSignal
  /** Filled in as far as the pass gets. */
  readonly fields: Partial<NonNullable<KafkaMirror['status']>>
}

/** Returns the delay until the next pass; null: after a change, or at the periodic resync. */
export async function reconcileMirror(
  options: MirrorReconcilerOptions,
  mirror: KafkaMirror,
  signal: AbortSignal,
): Promise<number | null> {
  const { metadata, spec, status } = mirror
  const cluster = options.clusterOf(metadata.namespace, spec.clusterRef.name)
  const isThere = cluster !== undefined && cluster.metadata.deletionTimestamp === undefined
  const isDeleted = metadata.deletionTimestamp !== undefined
  if (isDeleted && !isThere) return finalize(options, mirror, null, signal)
  const hold = suspensionOf(kafkaMirror, mirror, cluster)
  if (hold !== null) {
    const report = { findings: new Map([['Ready', hold]]), fields: undefined }
    await writeStatus(options, kinds.kafkaMirror, mirror, report, signal)
    return lagCheckMs
  }
  if (isDeleted && isThere) return finalize(options, mirror, cluster, signal)
  const admin = isThere ? options.adminOf(cluster) : null
  const fields = status?.settingsHash === undefined ? {} : { settingsHash: status.settingsHash }
  const finding =
    admin === null
      ? bad('ClusterNotFound', `there is no KafkaCluster ${spec.clusterRef.name}`)
      : await keep({ ...options, mirror, admin, signal, fields }).catch(findingOf)
  const report = { findings: new Map([['Ready', finding]]), fields }
  await writeStatus(options, kinds.kafkaMirror, mirror, report, signal)
  if (finding.reason === 'Promoted') return null
  return finding.status === 'True' || finding.reason === 'Refused' ? lagCheckMs : requeueAfterMs
}

function findingOf(error: unknown): Finding {
  if (error instanceof SecretMissingError) return bad('SecretNotFound', error.message)
  if (error instanceof PromotionError || error instanceof InvalidLogInError)
    return bad('Refused', error.message)
  if (!(error instanceof AdminError)) throw error
  const isSilent = error.code === 'UNREACHABLE'
  return isSilent ? unknown('ClusterUnreachable', error.message) : bad('Refused', error.message)
}

async function keep(pass: Pass): Promise<Finding> {
  const { mirror, admin, signal } = pass
  const { name, finalizers = [], resourceVersion } = mirror.metadata
  if (!finalizers.includes(mirrorFinalizer)) {
    const metadata = { finalizers: [...finalizers, mirrorFinalizer], resourceVersion }
    await pass.client.merge(kinds.kafkaMirror, mirror, { metadata }, signal)
  }
  const before = await admin.mirror(name, signal)
  // A promotion goes first: its source and Secrets may be gone.
  const waitsFor = before === null ? [] : await promote(pass, before)
  const promoted = mirror.spec.promote ? await admin.mirror(name, signal) : before
  const isChanged = promoted?.state !== 'promoted' && (await reconcileSettings(pass, promoted))
  const now = isChanged ? await admin.mirror(name, signal) : promoted
  if (now === null || before === null) return bad('Starting', 'the mirror is being created')
  Object.assign(pass.fields, {
    topics: now.topics.length,
    promoted: now.topics.filter(({ state }) => state === 'promoted').length,
    ...(now.lag !== null && { lag: now.lag }),
    leftOut: now.leftOut.slice(0, linesMax),
    usersWithoutPassword: now.usersWithoutPassword.slice(0, linesMax),
  })
  if (now.state === 'promoted') return good('Promoted')
  if (waitsFor.length > 0) return bad('Promoting', `waits: ${firstOf(waitsFor)}`)
  const problems = problemsOf(now)
  return problems.length === 0 ? good('Mirroring') : bad('NotFollowing', firstOf(problems))
}

function firstOf(lines: readonly string[]): string {
  return lines.slice(0, 5).join('; ').slice(0, 1_000)
}

/** Returns whether it has changed the mirror. */
async function reconcileSettings(pass: Pass, now: MirrorStatus | null): Promise<boolean> {
  const { client, mirror, admin, fields, signal } = pass
  const { settings, hash } = await settingsOf(client, mirror, signal)
  const shown = ['source', 'pattern', 'bytesPerSecond', 'followsRights'] as const
  const isSame = hash === fields.settingsHash && shown.every((one) => now?.[one] === settings[one])
  // A promotion that was withdrawn may have left them so.
  const isPaused = !mirror.spec.promote && now?.topics.some(({ state }) => state === 'paused')
  if (isSame && !isPaused) return false
  await admin.putMirror(settings, signal)
  Object.assign(fields, { settingsHash: hash })
  return true
}

/** Returns what the promotion waits for. */
async function promote(
  { mirror, admin, events, signal }: Pass,
  now: MirrorStatus,
): Promise<string[]> {
  if (mirror.spec.promote === undefined || now.state === 'promoted') return []
  const { topics = [], force = false } = mirror.spec.promote
  if (now.state === 'deleted' && !force) return ['the mirror is being created again']
  const promotion = { name: now.name, topics, force }
  if (topics.length > 0 && chosenTopics(now, promotion).length === 0) return []
  const obstacles = force ? [] : obstaclesOf(now, promotion)
  if (obstacles.length > 0) return obstacles
  const note = force ? firstOf(lossesOf(now, promotion)) : ''
  if (note !== '') {
    await events.record(mirror, {
      type: 'Warning',
      reason: 'PromotingByForce',
      action: 'Promote',
      note,
    })
  }
  return admin.promoteMirror(promotion, signal)
}

async function finalize(
  { client, adminOf, events, deletionTimeouts, wallMs }: MirrorReconcilerOptions,
  mirror: KafkaMirror,
  cluster: KafkaCluster | null,
  signal: AbortSignal,
): Promise<number | null> {
  const { name, uid, finalizers = [] } = mirror.metadata
  if (!finalizers.includes(mirrorFinalizer)) return null
  try {
    if (cluster !== null) {
      const note = `deleting mirror ${name} with its KafkaMirror; its topics stay`
      await events.record(cluster, {
        type: 'Normal',
        reason: 'DeletingMirror',
        action: 'Delete',
        note,
      })
      await adminOf(cluster).deleteMirror(name, signal)
    }
  } catch (error) {
    if (!(error instanceof AdminError)) throw error
    // After a while the mirror is left in the cluster, so that the namespace is not blocked.
    if (!deletionTimeouts.isOver(uid, wallMs())) return requeueAfterMs
    const note = `mirror ${name} stays in the cluster: ${error.message}`
    await events.record(mirror, {
      type: 'Warning',
      reason: 'MirrorLeftBehind',
      action: 'Delete',
      note,
    })
  }
  deletionTimeouts.forget(uid)
  const metadata = { finalizers: finalizers.filter((one) => one !== mirrorFinalizer) }
  await client.merge(kinds.kafkaMirror, mirror, { metadata }, signal).catch((error: unknown) => {
    if (!isNotFound(error)) throw error
  })
  return null
}
