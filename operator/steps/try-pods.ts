// Tries new pods by dry runs, so that no pod is deleted or evicted whose successor would be
// refused, and no field of a template is dropped in silence.

import { identityHosts } from '../desired/inner-security.ts'
import { podName } from '../desired/names.ts'
import { type PodFacts, pod } from '../desired/pods.ts'
import { isUnavailable, KubeError } from '../kube/errors.ts'
import { kinds, type Secret } from '../kube/objects.ts'
import { fitsInPlaceOf, needsMore } from '../observe/quota.ts'
import { decoded } from '../pki/authority.ts'
import { readCertificate } from '../pki/read.ts'
import { memoryProblemOf, samplesOf } from './node-config.ts'
import { podFacts } from './pod-facts.ts'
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
    if (!(await isCertified(pass, facts))) {
      refused.push(`Pod ${present.metadata.name} stays until its certificate names its brokers`)
      continue
    }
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

/** A broker that the node's certificate does not name could not join the cluster. */
async function isCertified(
  { cluster, client, signal }: Pass,
  { node }: PodFacts,
): Promise<boolean> {
  if (node.brokerCount === 1) return true
  const { name, namespace } = cluster.metadata
  const secretName = `${podName(name, node)}-identity`
  const secret = await client.get<Secret>(kinds.secret, namespace, secretName, signal)
  const leaf = readCertificate(decoded(secret?.data)['tls.crt'])
  return identityHosts(cluster, node).every((host) => leaf?.certificate.checkHost(host))
}

/** What Kubernetes does not know in the pools' templates. Not asked once the pods were ready. */
export async function unknownFields(pass: Pass, all: readonly PodFacts[]): Promise<string[]> {
  if (isProven(pass)) return []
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

/** Short, because admission webhooks may hang, and the pass has not repaired anything yet. */
const tryWithinMs = 5_000

/** Why an evicted pod would not return; empty if all would. */
export async function whyPodsCannotReturn(pass: Pass): Promise<string[]> {
  if (isProven(pass) || pass.pods.size === 0) return []
  const tooSmall = memoryProblemOf(pass)
  if (tooSmall !== null) return [`an evicted pod would not start again: ${tooSmall}`]
  const signal = AbortSignal.any([pass.signal, AbortSignal.timeout(tryWithinMs)])
  const tried = new Set<string>()
  for (const node of pass.nodes) {
    const present = pass.pods.get(node.id)
    if (present === undefined) continue
    // Pods of one pool differ only in the room that they would leave in a quota.
    const sort = JSON.stringify([node.pool.name, present.spec?.containers?.[0]?.resources])
    if (tried.has(sort)) continue
    tried.add(sort)
    const account = { name: present.spec?.serviceAccountName ?? '', pullSecrets: [] }
    try {
      await pass.client.dryRun(kinds.pod, pod(podFacts(pass, node, account)), signal, 'Ignore')
    } catch (error) {
      if (pass.signal.aborted) throw error
      const { message } = error as Error
      if (fitsInPlaceOf(present, message)) continue
      return [`pod ${present.metadata.name} could not be made again: ${message}`]
    }
  }
  return []
}

/** Whether all pods run as this generation of the spec says. */
function isProven({ cluster: { status, metadata } }: Pass): boolean {
  const before = status?.conditions?.find(({ type }) => type === 'PodsReady')
  return before?.status === 'True' && before.observedGeneration === metadata.generation
}

async function refusalOf({ client, signal }: Pass, facts: PodFacts): Promise<KubeError | null> {
  try {
    await client.dryRun(kinds.pod, pod(facts), signal)
    return null
  } catch (error) {
    if (!(error instanceof KubeError) || isUnavailable(error)) throw error
    return error
  }
}
