// ElectLeaders (key 43), versions 0-2: elects the preferred leaders of partitions (KIP-183), or
// unclean leaders where no in-sync replica is left (KIP-460, v1). If all partitions are requested,
// those that need no election are left out of the response.
// Differs from Kafka: topics without any election are left out, too, where Kafka returns them
// without partitions. The old leader first hands over, so that no acknowledged record is lost.

import type { PartitionImage } from '@samsa/controller/image'
import type { ElectLeaders, ElectLeadersResult, Outcome } from '@samsa/controller/requests'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { callController, errorText } from '../../shared/call-controller.ts'
import { untilKnown } from '../../shared/rules/changes.ts'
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
  const startedMs = services.clock.monotonicMs()
  const result = await callController(services, request.timeoutMs, () =>
    services.controller.electLeaders({ electionType, partitions }),
  )
  if (result.type === 'refused') return refused(request, result.outcome)
  if (electionType === 'unclean') return response(result.response, errorCodes.NONE)
  const partitionOf = ({ topic, partitionIndex }: ElectLeadersResult) =>
    services.metadata().topicsByName.get(topic)?.partitions[partitionIndex]
  const awaited = result.response.filter(({ error }) => error === 'NONE')
  const isOver = () => awaited.every((one) => partitionOf(one)?.handover === undefined)
  const leftMs = request.timeoutMs - (services.clock.monotonicMs() - startedMs)
  await untilKnown(services, isOver, Math.max(0, leftMs))
  const results = result.response.map((one) =>
    one.error === 'NONE' ? { ...one, ...outcomeOfHandover(partitionOf(one)) } : one,
  )
  return response(results, errorCodes.NONE)
}

function outcomeOfHandover(partition: PartitionImage | undefined): Partial<Outcome> {
  if (partition === undefined || partition.leader === partition.replicas[0]) return {}
  if (partition.handover === undefined) return { error: 'PREFERRED_LEADER_NOT_AVAILABLE' }
  const message = 'The leader hands over as soon as its followers have caught up.'
  return { error: 'REQUEST_TIMED_OUT', message }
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
