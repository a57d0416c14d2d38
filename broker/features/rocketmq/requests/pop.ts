// POP: the remoting protocol's way to receive and acknowledge single messages. Translates the
// requests for share-groups/. A message's checkpoint, the property POP_CK, is its receipt handle.

import { refuse } from '@samsa/proto/rocketmq/codes'
import { encodeStored } from '@samsa/proto/rocketmq/message'
import { Waiters } from '../../../runtime/pause.ts'
import { grpcItemsMax, invisibleMsMax, pullMessagesMax, pullWaitMsMax } from '../limits.ts'
import { brokerName, retryPrefix } from '../messages/names.ts'
import { type Call, itemsOf, type Reply } from '../remoting/call.ts'
import { checkedName, queueOf } from '../rights.ts'
import type { Lock } from '../share-groups/locks.ts'
import { type Asked, type Received, receiveMessages } from '../share-groups/receive.ts'
import { orderKey, settingsOf } from '../share-groups/settings.ts'
import { turn } from './pull.ts'

/** RocketMQ's ConsumeInitMode.MIN. */
const fromFirst = 0
/**
 * Every form of acknowledgement repeats the id of a "revive queue". Here that is the delivery count
 * times two, and one more for a message of the group's retries, above the ids that RocketMQ uses.
 */
const markBase = 1_000
const markOf = ({ deliveryCount }: Lock, isRetry: boolean) =>
  markBase + 2 * deliveryCount + Number(isRetry)

export async function pop(call: Call): Promise<Reply> {
  const { connection, rocketMq } = call
  const ending = new AbortController()
  const asked = askedBy(call, ending.signal)
  await turn(call, asked.untilMs - rocketMq.services.clock.monotonicMs())
  const over = new Waiters(rocketMq.services.timers)
  const watch = async () => {
    while (!connection.isEnding && !ending.signal.aborted)
      await over.wait(pullWaitMsMax, connection.waiters)
    ending.abort()
  }
  // It never rejects.
  void watch()
  const received = await receiveMessages(call, asked).finally(() => {
    ending.abort()
    over.wake()
  })
  const times = { popTime: rocketMq.services.clock.nowMs(), invisibleTime: asked.lockMs }
  const fields = { ...times, reviveQid: 0, restNum: 0 }
  if (received === null) return { code: 'POLLING_TIMEOUT', fields }
  const body = encodeStored(withCheckpoints(received, times))
  connection.wire.unread.hold(body.length)
  return {
    remark: 'FOUND',
    fields: { ...fields, ...offsetInfo(received) },
    body,
    reservedBytes: body.length,
  }
}

function askedBy(call: Call, signal: AbortSignal): Asked {
  const { connection, rocketMq } = call
  const groupId = call.group('READ', call.text('consumerGroup'))
  const [name, queueId] = [call.text('topic'), call.integer('queueId')]
  call.topicName('READ', name)
  call.demandPull(groupId, name)
  const recordsMax = call.integer('maxMsgNums')
  if (recordsMax < 1 || recordsMax > pullMessagesMax) {
    refuse('INVALID_PARAMETER', `a POP can ask for 1 to ${pullMessagesMax} messages`)
  }
  const isOrdered = call.text('order', '') === 'true'
  if (isOrdered && !settingsOf(rocketMq, groupId).isOrdered) {
    refuse('INVALID_PARAMETER', `for a POP in order, give the group ${groupId} ${orderKey}=key`)
  }
  const waitMs = Math.min(call.integer('pollTime', 0), pullWaitMsMax)
  return {
    groupId,
    name,
    partition: queueId < 0 ? undefined : queueOf(call.topic('READ', name), queueId).partition,
    recordsMax,
    lockMs: invisibleMsOf(call, 1),
    isLease: false,
    filter: { type: call.text('expType', ''), expression: call.text('exp', '') },
    memberId: connection.session.view.clientId || call.caller.identity.host,
    takesBatches: isOrdered,
    startsAtFirst: call.integer('initMode', 1) === fromFirst,
    // The client would take them for messages of this topic, so it has an assignment for them.
    takesRetries: false,
    untilMs: rocketMq.services.clock.monotonicMs() + waitMs,
    signal,
    storeHost: connection.session.storeHost,
    claim(sizeBytes) {
      const { isCongested, unread } = connection.wire
      if (connection.isEnding) refuse('SERVICE_NOT_AVAILABLE', 'the connection is closing')
      if (isCongested || !unread.admits(sizeBytes)) refuse('FLOW_CONTROL', 'clients do not read')
    },
  }
}

function invisibleMsOf(call: Call, minMs: number): number {
  const ms = call.integer('invisibleTime')
  if (ms >= minMs && ms <= invisibleMsMax) return ms
  return refuse('INVALID_PARAMETER', `the invisible time must be ${minMs} to ${invisibleMsMax} ms`)
}

