// Gives a consumer the messages of a queue from an offset on, and waits for them if it may.

import { refuse } from '@samsa/proto/rocketmq/codes'
import { encodeStored, type StoredMessage } from '@samsa/proto/rocketmq/message'
import { sizeOf } from '../../../queues/read/page.ts'
import { isEmptyAt, type LogPage } from '../../../queues/read/reader.ts'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import { afterReset } from '../admin/reset.ts'
import { forwardMs, pullBytes, pullMessagesMax, pullWaitMsMax } from '../limits.ts'
import { acceptAll, isByTags, type MessageFilter } from '../messages/filters.ts'
import type { Queue } from '../messages/locator.ts'
import { groupOfRetries, topicNameOf } from '../messages/names.ts'
import { isRedriveNote, messageOf, propertiesOf } from '../messages/records.ts'
import type { Call, Reply } from '../remoting/call.ts'
import { demandGroup } from './clients.ts'
import { noteOffset } from './offsets.ts'
import { putOff } from './send-back.ts'

const pullFlags = { commit: 1, suspend: 2, subscription: 4, classFilter: 8 }

type Bounds = LogPage['log']

export async function pull(call: Call): Promise<Reply> {
  const { rocketMq, connection } = call
  const { queues, topics, services } = rocketMq
  const group = call.group('READ', call.text('consumerGroup'))
  const [sysFlag, offset] = [call.integer('sysFlag'), call.integer('queueOffset')]
  let queue = call.queue('READ')
  const filter = filterFor(call, group, sysFlag)
  demandGroup(call, group)
  if ((sysFlag & pullFlags.commit) !== 0) noteOffset(call, group, queue)
  const waitMs = (sysFlag & pullFlags.suspend) === 0 ? 0 : call.integer('suspendTimeoutMillis', 0)
  const deadlineMs = services.clock.monotonicMs() + Math.min(waitMs, pullWaitMsMax)
  const leftMs = () => (connection.isEnding ? 0 : deadlineMs - services.clock.monotonicMs())
  let bounds: Bounds = { startOffset: 0, endOffset: offset }
  // The topic, or the right to it, may go while the pull waits.
  for (; ; queue = call.queue('READ')) {
    call.demandPull(group, call.text('topic'))
    const moved = queue && rocketMq.admin.resets.has(group) && (await afterReset(call, queue))
    if (moved) return moved
    if (isHeldUp(call)) await turn(call, leftMs())
    if (queue === null) await topics.changes.wait(Math.max(0, leftMs()), connection.waiters)
    else {
      const terms = { waitMs: leftMs(), own: connection.waiters, recordsWanted: countMaxOf(call) }
      const page = await queues.next(queue, offset, terms)
      bounds = page?.log ?? bounds
      if (page !== null && (offset < page.from || offset > page.to)) {
        return { code: 'PULL_OFFSET_MOVED', fields: fieldsOf(page.from, bounds) }
      }
      if (page !== null && !isEmptyAt(page, offset)) {
        if (terms.waitMs > 0) call.topicName('READ', call.text('topic'))
        call.demandPull(group, call.text('topic'))
        const reply = await inTimeSlices(found(call, { ...queue, offset }, page, filter))
        if (reply !== null) return reply
        continue
      }
    }
    if (leftMs() > 0) continue
    rocketMq.stats.missed()
    return { code: 'PULL_NOT_FOUND', fields: fieldsOf(offset, bounds) }
  }
}

function isHeldUp(call: Call): boolean {
  return !call.connection.wire.hasRoom || call.quota.waitMs('fetchBytes') > 0
}

/** Waits until the socket has room and the quota allows it. "No messages" would not be true. */
export async function turn(call: Call, waitMs: number): Promise<void> {
  const { connection, rocketMq } = call
  const { clock } = rocketMq.services
  const deadlineMs = clock.monotonicMs() + Math.max(waitMs, forwardMs)
  while (isHeldUp(call)) {
    const leftMs = deadlineMs - clock.monotonicMs()
    if (leftMs <= 0 || connection.isEnding) {
      refuse('FLOW_CONTROL', "the user's quota is used up, or clients do not read")
    }
    await connection.waiters.wait(Math.min(leftMs, call.quota.waitMs('fetchBytes') || leftMs))
  }
}

