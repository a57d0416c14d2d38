// Turns a classic group without members into a share group, or the other way round, in one write:
// after any failure the group is of one kind, and has its place. For protocols whose consumers may
// change their way of consuming. The caller translates the place, and creates the states of share
// partitions before the change, or deletes them after it.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { admitGroup } from '../admission.ts'
import { restoreGroup } from '../apply-record.ts'
import { attempt } from '../attempt.ts'
import type { Changes } from '../changes.ts'
import { ClassicGroup } from '../classic/classic-group.ts'
import { lastChange } from '../commit-changes.ts'
import type { ChangeKindEvent, ToClassic, ToShare } from '../events.ts'
import type { Group } from '../group.ts'
import { kindOf } from '../kinds.ts'
import { offsetRecord, offsetTombstone } from '../records.ts'
import type { Step } from '../step.ts'
import { changeShare } from './apply.ts'
import { ShareGroup } from './share-group.ts'
import { beginInitializing, endInitializing } from './state-partitions.ts'

export function changeKind(step: Step, { groupId, token, to }: ChangeKindEvent): void {
  const group = step.state.groups.get(groupId)
  if (group === undefined) return step.respond(token, 'GROUP_ID_NOT_FOUND')
  const error = problemOf(step, group, to)
  if (error !== null) return step.respond(token, error)
  attempt<KafkaErrorName>(
    step,
    { groupId, token },
    (refusal) => refusal,
    (changes) => {
      if (to.type === 'classic') toClassic(step, changes, group, to)
      else if (group.type === 'classic') toShare(step, changes, group, to)
      return 'NONE'
    },
  )
}

function problemOf(step: Step, group: Group, to: ToShare | ToClassic): KafkaErrorName | null {
  const { groupId } = group
  if (to.type === 'classic') {
    if (group.type !== 'share' || group.members.size > 0) return 'INCONSISTENT_GROUP_PROTOCOL'
    if (group.isBeingDeleted) return 'COORDINATOR_LOAD_IN_PROGRESS'
  } else {
    if (group.type !== 'classic') return 'INCONSISTENT_GROUP_PROTOCOL'
    const protocol = group.protocolName ?? group.lastProtocolName ?? to.protocol
    if (protocol !== to.protocol) return 'INCONSISTENT_GROUP_PROTOCOL'
    if (group.state !== 'Empty' || group.pendingMembers.size > 0) return 'NON_EMPTY_GROUP'
  }
  const { offsets, pendingOffsets } = step.state
  const isCommitting = offsets.get(groupId)?.inFlight.size || pendingOffsets.hasGroup(groupId)
  return isCommitting || lastChange(step, groupId) ? 'COORDINATOR_LOAD_IN_PROGRESS' : null
}

function toShare(step: Step, changes: Changes, replaced: ClassicGroup, { states }: ToShare): void {
  if (states === null) return
  const { groupId } = replaced
  const { offsets } = step.state
  const committed = offsets.get(groupId)
  changes.convertsGroup = true
  if (committed !== undefined) {
    offsets.delete(groupId)
    const tombstones = committed.keys().map((key) => offsetTombstone(groupId, key))
    changes.add(tombstones, () => offsets.set(groupId, committed))
  }
  const created = new ShareGroup(groupId)
  admitGroup(step, changes, { created, replaced })
  changeShare(changes, { type: 'epoch', groupId, value: { epoch: states.epoch, metadataHash: 0n } })
  const begun = beginInitializing(created, states.topics, step.topics)
  const value = endInitializing(begun, states.topics, true)
  changeShare(changes, { type: 'statePartitions', groupId, value })
}

function toClassic(step: Step, changes: Changes, replaced: Group, to: ToClassic): void {
  const { groupId } = replaced
  const { state, now } = step
  changes.convertsGroup = true
  state.groups.set(groupId, new ClassicGroup(groupId, now.wallMs))
  changes.add(kindOf(replaced).tombstones(replaced), () => {
    state.offsets.delete(groupId)
    restoreGroup(state, groupId, replaced)
  })
  const times = { commitTimestampMs: now.wallMs, expireTimestampMs: now.wallMs + to.retentionMs }
  for (const { offset, ...key } of to.offsets) {
    const topicId = step.topics.byName(key.topic)?.id
    if (topicId === undefined) continue
    const value = { offset, leaderEpoch: -1, metadata: '', topicId, ...times }
    state.offsetsOf(groupId).put(key, value)
    changes.records.push(offsetRecord(groupId, key, value))
  }
}
