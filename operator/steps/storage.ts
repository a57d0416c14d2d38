// Step: creates volume claims and grows them, also in use and when they fill; adopts those that a
// removed node or a deleted cluster of the same name left. Never shrinks or deletes a volume:
// only a claim that has none yet is made again when the spec changes.

import { emptyMetadataLog } from '@samsa/proto/readiness'
import {
  annotationKeys,
  type ClusterNode,
  hasRole,
  isOwnedBy,
  labelKeys,
  ownerOf,
  ports,
} from '../desired/names.ts'
import { unprunable, volumeClaims } from '../desired/pods.ts'
import { type MetadataTemplate, withTemplateMetadata } from '../desired/template-metadata.ts'
import { isConflict, isUnavailable, KubeError } from '../kube/errors.ts'
import { type KubeObject, kinds, type Pod, type VolumeClaim } from '../kube/objects.ts'
import { keptOf } from '../observe/kept-volumes.ts'
import { viewOf } from '../observe/pods.ts'
import {
  clusterIdsOf,
  growthOf,
  isBeingDeleted,
  isUnbound,
  nodeIdOf,
  quantityBytes,
} from '../observe/volumes.ts'
import { bad, type Finding, good } from '../status/conditions.ts'
import { volumeLoss, whyNotAbandoned } from './lost-volumes.ts'
import type { Pass, Step } from './step.ts'
import { followTemplate } from './template-metadata.ts'
import { grownSize, spaceFinding, type VolumeSpace, volumeSpace } from './volume-space.ts'

/** Short, because the repair of pods comes later in the pass. */
const requestTimeoutMs = 2_000
const unknownRequeueMs = 2_000
const growingRequeueMs = 5_000
/** Checked less often: the user has to act first. */
const problemRequeueMs = 30_000

interface Outcome {
  readonly spaces: readonly VolumeSpace[]
  readonly problems: string[]
  readonly growing: string[]
}

export const storage: Step = {
  condition: 'StorageReady',
  async run(pass) {
    const outcome: Outcome = { spaces: await volumeSpace(pass), problems: [], growing: [] }
    const ids = clusterIdsOf(pass.claims)
    if (ids.length > 1) {
      const message = `volumes of different clusters: ${ids.join(', ')}; take the foreign ones away`
      outcome.problems.push(message)
    }
    for (const node of pass.nodes) await reconcileVolumes(pass, node, outcome)
    await disownSurplus(pass)
    const kept = whyNotAbandoned(pass)
    if (kept !== null) await warn(pass, 'NotAbandoned', kept)
    const loss = volumeLoss(pass, await emptyControllers(pass))
    if (loss !== null) {
      await warn(pass, loss.reason, loss.message)
      return { finding: loss, requeueAfterMs: problemRequeueMs }
    }
    const { spaces, problems, growing } = outcome
    const space = spaceFinding(spaces)
    if (space !== null && space.status !== 'Unknown') await warn(pass, space.reason, space.message)
    if (space?.status === 'False') {
      const message = [space.message, ...problems].join('; ')
      return { finding: { ...space, message }, requeueAfterMs: growingRequeueMs }
    }
    if (problems.length > 0) {
      return {
        finding: bad('VolumeProblem', problems.join('; ')),
        requeueAfterMs: problemRequeueMs,
      }
    }
    if (growing.length > 0) {
      const message = `growing: ${growing.join(', ')}`
      return { finding: bad('VolumesGrowing', message), requeueAfterMs: growingRequeueMs }
    }
    const requeueAfterMs = space?.status === 'Unknown' ? unknownRequeueMs : null
    return { finding: space ?? readyFinding(pass), requeueAfterMs }
  },
}

/** Not a failure: the nodes work, and a tool that waits for Ready must get past a revert. */
function readyFinding({ cluster, nodes, claims }: Pass): Finding {
  const kept = nodes.flatMap((node) => keptOf(cluster, node, claims))
  if (kept.length === 0) return good('VolumesReady')
  const fix = 'only new nodes follow the spec in this; to replace the nodes, add another pool'
  return good('VolumesDiffer', `${kept.join(', ')}: ${fix}`)
}

/** The volumes of nodes being removed follow a change of the deletion policy to Retain, too. */
async function disownSurplus({ cluster, surplus, claims, client, signal }: Pass): Promise<void> {
  if (cluster.spec.deletionPolicy === 'Delete') return
  for (const claim of claims) {
    if (!isOwnedBy(cluster, claim) || surplus.every(({ id }) => id !== nodeIdOf(claim))) continue
    const owners = claim.metadata.ownerReferences ?? []
    const ownerReferences = owners.filter(({ uid }) => uid !== cluster.metadata.uid)
    await client.merge(kinds.volumeClaim, claim, { metadata: { ownerReferences } }, signal)
  }
}

function warn({ events, cluster }: Pass, reason: string, note: string): Promise<void> {
  return events.record(cluster, { type: 'Warning', reason, action: 'KeepVolumes', note })
}

