// Appends and reads for any node, at the leader of the partition. Keeps no state: the log itself
// recognizes repeated batches and gaps (log/producer/serials.ts).

import type { MetadataImage } from '@samsa/controller/image'
import type { AbortedTransaction } from '../../log/partition-log.ts'
import { acked } from '../../partition/io/append.ts'
import type { ClientAppends } from '../../partition/io/client-appends.ts'
import { QueueFullError } from '../../partition/io/full-error.ts'
import { readForConsumer, visibleEnd } from '../../partition/io/read.ts'
import { RecordsWait } from '../../partition/io/wait.ts'
import type { Partition } from '../../partition/replica/partition.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import type { Timers } from '../../runtime/clock.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { attemptMs, readBytesMax, readWaitMsMax } from './limits.ts'

export interface Place {
  readonly topicId: string
  readonly partition: number
}

export interface AppendCall extends Place {
  readonly afterSerial: number
  readonly bytes: readonly [batch: Buffer]
}

export interface AppendAnswer {
  /** Absent if the batch is committed; see QueueFullError. */
  readonly alikeCount?: number
}

export interface ReadCall extends Place {
  readonly offset: number
  readonly maxBytes: number
  readonly committed: boolean
  /** Time to wait for records at the end of the log. */
  readonly waitMs: number
}

export interface ReadAnswer {
  readonly nextOffset: number
  readonly abortedTransactions: readonly AbortedTransaction[] | null
  readonly bytes: readonly [batches: Buffer]
}

export interface LeaderOptions {
  readonly image: () => MetadataImage
  readonly replicas: Pick<ReplicaManager, 'writable'>
  readonly appends: Pick<ClientAppends, 'append'>
  readonly timers: Timers
}

export async function appendHere(call: AppendCall, options: LeaderOptions): Promise<AppendAnswer> {
  const { afterSerial, bytes } = call
  const leading = await ledPartition(call, options).lead()
  try {
    const request = { batch: bytes[0], acks: 'all', checks: { afterSerial } } as const
    const append = await options.appends.append(leading, request)
    await acked(leading, append, { acks: 'all', timeoutMs: attemptMs })
    return {}
  } catch (error) {
    if (error instanceof QueueFullError) return { alikeCount: error.alikeCount }
    throw error
  }
}

export async function readHere(call: ReadCall, options: LeaderOptions): Promise<ReadAnswer> {
  const { offset, committed, waitMs } = call
  const partition = ledPartition(call, options)
  const { log } = await partition.lead()
  if (waitMs > 0 && offset >= visibleEnd(log, committed)) {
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
  const { records, nextOffset, abortedTransactions } = await readForConsumer(log, {
    offset,
    committed,
    maxBytes: Math.min(call.maxBytes, readBytesMax),
    minOneBatch: true,
    allocate: (sizeBytes) => Buffer.allocUnsafe(sizeBytes),
  })
  return { nextOffset, abortedTransactions, bytes: [records] }
}

function ledPartition(
  { topicId, partition }: Place,
  { image, replicas }: LeaderOptions,
): Partition {
  const found = replicas.writable(image().topicsById.get(topicId), partition)
  if (typeof found !== 'string') return found
  throw new BrokerError(found, 'this node does not lead the partition')
}
