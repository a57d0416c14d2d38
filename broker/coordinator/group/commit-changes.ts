// Writes the changes of groups, and sends the responses when they are durable. A failed write also
// undoes all later changes of its group, as they depend on it.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { assert } from '../../runtime/assert.ts'
import type { AfterWrite, PendingResponse } from './after-write.ts'
import type { Changes } from './changes.ts'
import { respondToWaiting } from './classic/responses.ts'
import type { PendingWrite } from './shard-state.ts'
import type { Step } from './step.ts'
import { responseErrorOf } from './write-errors.ts'

type GroupChanged = AfterWrite & { type: 'groupChanged' }

/** Writes the changes; the response, if any, is sent when they are durable. */
export function commitChanges(step: Step, changes: Changes, reply: PendingResponse | null): void {
  const { groupId, records, undo, convertsGroup, followUps } = changes
  const responses = reply === null ? [] : [reply]
  if (records.length > 0) {
    const after = {
      type: 'groupChanged',
      groupId,
      undo,
      responses,
      followUps,
      convertsGroup,
    } as const
    const writeId = step.write(records, after)
    const underWay = step.state.changes.get(groupId)
    if (underWay === undefined) step.state.changes.set(groupId, [writeId])
    else underWay.push(writeId)
    changes.settle()
    return
  }
  changes.settle()
  const earlier = lastChange(step, groupId)
  if (earlier !== undefined) {
    earlier.after.responses.push(...responses)
    earlier.after.followUps.push(...followUps)
    return
  }
  for (const { token, response } of responses) step.respond(token, response)
  for (const { effect } of followUps) step.effects.push(effect)
}

interface PendingChange extends PendingWrite {
  readonly after: GroupChanged
}

function isChange(write: PendingWrite | undefined): write is PendingChange {
  return write?.after.type === 'groupChanged'
}

function changeBy(step: Step, writeId: number): PendingChange {
  const write = step.state.writes.get(writeId)
  assert(isChange(write), 'a change is listed until its write ends')
  return write
}

/** The group's latest change that is not durable yet. */
export function lastChange(step: Step, groupId: string): PendingChange | undefined {
  const writeId = step.state.changes.get(groupId)?.at(-1)
  return writeId === undefined ? undefined : changeBy(step, writeId)
}

/** The unfinished write that downgrades the group to a classic one; requests wait for it. */
export function conversionOf(step: Step, groupId: string): PendingWrite | undefined {
  const last = lastChange(step, groupId)
  return last?.after.convertsGroup === true ? last : undefined
}

/** Handles the end of a group's write. Returns true if it failed and the group was rolled back. */
export function onGroupChanged(
  step: Step,
  { after, dependencyError }: PendingWrite & { readonly after: GroupChanged },
  error: KafkaErrorName | null,
): boolean {
  const refusal = dependencyError ?? error
  for (const { token, response, refused } of after.responses) {
    step.respond(token, refusal === null ? response : refused(responseErrorOf(refusal)))
  }
  for (const { effect, refusal: reported } of after.followUps) {
    if (refusal === null) step.effects.push(effect)
    else if (reported !== null)
      step.respond(reported.token, reported.refused(responseErrorOf(refusal)))
  }
  if (dependencyError !== null) return false
  const later = step.state.changes.get(after.groupId) ?? []
  // Writes end in order, so this was the first one.
  later.shift()
  if (refusal !== null || later.length === 0) step.state.changes.delete(after.groupId)
  if (refusal === null) return false
  const group = step.state.classicGroup(after.groupId)
  // The rollback discards this classic group, so answer the requests that wait in it.
  if (group !== undefined) respondToWaiting(step, group, 'NOT_COORDINATOR')
  for (const writeId of later.toReversed()) {
    const write = changeBy(step, writeId)
    write.after.undo()
    write.dependencyError = refusal
  }
  if (later.length > 0) step.effects.push({ type: 'retract', writeIds: later, error: refusal })
  after.undo()
  return true
}
