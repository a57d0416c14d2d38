// Replaces an empty consumer (KIP-848) or streams group by a classic one when a member sends
// JoinGroup. The committed offsets are kept.

import { removeGroup } from '../apply-record.ts'
import { Changes } from '../changes.ts'
import { commitChanges } from '../commit-changes.ts'
import type { JoinGroupEvent } from '../events.ts'
import type { Group } from '../group.ts'
import type { GroupKind } from '../kind.ts'
import type { Step } from '../step.ts'
import { ClassicGroup } from './classic-group.ts'
import { hasTooLargeProtocols, joinGroup } from './join.ts'
import { joinError, unknownMemberId } from './responses.ts'

export function joinInPlaceOf<G extends Group>(
  step: Step,
  { group, tombstones }: { readonly group: G } & Pick<GroupKind<G>, 'tombstones'>,
  event: JoinGroupEvent,
): void {
  const { memberId } = event.request
  // Refuse before removing the old group: the join would fail, and leave the offsets without a
  // group.
  const isTooLarge = hasTooLargeProtocols(event.request)
  if (isTooLarge || memberId !== unknownMemberId) {
    const error = isTooLarge ? 'MESSAGE_TOO_LARGE' : 'UNKNOWN_MEMBER_ID'
    step.respond(event.token, joinError(memberId, error))
    return
  }
  const changes = new Changes(step.state, group.groupId)
  changes.add(tombstones(group), removeGroup(step.state, group))
  commitChanges(step, changes, null)
  // Takes the old group's memory, so it is not subject to the limits for new groups.
  step.state.groups.set(group.groupId, new ClassicGroup(group.groupId, step.now.wallMs))
  joinGroup(step, event)
}
