// Appends and reads for any node, at the leader of the partition. Keeps no state: the log itself
// recognizes repeated batches and gaps (log/producer/serials.ts).

import type { MetadataImage } from '@samsa/controller/image'
import { compressionId, lastOffsetDelta } from '@samsa/proto/record/batch'
import { batchPositions } from '@samsa/proto/record/batches'
import { wholeLog } from '../../log/partition-log.ts'
import { acked } from '../../partition/io/append.ts'
import type { ClientAppends } from '../../partition/io/client-appends.ts'
import { QueueFullError } from '../../partition/io/full-error.ts'
import { readForConsumer, readTail, visibleEnd } from '../../partition/io/read.ts'
import { RecordsWait } from '../../partition/io/wait.ts'
import type { Partition } from '../../partition/replica/partition.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import type { Timers } from '../../runtime/clock.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { calls } from '../calls.ts'
import { attemptMs, readBytesMax, readWaitMsMax } from './limits.ts'
import type { TypeOf } from './shapes.ts'

export interface TopicIdPartition {
  readonly topicId: string
  readonly partition: number
}

export type AppendCall = TypeOf<typeof calls.appends.request>
export type AppendResponse = TypeOf<typeof calls.appends.response>
export type LeaderRead = TypeOf<typeof calls.reads.request>
export type ReadCall = Omit<LeaderRead, 'leaderEpoch'>
export type ReadResponse = TypeOf<typeof calls.reads.response>

export interface LeaderOptions {
  readonly image: () => MetadataImage
  readonly replicas: Pick<ReplicaManager, 'writable'>
  readonly appends: Pick<ClientAppends, 'append'>
  readonly timers: Timers
}

export async function appendHere(
  call: AppendCall,
  options: LeaderOptions,
): Promise<AppendResponse> {
  const { afterSerial, bytes } = call
  const delta = lastOffsetDelta(bytes[0], 0)
  const leading = await ledPartition(call, options).lead()
  try {
    const request = { batch: bytes[0], acks: 'all', checks: { afterSerial } } as const
    const append = await options.appends.append(leading, request)
    await acked(leading, append, { acks: 'all', timeoutMs: attemptMs })
    const { baseOffset, lastOffset } = append
    return lastOffset - baseOffset === delta ? { baseOffset } : {}
  } catch (error) {
    if (error instanceof QueueFullError) return { alikeCount: error.alikeCount }
    throw error
  }
}

export async function readHere(call: LeaderRead, options: LeaderOptions): Promise<ReadResponse> {
  const { committed, waitMs, containing } = call
  const partition = ledPartition(call, options)
  const { log, leaderEpoch, isCaughtUp } = await partition.lead()
  // The caller would take the lower end of a former or a new leader for a truncation.
  if (leaderEpoch !== call.leaderEpoch || !isCaughtUp) {
    throw new BrokerError('OFFSET_NOT_AVAILABLE', 'the leader of the partition is changing')
  }
  const endOffset = visibleEnd(log, committed)
  const within = call.offset > log.logEndOffset ? endOffset : call.offset
  const startOffset = wholeLog(log).logStartOffset
  const offset = Math.max(within, startOffset)
  const bounds = { offset, startOffset, endOffset }
  if (offset >= endOffset) {
    if (waitMs === 0 || offset !== call.offset) {
      return { ...bounds, nextOffset: offset, abortedTransactions: null, bytes: [none] }
    }
    const wait = new RecordsWait()
    const terms = {
      bytesMin: 1,
      waitMaxMs: Math.min(waitMs, readWaitMsMax),
      timers: options.timers,
    }
    wait.watch(partition)
    await new Promise<void>((resolve) => wait.begin(terms, resolve))
    return readHere({ ...call, waitMs: 0 }, options)
  }
  const maxBytes = Math.min(call.maxBytes, readBytesMax)
  const read = { offset, committed, maxBytes, minOneBatch: true, allocate }
  const { records, nextOffset, abortedTransactions } =
    readTail(log, read) ?? (await readForConsumer(log, read))
  // A log that was truncated within a gap of offsets; the caller would ask again at once.
  if (nextOffset === offset) throw new BrokerError('OFFSET_NOT_AVAILABLE', 'no batch follows yet')
  const isNeeded = containing === undefined || mayContain(records, containing)
  return { ...bounds, nextOffset, abortedTransactions, bytes: [isNeeded ? records : none] }
}

const none = Buffer.alloc(0)
const allocate = (sizeBytes: number) => Buffer.allocUnsafe(sizeBytes)

function mayContain(batches: Buffer, text: string): boolean {
  for (const at of batchPositions(batches)) if (compressionId(batches, at) !== 0) return true
  return batches.includes(text)
}

export function ledPartition(
  { topicId, partition }: TopicIdPartition,
  { image, replicas }: Pick<LeaderOptions, 'image' | 'replicas'>,
): Partition {
  const found = replicas.writable(image().topicsById.get(topicId), partition)
  if (typeof found !== 'string') return found
  throw new BrokerError(found, 'this node does not lead the partition')
}
