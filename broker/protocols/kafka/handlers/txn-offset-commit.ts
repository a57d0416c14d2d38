// TxnOffsetCommit (key 28), versions 0-5: commits a group's offsets in a transaction (KIP-98),
// durably. KIP-320 leader epochs (v2), KIP-447 fencing by member and generation (v3). KIP-890: the
// transaction is verified first; from v5 on, the request adds its `__consumer_offsets` partition.
// Differs from Kafka: as OffsetCommit; new producers beyond their share of a node's heap get
// COORDINATOR_NOT_AVAILABLE, too.

import { offsetsTopic } from '@samsa/controller/topic-names'
import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { TransactionGuard } from '../../../log/producer/transaction-guards.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { noRoomError } from '../../../runtime/memory-budget.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestOf, ResponseOf } from './handler.ts'
import { withoutStaleEpochs } from './shared/stale-epochs.ts'
import { joinError, joinTransaction } from './shared/transactional-appends.ts'

type CommitRequest = RequestOf<'txnOffsetCommit'>
type ResponseTopic = ResponseOf<'txnOffsetCommit'>['topics'][number]

const implicitSince = 5
const abortableSince = 4

export const txnOffsetCommit: Handler<'txnOffsetCommit'> = async (request, services, context) => {
  if (request.groupId === '') return failed(request, 'INVALID_GROUP_ID')
  const image = services.metadata()
  const topicIds = new Map<string, string>()
  const known: CommitRequest['topics'] = []
  const unknown: ResponseTopic[] = []
  for (const requested of request.topics) {
    const topic = image.topicsByName.get(requested.name)
    const count = topic?.partitions.length ?? 0
    const isKnown = ({ partitionIndex }: { partitionIndex: number }) =>
      partitionIndex >= 0 && partitionIndex < count
    const partitions = requested.partitions.filter(isKnown)
    if (topic !== undefined && partitions.length > 0) {
      topicIds.set(requested.name, topic.id)
      known.push({ ...requested, partitions: withoutStaleEpochs(partitions, topic, services) })
    }
    const missing = requested.partitions.filter((partition) => !isKnown(partition))
    if (missing.length > 0) {
      unknown.push(responseOf({ ...requested, partitions: missing }, 'UNKNOWN_TOPIC_OR_PARTITION'))
    }
  }
  if (known.length === 0) return { topics: unknown }
  const answered = await commit({ ...request, topics: known }, topicIds, services, context)
  return { topics: merged([...unknown, ...answered.topics]) }
}

async function commit(
  request: CommitRequest,
  topicIds: ReadonlyMap<string, string>,
  services: Services,
  context: Parameters<Handler<'txnOffsetCommit'>>[2],
) {
  const index = services.groups.led.partitionFor(request.groupId)
  const partition = services.replicas.leader(
    services.metadata().topicsByName.get(offsetsTopic),
    index,
  )
  if (typeof partition === 'string') return failed(request, 'NOT_COORDINATOR')
  let log: Awaited<ReturnType<typeof partition.openLog>>
  try {
    log = await partition.openLog()
  } catch {
    return failed(request, 'NOT_COORDINATOR')
  }
  const { transactionalId, producerId, producerEpoch } = request
  const producer = { transactionalId, producerId, producerEpoch }
  let guard: TransactionGuard | null
  try {
    guard = log.guardFor({ producerId, epoch: producerEpoch, sequence: 0 })
  } catch (error) {
    if (error instanceof BrokerError) return failed(request, noRoomError)
    throw error
  }
  if (guard !== null) {
    const joins = context.apiVersion >= implicitSince
    const where = [{ topic: offsetsTopic, index }]
    const errorOf = await joinTransaction(services, { ...producer, joins, partitions: where })
    const error = joinError(errorOf(offsetsTopic, index), {
      knowsAbortable: context.apiVersion >= abortableSince,
    })
    if (error !== 'NONE') return failed(request, commitError(error))
  }
  return services.groups.commitTransactional(request, { topicIds, guard }, context)
}

/**
 * Errors of the transaction coordinator, mapped so that clients retry or look for the coordinator.
 */
function commitError(error: KafkaErrorName): KafkaErrorName {
  switch (error) {
    case 'NETWORK_EXCEPTION':
    case 'NOT_COORDINATOR':
    case 'COORDINATOR_NOT_AVAILABLE':
      return 'COORDINATOR_LOAD_IN_PROGRESS'
    default:
      return error
  }
}

function failed({ topics }: CommitRequest, error: KafkaErrorName): ResponseOf<'txnOffsetCommit'> {
  return { topics: topics.map((topic) => responseOf(topic, error)) }
}

function responseOf({ name, partitions }: CommitRequest['topics'][number], error: KafkaErrorName) {
  const errorCode = errorCodes[error]
  return {
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
  }
}

/** Merges rows of the same topic, keeping the order; a request may have 50,000 for one topic. */
function merged(topics: readonly ResponseTopic[]): ResponseTopic[] {
  const rows = Map.groupBy(topics, ({ name }) => name)
  return Array.from(rows, ([name, same]) => ({
    name,
    partitions: same.flatMap(({ partitions }) => partitions),
  }))
}
