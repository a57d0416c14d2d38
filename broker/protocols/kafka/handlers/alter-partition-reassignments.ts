// AlterPartitionReassignments (key 45), versions 0-1: moves partitions to other replicas, or
// cancels such moves (KIP-455). A move is complete when the new replicas are in sync. KIP-860
// whether the number of replicas may change (v1).
// Differs from Kafka: a cancellation that needs an unclean election succeeds only if one of the
// remaining replicas can lead now.

import type { PartitionReassignment } from '@samsa/controller/requests'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { callController, errorFields } from '../../shared/call-controller.ts'
import { untilKnown } from '../../shared/rules/changes.ts'
import type { Handler, RequestOf } from './handler.ts'
import { byTopic } from './shared/by-topic.ts'

const handoverMsMax = 5_000

export const alterPartitionReassignments: Handler<'alterPartitionReassignments'> = async (
  request,
  services,
) => {
  const { allowReplicationFactorChange } = request
  const reassignments = reassignmentsOf(request)
  const reply = await callController(services, request.timeoutMs, () =>
    services.controller.alterReassignments({ reassignments, allowReplicationFactorChange }),
  )
  if (reply.type === 'refused') {
    return { allowReplicationFactorChange, ...errorFields(reply.outcome), responses: [] }
  }
  // Tools expect a cancellation, or a move that copies nothing, to be over with the response.
  const isOver = ({ topic, partitionIndex }: (typeof reply.response)[number]) =>
    services.metadata().topicsByName.get(topic)?.partitions[partitionIndex]?.handover === undefined
  const waitMs = Math.min(handoverMsMax, request.timeoutMs / 2)
  await untilKnown(services, () => reply.response.every(isOver), waitMs)
  const responses = byTopic(reply.response).map(({ topic, partitions }) => ({
    name: topic,
    partitions: partitions.map((result) => ({
      partitionIndex: result.partitionIndex,
      ...errorFields(result),
    })),
  }))
  return {
    allowReplicationFactorChange,
    errorCode: errorCodes.NONE,
    errorMessage: null,
    responses,
  }
}

function reassignmentsOf({
  topics,
}: RequestOf<'alterPartitionReassignments'>): PartitionReassignment[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, replicas }) => ({ topic: name, partitionIndex, replicas })),
  )
}