function withCheckpoints(
  { messages, areRetries }: Received,
  times: { popTime: number; invisibleTime: number },
) {
  return messages.map(({ lock, message }) => {
    const { partition, offset } = lock
    const { popTime, invisibleTime } = times
    const mark = markOf(lock, areRetries)
    const checkpoint = [
      offset,
      popTime,
      invisibleTime,
      mark,
      0,
      brokerName,
      partition,
      offset,
    ].join(' ')
    // It comes first, because properties that do not fit are left out.
    const properties = new Map([['POP_CK', ''], ...message.properties]).set('POP_CK', checkpoint)
    return { ...message, properties }
  })
}

/** Without these fields, a client replaces the checkpoints by its own. */
function offsetInfo({ messages }: Received) {
  const queues = [...Map.groupBy(messages, ({ lock }) => lock.partition)].map(
    ([partition, own]) => [partition, own.map(({ lock }) => lock.offset)] as const,
  )
  return {
    startOffsetInfo: queues.map(([partition, [first]]) => `0 ${partition} ${first}`).join(';'),
    msgOffsetInfo: queues
      .map(([partition, offsets]) => `0 ${partition} ${offsets.join()}`)
      .join(';'),
  }
}

interface Named {
  readonly group: unknown
  readonly topic: unknown
  readonly partition: unknown
  readonly mark: unknown
  readonly offsets: readonly number[]
}

const isCount = (value: unknown): value is number =>
  Number.isSafeInteger(value) && Number(value) >= 0

/** Checks the rights. */
function locksOf(call: Call, { group, topic: named, partition, mark, offsets }: Named) {
  const groupId = call.group('READ', group)
  const name = checkedName('a topic', named)
  call.topicName('READ', name)
  if (!isCount(mark) || mark < markBase + 2 || !isCount(partition) || !offsets.every(isCount)) {
    return refuse('INVALID_PARAMETER', 'this cluster has not made the checkpoint')
  }
  const topic = call.topic('READ', mark % 2 === 1 ? retryPrefix + groupId : name)
  queueOf(topic, partition)
  const deliveryCount = Math.floor((mark - markBase) / 2)
  const locks = offsets.map((offset) => ({ partition, offset, deliveryCount }))
  return { queue: { topicId: topic.id, groupId }, locks }
}

function namedInFields(call: Call) {
  return {
    group: call.text('consumerGroup'),
    topic: call.text('topic'),
    partition: call.integer('queueId'),
    mark: Number(call.text('extraInfo').split(' ')[3]),
    offsets: [call.integer('offset')],
  }
}

const lost = { code: 'NO_MESSAGE', remark: 'the message has gone to another consumer' } as const

async function accept(call: Call, all: readonly Named[]): Promise<Reply> {
  const changes = all.map((one) => locksOf(call, one))
  const byQueue = Map.groupBy(changes, ({ queue }) => `${queue.topicId}:${queue.groupId}`)
  const ended = [...byQueue.values()].flatMap(([first, ...rest]) =>
    first === undefined
      ? []
      : call.rocketMq.locks.change(
          first.queue,
          [first, ...rest].flatMap(({ locks }) => locks),
          'accept',
        ),
  )
  return (await Promise.all(ended)).some(({ size }) => size > 0) ? lost : {}
}

export function acknowledge(call: Call): Promise<Reply> {
  return accept(call, [namedInFields(call)])
}

/** Each entry has a set of bits, for the offsets from its first one on. */
export function acknowledgeBatch(call: Call): Promise<Reply> {
  const entries = itemsOf(call.json().acks)
  const tooMany = () =>
    refuse('INVALID_PARAMETER', `a request must have 1 to ${grpcItemsMax} messages`)
  let count = 0
  if (entries.length > grpcItemsMax) tooMany()
  const all = entries.map(({ c: group, t: topic, q: partition, rq: mark, so: first, b: bits }) => {
    const offsets: number[] = []
    for (const [at, byte] of Buffer.from(
      typeof bits === 'string' ? bits : '',
      'base64',
    ).entries()) {
      for (let bit = 0; byte >> bit > 0; bit++) {
        if ((byte >> bit) & 1) offsets.push(Number(first) + 8 * at + bit)
      }
      if (count + offsets.length > grpcItemsMax) tooMany()
    }
    count += offsets.length
    return { group, topic, partition, mark, offsets }
  })
  return count === 0 ? tooMany() : accept(call, all)
}

/** A push consumer asks for a retry by this. */
export async function changeInvisibleTime(call: Call): Promise<Reply> {
  const { locks, services, totals } = call.rocketMq
  const named = namedInFields(call)
  const { queue, locks: own } = locksOf(call, named)
  const invisibleTime = invisibleMsOf(call, 0)
  const ended = await locks.change(queue, own, 'hide', invisibleTime)
  // The client makes its next checkpoint of these.
  const fields = { popTime: services.clock.nowMs(), invisibleTime, reviveQid: named.mark }
  if (ended.size > 0) return { ...lost, fields }
  totals.messages.retried++
  return { fields }
}
