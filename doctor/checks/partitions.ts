// Checks that each partition has a working leader, and all its replicas in sync.

import { partitionProblems } from '@samsa/kafka-client/nodes/health'
import { valueOr } from '../snapshot.ts'
import {
  type Check,
  countedAs,
  notChecked,
  type Risk,
  settledPartitions,
  topicsOf,
  unprobedGap,
} from './check.ts'
import { minInsyncGap } from './replication.ts'

export const checkPartitions: Check = (snapshot) => {
  if (snapshot.partitions.kind === 'unknown') return notChecked(snapshot.partitions)
  const minInsync = valueOr(snapshot.minInsync, new Map<string, number>())
  // Each partition counts for its worst problem only.
  const order = ['leaderless', 'offline', 'belowMinInsync', 'underReplicated'] as const
  const byProblem = Map.groupBy(settledPartitions(snapshot), (one) =>
    order.find((problem) => partitionProblems[problem](one, minInsync)),
  )
  const about = (problem: (typeof order)[number], what: string) => {
    const found = byProblem.get(problem) ?? []
    const summary = `${countedAs(found.length, 'partition', 'has', 'have')} ${what}`
    return { summary, subjects: topicsOf(found) }
  }
  const risks: Risk[] = [
    {
      id: 'no-leader',
      severity: 'critical',
      ...about('leaderless', 'no leader. Clients can neither read nor write there.'),
      fix:
        'Start a broker that has these partitions. If none comes back, samsa partition elect ' +
        '--unclean elects a replica that is out of sync, which loses records.',
    },
    {
      id: 'offline-log',
      severity: 'critical',
      ...about('offline', 'a leader that cannot use its log.'),
      fix: "Read the leader's log: a disk is damaged, or an encryption key is missing.",
    },
    {
      id: 'below-min-insync',
      severity: 'critical',
      ...about(
        'belowMinInsync',
        'fewer replicas in sync than min.insync.replicas. Writes with acks=all are refused.',
      ),
      fix: 'Start the brokers that are down. Writes resume when their replicas have caught up.',
      command: 'samsa cluster status',
    },
    {
      id: 'under-replicated',
      severity: 'warning',
      ...about('underReplicated', 'replicas that are out of sync.'),
      fix:
        'Replicas catch up by themselves once their brokers run. If they do not, check the disks ' +
        'and the network of the brokers that are out of sync.',
      command: 'samsa cluster status',
    },
  ]
  // The configs matter only where a replica is missing.
  const configsGap = byProblem.has('underReplicated') ? minInsyncGap(snapshot) : null
  const staleGap =
    snapshot.quorum.kind === 'unknown' && snapshot.quorum.cause === 'no-answer'
      ? 'without an active controller, leaders and in-sync replicas may be stale'
      : null
  return { risks, gaps: [snapshot.hiddenTopics, staleGap, unprobedGap(snapshot), configsGap] }
}
