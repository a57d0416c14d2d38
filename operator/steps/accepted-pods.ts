// Lets a lost pod return while Kubernetes refuses the pods of the spec. Each node's Secret keeps
// the template and the resources with which the node last had a pod.

import { annotationKeys, podName } from '../desired/names.ts'
import { restartingTemplate } from '../desired/pod-metadata.ts'
import { currentHashes, type PodFacts } from '../desired/pods.ts'
import { isRecord } from '../desired/template.ts'
import { kinds, type Secret } from '../kube/objects.ts'
import { decoded } from '../pki/authority.ts'
import type { Pass } from './step.ts'

const acceptedKey = 'accepted.json'

/** The file for the node's Secret; none if the node has never had a pod of its spec. */
export async function acceptedFile(pass: Pass, facts: PodFacts): Promise<Record<string, string>> {
  const { id, pool } = facts.node
  const hash = pass.pods.get(id)?.metadata.annotations?.[annotationKeys.restartHash] ?? ''
  const text = currentHashes(facts).includes(hash)
    ? JSON.stringify({ pod: restartingTemplate(pool), resources: pool.resources })
    : await storedText(pass, facts)
  return text === undefined ? {} : { [acceptedKey]: text }
}

/** Null if there is nothing else to try. Such a pod is outdated, and replaced once it can be. */
export async function asLastAccepted(pass: Pass, facts: PodFacts): Promise<PodFacts | null> {
  const accepted = parsed(await storedText(pass, facts))
  if (!isRecord(accepted)) return null
  const [pod, resources] = [accepted['pod'], accepted['resources']].map((one) =>
    isRecord(one) ? one : undefined,
  )
  const {
    resources: _resources,
    template: { pod: _pod, ...others } = {},
    ...rest
  } = facts.node.pool
  const pool = {
    ...rest,
    ...(resources && { resources }),
    template: { ...others, ...(pod && { pod }) },
  }
  const former = { ...facts, node: { ...facts.node, pool } }
  return currentHashes(former)[0] === currentHashes(facts)[0] ? null : former
}

function parsed(text = 'null'): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // Someone has edited the Secret, which must not stop the repair of other pods.
    return null
  }
}

async function storedText({ cluster, client, signal }: Pass, { node }: PodFacts) {
  const { name, namespace } = cluster.metadata
  const secret = await client.get<Secret>(kinds.secret, namespace, podName(name, node), signal)
  return decoded(secret?.data)[acceptedKey]
}
