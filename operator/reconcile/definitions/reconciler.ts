// Reconciles a KafkaQueue, KafkaExchange, KafkaPolicy or KafkaSchema. Decides whether the resource
// may act, by the rules of topics; the row of its kind then does the work.

import { isUnavailable } from '../../kube/errors.ts'
import { keyOf } from '../../kube/objects.ts'
import type { KafkaCluster } from '../../resources/kafka-cluster.ts'
import { bad, type Finding, withReplaced } from '../../status/conditions.ts'
import {
  homeOf,
  isStaying,
  nonTenantRefusal,
  olderRival,
  recordWithCluster,
} from '../cluster-ref.ts'
import { finalize, type Holding, nounOf, reconcileFinalizer } from '../deletion.ts'
import { suspensionOf } from '../suspension.ts'
import { isOwnName, isOwnVhost, outsideTenant, tenantOf, vhostRule } from '../tenant-limits.ts'
import type { TopicReconcilerOptions } from '../topic-reconciler.ts'
import { writeStatus } from '../write-status.ts'
import { findingOf } from './requests.ts'
import type { DefinitionResource, Outcome, Pass, Row } from './row.ts'
import { claimKey } from './rows.ts'

export const definitionFinalizer = 'samsa.io/definition'

/** How often to check for changes made directly in the cluster. */
const driftCheckMs = 120_000
/** By the reason of Ready. A resource that is waited for also starts a pass when it changes. */
const requeueAfterMs = new Map([
  ['ClusterUnreachable', 2_000],
  ['DeletionDelayed', 2_000],
  ['Settling', 1_000],
  ['TopicRestoring', 2_000],
  ['DeletionBlocked', 5_000],
  ['TopicNotFound', 5_000],
  ['DestinationNotFound', 15_000],
  ['ReferenceNotFound', 15_000],
  ['TopicVanished', 15_000],
  ['NotSupported', 15_000],
])

export interface DefinitionOptions extends TopicReconcilerOptions {
  readonly queuesOn: Pass['queuesOn']
  /** The resource that had that `claimKey` until it was deleted a short while ago. */
  readonly predecessor?: (key: string) => DefinitionResource | undefined
  /** The resources with that `claimKey`. */
  readonly claiming: (key: string) => Iterable<DefinitionResource>
}

interface Job extends DefinitionOptions {
  readonly row: Row
  readonly resource: DefinitionResource
  readonly what: string
  readonly signal: AbortSignal
}

/** Returns the delay until the next pass; null: the resource is gone. */
export async function reconcileDefinition(
  options: DefinitionOptions,
  row: Row,
  resource: DefinitionResource,
  signal: AbortSignal,
): Promise<number | null> {
  const { noun, vhost = '/', name } = row.identity(resource)
  const what = `${noun} ${name}${vhost === '/' ? '' : ` in vhost ${vhost}`}`
  const job = { ...options, row, resource, what, signal }
  const home = homeOf(resource)
  const cluster = options.clusterOf(home.namespace, home.name)
  const outcome = await (isStaying(resource) ? keep : leave)(job, cluster)
  if (outcome === null) return null
  const { finding, loss, status: fields } = outcome
  const findings = withReplaced(finding, loss, resource.status?.conditions)
  await writeStatus<unknown, NonNullable<Outcome['status']>>(
    options,
    row.kind,
    resource,
    { findings, fields },
    signal,
  )
  return requeueAfterMs.get(finding.reason) ?? driftCheckMs
}

async function leave(job: Job, cluster: KafkaCluster | undefined): Promise<Outcome | null> {
  const finding = await finalize(job, holdingOf(job), cluster, job.signal)
  return finding && { finding }
}

