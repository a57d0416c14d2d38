// ReceiveMessage: translates the request and its messages. share-groups/receive.ts does the work.

import { topicNameProblem } from '@samsa/controller/topic-names'
import {
  FilterType,
  ReceiveMessageRequest,
  ReceiveMessageResponse,
  type Resource,
} from '@samsa/proto/grpc/gen/rocketmq'
import { hostBytes } from '@samsa/proto/rocketmq/host'
import { answerMs, invisibleMsMax, invisibleMsMin, leaseMs, receiveWaitMsMax } from '../limits.ts'
import { deadLetterPrefix, topicNameOf } from '../messages/names.ts'
import { type Asked, receiveMessages } from '../share-groups/receive.ts'
import type { Call } from './call.ts'
import { Handles } from './handles.ts'
import { grpcMessage, msOf, timeOf } from './messages.ts'
import { ok, refuse, statusOf } from './status.ts'

const storeHost = hostBytes('')

export async function receive(call: Call): Promise<void> {
  const request = await call.request(ReceiveMessageRequest)
  const asked = askedBy(call, request)
  const { leases } = call.connection
  await leases.returnAttempt(request.attemptId)
  await call.throttle('fetchBytes')
  const received = await receiveMessages(call, asked)
  if (received === null) {
    return call.send(ReceiveMessageResponse, {
      status: statusOf('MESSAGE_NOT_FOUND', 'no message'),
    })
  }
  const { queue, areRetries, messages } = received
  const handles = new Handles(queue)
  const locks = messages.map(({ lock }) => lock)
  if (asked.isLease) leases.add(call, { queue, attemptId: request.attemptId }, locks)
  call.send(ReceiveMessageResponse, { status: ok })
  const topic = request.messageQueue?.topic ?? null
  for (const { lock, message: stored } of messages) {
    const origin = areRetries ? stored.properties.get('RETRY_TOPIC') : undefined
    const message = grpcMessage(stored, origin === undefined ? topic : named(call, topic, origin), {
      receiptHandle: handles.of(lock),
      deliveryAttempt: areRetries ? stored.reconsumeTimes + 1 : lock.deliveryCount,
      invisibleDuration: timeOf(asked.lockMs),
      ...(areRetries && { deadLetterQueue: null }),
    })
    call.send(ReceiveMessageResponse, { message })
  }
  const deliveryTimestamp = timeOf(call.rocketMq.services.clock.nowMs())
  call.send(ReceiveMessageResponse, { deliveryTimestamp })
}

/** The topic with this name, in the namespace of the one that was asked for. */
function named(call: Call, asked: Resource | null, name: string): Resource {
  const prefix = `${call.namespaceOf(asked)}%`
  const resourceNamespace = asked?.resourceNamespace ?? ''
  return { resourceNamespace, name: name.startsWith(prefix) ? name.slice(prefix.length) : name }
}

/** Go's simple consumer asks for no time, and only sets a deadline. */
function waitMsOf({ timeoutMs }: Call, { longPollingTimeout: asked }: ReceiveMessageRequest) {
  const beforeDeadline = Math.max(timeoutMs - answerMs, timeoutMs / 2)
  return Math.min(asked === null ? Infinity : msOf(asked), beforeDeadline, receiveWaitMsMax)
}

function askedBy(call: Call, request: ReceiveMessageRequest): Asked {
  const { batchSize, autoRenew: isLease, filterExpression } = request
  const groupId = call.group('READ', call.nameOf(request.group))
  const problem = topicNameProblem(topicNameOf(deadLetterPrefix + groupId))
  if (problem !== null) refuse('ILLEGAL_CONSUMER_GROUP', `for its dead letters: ${problem}`)
  if (batchSize < 1) refuse('BAD_REQUEST', 'ask for at least one message')
  const lockMs = isLease ? leaseMs : msOf(request.invisibleDuration)
  if (lockMs < invisibleMsMin || lockMs > invisibleMsMax) {
    const text = `the invisible time must be ${invisibleMsMin} to ${invisibleMsMax} ms`
    refuse('ILLEGAL_INVISIBLE_TIME', text)
  }
  const type = filterExpression?.type === FilterType.SQL ? 'SQL92' : 'TAG'
  return {
    groupId,
    name: call.nameOf(request.messageQueue?.topic ?? null),
    recordsMax: batchSize,
    lockMs,
    isLease,
    filter: { type, expression: filterExpression?.expression ?? '' },
    memberId: call.clientId || call.caller.identity.host,
    // Node's push consumer goes on with its batch after a failure (outcomes.ts).
    takesBatches: !isLease || call.language !== 'NODE_JS',
    takesRetries: true,
    untilMs: call.rocketMq.services.clock.monotonicMs() + waitMsOf(call, request),
    signal: call.signal,
    storeHost,
    claim(sizeBytes) {
      if (call.signal.aborted) refuse('MESSAGE_NOT_FOUND', 'the connection is closing')
      if (!call.wire.unread.admits(sizeBytes)) refuse('TOO_MANY_REQUESTS', 'clients do not read')
    },
  }
}
