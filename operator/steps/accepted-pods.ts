// Lets a lost pod return while Kubernetes refuses the pods of the spec. Each node's Secret keeps
// the templates, the resources and the image with which the node last had a pod.

import { annotationKeys, podName } from '../desired/names.ts'
import { liveMetadata, restartingTemplate } from '../desired/pod-metadata.ts'
import { containerName, currentHashes, type PodFacts, pod } from '../desired/pods.ts'
import { isRecord } from '../desired/template.ts'
import { metadataPatch } from '../desired/template-metadata.ts'
import { kinds, type Secret } from '../kube/objects.ts'
import { decoded } from '../pki/authority.ts'
import type { Pass } from './step.ts'

const acceptedKey = 'accepted.json'

/** The file for the node's Secret; none if the node has never had a pod of its spec. */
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
  const hash = present.metadata.annotations?.[annotationKeys.restartHash] ?? ''
  const isCurrent = currentHashes(facts).includes(hash)
  // The cluster's template is no part of the hash.
  const isLabelled = metadataPatch(present.metadata, liveMetadata(pass.cluster, pool)) === null
  const before = isCurrent && isLabelled ? null : await stored(pass, facts)
  if (!isCurrent && before === null) return null
  return {
    pod: isCurrent ? restartingTemplate(pool) : before?.['pod'],
    resources: isCurrent ? pool.resources : before?.['resources'],
    ofCluster: isLabelled ? pass.cluster.spec.template?.pod : before?.['ofCluster'],
    // Always the pod's, so that no node returns with a release before the one that it has run.
    image: present.spec?.containers?.find(({ name }) => name === containerName)?.image,
  }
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
  const former = {
    ...facts,
    cluster: { ...cluster, spec: { ...cluster.spec, template } },
    node: { ...node, pool },
    ...(typeof image === 'string' && { formerImage: image }),
  }
  if (JSON.stringify(pod(former)) === JSON.stringify(pod(facts))) return null
  return { facts: former, missingMs: pass.nowMs - Number(missingSinceMs) }
}

async function stored({ cluster, client, signal }: Pass, { node }: PodFacts) {
  const { name, namespace } = cluster.metadata
  const secret = await client.get<Secret>(kinds.secret, namespace, podName(name, node), signal)
  try {
    const found: unknown = JSON.parse(decoded(secret?.data)[acceptedKey] ?? 'null')
    return isRecord(found) ? found : null
  } catch {
    // Someone has edited the Secret, which must not stop the repair of other pods.
    return null
  }
}
