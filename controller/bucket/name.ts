// The name under which a cluster writes to its bucket. It is the cluster's id, unless another
// cluster has used that there: an id that people give outlives the disks. Pure.

import { type Decision, decided } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import type { Outcome } from '../requests.ts'
import type { NameCluster } from './fields.ts'

export function nameInBucket({ clusterId, backup }: MetadataImage): string {
  return backup.name || clusterId
}

/** Until then the cluster must not write. Up to format 8 it has no name, and uses its id. */
export function isNamed({ clusterId, backup, remoteLogs }: MetadataImage): boolean {
  if (backup.name !== '' || backup.sequence > 0) return true
  if (backup.formerClusters.includes(clusterId)) return false
  return [...remoteLogs.values()].some(({ manifest }) => manifest.startsWith(`${clusterId}/`))
}

/** The first token counts, and the first name. */
export function nameCluster(image: MetadataImage, { token, name }: NameCluster): Decision<Outcome> {
  return decided(() => {
    const { backup } = image
    if (isNamed(image) || (name === '' && backup.token !== '')) return []
    const isOfAllTopics = backup.formerClusters.length === 0 || backup.isOfAllTopics
    return [{ type: 'backup', ...backup, token: backup.token || token, name, isOfAllTopics }]
  })
}