/** The cluster's id if the node's volumes hold its data: at the founding, or once it runs. */
function clusterIdOn({ cluster, clusterId, live, pods }: Pass, node: ClusterNode): string | null {
  if (live?.clusterId !== clusterId) return null
  const isFounding = cluster.status?.clusterId !== clusterId
  return isFounding || viewOf(pods.get(node.id)).state === 'ready' ? clusterId : null
}

async function reconcileVolumes(pass: Pass, node: ClusterNode, outcome: Outcome): Promise<void> {
  const template = node.pool.template?.persistentVolumeClaim
  for (const desired of volumeClaims(pass.cluster, node, clusterIdOn(pass, node))) {
    const present = pass.claims.find(({ metadata }) => metadata.name === desired.metadata.name)
    try {
      if (present === undefined) await makeOrAdopt(pass, desired, template, outcome)
      else if (isBeingDeleted(present)) outcome.growing.push(terminatingText(present))
      else if (isUnbound(present) && isOutdated(present, desired)) {
        await takeBack(pass, node, present)
        outcome.growing.push(terminatingText(present))
      } else {
        const waiting = whyUnbound(present, pass.pods.get(node.id))
        if (waiting !== null) outcome.problems.push(waiting)
        await reconcileVolume(pass, desired, present, outcome)
        const problem = await followTemplate(pass, kinds.volumeClaim, present, template)
        if (problem !== null) outcome.problems.push(problem)
      }
    } catch (error) {
      // Changed since it was read: the next pass tries again.
      if (isConflict(error)) {
        outcome.growing.push(desired.metadata.name)
        continue
      }
      if (!(error instanceof KubeError) || isUnavailable(error)) throw error
      outcome.problems.push(`${desired.metadata.name}: ${error.message}`)
    }
  }
}

/** Kubernetes fills in its default class, so only the annotation shows that the spec named one. */
function isOutdated({ metadata, spec }: VolumeClaim, desired: VolumeClaim): boolean {
  const size = (of: typeof spec) => quantityBytes(of?.resources?.requests?.storage ?? '0')
  const [desiredClass, named] = [desired.spec?.storageClassName, annotationKeys.storageClass]
  const presentClass = desiredClass ? spec?.storageClassName : metadata.annotations?.[named]
  return (
    presentClass !== desiredClass ||
    size(spec) !== size(desired.spec) ||
    spec?.accessModes?.join() !== desired.spec?.accessModes?.join()
  )
}

/** A pod that waits for the claim would keep it. One that runs does not have it yet. */
async function takeBack({ client, pods, signal }: Pass, { id }: ClusterNode, claim: VolumeClaim) {
  const pod = pods.get(id)
  if (pod?.status?.phase === 'Pending') await client.delete(kinds.pod, pod, {}, signal)
  await client.delete(kinds.volumeClaim, claim, {}, signal)
}

/** Null also while the claim only waits until its pod has a machine: the pod tells why it has none. */
function whyUnbound({ metadata, spec, status }: VolumeClaim, pod: Pod | undefined): string | null {
  if (status?.phase !== 'Pending') return null
  const scheduled = pod?.status?.conditions?.find(({ type }) => type === 'PodScheduled')
  const isAwaited =
    metadata.annotations?.['volume.kubernetes.io/selected-node'] !== undefined ||
    /unbound immediate|persistent volumes to bind/.test(scheduled?.message ?? '')
  if (!isAwaited) return null
  const fix = spec?.storageClassName
    ? `check that the StorageClass ${spec.storageClassName} exists and works`
    : 'Kubernetes has no default StorageClass, so name a class in the pool'
  return `${metadata.name} has no volume yet: ${fix}`
}

const terminatingText = ({ metadata }: VolumeClaim) =>
  `${metadata.name} (its predecessor is still going)`

/** Creates the claim, or adopts a released one of the same name with its data. */
async function makeOrAdopt(
  pass: Pass,
  desired: KubeObject,
  template: MetadataTemplate | undefined,
  { problems, growing }: Outcome,
): Promise<void> {
  const { client, signal, cluster, events, clusterId } = pass
  const { name, namespace, labels } = desired.metadata
  const present = await client.get<VolumeClaim>(kinds.volumeClaim, namespace, name, signal)
  if (present === null) {
    await client.create(kinds.volumeClaim, withTemplateMetadata(desired, template), signal)
    // A node whose pod exists is only getting a further volume.
    const id = nodeIdOf(desired) ?? -1
    const hasRun = clusterId !== null && cluster.status?.nodes?.some((node) => node.id === id)
    if (hasRun === true && !pass.pods.has(id)) {
      const note = `claim ${name} was gone: the new one is empty, unless its volume was kept`
      await warn(pass, 'ClaimReplaced', note)
    }
    return
  }
  if (isBeingDeleted(present)) {
    growing.push(terminatingText(present))
    return
  }
  const theirs = present.metadata.annotations?.[annotationKeys.clusterId]
  const isReleased = present.metadata.labels?.[labelKeys.released] === 'true'
  const isForeign = theirs !== undefined && clusterId !== null && theirs !== clusterId
  if (!isReleased || isForeign) {
    problems.push(`${name}: a claim of that name is there and not of this cluster`)
    return
  }
  const patch = { metadata: { labels: { ...labels, [labelKeys.released]: null } } }
  await client.merge(kinds.volumeClaim, present, patch, signal)
  const note = `took up volume ${name} again, with what it holds`
  await events.record(cluster, { type: 'Normal', reason: 'VolumeAdopted', action: 'Adopt', note })
}

