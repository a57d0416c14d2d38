// Locks the next messages of a topic for a consumer, and waits for some if there are none.

import { topicNameProblem } from '@samsa/controller/topic-names'
import {
  FilterType,
  ReceiveMessageRequest,
  ReceiveMessageResponse,
} from '@samsa/proto/grpc/gen/rocketmq'
import { hostBytes } from '@samsa/proto/rocketmq/host'
import type { Message } from '../../../protocols/shared/receives/receiver.ts'
import { sizeOf } from '../../../queues/read/page.ts'
import { topicGone } from '../cluster/queues.ts'
import {
  answerMs,
  grpcItemsMax,
  invisibleMsMax,
  invisibleMsMin,
  leaseMs,
  pullBytes,
  receiveWaitMsMax,
} from '../limits.ts'
import { filterOf } from '../messages/filters.ts'
import { deadLetterPrefix, topicNameOf } from '../messages/names.ts'
import { messageOf } from '../messages/records.ts'
import { setUp } from '../share-groups/settings.ts'
import type { Call } from './call.ts'
import { Handles } from './handles.ts'
import { grpcMessage, msOf, timeOf } from './messages.ts'
import { grpcRefusalOf, ok, refuse, statusOf } from './status.ts'

const storeHost = hostBytes('')

export async function receive(call: Call): Promise<void> {
  const request = await call.request(ReceiveMessageRequest)
  const { rocketMq, connection, signal } = call
  const { locks, services, config } = rocketMq
  const waitsUntilMs = services.clock.monotonicMs() + waitMsOf(call, request)
  const { topic, name, take } = await admit(call, request)
  const { leases } = connection
  await leases.returnAttempt(request.attemptId)
  await call.throttle('fetchBytes')
  const bytesMax = Math.min(pullBytes, call.quota.fetchBytesMax)
  const waitMs = Math.max(0, Math.ceil(waitsUntilMs - services.clock.monotonicMs()))
  const found = await locks.receiver.receive({ ...take, bytesMax }, waitMs, signal)
  const messages = found ?? topicGone()
  if (messages.length === 0) {
    rocketMq.stats.missed()
    return call.send(ReceiveMessageResponse, {
      status: statusOf('MESSAGE_NOT_FOUND', 'no message'),
    })
  }
  try {
    claim(call, { name, groupId: take.groupId }, messages)
  } catch (error) {
    await locks.change(take, messages, 'unseen')
    throw error
  }
  const handles = new Handles(take)
  if (take.isLease) leases.add(call, { queue: take, attemptId: request.attemptId }, messages)
  call.send(ReceiveMessageResponse, { status: ok })
  for (const record of messages) {
    const { partition, deliveryCount } = record
    const source = { topic, partition, name, storeHost, clusterName: config.clusterName }
    const message = grpcMessage(messageOf(record, source), request.messageQueue?.topic ?? null, {
      receiptHandle: handles.of(record),
      deliveryAttempt: deliveryCount,
      invisibleDuration: timeOf(take.lockMs),
    })
    call.send(ReceiveMessageResponse, { message })
  }
  call.send(ReceiveMessageResponse, { deliveryTimestamp: timeOf(services.clock.nowMs()) })
}

/** Go's simple consumer asks for no time, and only sets a deadline. */
function waitMsOf({ timeoutMs }: Call, { longPollingTimeout: asked }: ReceiveMessageRequest) {
  const beforeDeadline = Math.max(timeoutMs - answerMs, timeoutMs / 2)
  return Math.min(asked === null ? Infinity : msOf(asked), beforeDeadline, receiveWaitMsMax)
}

async function admit(call: Call, request: ReceiveMessageRequest) {
  const { batchSize, autoRenew: isLease, filterExpression } = request
  const groupId = call.group('READ', call.nameOf(request.group))
  const name = call.nameOf(request.messageQueue?.topic ?? null)
  const topic = call.topic('READ', name)
  call.rocketMq.topics.demand('read', name)
  if (call.rocketMq.services.config().internalTopics.has(topic.name)) {
    refuse('FORBIDDEN', `${topic.name} is an internal topic`)
  }
  const problem = topicNameProblem(topicNameOf(deadLetterPrefix + groupId))
  if (problem !== null) refuse('ILLEGAL_CONSUMER_GROUP', `for its dead letters: ${problem}`)
  if (batchSize < 1) refuse('BAD_REQUEST', 'ask for at least one message')
  const lockMs = isLease ? leaseMs : msOf(request.invisibleDuration)
  if (lockMs < invisibleMsMin || lockMs > invisibleMsMax) {
    const text = `the invisible time must be ${invisibleMsMin} to ${invisibleMsMax} ms`
    refuse('ILLEGAL_INVISIBLE_TIME', text)
  }
  const type = filterExpression?.type === FilterType.SQL ? 'SQL92' : 'TAG'
  const filter = { type, expression: filterExpression?.expression ?? '' }
  // The leaders compile it again.
  filterOf(type, filter.expression)
  await setUp(call, groupId).catch((error: unknown) => {
    // A push consumer only logs it, and asks again.
    const fields = { group: groupId, reason: grpcRefusalOf(error)?.message }
    call.rocketMq.warn(fields, "a group of RocketMQ's gRPC consumers cannot be set up")
    throw error
  })
  const recordsMax = Math.min(batchSize, grpcItemsMax)
  const memberId = call.clientId || call.caller.identity.host
  const take = { topicId: topic.id, groupId, recordsMax, lockMs, isLease, filter, memberId }
  return { topic, name, take }
}

/** Throws unless the messages can go out: much may have changed during the wait. */
function claim(
  call: Call,
  { name, groupId }: { name: string; groupId: string },
  messages: readonly Message[],
): void {
  if (call.signal.aborted) refuse('MESSAGE_NOT_FOUND', 'the connection is closing')
  call.group('READ', groupId)
  const topic = call.topic('READ', name)
  call.rocketMq.topics.demand('read', name)
  const sizeBytes = messages.reduce((sum, one) => sum + sizeOf(one), 0)
  if (!call.wire.unread.admits(sizeBytes)) refuse('TOO_MANY_REQUESTS', 'clients do not read')
  call.quota.charge('fetchBytes', sizeBytes)
  call.rocketMq.stats.pulled(topic.name, groupId, { messages: messages.length, bytes: sizeBytes })
}
