// Step: the Secret with the token for the nodes' metrics, and the PodMonitor for the Prometheus
// operator if the spec asks for it. Objects that do not belong to the cluster stay unchanged.

import { metricsSecretName, needsToken, tokenKey } from '../desired/metrics-access.ts'
import { clusterLabels, isOwnedBy, labelKeys, ownedMetadata } from '../desired/names.ts'
import { withTemplateMetadata } from '../desired/template-metadata.ts'
import { isUnavailable, KubeError } from '../kube/errors.ts'
import { type KubeObject, kinds, type Secret } from '../kube/objects.ts'
import { encoded } from '../pki/authority.ts'
import { randomSecret } from '../pki/password.ts'
import { bad, good } from '../status/conditions.ts'
import { applyOwn, conflictText, currentName, isOwn, nameTaken } from './own-objects.ts'
import type { Pass, Step } from './step.ts'

const requeueAfterMs = 60_000

export const monitoring: Step = {
  condition: 'MonitoringReady',
  async run(pass) {
    const { cluster } = pass
    const tokenTaken = await reconcileToken(pass)
    if (tokenTaken !== null) return { finding: bad('SecretTaken', tokenTaken), requeueAfterMs }
    const isRequested = cluster.spec.metrics?.podMonitor ?? false
    const wasThere = cluster.status?.conditions?.some(
      ({ type, reason }) => type === 'MonitoringReady' && reason === 'PodMonitorApplied',
    )
    try {
      if (isRequested) {
        const nameConflicts: string[] = []
        const monitor = podMonitor(pass, await currentName(pass, kinds.podMonitor))
        await applyOwn(pass, kinds.podMonitor, monitor, nameConflicts)
        if (nameConflicts.length > 0)
          return { finding: bad(nameTaken, nameConflicts.join('; ')), requeueAfterMs }
        return { finding: good('PodMonitorApplied'), requeueAfterMs: null }
      }
      if (wasThere === true) await deletePodMonitor(pass)
      return { finding: good('NotAskedFor'), requeueAfterMs: null }
    } catch (error) {
      if (!(error instanceof KubeError) || isUnavailable(error)) throw error
      const message = `the PodMonitor cannot be kept: ${error.message}`
      return { finding: bad('PodMonitorRefused', message), requeueAfterMs }
    }
  },
}

/**
 * Creates the token once; to replace it, users delete or edit the Secret. Returns a message if a
 * foreign Secret has the same name; otherwise null.
 */
async function reconcileToken({ cluster, client, signal }: Pass): Promise<string | null> {
  if (!needsToken(cluster)) return null
  const name = metricsSecretName(cluster)
  const { namespace } = cluster.metadata
  const present = await client.get<Secret>(kinds.secret, namespace, name, signal)
  if (present !== null && isOwnedBy(cluster, present)) return null
  if (present !== null && !isOwn(cluster, present)) {
    return conflictText(cluster, kinds.secret, present)
  }
  const data = present?.data ?? encoded({ [tokenKey]: randomSecret() })
  const metadata = ownedMetadata(cluster, name, clusterLabels(cluster))
  const created = { apiVersion: 'v1', kind: 'Secret', metadata, data }
  await client.apply(kinds.secret, created, signal)
  return null
}

async function deletePodMonitor(pass: Pass): Promise<void> {
  const { cluster, client, signal } = pass
  const name = await currentName(pass, kinds.podMonitor)
  const present = await client.get(kinds.podMonitor, cluster.metadata.namespace, name, signal)
  if (present === null || !isOwnedBy(cluster, present)) return
  await client.delete(kinds.podMonitor, present, {}, signal)
}

function podMonitor({ cluster }: Pass, name: string): KubeObject {
  const credentials = { name: metricsSecretName(cluster), key: tokenKey }
  const monitor = {
    apiVersion: kinds.podMonitor.apiVersion,
    kind: kinds.podMonitor.kind,
    metadata: ownedMetadata(cluster, name),
    spec: {
      selector: { matchLabels: { [labelKeys.cluster]: cluster.metadata.name } },
      // The dashboard selects clusters by this label.
      podMetricsEndpoints: [
        {
          port: 'http',
          path: '/metrics',
          relabelings: [{ targetLabel: 'cluster', replacement: cluster.metadata.name }],
          ...(needsToken(cluster) && { authorization: { credentials } }),
        },
      ],
    },
  }
  return withTemplateMetadata(monitor, cluster.spec.template?.podMonitor)
}
