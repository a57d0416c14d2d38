// The core of the group coordinator for one partition of `__consumer_offsets`: changes its state by
// events and returns effects. Pure: no clock, I/O, timers or randomness. It can be dropped at any
// time, because everything that it has acknowledged is in the partition's records.

import { assert, assertNever } from '../../runtime/assert.ts'
import { noRoomError } from '../../runtime/memory-budget.ts'
import type { Core } from '../led-shard.ts'
import type { KeyValueRecord } from '../partition-writer.ts'
import { heartbeat } from './classic/heartbeat.ts'
import { joinGroup } from './classic/join.ts'
import { leaveGroup } from './classic/leave.ts'
import { joinError } from './classic/responses.ts'
import { onStaticMemberStored } from './classic/static-member.ts'
import { onAssignmentStored, syncGroup } from './classic/sync.ts'
import { conversionOf, lastChange, onGroupChanged } from './commit-changes.ts'
import { consumerHeartbeat } from './consumer/heartbeat.ts'
import { onRegexesResolved } from './consumer/regex.ts'
import type { Effect } from './effect.ts'
import type { RequestEvent, ShardEvent } from './events.ts'
import { kindOf, kinds } from './kinds.ts'
import { joinGrowth } from './member-memory.ts'
import type { ListedGroup } from './messages.ts'
import { commitOffsets, onOffsetsCommitted } from './offsets/commit.ts'
import { fetchOffsets } from './offsets/fetch.ts'
import {
  deleteGroup,
  deleteOffsets,
  expireOffsets,
  onGroupDeleted,
  onOffsetsDeleted,
  removeOffsets,
  removeTopics,
  writeDeletion,
} from './offsets/remove.ts'
import {
  commitTransactional,
  endTransaction,
  onTransactionalCommitted,
  onTransactionEnded,
  settleTransaction,
} from './offsets/transactional.ts'
import { groupOfRecord } from './records.ts'
import { onLoaded, replay } from './replay.ts'
import { type PendingWrite, ShardState } from './shard-state.ts'
import { changeKind } from './share/change-kind.ts'
import { shareHeartbeat } from './share/heartbeat.ts'
import { alterShareOffsets, deleteShareOffsets, describeShareState } from './share/offsets.ts'
import { onStateChanged } from './share/state-done.ts'
import { Step, type StepContext } from './step.ts'
import { streamsHeartbeat } from './streams/heartbeat.ts'

export class GroupShard implements Core {
  readonly state = new ShardState()

  /** Only called while loading, before the `loaded` event. */
  replay(record: KeyValueRecord, transactionOf: number | null = null): void {
    replay(this.state, record, transactionOf)
  }

  replayMarker(producerId: number, isCommit: boolean): void {
    settleTransaction(this.state, producerId, isCommit)
  }

  subjectOf(record: KeyValueRecord): string | null {
    return groupOfRecord(record)
  }

  forget(groupId: string): void {
    const { groups, offsets, pendingOffsets } = this.state
    groups.delete(groupId)
    offsets.delete(groupId)
    pendingOffsets.forget(groupId)
  }

  step(event: ShardEvent, context: StepContext): Effect[] {
    const step = new Step(this.state, context)
    this.#dispatch(step, event)
    return step.effects
  }

  list(): ListedGroup[] {
    return Array.from(this.state.groups.values(), (group) => kindOf(group).listed(group))
  }

  #dispatch(step: Step, event: ShardEvent): void {
    switch (event.type) {
      case 'written':
        this.#onWritten(step, event)
        return
      case 'abandoned':
      case 'timeout':
        this.#onGroupEvent(step, event)
        dropIfVoid(step, event.groupId)
        return
      case 'disconnected': {
        const group = step.state.groups.get(event.groupId)
        if (group !== undefined) kindOf(group).onDisconnected?.(group, event)
        return
      }
      case 'loaded':
        onLoaded(step)
        return
      case 'expireOffsets':
        expireOffsets(step)
        return
      case 'topicsDeleted':
        removeTopics(step, event.topics)
        return
      case 'stateChanged':
        onStateChanged(step, event, (group, token) => writeDeletion(step, group, token))
        return
      case 'regexesResolved':
        onRegexesResolved(step, event)
        return
      default:
        if (waitsForWrite(step, event)) return
        onRequest(step, event)
        dropIfVoid(step, event.groupId)
    }
  }

  #onGroupEvent(step: Step, event: ShardEvent & { type: 'abandoned' | 'timeout' }): void {
    const group = step.state.groups.get(event.groupId)
    // A group that is being deleted needs no timer; if that fails, its timer is set again.
    if (group === undefined || group.deletionWriteId !== null) return
    if (event.type === 'timeout') kindOf(group).onTimeout(step, group)
    else kindOf(group).onAbandoned?.(step, group, event.token)
  }

  #onWritten(step: Step, { writeId, error }: ShardEvent & { type: 'written' }): void {
    const write = step.state.writes.get(writeId)
    assert(write !== undefined, 'a write ends once')
    step.state.writes.delete(writeId)
    const { after } = write
    const classic = step.state.classicGroup(after.groupId)
    switch (after.type) {
      case 'assignmentStored':
        if (classic !== undefined) onAssignmentStored(step, classic, after, error)
        break
      case 'staticMemberStored':
        if (classic !== undefined) onStaticMemberStored(step, classic, after, error)
        break
      case 'groupStored':
        break
      case 'groupChanged':
        if (onGroupChanged(step, { ...write, after }, error)) restore(step, after.groupId)
        break
      case 'offsetsCommitted':
        onOffsetsCommitted(step, writeId, after, error)
        break
      case 'transactionalCommitted':
        onTransactionalCommitted(step, after, error)
        break
      case 'transactionEnded':
        for (const groupId of onTransactionEnded(step, after, error)) dropIfVoid(step, groupId)
        break
      case 'offsetsDeleted':
        onOffsetsDeleted(step, after, error)
        break
      case 'offsetsRemoved':
        if (error === null) removeOffsets(step, after.groupId, after.keys)
        break
      case 'groupDeleted':
        onGroupDeleted(step, after, error)
        break
      default:
        assertNever(after)
    }
    for (const waiting of write.next) this.#dispatch(step, waiting)
    dropIfVoid(step, after.groupId)
  }
}

