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
import { brokerName } from '../messages/names.ts'
import type { Call } from './call.ts'
import { admitRoute } from './start.ts'
import { ok, refuse } from './status.ts'

const readAndWrite = 4
const { NORMAL, FIFO, DELAY, TRANSACTION } = MessageType

export async function queryRoute(call: Call): Promise<void> {
  const request = await call.request(QueryRouteRequest)
  const queue = queueOf(request, 0)
  await admitRoute(call, call.nameOf(request.topic))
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
