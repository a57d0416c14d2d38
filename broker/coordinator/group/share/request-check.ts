// Checks of a ShareGroupHeartbeat that do not depend on the group's state.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { identifierBytesMax } from '../limits.ts'
import { joinEpoch, leaveEpoch } from '../member-epochs.ts'
import type { ShareHeartbeatRequest, ShareHeartbeatResponse } from '../messages.ts'

/** The length of a UUID in its usual text form; Kafka's clients send a shorter form. */
const memberIdLengthMax = 36

export function shareHeartbeatProblem(request: ShareHeartbeatRequest): string | null {
  const { groupId, memberId, memberEpoch, rackId, subscribedTopicNames } = request
  if (memberId.trim() === '') return "MemberId can't be empty."
  if (memberId.length > memberIdLengthMax) {
    return `MemberId can't have more than ${memberIdLengthMax} characters.`
  }
  if (groupId.trim() === '') return "GroupId can't be empty."
  if (rackId?.trim() === '') return "RackId can't be empty."
  if (Buffer.byteLength(rackId ?? '') > identifierBytesMax) return 'An identifier is too long.'
  const topicCount = subscribedTopicNames?.length ?? 0
  if (memberEpoch === joinEpoch && topicCount === 0) {
    return 'SubscribedTopicNames must be set in first request.'
  }
  return memberEpoch < leaveEpoch ? 'MemberEpoch is invalid.' : null
}

export function shareHeartbeatError(
  error: KafkaErrorName,
  errorMessage: string | null = null,
): ShareHeartbeatResponse {
  return { errorCode: errorCodes[error], errorMessage, memberEpoch: 0, heartbeatIntervalMs: 0 }
}
