// Compares the logs that this broker leads with the source's, for a failing back. Changes nothing.

import { isMirrored } from '@samsa/controller/image'
import { whyNotTruncatable } from '@samsa/controller/mirrors/rejoin'
import { ClientError } from '@samsa/kafka-client/client-error'
import type { Topic } from '@samsa/kafka-client/cluster'
import { TimeoutError, throwIfError } from '@samsa/kafka-client/errors'
import {
  earliestTimestamp,
  latestTimestamp,
  listOffsets,
} from '@samsa/kafka-client/records/offsets'
import type { Tail } from '@samsa/proto/kafka/mirrors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { wholeLog } from '../../log/partition-log.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import { type ComparedLog, divergenceOf } from './common-end.ts'
import type { MirrorContext } from './context.ts'
import { namesUntil } from './fetcher.ts'
import { commitWaitMs } from './limits.ts'
import { reasonOf, type Source } from './source.ts'

export interface Comparing {
  readonly source: Source
  /** Whether the source sends its batches as they are stored. */
  readonly isStored: boolean
  readonly context: MirrorContext
}

export async function tailsOf(names: readonly string[], comparing: Comparing): Promise<Tail[]> {
  const { source, context } = comparing
  const theirs = new Map((await source.topics(names)).map((topic) => [topic.name, topic]))
  const tails: Tail[] = []
  for (const topic of names) {
    const { id = '', partitions = [] } = context.metadata().topicsByName.get(topic) ?? {}
    for (const { index: partition } of partitions) {
      const leading = context.replicas.find(id, partition)?.leading
      if (!leading) continue
      const isHeld = isMirrored(context.metadata(), topic)
      const unknown = { endOffset: -1, commonEnd: -1, cutOffset: -1 }
      const found = await tailOf(leading, theirs.get(topic), comparing).catch((error: unknown) => ({
        ...unknown,
        problem: reasonOf(error),
      }))
      tails.push({ topic, partition, isHeld, ...found })
    }
  }
  return tails
}

async function tailOf(leading: Leading, topic: Topic | undefined, comparing: Comparing) {
  const { log, index: partition, topicId } = leading
  if (log.pendingBytes > 0) await log.flush()
  const endOffset = log.logEndOffset
  if ((await leading.committed({ lastOffset: endOffset - 1 }, commitWaitMs)) !== null) {
    throw new Error('its replicas are behind')
  }
  // Its coordinator could never write the marker.
  if (!log.config.isMirror && log.lastStableOffset < endOffset) {
    throw new Error('it has an open transaction: wait until that ends or times out')
  }
  const whole = wholeLog(log)
  const one = { maxBytes: 1, minOneBatch: true, abortedTransactions: false, upTo: endOffset }
  const read = async (offset: number) => (await whole.read({ ...one, offset })).records
  const ours = { start: whole.logStartOffset, end: endOffset, read }
  const theirs = await sourceLog(topic, partition, comparing)
  const divergence = await divergenceOf(ours, theirs, {
    isCompacted: log.config.cleanupPolicy.compact,
  })
  const problem = whyNotTruncatable(
    comparing.context.metadata(),
    { topicId, partition },
    divergence.cutOffset,
  )
  return { endOffset, ...divergence, problem }
}

async function sourceLog(
  topic: Topic | undefined,
  partition: number,
  { source: { cluster }, isStored }: Comparing,
): Promise<ComparedLog> {
  const leader = topic?.partitions[partition]?.leader
  if (topic === undefined || leader === undefined) {
    throw new ClientError('the source has no such partition: delete the topic to mirror it anew')
  }
  const find = async (timestamp: number) =>
    (await listOffsets(cluster, [{ topic: topic.name, partition, timestamp }]))[0]?.offset ?? -1
  const [start, end] = await Promise.all([find(earliestTimestamp), find(latestTimestamp)])
  if (start < 0 || end < 0) throw new ClientError('the source does not tell its offsets')
  const read = async (fetchOffset: number) => {
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: 1 }]
    const topics = [{ topic: topic.name, topicId: topic.id, partitions }]
    const body = { maxWaitMs: 0, minBytes: 0, maxBytes: 1, samsaStored: isStored, topics }
    const call = topic.id === zeroUuid ? { versionMax: namesUntil } : {}
    // It may first have to download the batch, or may be throttling its client.
    return cluster.retrying(async () => {
      const { response } = await cluster.toBroker(leader, 'fetch', body, call)
      const reply = response.responses[0]?.partitions[0]
      throwIfError(response.errorCode || (reply?.errorCode ?? 0), 'the source')
      if (reply?.records?.length) return reply.records
      throw new TimeoutError(`the source sends no batch for offset ${fetchOffset}`)
    })
  }
  return { start, end, read }
}
