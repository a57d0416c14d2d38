// Creates the internal topics of a streams group (changelogs and repartition topics) on behalf of
// the member whose heartbeat found them missing.

import type { NewTopic } from '@samsa/controller/requests'
import type { InternalTopic } from '../../../../coordinator/group/streams/heartbeat-result.ts'
import { createTopics } from '../../../shared/rules/topics.ts'
import type { Services } from '../../services.ts'
import type { RequestContext } from '../handler.ts'
import { callerOf, mutationsOf } from './asking.ts'

/** The heartbeat's response waits at most this long; the creation continues. */
const waitMsMax = 500

/** Why some topics could not be created; null if they were, or will be. */
export async function makeInternalTopics(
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