function filterFor(call: Call, group: string, sysFlag: number): MessageFilter {
  const { session } = call.connection
  const type = call.text('expressionType', '')
  if ((sysFlag & pullFlags.classFilter) !== 0) {
    refuse('SUBSCRIPTION_PARSE_FAILED', 'Samsa runs no filter classes: filter by TAG or by SQL92')
  }
  if ((sysFlag & pullFlags.subscription) !== 0) {
    return session.filterOf(type, call.text('subscription', ''))
  }
  const topic = call.text('topic')
  const known = session.consumers.get(group)?.subscriptions.find((one) => one.topic === topic)
  if (known !== undefined && known.version >= call.integer('subVersion', 0)) {
    return session.filterOf(known.type, known.expression)
  }
  // Clients filter by tags once more, so they need not wait for their next heartbeat. The pulls
  // of Go's push consumers say TAG for SQL92, too, which no client filters by.
  if (isByTags(type) && call.command.language !== 'GO') return acceptAll
  const code = known === undefined ? 'SUBSCRIPTION_NOT_EXIST' : 'SUBSCRIPTION_NOT_LATEST'
  return refuse(code, 'the subscription comes with the next heartbeat')
}

const countMaxOf = (call: Call) =>
  Math.max(1, Math.min(call.integer('maxMsgNums'), pullMessagesMax))

/** Null if there is no room for the response. */
function* found(
  call: Call,
  queue: Queue & { offset: number },
  page: LogPage,
  filter: MessageFilter,
) {
  const source = call.sourceOf(queue, call.text('topic'))
  const retried = groupOfRetries(source.name)
  const countMax = countMaxOf(call)
  const bytesMax = Math.min(call.integer('maxMsgBytes', 0) || pullBytes, pullBytes)
  let bytes = 0
  const messages: StoredMessage[] = []
  let nextOffset = page.to
  for (const record of page.records(queue.offset)) {
    const recordBytes = sizeOf(record)
    if (messages.length === countMax || (messages.length > 0 && bytes + recordBytes > bytesMax)) {
      nextOffset = record.offset
      break
    }
    const properties = propertiesOf(record, source)
    const origin = retried !== null ? properties.get('RETRY_TOPIC') : undefined
    // The right to a group must not open the copies of another topic's messages.
    if (
      retried !== null &&
      origin !== undefined &&
      !call.caller.may('READ', 'TOPIC', topicNameOf(origin))
    ) {
      nextOffset = record.offset
      if (messages.length > 0) break
      const fields = fieldsOf(nextOffset + 1, page.log)
      const moved = putOff(call, retried, record, messageOf(record, source, properties))
      return moved.then((): Reply => ({ code: 'PULL_RETRY_IMMEDIATELY', fields }))
    }
    if (filter(properties) && !isRedriveNote(record)) {
      messages.push(messageOf(record, source, properties))
      bytes += recordBytes
    }
    yield
  }
  const fields = fieldsOf(nextOffset, page.log)
  if (messages.length === 0) return { code: 'PULL_RETRY_IMMEDIATELY', fields } satisfies Reply
  const { isCongested, unread } = call.connection.wire
  if (isCongested || !unread.admits(bytes)) return null
  const body = encodeStored(messages)
  call.quota.charge('fetchBytes', body.length)
  call.rocketMq.stats.pulled(queue.topic.name, call.text('consumerGroup'), {
    messages: messages.length,
    bytes: body.length,
  })
  // Many pulls may get their pages at once, and each is sent only a moment later.
  unread.hold(body.length)
  return { remark: 'FOUND', fields, body, reservedBytes: body.length }
}

function fieldsOf(nextBeginOffset: number, { startOffset, endOffset }: Bounds) {
  return { suggestWhichBrokerId: 0, nextBeginOffset, minOffset: startOffset, maxOffset: endOffset }
}
