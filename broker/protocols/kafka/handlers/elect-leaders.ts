// ElectLeaders (key 43), versions 0-2: elects the preferred leaders of partitions (KIP-183), or
// unclean leaders where no in-sync replica is left (KIP-460, v1). If all partitions are requested,
// those that need no election are left out of the response.
// Differs from Kafka: topics without any election are left out, too, where Kafka returns them
// without partitions.

import type { ElectLeaders, ElectLeadersResult, Outcome } from '@samsa/controller/requests'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { callController, errorText } from '../../shared/call-controller.ts'
import type { Handler, RequestOf, ResponseOf } from './handler.ts'
import { byTopic } from './shared/by-topic.ts'

type Request = RequestOf<'electLeaders'>

/** By the protocol's codes. */
const electionTypes: readonly ElectLeaders['electionType'][] = ['preferred', 'unclean']

export const electLeaders: Handler<'electLeaders'> = async (request, services) => {
  const electionType = electionTypes[request.electionType]
  if (electionType === undefined) {
    const message = `Unknown election type ${request.electionType}`
    return refused(request, { error: 'INVALID_REQUEST', message })
  }
  const partitions = partitionsOf(request)
  const result = await callController(services, request.timeoutMs, () =>
    services.controller.electLeaders({ electionType, partitions }),
  )
  if (result.type === 'refused') return refused(request, result.outcome)
  return response(result.response, errorCodes.NONE)
}

function partitionsOf({ topicPartitions }: Request): ElectLeaders['partitions'] {
  if (topicPartitions === null) return null
  return topicPartitions.flatMap(({ topic, partitions }) =>
    partitions.map((partitionIndex) => ({ topic, partitionIndex })),
  )
}

/**
 * Repeated for each partition, because version 0 has no field for an error of the whole request.
 */
function refused(request: Request, outcome: Outcome): ResponseOf<'electLeaders'> {
  const results = (partitionsOf(request) ?? []).map((one) => ({ ...one, ...outcome }))
  return response(results, errorCodes[outcome.error])
}

function response(
  results: readonly ElectLeadersResult[],
  errorCode: number,
): ResponseOf<'electLeaders'> {
  const replicaElectionResults = byTopic(results).map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions.map((result) => ({
      partitionId: result.partitionIndex,
      errorCode: errorCodes[result.error],
      errorMessage: result.error === 'NONE' ? null : errorText(result),
    })),
  }))
  return { errorCode, replicaElectionResults }
}