/** Restarts the timer of a group that was rolled back after a failed write. */
function restore(step: Step, groupId: string): void {
  const group = step.state.groups.get(groupId)
  if (group !== undefined) kindOf(group).onRestored(step, group)
}

function onRequest(step: Step, event: RequestEvent): void {
  const group = step.state.groups.get(event.groupId)
  if (event.type === 'joinGroup' && !step.memory.admit(joinGrowth(group, event), step.now)) {
    step.respond(event.token, joinError(event.request.memberId, noRoomError))
    return
  }
  if (group !== undefined && kindOf(group).onRequest?.(step, group, event) === true) return
  switch (event.type) {
    case 'joinGroup':
      joinGroup(step, event)
      return
    case 'syncGroup':
      syncGroup(step, event)
      return
    case 'heartbeat':
      heartbeat(step, event)
      return
    case 'leaveGroup':
      leaveGroup(step, event)
      return
    case 'consumerHeartbeat':
      consumerHeartbeat(step, event)
      return
    case 'streamsHeartbeat':
      streamsHeartbeat(step, event)
      return
    case 'shareHeartbeat':
      shareHeartbeat(step, event)
      return
    case 'describeShareState':
      describeShareState(step, event)
      return
    case 'alterShareOffsets':
      alterShareOffsets(step, event)
      return
    case 'deleteShareOffsets':
      deleteShareOffsets(step, event)
      return
    case 'changeKind':
      changeKind(step, event)
      return
    case 'commitOffsets':
      commitOffsets(step, event)
      return
    case 'commitTransactional':
      commitTransactional(step, event)
      return
    case 'endTransaction':
      endTransaction(step, event)
      return
    case 'fetchOffsets':
      fetchOffsets(step, event)
      return
    case 'deleteOffsets':
      deleteOffsets(step, event)
      return
    case 'describeGroup':
      step.respond(event.token, kinds[event.kind].describe.respond(step, event))
      return
    case 'deleteGroup':
      deleteGroup(step, event)
      return
    default:
      assertNever(event)
  }
}

/**
 * Requests to a group that is being deleted or downgraded wait for that write, except OffsetFetch
 * and DescribeGroups. Returns whether the request was queued.
 */
function waitsForWrite(step: Step, event: RequestEvent): boolean {
  if (event.type === 'fetchOffsets') return false
  if (event.type === 'describeGroup' && !kinds[event.kind].describe.waitsForWrite) return false
  const write = exclusiveWrite(step, event)
  if (write === undefined) return false
  write.next.push(event)
  return true
}

function exclusiveWrite(step: Step, { type, groupId }: RequestEvent): PendingWrite | undefined {
  const writeId = step.state.groups.get(groupId)?.deletionWriteId ?? null
  if (writeId !== null) {
    const write = step.state.writes.get(writeId)
    assert(write !== undefined, 'a deletion is under way until its write ends')
    return write
  }
  // A deletion also waits for changes that may still be undone.
  return type === 'deleteGroup' ? lastChange(step, groupId) : conversionOf(step, groupId)
}

/** Drops a classic group that has no members, offsets or stored record. */
function dropIfVoid(step: Step, groupId: string): void {
  const offsets = step.state.offsets.get(groupId)
  if (offsets?.isEmpty === true) step.state.offsets.delete(groupId)
  const group = step.state.classicGroup(groupId)
  if (group === undefined || group.persisted || group.deletionWriteId !== null) return
  if (group.state !== 'Empty' || group.pendingMembers.size > 0) return
  if (step.state.offsets.has(groupId) || step.state.pendingOffsets.hasGroup(groupId)) return
  step.state.groups.delete(groupId)
  step.cancel(groupId)
}
