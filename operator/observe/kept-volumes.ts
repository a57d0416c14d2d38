// What nodes keep although the spec no longer says so, as after the revert of a commit: volumes
// cannot shrink, move or go without their records. Pure.

import { type ClusterNode, claimName, labelKeys } from '../desired/names.ts'
import type { Pod, VolumeClaim } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { nodeIdOf, quantityBytes } from './volumes.ts'

/** The node with the volumes that it uses beyond those of its pool. */
export function withKeptVolumes(
  node: ClusterNode,
  claims: readonly VolumeClaim[],
  pod: Pod | undefined,
): ClusterNode {
  const mounted = pod?.spec?.volumes?.map((one) => one.persistentVolumeClaim?.claimName)
  const place = ({ metadata }: VolumeClaim) => mounted?.indexOf(metadata.name) ?? 0
  const kept = claims
    .filter((claim) => nodeIdOf(claim) === node.id && claim.status?.phase === 'Bound')
    .filter((claim) => place(claim) >= 0)
    .sort((a, b) => place(a) - place(b))
    .map(({ metadata, spec }) => ({
      id: Number(metadata.labels?.[labelKeys.volume]),
      size: spec?.resources?.requests?.storage ?? '0',
      accessMode: 'ReadWriteOnce' as const,
    }))
    .filter(({ id }) => Number.isInteger(id) && node.pool.volumes.every((one) => one.id !== id))
  if (kept.length === 0) return node
  return { ...node, pool: { ...node.pool, volumes: [...node.pool.volumes, ...kept] } }
}

/** In words; empty if the node is as its pool says. */
export function keptOf(
  { metadata, spec }: KafkaCluster,
  { id, pool, zone }: ClusterNode,
  claims: readonly VolumeClaim[],
): string[] {
  const listed = spec.nodePools.find(({ name }) => name === pool.name)?.volumes ?? []
  const ofVolumes = pool.volumes.flatMap((volume) => {
    const name = claimName(metadata.name, id, volume.id)
    if (!listed.includes(volume)) return `${name} stays in use`
    const { resources, storageClassName } =
      claims.find((one) => one.metadata.name === name)?.spec ?? {}
    const size = resources?.requests?.storage ?? '0'
    const isLarger =
      volume.autoGrow === undefined && quantityBytes(size) > quantityBytes(volume.size)
    const isOtherClass = (volume.class ?? storageClassName) !== (storageClassName ?? volume.class)
    return [
      ...(isLarger ? [`${name} keeps its ${size}`] : []),
      ...(isOtherClass ? [`${name} keeps its class ${storageClassName}`] : []),
    ]
  })
  const isElsewhere = zone !== null && pool.zones?.includes(zone) === false
  return [...ofVolumes, ...(isElsewhere ? [`node ${id} stays in zone ${zone}`] : [])]
}
