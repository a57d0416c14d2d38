// Creates a missing pod, for the step of pods: as the spec says, or as the node last ran
// (accepted-pods.ts). A node is better off with either than with no pod.

import { isOwnedBy } from '../desired/names.ts'
import { type PodFacts, pod } from '../desired/pods.ts'
import { isConflict, isUnavailable, KubeError } from '../kube/errors.ts'
import { kinds } from '../kube/objects.ts'
import { decoded } from '../pki/authority.ts'
import { asLastAccepted, secretOf, whileUnproven } from './accepted-pods.ts'
import { noteIfMoved } from './move-apart.ts'
import { memoryProblemOf } from './node-config.ts'
import { conflictText } from './own-objects.ts'
import type { Pass } from './step.ts'

/** Kubernetes takes a deleted pod out of a quota's figures within seconds. */
const quotaSettlesMs = 60_000
const asItWas = ', with its former template, resources and image'

export interface Problems {
  /** Whether the spec's configuration is. */
  readonly isValid: boolean
  readonly nameConflicts: string[]
  readonly refused: string[]
}

export async function createMissingPod(
  pass: Pass,
  all: readonly PodFacts[],
  ofSpec: PodFacts,
  problems: Problems,
): Promise<void> {
  const facts = problems.isValid ? ofSpec : await withFormerConfig(pass, ofSpec)
  const proven = await whileUnproven(pass, all, facts)
  if (proven !== null && (await createPod(pass, proven, problems, asItWas)) === null) return
  const isTooSmall = memoryProblemOf(pass) !== null
  const refusal = isTooSmall ? '' : await createPod(pass, facts, problems)
  if (refusal === null || proven !== null) return
  const former = await asLastAccepted(pass, facts)
  if (former === null) {
    if (isTooSmall) await createPod(pass, facts, problems)
  } else if (!refusal.includes('exceeded quota') || former.missingMs >= quotaSettlesMs) {
    // A quota may still count the pod that is being replaced, and falling back at once would
    // replace the node again and again.
    await createPod(pass, former.facts, problems, asItWas)
  }
}

/** A pod that starts with the last valid configuration is outdated under any corrected one. */
async function withFormerConfig(pass: Pass, facts: PodFacts): Promise<PodFacts> {
  const { 'server.properties': text = '' } = decoded((await secretOf(pass, facts))?.data)
  return { ...facts, properties: { ...facts.properties, text, restartKey: '' } }
}

/** Returns the API server's refusal, if any; the other pods go on. */
async function createPod(
  pass: Pass,
  facts: PodFacts,
  problems: Problems,
  how = '',
): Promise<string | null> {
  const { cluster, client, signal } = pass
  const desired = pod(facts)
  const { namespace, name } = desired.metadata
  try {
    await client.create(kinds.pod, desired, signal)
    await noteIfMoved(pass, desired)
    await recordRoll(pass, 'PodCreated', `made the pod of node ${facts.node.id}${how}`)
  } catch (error) {
    if (!(error instanceof KubeError) || isUnavailable(error)) throw error
    if (!isConflict(error)) {
      problems.refused.push(`Pod ${name} is refused${how}: ${error.message}`)
      return error.message
    }
    const present = await client.get(kinds.pod, namespace, name, signal)
    if (present === null) return null
    if (isOwnedBy(cluster, present)) {
      // It was missed because it is new, or because it has lost the labels by which it is found.
      const { labels } = desired.metadata
      await client.merge(kinds.pod, present, { metadata: { labels } }, signal)
    } else problems.nameConflicts.push(conflictText(cluster, kinds.pod, present))
  }
  return null
}

export function recordRoll({ events, cluster }: Pass, reason: string, note: string): Promise<void> {
  return events.record(cluster, { type: 'Normal', reason, action: 'Roll', note })
}
