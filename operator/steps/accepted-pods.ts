// Lets a lost pod return as it was, while Kubernetes refuses the pods of the spec or none of them
// has become ready. Each node's Secret keeps the templates and resources with which the node was
// last ready, and the image that it last ran. Only the rolling update tries a new spec, on one pod.

import { imageOf } from '../desired/image.ts'
import { annotationKeys, podName } from '../desired/names.ts'
import { brokerCountIn } from '../desired/node-brokers.ts'
import { liveMetadata, restartingTemplate } from '../desired/pod-metadata.ts'
import { containerName, currentHashes, type PodFacts, pod } from '../desired/pods.ts'
import { isRecord } from '../desired/template.ts'
import { metadataPatch } from '../desired/template-metadata.ts'
import { kinds, type Pod, type Secret } from '../kube/objects.ts'
import { isUnschedulable, readyWithinMs, viewOf } from '../observe/pods.ts'
import { decoded } from '../pki/authority.ts'
import { nodeProperties } from './node-config.ts'
import type { Pass } from './step.ts'

const acceptedKey = 'accepted.json'

/** The file for the node's Secret; none if the node has never been ready. */
export async function acceptedFile(pass: Pass, facts: PodFacts): Promise<Record<string, string>> {
  const accepted = await acceptedNow(pass, facts)
  return accepted === null ? {} : { [acceptedKey]: JSON.stringify(accepted) }
}

async function acceptedNow(pass: Pass, facts: PodFacts): Promise<object | null> {
  const { id, pool } = facts.node
  const present = pass.pods.get(id)
  if (present === undefined) {
    const before = await stored(pass, facts)
    return before && { ...before, missingSinceMs: before['missingSinceMs'] ?? pass.nowMs }
  }
  const { state } = viewOf(present)
  const isCurrent = state === 'ready' && isOfSpec(present, facts)
  // The cluster's template is no part of the hash.
  const isLabelled = metadataPatch(present.metadata, liveMetadata(pass.cluster, pool)) === null
  const before = isCurrent && isLabelled ? null : await stored(pass, facts)
  if (!isCurrent && before === null) return null
  const count = brokerCountIn(present)
  return {
    pod: isCurrent ? restartingTemplate(pool) : before?.['pod'],
    resources: isCurrent ? pool.resources : before?.['resources'],
    brokerCount: isCurrent ? (count > 1 ? count : undefined) : before?.['brokerCount'],
    ofCluster: isLabelled ? pass.cluster.spec.template?.pod : before?.['ofCluster'],
    // No node returns with a release before the one that it has run.
    image: state === 'ready' || hasRun(present) ? imageIn(present) : before?.['image'],
  }
}

const isOwn = ({ name }: { readonly name?: string }) => name === containerName

export const imageIn = ({ spec }: Pod) => spec?.containers?.find(isOwn)?.image

function hasRun({ status }: Pod): boolean {
  const { state, lastState } = status?.containerStatuses?.find(isOwn) ?? {}
  return (state?.running ?? state?.terminated ?? lastState?.terminated) !== undefined
}

export function isOfSpec({ metadata }: Pod, facts: PodFacts): boolean {
  return currentHashes(facts).includes(metadata.annotations?.[annotationKeys.restartHash] ?? '')
}

/** The states of the pods in the node's pool that are as the spec says. */
function trialsOf({ pods }: Pass, all: readonly PodFacts[], { node }: PodFacts) {
  return all.flatMap((facts) => {
    const present = pods.get(facts.node.id)
    const isTrial = facts.node.pool.name === node.pool.name && present && isOfSpec(present, facts)
    return isTrial ? [viewOf(present).state] : []
  })
}

/** Before the operator deletes a pod, so that the next pass does not take it for lost. */
export async function noteReplacement({ client, signal }: Pass, present: Pod, facts: PodFacts) {
  const annotations = { [annotationKeys.replacedFor]: currentHashes(facts)[0] }
  await client.merge(kinds.secret, present, { metadata: { annotations } }, signal)
}

