// Where a topic is: at the addresses that the client has been given, as with RocketMQ's proxy. Any
// node serves all partitions and chooses among them, so a client sees a single queue.

import {
  type MessageQueueInit,
  MessageType,
  QueryAssignmentRequest,
  QueryAssignmentResponse,
  QueryRouteRequest,
  QueryRouteResponse,
} from '@samsa/proto/grpc/gen/rocketmq'
import { brokerName, defaultTopic } from '../messages/names.ts'
import type { Call } from './call.ts'
import { ok, refuse } from './status.ts'

const readAndWrite = 4
const { NORMAL, FIFO, DELAY, TRANSACTION } = MessageType

/** Clients do not start without a route, so this is where a missing topic is created. */
export async function queryRoute(call: Call): Promise<void> {
  const request = await call.request(QueryRouteRequest)
  const { services, topics } = call.rocketMq
  const { numPartitions, internalTopics } = services.config()
  const name = call.nameOf(request.topic)
  const queue = queueOf(request, 0)
  const isReserved =
    internalTopics.has(call.topicName('DESCRIBE', name)) ||
    name.startsWith('%') ||
    name === defaultTopic
  if (topics.find(name) === undefined) {
    if (isReserved) call.topic('DESCRIBE', name)
    else await call.topicOrNew(name, numPartitions)
  }
  call.send(QueryRouteResponse, { status: ok, messageQueues: [queue] })
}

export async function queryAssignment(call: Call): Promise<void> {
  const request = await call.request(QueryAssignmentRequest)
  call.group('READ', call.nameOf(request.group))
  call.topic('READ', call.nameOf(request.topic))
  const assignments = [{ messageQueue: queueOf(request, -1) }]
  call.send(QueryAssignmentResponse, { status: ok, assignments })
}

function queueOf({ topic, endpoints }: QueryRouteRequest, id: number): MessageQueueInit {
  if (!endpoints?.addresses.length) refuse('ILLEGAL_ACCESS_POINT', 'the request has no endpoints')
  const broker = { name: brokerName, endpoints }
  const acceptMessageTypes = [NORMAL, FIFO, DELAY, TRANSACTION]
  return { topic, id, permission: readAndWrite, broker, acceptMessageTypes }
}
