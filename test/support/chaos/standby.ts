// A second cluster of one node, which mirrors the whole run through all faults of the first, and is
// promoted without force at the end.

import { runSamsaAt, succeeded } from '../cli/run-cli.ts'
import { type Cluster, type ClusterOptions, startCluster } from '../conformance/cluster.ts'
import { lateMsMax } from './check-queues.ts'

export async function startStandby(source: Cluster, options: ClusterOptions): Promise<Cluster> {
  const standby = await startCluster({ ...options, kind: 'samsa', nodes: 1 })
  const create = ['mirror', 'create', 'chaos', '--source', source.bootstrap, '--execute']
  try {
    succeeded(await runSamsaAt(standby.bootstrap, create))
    return standby
  } catch (error) {
    await standby.close()
    throw error
  }
}

/** Returns what the command has waited for in vain; null once the mirror is promoted. */
export async function promote(standby: Cluster): Promise<string | null> {
  const signal = AbortSignal.timeout(2 * lateMsMax)
  const command = ['mirror', 'promote', 'chaos', '--execute']
  const { code, stderr } = await runSamsaAt(standby.bootstrap, command, { signal })
  return code === 0 && !signal.aborted ? null : stderr.trim().split('\n').slice(-3).join('; ')
}
