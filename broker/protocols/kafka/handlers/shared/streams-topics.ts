// Creates the internal topics of a streams group (changelogs and repartition topics) on behalf of
// the member whose heartbeat found them missing.

import type { NewTopic } from '@samsa/controller/requests'
import { clusterResource } from '../../../../access/authorization/acl.ts'
import { type Rights, rightsOf } from '../../../../access/authorization/authorizer.ts'
import type { InternalTopic } from '../../../../coordinator/group/streams/heartbeat-result.ts'
import { callController } from '../../../shared/call-controller.ts'
import type { Services } from '../../services.ts'
import type { RequestContext } from '../handler.ts'

/** The heartbeat's response waits at most this long; the creation continues. */
const waitMsMax = 500

/** Why some topics could not be created; null if they were, or will be. */
export async function makeInternalTopics(
  services: Services,
  { principal, clientHost: host }: Pick<RequestContext, 'principal' | 'clientHost'>,
  missing: readonly InternalTopic[],
): Promise<string | null> {
  const authorizer = services.authorizer()
  if (authorizer !== null) {
    const denied = notAllowed(rightsOf(authorizer, { principal, host }), missing)
    if (denied.length > 0) return `Unauthorized to CREATE on topics ${denied.join(', ')}.`
  }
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
  const result = await callController(services, waitMsMax, () =>
    services.controller.createTopics({ topics, validateOnly: false }),
  )
  if (result.type === 'refused') {
    const { error, message } = result.outcome
    return error === 'REQUEST_TIMED_OUT' ? null : `Creation failed: ${message ?? error}.`
  }
  const failed = result.response.filter(
    ({ error }) => error !== 'NONE' && error !== 'TOPIC_ALREADY_EXISTS',
  )
  if (failed.length === 0) return null
  const reasons = failed.map(({ name, error, message }) => `${name} (${message ?? error})`)
  return `Creation failed: ${reasons.join(', ')}.`
}

function notAllowed(rights: Rights, topics: readonly InternalTopic[]): string[] {
  if (rights.can('CREATE', 'CLUSTER', clusterResource)) return []
  return topics.map(({ name }) => name).filter((name) => !rights.can('CREATE', 'TOPIC', name))
}
