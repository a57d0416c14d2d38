// A share group finishes messages in any order, and an offset cannot say that. So the messages that
// wait for a retry are copied to the group's topic of retries, with their attempts and their due
// times, and the offset goes behind them. Otherwise one old retry would bring back all since.

import { delayHeaders, textHeader } from '@samsa/proto/record/delay'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { hostBytes } from '@samsa/proto/rocketmq/host'
import { ensureOwnTopic } from '../../../protocols/shared/rules/topics.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import type { Queues } from '../cluster/queues.ts'
import type { Topics } from '../cluster/topics.ts'
import { rocketMqConfig } from '../config.ts'
import { refusalOf } from '../errors.ts'
import { movedRangesAtOnce, movedRetriesMax } from '../limits.ts'
import type { Queue } from '../messages/locator.ts'
import { retryPrefix, rocketMqNameOf } from '../messages/names.ts'
import { copyOf, messageOf } from '../messages/records.ts'

export interface UnfinishedOptions {
  readonly services: BrokerServices
  readonly topics: Pick<Topics, 'find' | 'wanted'>
  readonly queues: Pick<Queues, 'read' | 'append'>
}

export type ShareState = Exclude<
  Awaited<ReturnType<BrokerServices['sharePersister']['read']>>,
  string
>
type Batch = ShareState['batches'][number]

const isFinished = ({ deliveryState }: Batch) => deliveryState === 2 || deliveryState === 4
const storeHost = hostBytes('')

/**
 * The offset ends before the first message that was never delivered: no filter has seen that one.
 * Pure.
 */
export function splitAtOffset({
  startOffset,
  batches,
}: Pick<ShareState, 'startOffset' | 'batches'>) {
  const unfinished: Batch[] = []
  let [offset, count] = [startOffset, 0]
  for (const batch of batches) {
    if (batch.lastOffset < offset) continue
    if (batch.firstOffset > offset) break
    if (!isFinished(batch)) {
      count += batch.lastOffset - offset + 1
      if (batch.deliveryCount === 0 || count > movedRetriesMax) break
      unfinished.push({ ...batch, firstOffset: offset })
    }
    offset = batch.lastOffset + 1
  }
  return { offset, unfinished }
}

/** Resolves with the offset to go on from. */
export async function carryUnfinished(
  options: UnfinishedOptions,
  {
    group,
    queue,
    state,
  }: { readonly group: string; readonly queue: Queue; readonly state: ShareState },
): Promise<number> {
  const { offset, unfinished } = splitAtOffset(state)
  const appends: Promise<unknown>[] = []
  let end = offset
  const stopAt = (at: number) => (error: unknown) => {
    if (refusalOf(error) === null) throw error
    end = Math.min(end, at)
  }
  for (const batch of unfinished) {
    if (batch.firstOffset >= end) break
    appends.push(copy(options, { group, queue, batch }).catch(stopAt(batch.firstOffset)))
    if (appends.length === movedRangesAtOnce) await Promise.all(appends.splice(0))
  }
  await Promise.all(appends)
  return end
}

async function copy(
  { services, topics, queues }: UnfinishedOptions,
  { group, queue, batch }: { readonly group: string; readonly queue: Queue; readonly batch: Batch },
): Promise<void> {
  const { firstOffset, lastOffset, deliveryCount, dueMs = 0 } = batch
  const retries = await ensureOwnTopic(services, topics.wanted(retryPrefix + group, 1))
  const { clusterName } = services.config().of(rocketMqConfig)
  const source = { ...queue, name: rocketMqNameOf(queue.topic.name), storeHost, clusterName }
  for (let offset = firstOffset; offset <= lastOffset;) {
    const page = await queues.read(queue, offset)
    const appends: Promise<number>[] = []
    for (const record of page.records(offset)) {
      if (record.offset > lastOffset) break
      const message = messageOf(record, source)
      const origin =
        queue.topic.id === retries.id ? message.properties.get('RETRY_TOPIC') : undefined
      const before = { ...message, reconsumeTimes: message.reconsumeTimes + deliveryCount - 1 }
      const retry = copyOf(record, before, new Map([['RETRY_TOPIC', origin ?? source.name]]))
      if (dueMs > services.clock.nowMs())
        retry.headers.push(textHeader(delayHeaders.deliverAt, dueMs))
      appends.push(queues.append({ topic: retries, partition: 0 }, retry))
    }
    await Promise.all(appends)
    if (page.to <= offset) refuse('SERVICE_NOT_AVAILABLE', `${source.name} ends before its group`)
    offset = page.to
  }
}
