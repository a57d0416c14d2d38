// Reconciles the tasks of a member with its target (KIP-1071). The member first gives up tasks that
// are not in the target, then moves to the target's epoch and gets tasks that others have given up.
// An active task is never in two processes, and no task is twice in one process, in any roles.
// Pure; follows Kafka's CurrentAssignmentBuilder.

import { assertNever } from '../../../runtime/assert.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { StreamsMember } from './streams-member.ts'
import {
  isNone,
  noTasks,
  type OwnedTasks,
  overlap,
  sameTasks,
  type TargetTasks,
  type Tasks,
} from './tasks.ts'

export interface TaskReconciliation {
  readonly targetEpoch: number
  readonly target: TargetTasks
  /** Whether any process has the task as an active one. */
  readonly isActive: (subtopologyId: string, partition: number) => boolean
  /** Whether the member's own process has the task in that role. */
  readonly isInProcess: (
    role: 'active' | 'standby' | 'warmup',
    subtopologyId: string,
    partition: number,
  ) => boolean
  /** The tasks that the member reports; null if the request has none. */
  readonly owned: TargetTasks | null
}

/** The member's next state; the same object if nothing can change yet. */
export function reconcileTasks(member: StreamsMember, how: TaskReconciliation): StreamsMember {
  switch (member.state) {
    case 'Stable':
      return member.memberEpoch === how.targetEpoch
        ? member
        : nextTasks(member, member.memberEpoch, how)
    case 'UnrevokedTasks':
      if (how.owned === null || overlap(how.owned, member.pendingRevocation)) return member
      return nextTasks(member, member.memberEpoch + 1, how)
    case 'UnreleasedTasks': {
      const next = nextTasks(member, member.memberEpoch, how)
      const isSame =
        next.state === member.state &&
        next.memberEpoch === member.memberEpoch &&
        next.previousMemberEpoch === member.previousMemberEpoch &&
        sameTasks(next.assigned, member.assigned)
      return isSame ? member : next
    }
    case 'Unknown':
      // A state written by a newer coordinator: the member starts again without tasks.
      if (how.owned === null || !isNone(how.owned)) {
        throw new BrokerError(
          'FENCED_MEMBER_EPOCH',
          'The streams group member is in a unknown state. ' +
            'The member must abandon all its tasks and rejoin.',
        )
      }
      return nextTasks(member, how.targetEpoch, how)
    default:
      return assertNever(member.state)
  }
}

function nextTasks(
  member: StreamsMember,
  memberEpoch: number,
  how: TaskReconciliation,
): StreamsMember {
  const { assigned } = member
  const inProcess = (subtopologyId: string, partition: number) =>
    how.isInProcess('standby', subtopologyId, partition) ||
    how.isInProcess('warmup', subtopologyId, partition)
  const active = differenceOf(
    assigned.active,
    how.target.active,
    (id, partition) => how.isActive(id, partition) || inProcess(id, partition),
  )
  const isTaken = (id: string, partition: number) =>
    how.isInProcess('active', id, partition) || inProcess(id, partition)
  const standby = differenceOf(asMaps(assigned.standby), how.target.standby, isTaken)
  const warmup = differenceOf(asMaps(assigned.warmup), how.target.warmup, isTaken)
  const revoked: OwnedTasks = {
    active: active.revoked,
    standby: asSets(standby.revoked),
    warmup: asSets(warmup.revoked),
  }
  const kept = { active: active.kept, standby: asSets(standby.kept), warmup: asSets(warmup.kept) }
  const moved = { ...member, previousMemberEpoch: member.memberEpoch }
  if (!isNone(revoked) && (how.owned === null || overlap(how.owned, revoked))) {
    // The member does not move to the target's epoch until it has given up these tasks. It keeps
    // its epoch, or gets the next one if it has just completed an earlier revocation.
    return {
      ...moved,
      state: 'UnrevokedTasks',
      memberEpoch,
      assigned: kept,
      pendingRevocation: revoked,
    }
  }
  const waits = active.waits || standby.waits || warmup.waits
  return {
    ...moved,
    state: waits ? 'UnreleasedTasks' : 'Stable',
    memberEpoch: how.targetEpoch,
    assigned: {
      active: withAdded(active.kept, active.added, how.targetEpoch),
      standby: asSets(withAdded(standby.kept, standby.added, how.targetEpoch)),
      warmup: asSets(withAdded(warmup.kept, warmup.added, how.targetEpoch)),
    },
    pendingRevocation: noTasks,
  }
}

type Owned = OwnedTasks['active']

interface Difference {
  readonly kept: Owned
  readonly revoked: Owned
  readonly added: Tasks
  /** Whether some tasks are not available yet. */
  readonly waits: boolean
}

function differenceOf(
  current: Owned,
  target: Tasks,
  isTaken: (subtopologyId: string, partition: number) => boolean,
): Difference {
  const kept = new Map<string, Map<number, number>>()
  const revoked = new Map<string, Map<number, number>>()
  const added = new Map<string, Set<number>>()
  let waits = false
  for (const [subtopologyId, partitions] of current) {
    for (const [partition, epoch] of partitions) {
      const isKept = target.get(subtopologyId)?.has(partition) === true
      const tasks = isKept ? kept : revoked
      tasks.set(subtopologyId, (tasks.get(subtopologyId) ?? new Map()).set(partition, epoch))
    }
  }
  for (const [subtopologyId, partitions] of target) {
    for (const partition of partitions) {
      if (current.get(subtopologyId)?.has(partition) === true) continue
      if (isTaken(subtopologyId, partition)) waits = true
      else added.set(subtopologyId, (added.get(subtopologyId) ?? new Set()).add(partition))
    }
  }
  return { kept, revoked, added, waits }
}

function withAdded(kept: Owned, added: Tasks, epoch: number): Owned {
  const all = new Map(Array.from(kept, ([id, partitions]) => [id, new Map(partitions)]))
  for (const [id, partitions] of added) {
    const epochs = all.get(id) ?? new Map<number, number>()
    for (const partition of partitions) epochs.set(partition, epoch)
    all.set(id, epochs)
  }
  return all
}

function asMaps(tasks: Tasks): Owned {
  return new Map(
    Array.from(tasks, ([id, partitions]) => [id, new Map(Array.from(partitions, (p) => [p, 0]))]),
  )
}

function asSets(tasks: Owned): Tasks {
  return new Map(Array.from(tasks, ([id, partitions]) => [id, new Set(partitions.keys())]))
}
