// ShareAcknowledge (key 79), versions 1-2: a share group member accepts, releases or rejects
// acquired records (KIP-932), or renews their locks (KIP-1222, v2). Returns when the
// acknowledgements are stored. Enabled by the feature share.version 1.
// Differs from Kafka: a partition whose leader has changed gets NOT_LEADER_OR_FOLLOWER and the
// current leader.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { lastEpoch } from '../../../queues/share-partition/share-sessions.ts'
import {
  type AcknowledgedPartition,
  acknowledge,
  codeOf,
  memberOf,
} from '../../shared/share-requests.ts'
import type { Handler, ResponseOf } from './handler.ts'
import { LeaderHints } from './shared/leader-hints.ts'

type Response = ResponseOf<'shareAcknowledge'>
type PartitionRow = NonNullable<Response['responses']>[number]['partitions'][number]

export const shareAcknowledge: Handler<'shareAcknowledge'> = async (request, services, context) => {
  const { sharePartitions } = services
  const member = memberOf(request, services)
  if (typeof member === 'string') return refused(member)
  const { shareSessionEpoch: epoch } = request
  // Only a ShareFetch can open a session.
  if (epoch === 0) return refused('INVALID_SHARE_SESSION_EPOCH')
  const session = sharePartitions.sessions.resume(member.groupId, member.memberId, epoch)
  if (typeof session === 'string') return refused(session)
  const mayRenew = request.isRenewAck
  const results = await acknowledge(request.topics, session, { services, mayRenew })
  if (epoch === lastEpoch) sharePartitions.closeSession(session)
  const hints = new LeaderHints(services, context.listener)
  return {
    errorCode: codeOf(null),
    acquisitionLockTimeoutMs: sharePartitions.settingsOf(member.groupId).recordLockDurationMs,
    responses: responsesOf(results, hints),
    nodeEndpoints: hints.nodeEndpoints() ?? [],
  }
}

function refused(error: KafkaErrorName): Response {
  return { errorCode: codeOf(error), responses: [], nodeEndpoints: [] }
}

function responsesOf(results: readonly AcknowledgedPartition[], hints: LeaderHints) {
  const topics = new Map<string, PartitionRow[]>()
  for (const { topicId, partitionIndex, error } of results) {
    const errorCode = codeOf(error)
    const currentLeader = hints.currentLeader(topicId, partitionIndex, errorCode)
    const row = { partitionIndex, errorCode, currentLeader: currentLeader ?? noLeader }
    const rows = topics.get(topicId) ?? []
    if (rows.length === 0) topics.set(topicId, rows)
    rows.push(row)
  }
  return Array.from(topics, ([topicId, partitions]) => ({ topicId, partitions }))
}

const noLeader = { leaderId: 0, leaderEpoch: 0 }
