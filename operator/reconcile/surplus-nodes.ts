// Finds the pools of nodes being removed, so that their pods can be created again while they have
// replicas or votes. A pool that is gone from the spec is read from the node's Secret: not from its
// volume claims, whose editors must not be able to choose what a pod runs.

import { type ClusterNode, type NodePool, podName } from '../desired/names.ts'
import type { KnownNode } from '../desired/node-ids.ts'
import { poolKey } from '../desired/pods.ts'
import { kinds, type Secret } from '../kube/objects.ts'
import { isOwn } from '../steps/own-objects.ts'
import type { Pass } from '../steps/step.ts'

type PassContext = Pick<Pass, 'cluster' | 'client' | 'signal'>

/** Leaves out nodes whose pool is not known. */
export async function withPools(
  where: PassContext,
  surplus: Pass['surplus'],
): Promise<ClusterNode[]> {
  const nodes: ClusterNode[] = []
  for (const node of surplus) {
    const { id, pool: name, zone = null, brokerCount, brokerIds } = node
    const inSpec = where.cluster.spec.nodePools.find((one) => one.name === name)
    const pool = inSpec ?? (await recordedPool(where, node))
    if (pool !== null) nodes.push({ id, pool, zone, brokerCount, brokerIds })
  }
  return nodes
}

async function recordedPool(
  { cluster, client, signal }: PassContext,
  { id, pool: name }: KnownNode,
): Promise<NodePool | null> {
  const { metadata } = cluster
  const secretName = podName(metadata.name, { id, pool: { name } })
  const secret = await client.get<Secret>(kinds.secret, metadata.namespace, secretName, signal)
  if (secret === null || !isOwn(cluster, secret)) return null
  const pool = parsed(Buffer.from(secret.data?.[poolKey] ?? '', 'base64').toString())
  const isPool = pool?.name === name && Array.isArray(pool.roles) && Array.isArray(pool.volumes)
  return isPool ? pool : null
}

/** Null for invalid JSON, which is possible because users can edit Secrets. */
function parsed(text: string): NodePool | null {
  try {
    return JSON.parse(text) as NodePool | null
  } catch {
    return null
  }
}
