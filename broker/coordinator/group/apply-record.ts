// Applies records to consumer (KIP-848), share and streams groups. The first record creates the
// group, and the tombstone of its epoch record deletes it. Every change can be undone, in case its
// write fails.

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

interface AssignedGroup {
  assignmentEpoch: number
  assignmentTimestampMs: number
}

export function applyTargetEpoch(
  group: AssignedGroup,
  value: { readonly epoch: number; readonly timestampMs: number } | null,
): Undo {
  const assignmentTimestampMs = value?.timestampMs ?? 0
  return applyFields(group, { assignmentEpoch: value?.epoch ?? -1, assignmentTimestampMs })
}

interface GroupOf<Member> {
  readonly members: ReadonlyMap<string, Member>
  setMember(member: Member): void
  removeMember(memberId: string): void
}

/** `change` returns the new state of the member; null removes it. */
export function replaceMember<Member>(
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
export function applyEntry<V>(map: Map<string, V>, key: string, value: V | null): Undo {
  const before = map.get(key)
  setOrDelete(map, key, value ?? undefined)
  return () => setOrDelete(map, key, before)
}

function setOrDelete<V>(map: Map<string, V>, key: string, value: V | undefined): void {
  if (value === undefined) map.delete(key)
  else map.set(key, value)
}
