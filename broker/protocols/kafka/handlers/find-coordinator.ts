// FindCoordinator (key 10), versions 0-6: the coordinator of a group, a transactional id (key type
// 1) or, from v6 on, a share partition (key type 2, KIP-932). Several keys at once from v4 on, each
// with its own error (KIP-699). The first request creates the coordinator's internal topic.
// Differs from Kafka: the request that creates the internal topic waits for it, where Kafka returns
// COORDINATOR_NOT_AVAILABLE. Like Metadata, it waits for the successor of a leader that has died.

import type { MetadataImage } from '@samsa/controller/image'
import { offsetsTopic, shareStateTopic, transactionTopic } from '@samsa/controller/topic-names'
import { errorByName, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { CoordinatorPartitions } from '../../../coordinator/led-partitions.ts'
import { mapInTimeSlices } from '../../../runtime/time-slices.ts'
import { tryOwnTopic } from '../../shared/rules/topics.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestContext } from './handler.ts'
import { endpointOf } from './shared/topic-view.ts'
import { untilServed } from './shared/until-served.ts'

interface Coordinator {
  /** The internal topic that stores the coordinator's state. */
  readonly topic: string
  readonly led: (services: Services) => CoordinatorPartitions
  /** The first request version that supports this coordinator type. */
  readonly since: number
  readonly isKey: (key: string) => boolean
}

/** A group id, which may have colons itself, a topic id in Kafka's text form, and a partition. */
const sharePartition = /^[^]+:[\w-]{22}:\d{1,10}$/
const isAnything = () => true

const coordinators: ReadonlyMap<number, Coordinator> = new Map([
  [0, { topic: offsetsTopic, led: ({ groups }) => groups.led, since: 0, isKey: isAnything }],
  [
    1,
    {
      topic: transactionTopic,
      led: ({ transactions }) => transactions.led,
      since: 0,
      isKey: isAnything,
    },
  ],
  [
    2,
    {
      topic: shareStateTopic,
      led: ({ shareCoordinator }) => shareCoordinator.led,
      since: 6,
      isKey: (key) => sharePartition.test(key),
    },
  ],
])
const batchedSince = 4
const awaitedKeysMax = 100

interface Found {
  readonly errorCode: number
  readonly errorMessage: string
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

export const findCoordinator: Handler<'findCoordinator'> = async (request, services, context) => {
  const isBatched = context.apiVersion >= batchedSince
  const keys = isBatched ? request.coordinatorKeys : [request.key]
  if (services.failovers.ended !== null) await services.failovers.ended
  const find = await finder(request.keyType, keys, services, context)
  const found = await mapInTimeSlices(keys, (key) => ({ key, ...find(key) }))
  const [only] = found
  if (isBatched || only === undefined) return { coordinators: found }
  const { key: _, ...response } = only
  // Kafka sets the message "NONE" on success, in these versions of this API only.
  return response.errorCode === errorCodes.NONE ? { ...response, errorMessage: 'NONE' } : response
}

/** Does the checks common to all keys; returns a function that finds the coordinator of a key. */
async function finder(
  keyType: number,
  keys: readonly string[],
  services: Services,
  context: RequestContext,
): Promise<(key: string) => Found> {
  const coordinator = coordinators.get(keyType)
  if (coordinator === undefined || context.apiVersion < coordinator.since) {
    return () => notFound('INVALID_REQUEST', `Coordinators of type ${keyType} are not known here.`)
  }
  if (!keys.some(coordinator.isKey)) return () => invalidKey
  const { topic } = coordinator
  const problem = await tryOwnTopic(services, topic)
  if (problem !== null) return () => notFound('COORDINATOR_NOT_AVAILABLE', problem)
  const led = coordinator.led(services)
  await untilServed(topic, led, keys.slice(0, awaitedKeysMax), services)
  const image = services.metadata()
  // Cached by partition, because many keys may map to the same one.
  const foundByPartition = new Map<number, Found>()
  return (key) => {
    if (!coordinator.isKey(key)) return invalidKey
    const index = led.partitionFor(key)
    const keeper = foundByPartition.get(index) ?? keeperOf(topic, index, image, context)
    foundByPartition.set(index, keeper)
    return keeper
  }
}

const invalidKey = notFound('INVALID_REQUEST', 'The key is not group:topicId:partition.')

function notFound(error: KafkaErrorName, message: string): Found {
  return { errorCode: errorCodes[error], errorMessage: message, nodeId: -1, host: '', port: -1 }
}

/** The partition's leader, with its address on the client's listener. */
function keeperOf(
  name: string,
  index: number,
  image: MetadataImage,
  { listener }: RequestContext,
): Found {
  const topic = image.topicsByName.get(name)
  const partition = topic?.partitions.find((candidate) => candidate.index === index)
  const broker = partition === undefined ? undefined : image.brokers.get(partition.leader)
  const endpoint = broker === undefined ? undefined : endpointOf(broker, listener)
  if (broker === undefined || broker.fenced || endpoint === undefined) {
    const error = 'COORDINATOR_NOT_AVAILABLE'
    return notFound(error, errorByName(error).text)
  }
  const { host, port } = endpoint
  return { errorCode: errorCodes.NONE, errorMessage: '', nodeId: broker.id, host, port }
}