async function reconcileVolume(
  pass: Pass,
  desired: KubeObject,
  present: VolumeClaim,
  outcome: Outcome,
): Promise<void> {
  const { name } = present.metadata
  if (present.status?.phase === 'Lost') outcome.problems.push(`${name}: its volume is lost`)
  await reconcileMetadata(pass.client, pass.cluster, desired, present, pass.signal)
  await grow(pass, desired, present, outcome)
}

async function grow(
  { client, cluster, events, signal }: Pass,
  desired: VolumeClaim,
  present: VolumeClaim,
  { spaces, growing, problems }: Outcome,
): Promise<void> {
  const { name } = present.metadata
  const configured = desired.spec?.resources?.requests?.storage ?? '0'
  const grown =
    grownSize(
      present,
      spaces.find(({ claim }) => claim === name),
    ) ?? configured
  const size = quantityBytes(grown) > quantityBytes(configured) ? grown : configured
  const requiredBytes = quantityBytes(size)
  const requested = quantityBytes(present.spec?.resources?.requests?.storage ?? '0')
  const got = quantityBytes(present.status?.capacity?.storage ?? '0')
  if (requiredBytes > requested) {
    const patch = { spec: { resources: { requests: { storage: size } } } }
    try {
      await client.merge(kinds.volumeClaim, present, patch, signal)
      growing.push(name)
      const note = `${name} grows to ${size}`
      await events.record(cluster, { type: 'Normal', reason: 'VolumeGrows', action: 'Grow', note })
    } catch (error) {
      if (!(error instanceof KubeError) || isUnavailable(error) || isConflict(error)) throw error
      // Usually the storage class does not allow expansion.
      problems.push(`${name} cannot grow to ${size}: ${error.message}`)
    }
  } else if (present.status?.phase === 'Bound' && got < requiredBytes) {
    const { isFailing, detail } = growthOf(present)
    if (isFailing) problems.push(`${name} cannot grow to ${size}: ${detail}`)
    else growing.push(detail === '' ? name : `${name} (${detail})`)
  }
}

/** Adds the annotations that the claim lacks, and sets its owner by the deletion policy. */
async function reconcileMetadata(
  client: Pass['client'],
  cluster: Pass['cluster'],
  desired: KubeObject,
  { metadata }: VolumeClaim,
  signal: AbortSignal,
): Promise<void> {
  const lacking = [annotationKeys.clusterId, ...Object.keys(unprunable)].flatMap((key) => {
    const value = desired.metadata.annotations?.[key]
    return value === undefined || metadata.annotations?.[key] !== undefined ? [] : [[key, value]]
  })
  const isNamed = lacking.length === 0
  const { uid } = ownerOf(cluster)
  const owners = metadata.ownerReferences ?? []
  const others = owners.filter((owner) => owner.uid !== uid)
  const desiredOwners = [...others, ...(desired.metadata.ownerReferences ?? [])]
  const isOwned = desiredOwners.length === owners.length
  if (isNamed && isOwned) return
  const change = {
    ...(!isNamed && { annotations: Object.fromEntries(lacking) }),
    ...(!isOwned && { ownerReferences: desiredOwners }),
  }
  await client.merge(kinds.volumeClaim, { metadata }, { metadata: change }, signal)
}

/**
 * Finds controllers whose claims are there but whose volumes are empty, as local disks are after a
 * restart of their machine. Only the nodes can tell. They are asked while the cluster is silent.
 */
async function emptyControllers(pass: Pass): Promise<ReadonlySet<number>> {
  const { reached, pods, live, clusterId, admin } = pass
  const empty = new Set<number>()
  if (live !== null || clusterId === null) return empty
  const signal = AbortSignal.any([pass.signal, AbortSignal.timeout(requestTimeoutMs)])
  const call = async (id: number) => {
    const pod = pods.get(id)
    const host = pod?.status?.podIP
    if (host === undefined || viewOf(pod).state !== 'starting') return
    const report = await admin.nodeReport({ host, port: ports.http }, signal)
    if (report === emptyMetadataLog) empty.add(id)
  }
  const controllers = reached.filter(({ pool }) => hasRole(pool, 'controller'))
  await Promise.all(controllers.map(({ id }) => call(id)))
  return empty
}
