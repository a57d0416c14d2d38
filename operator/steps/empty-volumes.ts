// Finds controllers whose claims are there but whose volumes are empty, as local disks are after a
// restart of their machine. Only the nodes can tell. They are asked while the cluster is silent.

import { emptyMetadataLog } from '@samsa/proto/readiness'
import { hasRole, ports } from '../desired/names.ts'
import { viewOf } from '../observe/pods.ts'
import type { Pass } from './step.ts'

/** Short, because the repair of pods comes later in the pass. */
const requestTimeoutMs = 2_000

export async function emptyControllers(pass: Pass): Promise<ReadonlySet<number>> {
  const { reached, pods, live, clusterId, admin } = pass
  const empty = new Set<number>()
  if (live !== null || clusterId === null) return empty
  const signal = AbortSignal.any([pass.signal, AbortSignal.timeout(requestTimeoutMs)])
  const call = async (id: number) => {
    const pod = pods.get(id)
    const host = pod?.status?.podIP
    if (host === undefined || viewOf(pod).state !== 'starting') return
    const report = await admin.nodeReport({ host, port: ports.http }, signal)
    if (report === emptyMetadataLog) empty.add(id)
  }
  const controllers = reached.filter(({ pool }) => hasRole(pool, 'controller'))
  await Promise.all(controllers.map(({ id }) => call(id)))
  return empty
}
