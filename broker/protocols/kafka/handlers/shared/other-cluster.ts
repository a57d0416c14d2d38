// Requests that change the quorum may name a cluster id, so that a request sent to the wrong
// cluster changes nothing.

import type { Outcome } from '@samsa/controller/requests'
import type { Services } from '../../services.ts'

/** The error if the request names another cluster; null if it names this one or none. */
export function otherCluster(clusterId: string | null, services: Services): Outcome | null {
  const own = services.metadata().clusterId
  if (clusterId === null || clusterId === own) return null
  const message = `The given id "${clusterId}" doesn't match the cluster id "${own}"`
  return { error: 'INCONSISTENT_CLUSTER_ID', message }
}
