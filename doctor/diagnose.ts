// The doctor's entry point: looks at any Kafka cluster, and names its risks with their fixes
// (docs/operating/doctor.md). Findings name what the cluster's user may see: do not show them to a
// user with fewer permissions.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { runChecks } from './checks/table.ts'
import { type CollectOptions, collectSnapshot } from './collect.ts'
import type { Diagnosis } from './types.ts'

/**
 * Rejects only if no broker answers. Takes up to `observeMs` longer if a group has records waiting,
 * and `timeoutMs` longer for each step that gets no response.
 */
export async function diagnose(cluster: Cluster, options: CollectOptions = {}): Promise<Diagnosis> {
  return runChecks(await collectSnapshot(cluster, options))
}
