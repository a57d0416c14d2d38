// resetOffsetByTime, skipAccumulatedMessage and cloneGroupOffset: commits the offsets of a time or
// of another group for a group, and moves its running consumers to them.

import { forEachLimited } from '@samsa/base/limited-tasks'
import { refuse } from '@samsa/proto/rocketmq/codes'
import type { QueueOffset } from '../calls.ts'
import type { Queue } from '../messages/locator.ts'
import { type Call, type Reply } from '../remoting/call.ts'
import { queueOf } from '../rights.ts'
import { isSecondOfRoute } from './cluster.ts'
import { offsetsOf } from './groups.ts'
import { concurrentQueuesMax } from './limits.ts'
import { offsetTable, rowsOf } from './tables.ts'

export async function resetOffsets(call: Call): Promise<Reply> {
  const { admin } = call.rocketMq
  const group = call.group('READ', call.text('group'))
  const name = call.text('topic')
  const topic = call.topic('READ', name)
  const queueId = call.integer('queueId', -1)
  // Twice, consumers would get some messages a third time.
  if (queueId < 0 && (await isSecondOfRoute(call))) return await offsetTable([], () => 0)
  const rows = queueId < 0 ? rowsOf(name, topic) : [{ name, queue: queueOf(topic, queueId) }]
  // The request for one queue has no say in this: its field is always false.
  const onlyBack = queueId < 0 && call.text('isForce', 'true') === 'false'
  const before = onlyBack ? await offsetsOf(call, group, await admin.shareTopics(group)) : []
  const own = before.filter((one) => one.topic === topic.name)
  const limits = new Map(own.map(({ partition, offset }) => [partition, offset]))
  const results = new Map<number, number>()
  const offsets: QueueOffset[] = []
  await forEachLimited(rows, concurrentQueuesMax, async ({ queue }) => {
    const { partition } = queue
    const offset = await offsetOf(call, queue, queueId < 0 ? -1 : call.integer('offset', -1))
    const limit = limits.get(partition) ?? Number.POSITIVE_INFINITY
    results.set(partition, Math.min(offset, limit))
    if (offset < limit) offsets.push({ topic: topic.name, partition, offset })
  })
  await move(call, group, topic, offsets)
  return await offsetTable(rows, ({ queue }) => results.get(queue.partition))
}

/** Clients find the brokers by the topic's route, so they always name one. */
export async function cloneOffsets(call: Call): Promise<Reply> {
  const source = call.group('DESCRIBE', call.text('srcGroup'))
  const group = call.group('READ', call.text('destGroup'))
  const topic = call.topic('READ', call.text('topic'))
  if (await isSecondOfRoute(call)) return {}
  const shared = await call.rocketMq.admin.shareTopics(source)
  const all = await offsetsOf(call, source, shared, { isFirstUnfinished: true })
  const offsets = all.filter((one) => one.topic === topic.name && one.offset >= 0)
  if (offsets.length > 0) await move(call, group, topic, offsets)
  return {}
}

async function move(call: Call, group: string, topic: Queue['topic'], offsets: QueueOffset[]) {
  const { admin, clients, groups } = call.rocketMq
  const consumers = await clients.list(group)
  if (consumers.some(({ consumer }) => consumer?.messageModel === 'BROADCASTING')) {
    refuse('ILLEGAL_OPERATION', `the consumers of ${group} broadcast, and keep their own offsets`)
  }
  if ((await admin.shareTopics(group)) !== null) await admin.shareTopics(group, offsets)
  else if (consumers.length > 0) await admin.resetRunning(group, topic.id, offsets)
  else await groups.call(group, { type: 'commit', offsets })
  const change = `offsets of ${offsets.length} partitions of ${topic.name} reset`
  call.caller.recordChange(`GROUP:${group}`, change)
}

/** -1 as the offset means that of the timestamp, and as the timestamp the end. */
async function offsetOf(call: Call, queue: Queue, asked: number): Promise<number> {
  const timestampMs = Math.min(call.integer('timestamp'), Number.MAX_SAFE_INTEGER)
  const isByTime = asked === -1 && timestampMs >= 0
  const { offset, startOffset, endOffset } = await call.rocketMq.queues.offsets(
    queue,
    isByTime ? timestampMs : undefined,
  )
  if (asked === -1) return offset
  if (asked >= startOffset && asked <= endOffset) return asked
  return refuse('INVALID_PARAMETER', `the queue has the offsets ${startOffset} to ${endOffset}`)
}

/** The response to a pull that has not followed a reset yet. */
export async function afterReset(call: Call, queue: Queue): Promise<Reply | null> {
  const { admin, queues } = call.rocketMq
  const [group, offset] = [call.text('consumerGroup'), call.integer('queueOffset')]
  const nextBeginOffset = await admin.resets.movedTo(call.connection.session, group, queue, offset)
  if (nextBeginOffset === null) return null
  const { startOffset: minOffset, endOffset: maxOffset } = await queues.offsets(queue)
  const fields = { suggestWhichBrokerId: 0, nextBeginOffset, minOffset, maxOffset }
  return { code: 'PULL_OFFSET_MOVED', fields }
}