async function keep(job: Job, cluster: KafkaCluster | undefined): Promise<Outcome> {
  const { row, resource, signal } = job
  const hold = suspensionOf(row.definition, resource, cluster)
  if (hold !== null) return { finding: hold }
  if (cluster === undefined) {
    const { name } = resource.spec.clusterRef
    return { finding: bad('ClusterNotFound', `there is no KafkaCluster ${name}`) }
  }
  const refusal = refusalOf(job, cluster)
  if (refusal !== null) return { finding: refusal }
  await reconcileFinalizer(job, holdingOf(job), signal)
  const isNew = resource.status?.name === undefined
  const predecessor = isNew ? job.predecessor?.(claimKey(row, resource)) : undefined
  const outcome = await row
    .keep(passOf(job, cluster), resource, predecessor)
    .catch((error: unknown): Outcome => {
      if (signal.aborted || isUnavailable(error)) throw error
      return { finding: findingOf(error) }
    })
  await warnOf(job, cluster, outcome)
  return outcome
}

async function warnOf({ events, row, resource }: Job, cluster: KafkaCluster, outcome: Outcome) {
  const { reason, message: note } = outcome.finding
  const warning = { type: 'Warning', action: `Keep${nounOf(row.kind)}` } as const
  const loss = reason === 'TopicVanished' ? { reason, note } : outcome.loss
  if (loss) await recordWithCluster(events, resource, cluster, { ...warning, ...loss })
  const isReported = resource.status?.conditions?.some(({ message }) => message === note) === true
  if ((reason === 'Refused' || reason === 'Incompatible') && !isReported) {
    await events.record(resource, { ...warning, reason, note })
  }
}

function passOf(job: Job, cluster: KafkaCluster): Pass {
  const { topicsNamed, queuesOn, what, signal } = job
  return {
    topicsNamed,
    queuesOn,
    admin: job.adminOf(cluster),
    cluster,
    what,
    nowMs: job.wallMs(),
    record: (event) => job.events.record(job.resource, event),
    signal,
  }
}

function holdingOf(job: Job): Holding {
  const { row, resource, what } = job
  return {
    resource,
    kind: row.kind,
    definition: row.definition,
    finalizer: definitionFinalizer,
    what,
    successor(cluster) {
      const staying = rivalsOf(job, cluster).find(isStaying)
      return staying === undefined ? null : `${row.kind.kind} ${keyOf(staying)}`
    },
    // A resource that was refused from the start has named a definition of somebody else's.
    isOwn: (cluster) => resource.status?.name !== undefined && refusalOf(job, cluster) === null,
    remove: (removal) => row.remove({ ...passOf(job, removal.cluster), ...removal }, resource),
  }
}

function refusalOf(job: Job, cluster: KafkaCluster): Finding | null {
  const { row, resource, what } = job
  const refusal = nameRefusal(job, resource, cluster)
  if (refusal !== null) return refusal
  const tenant = tenantOf(cluster, resource.metadata.namespace)
  const foreign = tenant === undefined ? [] : row.foreign(tenant, resource)
  if (tenant !== undefined && foreign.length > 0) return outsideTenant(tenant, foreign)
  const older = olderRival(resource, rivalsOf(job, cluster))
  if (older === null) return null
  const owner = `${row.kind.kind} ${keyOf(older)}`
  return bad('ResourceConflict', `${what} belongs to ${owner}, which is older`)
}

function nameRefusal({ row, what }: Job, one: DefinitionResource, cluster: KafkaCluster) {
  const { namespace } = one.metadata
  const tenant = tenantOf(cluster, namespace)
  if (tenant === undefined) return nonTenantRefusal(cluster, namespace)
  if (row.isWithin(tenant, one)) return null
  const { vhost = '/' } = row.identity(one)
  const isMisnamed = isOwnName(tenant, vhost) && !isOwnVhost(tenant, vhost)
  return outsideTenant(tenant, [`the ${what}${isMisnamed ? `: ${vhostRule}` : ''}`])
}

function rivalsOf(job: Job, cluster: KafkaCluster): DefinitionResource[] {
  const { row, resource } = job
  return [...job.claiming(claimKey(row, resource))].filter(
    (one) => one.metadata.uid !== resource.metadata.uid && nameRefusal(job, one, cluster) === null,
  )
}
