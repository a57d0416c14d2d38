// Routes for queues: those of RabbitMQ's clients, and the share groups of Kafka's beside them.

import { wholeNumber } from '@samsa/base/json-shape'
import { ClientError } from '@samsa/kafka-client/client-error'
import { describeGroup } from '@samsa/kafka-client/groups/groups'
import {
  describeQueue,
  listBindings,
  listConnections,
  listExchanges,
  listQueues,
  listStoredQueues,
  purgeQueue,
  type QueueName,
  redriveQueue,
} from '@samsa/kafka-client/queues/queues'
import { backlogOf, shareProgress } from '@samsa/kafka-client/queues/share-backlog'
import { queueGroupSuffix } from '@samsa/proto/record/jobs'
import { HttpError } from '../http/errors.ts'
import { fieldsOf } from '../http/fields.ts'
import { type Call, change, get, type Route } from '../http/routes.ts'
import { countedShareGroupsMax } from '../limits.ts'
import type { QueueRow, StoredQueue } from '../model.ts'
import { groupsOf } from './outage.ts'

const path = '/api/queues/:vhost/:queue'

export const queueRoutes: readonly Route[] = [
  get('/api/queues', list),
  get('/api/stored-queues', stored),
  get('/api/exchanges', ({ cluster }) => listExchanges(cluster)),
  get('/api/bindings', ({ cluster }) => listBindings(cluster)),
  get('/api/connections', ({ cluster }) => listConnections(cluster)),
  get(path, (call) => describeQueue(call.cluster, queueOf(call))),
  change(`${path}/purge`, { action: 'purge-queue' }, purge),
  change(`${path}/redrive`, { action: 'redrive-queue', fields: ['count'] }, redrive),
]

async function list(call: Call): Promise<QueueRow[]> {
  const { cluster } = call
  const [queues, groups] = await Promise.all([listQueues(cluster), groupsOf(call)])
  const ofQueues = new Set(queues.map((queue) => queue.samsa_store?.group))
  const shareGroups = groups
    .filter(({ type, groupId }) => type.toLowerCase() === 'share' && !ofQueues.has(groupId))
    .map(async ({ groupId }, index) => ({
      vhost: null,
      name: groupId,
      ...(index < countedShareGroupsMax && (await countsOf(cluster, groupId))),
    }))
  return [...queues, ...(await Promise.all(shareGroups))]
}

/**
 * Of one `topic` or `group`, or all. A broker loads its code for queues at the first request about
 * them, so it is asked only if a group looks like a queue's, or with `ask=1`.
 */
async function stored(call: Call): Promise<StoredQueue[]> {
  const { cluster, query } = call
  const named = query.get('group')
  const groupIds = async () => {
    return named === null ? (await groupsOf(call)).map(({ groupId }) => groupId) : [named]
  }
  const isLikely =
    query.get('ask') === '1' || (await groupIds()).some((id) => id.endsWith(queueGroupSuffix))
  const all = isLikely ? await listStoredQueues(cluster) : []
  return all.filter(({ topic, group }) => {
    return topic === (query.get('topic') ?? topic) && group === (query.get('group') ?? group)
  })
}

async function countsOf(cluster: Call['cluster'], groupId: string) {
  try {
    const backlog = backlogOf(await shareProgress(cluster, groupId))
    return {
      consumers: (await describeGroup(cluster, groupId)).members.length,
      ...(backlog && { messages_ready: backlog.ready, messages_unacknowledged: backlog.locked }),
    }
  } catch (error) {
    // The row says "unknown", and the group's page says why.
    if (error instanceof ClientError) return {}
    throw error
  }
}

async function purge(call: Call): Promise<void> {
  const queue = queueOf(call)
  if (call.fields.confirm !== queue.name) throw new HttpError(400, 'type the queue name to confirm')
  await purgeQueue(call.cluster, queue)
}

function redrive(call: Call) {
  const { count } = fieldsOf(call.fields, { count: wholeNumber })
  return redriveQueue(call.cluster, queueOf(call), count)
}

export function queueOf({ names }: Call): QueueName {
  return { vhost: names.vhost ?? '', name: names.queue ?? '' }
}