/** What a missing pod is made from instead of the spec; null: from the spec. */
export async function whileUnproven(
  pass: Pass,
  all: readonly PodFacts[],
  facts: PodFacts,
): Promise<PodFacts | null> {
  if (trialsOf(pass, all, facts).includes('ready')) return null
  const [hash] = currentHashes(facts)
  const secret = await secretOf(pass, facts)
  if (secret?.metadata.annotations?.[annotationKeys.replacedFor] === hash) return null
  const former = await asLastAccepted(pass, facts)
  return former === null || currentHashes(former.facts)[0] === hash ? null : former.facts
}

/**
 * Outdated pods that do not run are replaced at once, because the new spec may be their cure. One
 * that has returned as it was gets time to start first, and all the time while the spec fails.
 */
export function whyReturnedPodStays(
  pass: Pass,
  all: readonly PodFacts[],
  facts: PodFacts,
): string | null {
  const present = pass.pods.get(facts.node.id)
  const { name, annotations = {}, creationTimestamp = '' } = present?.metadata ?? {}
  if (present === undefined || !(annotationKeys.returned in annotations)) return null
  const { state } = viewOf(present)
  const isFailing = state === 'stuck' && !isUnschedulable(present)
  if (state === 'ready' || isFailing || annotationKeys.restartAt in annotations) return null
  const trials = trialsOf(pass, all, facts)
  const isYoung = pass.nowMs - Date.parse(creationTimestamp) < readyWithinMs
  const stays = !trials.includes('ready') && (isYoung || trials.includes('stuck'))
  return stays ? `pod ${name} is starting as it last ran` : null
}

export interface LastAccepted {
  readonly facts: PodFacts
  /** For how long the node has had no pod. */
  readonly missingMs: number
}

/** Null if there is nothing else to try. Such a pod is outdated, and replaced once it can be. */
export async function asLastAccepted(pass: Pass, facts: PodFacts): Promise<LastAccepted | null> {
  const accepted = await stored(pass, facts)
  if (accepted === null) return null
  const { image, missingSinceMs = pass.nowMs } = accepted
  const [ofPool, resources, ofCluster] = ['pod', 'resources', 'ofCluster']
    .map((key) => accepted[key])
    .map((one) => (isRecord(one) ? one : undefined))
  const { cluster, node } = facts
  const { resources: _resources, template: { pod: _pod, ...others } = {}, ...rest } = node.pool
  const pool = {
    ...rest,
    ...(resources && { resources }),
    template: { ...others, ...(ofPool && { pod: ofPool }) },
  }
  const template = { ...cluster.spec.template, pod: ofCluster ?? {} }
  // The former resources may be too few for more brokers.
  const brokerCount = Math.min(Number(accepted['brokerCount']) || 1, node.brokerCount)
  const { overrides } = nodeProperties(pass, { ...node, brokerCount })
  const former = {
    ...facts,
    properties: { ...facts.properties, overrides },
    cluster: { ...cluster, spec: { ...cluster.spec, template } },
    node: { ...node, pool, brokerCount },
    formerImage: typeof image === 'string' ? image : imageOf(cluster, facts.image),
  }
  const [was, shall] = [former, { ...facts, formerImage: imageOf(cluster, facts.image) }].map(pod)
  if (JSON.stringify(was) === JSON.stringify(shall)) return null
  return { facts: former, missingMs: pass.nowMs - Number(missingSinceMs) }
}

export function secretOf({ cluster, client, signal }: Pass, { node }: PodFacts) {
  const { name, namespace } = cluster.metadata
  return client.get<Secret>(kinds.secret, namespace, podName(name, node), signal)
}

async function stored(pass: Pass, facts: PodFacts) {
  const secret = await secretOf(pass, facts)
  try {
    const found: unknown = JSON.parse(decoded(secret?.data)[acceptedKey] ?? 'null')
    return isRecord(found) ? found : null
  } catch {
    // Someone has edited the Secret, which must not stop the repair of other pods.
    return null
  }
}
