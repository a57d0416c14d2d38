// Tries new pods by dry runs, so that no pod is deleted whose successor would be refused, and no
// field of a template is dropped in silence.

import { type PodFacts, pod } from '../desired/pods.ts'
import { isUnavailable, KubeError } from '../kube/errors.ts'
import { kinds } from '../kube/objects.ts'
import { fitsInPlaceOf, needsMore } from '../observe/quota.ts'
import { samplesOf } from './node-config.ts'
import type { Pass } from './step.ts'

/** The nodes whose pods can be replaced now; adds the reasons for the others to `refused`. */
export async function replaceable(
  pass: Pass,
  due: readonly PodFacts[],
  refused: string[],
): Promise<number[]> {
  const ids: number[] = []
  for (const facts of due) {
    const present = pass.pods.get(facts.node.id)
    if (present === undefined) continue
    const refusal = await refusalOf(pass, facts)
    if (refusal !== null && !fitsInPlaceOf(present, refusal.message)) {
      const { name } = present.metadata
      refused.push(`Pod ${name} stays, because its successor is refused: ${refusal.message}`)
      continue
    }
    ids.push(facts.node.id)
    // A quota may have room for one larger pod, and not for two.
    if (needsMore(pod(facts), present)) break
  }
  return ids
}

/** What Kubernetes does not know in the pools' templates. Not asked once the pods were ready. */
export async function unknownFields(pass: Pass, all: readonly PodFacts[]): Promise<string[]> {
  const { status, metadata } = pass.cluster
  const before = status?.conditions?.find(({ type }) => type === 'PodsReady')
  if (before?.status === 'True' && before.observedGeneration === metadata.generation) return []
  const samples = samplesOf(pass).filter(({ pool }) => pool.template?.pod ?? pool.resources)
  const problems: string[] = []
  for (const facts of all.filter(({ node }) => samples.includes(node))) {
    const refusal = await refusalOf(pass, facts)
    if (refusal?.status !== 400) continue
    problems.push(
      `correct template.pod or resources of pool ${facts.node.pool.name}: ${refusal.message}`,
    )
  }
  return problems
}

async function refusalOf({ client, signal }: Pass, facts: PodFacts): Promise<KubeError | null> {
  try {
    await client.tryOut(kinds.pod, pod(facts), signal)
    return null
  } catch (error) {
    if (!(error instanceof KubeError) || isUnavailable(error)) throw error
    return error
  }
}
