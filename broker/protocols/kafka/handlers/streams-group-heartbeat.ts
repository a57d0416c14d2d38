// StreamsGroupHeartbeat (key 88), version 0: joins, keeps alive and removes members of Kafka
// Streams groups (KIP-1071). Enabled by the feature streams.version 1. Creates the internal topics
// of the topology with the caller's rights.
// Differs from Kafka: the response waits for these topics up to half a second, and says why they
// could not be created; topics that the caller may not describe are refused before the names are
// validated; a topology has at most 5,000 subtopologies and topics, a group 100,000 tasks.

import { errorByName, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { StreamsHeartbeatResult } from '../../../coordinator/group/streams/heartbeat-result.ts'
import { streamsHeartbeatError } from '../../../coordinator/group/streams/request-check.ts'
import { statusCodes } from '../../../coordinator/group/streams/status.ts'
import { servesStreamsGroups } from '../../shared/group-features.ts'
import type { Handler, ResponseOf } from './handler.ts'
import { makeInternalTopics } from './shared/streams-topics.ts'
import { topologyNamesProblem } from './shared/streams-topology-names.ts'

type Response = ResponseOf<'streamsGroupHeartbeat'>

export const streamsGroupHeartbeat: Handler<'streamsGroupHeartbeat'> = async (
  request,
  services,
  context,
) => {
  if (!servesStreamsGroups(services)) {
    return refused('UNSUPPORTED_VERSION', errorByName('UNSUPPORTED_VERSION').text)
  }
  const { topology } = request
  const badNames =
    topology === null ? null : topologyNamesProblem(topology, services.config().internalTopics)
  if (badNames !== null) return refused('STREAMS_INVALID_TOPOLOGY', badNames)
  const result = await services.groups.streamsHeartbeat(request, context)
  if (result.missingTopics.length === 0) return result.response
  const problem = await makeInternalTopics(services, context, result.missingTopics)
  return problem === null ? result.response : withDetail(result, problem)
}

function refused(error: KafkaErrorName, errorMessage: string): Response {
  return streamsHeartbeatError(error, errorMessage).response
}

/** Adds the reason to the status about missing topics. */
function withDetail({ response }: StreamsHeartbeatResult, detail: string): Response {
  const status = (response.status ?? []).map((row) =>
    row.statusCode === statusCodes.MISSING_INTERNAL_TOPICS
      ? { ...row, statusDetail: `${row.statusDetail}; ${detail}` }
      : row,
  )
  return { ...response, status }
}
