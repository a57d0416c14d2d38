// Applies records to consumer (KIP-848), share and streams groups. The first record creates the
// group, and the tombstone of its epoch record deletes it. Every change can be undone, in case its
// write fails.

import { assertNever } from '../../runtime/assert.ts'
import type { ShardState } from './shard-state.ts'

export type Undo = () => void

export const nothing: Undo = () => undefined

type Group = NonNullable<ReturnType<ShardState['groups']['get']>>

interface GroupRecord {
  readonly groupId: string
  /** null removes the entry. */
  readonly value: unknown
}

interface GroupKind<G extends Group> {
  readonly isOf: (group: Group) => group is G
  readonly make: (groupId: string) => G
  readonly apply: (group: G) => Undo
}

/** Applies a record to its group, which is created if necessary. */
export function applyToGroup<G extends Group>(
  state: ShardState,
  { groupId, value }: GroupRecord,
  { isOf, make, apply }: GroupKind<G>,
): Undo {
  const known = state.groups.get(groupId)
  if (known !== undefined && isOf(known)) return apply(known)
  // Nothing to remove: the records were compacted, or the group changed its kind.
  if (value === null) return nothing
  const group = make(groupId)
  state.groups.set(groupId, group)
  const undo = apply(group)
  return () => {
    undo()
    restoreGroup(state, groupId, known)
  }
}

/** Restores the group that a new one with the same id had replaced. */
export function restoreGroup(state: ShardState, groupId: string, before: Group | undefined): void {
  if (before === undefined) state.groups.delete(groupId)
  else state.groups.set(groupId, before)
}

export function removeGroup(state: ShardState, group: Group): Undo {
  state.groups.delete(group.groupId)
  return () => state.groups.set(group.groupId, group)
}

/** Sets these fields of a group. */
export function applyFields<G extends object>(group: G, fields: Partial<G>): Undo {
  const before = Object.keys(fields).map((name) => [name, group[name as keyof G]] as const)
  Object.assign(group, fields)
  return () => Object.assign(group, Object.fromEntries(before))
}

/** Applies the group's own record; null removes the group. */
export function applyGroupEpoch(
  state: ShardState,
  group: Group & { groupEpoch: number; metadataHash: bigint },
  value: { readonly epoch: number; readonly metadataHash: bigint } | null,
): Undo {
  if (value === null) return removeGroup(state, group)
  return applyFields(group, { groupEpoch: value.epoch, metadataHash: value.metadataHash })
}

/** The records that all three kinds have. `value` null removes the entry. */
export type AssignmentRecord<Metadata, Target, Current> =
  | { readonly type: 'member'; readonly memberId: string; readonly value: Metadata | null }
  | { readonly type: 'targetEpoch'; readonly value: TargetEpoch | null }
  | { readonly type: 'target'; readonly memberId: string; readonly value: Target | null }
  | { readonly type: 'current'; readonly memberId: string; readonly value: Current | null }

export type TargetEpoch = Readonly<Record<'epoch' | 'timestampMs', number>>

interface GroupOf<Member, Target = unknown> {
  assignmentEpoch: number
  assignmentTimestampMs: number
  readonly targets: Map<string, Target>
  readonly members: ReadonlyMap<string, Member>
  setMember(member: Member): void
  removeMember(memberId: string): void
}

/** `noCurrent` has the epochs and the assignment of a member that is about to be removed. */
export function applyAssignment<Member, Target>(
  group: GroupOf<Member, Target>,
  record: NoInfer<AssignmentRecord<Partial<Member>, Target, Partial<Member>>>,
  newMember: (memberId: string) => Member,
  noCurrent: NoInfer<Partial<Member>>,
): Undo {
  const change = (memberId: string, fields: Partial<Member> | null) =>
    replaceMember(
      group,
      memberId,
      (before) => fields && { ...(before ?? newMember(memberId)), ...fields },
    )
  switch (record.type) {
    case 'targetEpoch': {
      const { epoch = -1, timestampMs = 0 } = record.value ?? {}
      return applyFields(group, { assignmentEpoch: epoch, assignmentTimestampMs: timestampMs })
    }
    case 'target':
      return applyEntry(group.targets, record.memberId, record.value)
    case 'member':
      return change(record.memberId, record.value)
    case 'current':
      if (record.value === null && !group.members.has(record.memberId)) return nothing
      return change(record.memberId, record.value ?? noCurrent)
    default:
      return assertNever(record)
  }
}

/** `change` returns the new state of the member; null removes it. */
function replaceMember<Member>(
  group: GroupOf<Member>,
  memberId: string,
  change: (before: Member | undefined) => Member | null,
): Undo {
  const before = group.members.get(memberId)
  const set = (member: Member | null | undefined) => {
    if (member === null || member === undefined) group.removeMember(memberId)
    else group.setMember(member)
  }
  set(change(before))
  return () => set(before)
}

/** Sets an entry; null removes it. */
function applyEntry<V>(map: Map<string, V>, key: string, value: V | null): Undo {
  const before = map.get(key)
  setOrDelete(map, key, value ?? undefined)
  return () => setOrDelete(map, key, before)
}

function setOrDelete<V>(map: Map<string, V>, key: string, value: V | undefined): void {
  if (value === undefined) map.delete(key)
  else map.set(key, value)
}
