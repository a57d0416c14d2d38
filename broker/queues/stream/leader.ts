// What the leader of a stream tells other nodes about its log. Keeps no state.

import type { MetadataImage } from '@samsa/controller/image'
import { baseOffset } from '@samsa/proto/record/batch'
import { type PartitionLog, wholeLog } from '../../log/partition-log.ts'
import type { LookUps } from '../../partition/io/look-up.ts'
import { readForConsumer, visibleEnd } from '../../partition/io/read.ts'
import type { Partition } from '../../partition/replica/partition.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import type { calls } from '../../peer/calls.ts'
import type { TypeOf } from '../../peer/gateway/shapes.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { storedBytesOf } from '../backlog/stored-bytes.ts'
import { foundRecords } from '../share-partition/found-records.ts'
import type { Start } from './types.ts'

/** Batches without a message that the search for the last one passes over. */
const lastBatchesMax = 100

export type LogCall = TypeOf<typeof calls.streamLogs.request>
export type LogResponse = TypeOf<typeof calls.streamLogs.response>

export interface StreamLeaderOptions {
  readonly image: () => MetadataImage
  readonly replicas: Pick<ReplicaManager, 'writable'>
  readonly lookUps: Pick<LookUps, 'find'>
}

export async function respondLocally(
  call: LogCall,
  options: StreamLeaderOptions,
): Promise<LogResponse> {
  const { topicId, leaderEpoch, start = 'first' } = call
  const { image, replicas } = options
  const partition = replicas.writable(image().topicsById.get(topicId), 0)
  if (typeof partition === 'string') throw new BrokerError(partition, 'the stream has moved')
  const leading = await partition.lead()
  // Otherwise `next` could lie before messages that are confirmed.
  if (leading.leaderEpoch !== leaderEpoch || !leading.isCaughtUp) {
    throw new BrokerError('OFFSET_NOT_AVAILABLE', 'the leader of the stream is changing')
  }
  const { log } = leading
  const endOffset = visibleEnd(log, true)
  const found = await offsetOf(start, { partition, log, endOffset }, options)
  const offset = Math.min(Math.max(found, wholeLog(log).logStartOffset), endOffset)
  return { offset, endOffset, sizeBytes: storedBytesOf(log, endOffset - offset) }
}

/** It may lie outside the log. */
async function offsetOf(
  start: Start,
  { partition, log, endOffset }: { partition: Partition; log: PartitionLog; endOffset: number },
  { lookUps }: StreamLeaderOptions,
): Promise<number> {
  if (start === 'first') return 0
  if (start === 'next' || endOffset <= wholeLog(log).logStartOffset) return endOffset
  if (start === 'last') return await lastBatchOf(log, endOffset)
  if ('offset' in start) return start.offset
  return (await lookUps.find(partition, Math.max(0, start.timeMs), true))?.offset ?? endOffset
}

/**
 * RabbitMQ begins with its last chunk, which is what was written together, as a batch is. The
 * markers of Kafka's transactions, and what those have aborted, are passed over.
 */
async function lastBatchOf(log: PartitionLog, endOffset: number): Promise<number> {
  const allocate = (sizeBytes: number) => Buffer.allocUnsafe(sizeBytes)
  const read = { maxBytes: 0, minOneBatch: true, committed: true, isStored: true, allocate }
  let first = endOffset
  for (let left = lastBatchesMax; left > 0 && first > wholeLog(log).logStartOffset; left--) {
    const offset = first - 1
    const stored = await readForConsumer(log, { ...read, offset })
    if (stored.records.length === 0) break
    first = Math.min(offset, baseOffset(stored.records, 0))
    if (foundRecords(offset, stored).batches.length > 0) break
  }
  return first
}
