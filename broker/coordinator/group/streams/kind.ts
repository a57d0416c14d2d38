// Implements GroupKind for groups of Kafka Streams (KIP-1071).

import { joinInPlaceOf } from '../classic/make-room.ts'
import { joinError } from '../classic/responses.ts'
import { type GroupKind, listedByType, sinceCommit, undescribed } from '../kind.ts'
import type { DescribedStreamsGroup } from '../messages.ts'
import { applyStreamsRecord } from './apply.ts'
import { restartDeadlines } from './deadlines.ts'
import { describeStreamsGroup } from './describe.ts'
import { streamsMemory } from './memory.ts'
import {
  validateStreamsCommit,
  validateStreamsFetch,
  validateStreamsTransactional,
} from './offsets.ts'
import type { StreamsGroup } from './streams-group.ts'
import { decodeStreamsRecord, encodeStreamsRecord, isStreamsKey } from './streams-records.ts'
import { onStreamsTimeout } from './timeouts.ts'
import { streamsTombstones } from './tombstones.ts'

declare module '../group.ts' {
  interface GroupsByType {
    readonly streams: StreamsGroup
  }
}

export const streamsKind: GroupKind<StreamsGroup, DescribedStreamsGroup> = {
  listed: listedByType,
  describe: {
    respond: (step, { groupId }) => describeStreamsGroup(step, groupId),
    refuse: undescribed,
    waitsForWrite: true,
  },
  memory: streamsMemory,
  onLoaded: restartDeadlines,
  onRestored: restartDeadlines,
  onTimeout: onStreamsTimeout,
  onRequest(step, group, event) {
    if (event.type !== 'joinGroup') return false
    const { token, request } = event
    if (group.members.size === 0) joinInPlaceOf(step, { group, tombstones }, event)
    else step.respond(token, joinError(request.memberId, 'INCONSISTENT_GROUP_PROTOCOL'))
    return true
  },
  tombstones,
  readRecord(key, value) {
    if (!isStreamsKey(key)) return null
    const record = decodeStreamsRecord(key, value)
    return { type: 'change', record, apply: (state) => applyStreamsRecord(state, record) }
  },
  offsets: {
    validateCommit: (_, group, event) => validateStreamsCommit(group, event),
    validateTransactional: (_, group, { memberId, generationId: epoch, topics }) =>
      validateStreamsTransactional(group, { memberId, epoch, topics }),
    validateFetch: validateStreamsFetch,
    validateDelete: () => null,
    retentionStart: () => sinceCommit,
    mayExpire: () => true,
  },
}

function tombstones(group: StreamsGroup) {
  return streamsTombstones(group).map(encodeStreamsRecord)
}
