// Step: gives the cluster's Secrets the labels and annotations of `spec.template`. Claims and the
// Secrets of users get theirs in the same way.

import { isOwnedBy, labelKeys } from '../desired/names.ts'
import { merged } from '../desired/template.ts'
import { type MetadataTemplate, metadataPatch } from '../desired/template-metadata.ts'
import { isInvalid, isNotFound, type KubeError } from '../kube/errors.ts'
import { type Kind, type KubeObject, kinds } from '../kube/objects.ts'
import { bad, good } from '../status/conditions.ts'
import type { Pass, Step } from './step.ts'

export const templateRefused = 'TemplateRefused'

export const secretMetadata: Step = {
  condition: 'SecretsLabeled',
  async run(pass) {
    const { spec, metadata, status } = pass.cluster
    const { secret, clusterCaCert } = spec.template ?? {}
    const done = good(spec.template === undefined ? 'NotAskedFor' : 'TemplateApplied')
    const before = status?.conditions?.find(({ type }) => type === secretMetadata.condition)
    const isCurrent = before?.status === 'True' && before.observedGeneration === metadata.generation
    // One look for each generation finds what an earlier template has left.
    if (spec.template === undefined && isCurrent) return { finding: done, requeueAfterMs: null }
    const ofCaCert = merged(secret ?? {}, clusterCaCert ?? {}) as MetadataTemplate
    for (const present of await ownSecrets(pass)) {
      const isCaCert = present.metadata.name === `${metadata.name}-cluster-ca-cert`
      const problem = await followTemplate(
        pass,
        kinds.secret,
        present,
        isCaCert ? ofCaCert : secret,
      )
      if (problem !== null) return { finding: bad(templateRefused, problem), requeueAfterMs: null }
    }
    return { finding: done, requeueAfterMs: null }
  },
}

async function ownSecrets({ cluster, client, signal }: Pass): Promise<KubeObject[]> {
  const { name, namespace } = cluster.metadata
  const labelSelector = `${labelKeys.cluster}=${name}`
  const { items } = await client.list(kinds.secret, { namespace, labelSelector }, signal)
  // The seed has no labels.
  const seed = await client.get(kinds.secret, namespace, `${name}-password-seed`, signal)
  return [...items, ...(seed === null ? [] : [seed])].filter((one) => isOwnedBy(cluster, one))
}

/** Returns why Kubernetes refuses the template; null if the object follows it, or is gone. */
export async function followTemplate(
  { client, signal }: Pick<Pass, 'client' | 'signal'>,
  kind: Kind,
  present: KubeObject,
  template: MetadataTemplate | undefined,
): Promise<string | null> {
  const patch = metadataPatch(present.metadata, template)
  if (patch === null) return null
  try {
    await client.merge(kind, present, patch, signal)
  } catch (error) {
    if (isInvalid(error)) return `correct the template: ${(error as KubeError).message}`
    if (!isNotFound(error)) throw error
  }
  return null
}
