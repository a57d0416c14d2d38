// Creates the target assignment of a streams group when its epoch requires a new one.

import { javaStringHash } from '../../key-partition.ts'
import { inJavaOrder } from '../assignors/java-order.ts'
import { type AssignedTasks, assignTasks } from '../assignors/sticky-tasks.ts'
import type { Changes } from '../changes.ts'
import { noDeadline } from '../classic/classic-member.ts'
import { noPartitions } from '../consumer/partitions.ts'
import type { Step } from '../step.ts'
import { changeStreams } from './apply.ts'
import { isReady } from './configured-topology.ts'
import type { StreamsGroup } from './streams-group.ts'
import { noTasks, sameTasks } from './tasks.ts'

/** The group's settings that assignments depend on, as stored with the group. */
export function assignmentConfigs(step: Step, groupId: string): ReadonlyMap<string, string> {
  const { standbyReplicas } = step.config.streams.settings(groupId)
  return new Map([['num.standby.replicas', String(standbyReplicas)]])
}

/** Why the assignment for the group's epoch is delayed; null if it is not. */
export type Delay = 'initial' | 'interval' | null

/**
 * The first assignment of a new or empty group waits for more members; later ones wait for the
 * minimum interval between assignments (KIP-1263).
 */
export function delayOf(step: Step, group: StreamsGroup): Delay {
  if (group.assignmentEpoch >= group.groupEpoch) return null
  if (group.initialDelayUntilMs !== noDeadline) return 'initial'
  const { assignmentIntervalMs } = step.config.streams.settings(group.groupId)
  const { assignmentTimestampMs } = group
  if (assignmentTimestampMs === 0 || assignmentIntervalMs === 0) return null
  return step.now.wallMs < assignmentTimestampMs + assignmentIntervalMs ? 'interval' : null
}

/** Creates a target assignment if the group's epoch requires a new one. */
export function refreshTarget(step: Step, changes: Changes, group: StreamsGroup): void {
  const { groupId, groupEpoch } = group
  if (group.assignmentEpoch >= groupEpoch) return
  const targets = newTargets(group)
  for (const memberId of group.members.keys()) {
    const { active, standby } = targets.get(memberId) ?? noTasks
    const value = { active, standby, warmup: noPartitions }
    const before = group.targets.get(memberId)
    if (before !== undefined && sameTasks(before, value)) continue
    changeStreams(changes, { type: 'target', groupId, memberId, value })
  }
  const value = { epoch: groupEpoch, timestampMs: step.now.wallMs }
  changeStreams(changes, { type: 'targetEpoch', groupId, value })
}

/** No member gets tasks while topics of the topology are missing or wrongly partitioned. */
function newTargets(group: StreamsGroup): ReadonlyMap<string, AssignedTasks> {
  const { configured } = group
  if (configured === null || !isReady(configured)) return new Map()
  const members = inJavaOrder(group.members.values(), ({ memberId }) => javaStringHash(memberId))
  return assignTasks({
    members: members.map(({ memberId, processId }) => {
      const { active, standby } = group.target(memberId)
      return { memberId, processId, active, standby }
    }),
    subtopologies: configured.subtopologies ?? [],
    standbyReplicas: Number(group.assignmentConfigs.get('num.standby.replicas') ?? 0),
  })
}
