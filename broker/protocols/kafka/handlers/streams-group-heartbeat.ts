// StreamsGroupHeartbeat (key 88), version 0: joins, keeps alive and removes members of Kafka
// Streams groups (KIP-1071). Enabled by the feature streams.version 1. Creates the internal topics
// of the topology with the caller's rights.
// Differs from Kafka: the response waits for these topics up to half a second, and says why they
// could not be created; topics that the caller may not describe are refused before the names are
// validated; a topology has at most 5,000 subtopologies and topics, a group 100,000 tasks.

import type { NewTopic } from '@samsa/controller/requests'
import { topicNameProblem } from '@samsa/controller/topic-names'
import { errorByName, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { InternalTopics } from '../../../config/internal-topics.ts'
import type {
  InternalTopic,
  StreamsHeartbeatResult,
} from '../../../coordinator/group/streams/heartbeat-result.ts'
import { streamsHeartbeatError } from '../../../coordinator/group/streams/request-check.ts'
import { statusCodes } from '../../../coordinator/group/streams/status.ts'
import { servesStreamsGroups } from '../../shared/group-features.ts'
import { createTopics } from '../../shared/rules/topics.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestContext, RequestOf, ResponseOf } from './handler.ts'
import { callerOf, mutationsOf } from './shared/asking.ts'

/** The heartbeat's response waits at most this long; the creation continues. */
const waitMsMax = 500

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

/**
 * Creates the internal topics of a streams group (changelogs and repartition topics) on behalf of
 * the member whose heartbeat found them missing. Returns why some topics could not be created; null
 * if they were, or will be.
 */
async function makeInternalTopics(
  services: Services,
  context: RequestContext,
  missing: readonly InternalTopic[],
): Promise<string | null> {
  const caller = callerOf(services, context, 'StreamsGroupHeartbeat')
  const names = caller.mayQuietly('CREATE', 'CLUSTER') ? [] : missing.map(({ name }) => name)
  const denied = names.filter((name) => !caller.may('CREATE', 'TOPIC', name))
  if (denied.length > 0) return `Unauthorized to CREATE on topics ${denied.join(', ')}.`
  const topics = missing.map(
    ({ name, partitionCount, replicationFactor, configs }): NewTopic => ({
      name,
      numPartitions: partitionCount,
      replicationFactor:
        replicationFactor === -1 ? services.config().defaultReplicationFactor : replicationFactor,
      assignments: [],
      configs: [...configs],
    }),
  )
  const mutations = mutationsOf(services, context)
  const results = await createTopics(services, topics, { caller, mutations, timeoutMs: waitMsMax })
  const failed = results.filter(
    ({ error }) => !['NONE', 'TOPIC_ALREADY_EXISTS', 'REQUEST_TIMED_OUT'].includes(error),
  )
  if (failed.length === 0) return null
  const reasons = failed.map(({ name, error, message }) => `${name} (${message ?? error})`)
  return `Creation failed: ${reasons.join(', ')}.`
}

type Topology = NonNullable<RequestOf<'streamsGroupHeartbeat'>['topology']>

/**
 * The reason to refuse a topology with invalid names or internal topics, with Kafka's message; null
 * if it is valid.
 */
function topologyNamesProblem(
  { subtopologies }: Topology,
  internalTopics: InternalTopics,
): string | null {
  const names = [
    ...new Set(
      subtopologies.flatMap((one) => [
        ...one.sourceTopics,
        ...one.repartitionSinkTopics,
        ...one.repartitionSourceTopics.map(({ name }) => name),
        ...one.stateChangelogTopics.map(({ name }) => name),
      ]),
    ),
  ]
  const internal = names.filter((name) => internalTopics.has(name))
  if (internal.length > 0) {
    const listed = internal.join(',')
    return `Use of Kafka internal topics ${listed} in a Kafka Streams topology is prohibited.`
  }
  const invalid = names.filter((name) => topicNameProblem(name) !== null)
  return invalid.length > 0 ? `Topic names ${invalid.join(',')} are not valid topic names.` : null
}
