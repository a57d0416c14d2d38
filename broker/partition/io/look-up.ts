// Looks up offsets of a led partition: the start or end of the log, or by timestamp. Used by
// ListOffsets and the storage API.

import { SerialTasks } from '@samsa/base/limited-tasks'
import { decompressedBytesMaxDefault } from '@samsa/proto/record/limits'
import type { Timestamp } from '@samsa/proto/record/timestamp'
import { compressionRatioMax } from '../../log/limits.ts'
import {
  type DecompressBatch,
  type PartitionLog,
  type TimestampedOffset,
  wholeLog,
} from '../../log/partition-log.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { LargeBatches } from '../decompression-thread/large-batches.ts'
import type { Partition } from '../replica/partition.ts'
import { visibleEnd } from './read.ts'

/** A timestamp selects the first record at or after that time. */
export type OffsetSpec = Boundary | 'latest' | 'largest-timestamp' | Timestamp
type Boundary = 'earliest' | 'earliest-local' | 'last-uploaded' | 'first-pending'

/** Overrides of the topic's config with which `LargeBatches.check` only decompresses a batch. */
const unpacking = {
  compressionType: 'uncompressed',
  messageTimestampType: 'CreateTime',
  segmentBytes: Number.MAX_SAFE_INTEGER,
  maxMessageBytes: decompressedBytesMaxDefault / compressionRatioMax,
} as const

export class LookUps {
  readonly #largeBatches: Pick<LargeBatches, 'check'>
  /** One batch at a time, because the same thread checks the batches of producers. */
  readonly #decompressed = new SerialTasks()

  constructor(largeBatches: Pick<LargeBatches, 'check'>) {
    this.#largeBatches = largeBatches
  }

  /**
   * Null if no record visible to the reader matches. Throws OFFSET_NOT_AVAILABLE if the result
   * depends on the high watermark and a new leader has not caught up yet (KIP-207): it would report
   * an end before records that readers have already seen.
   */
  async find(
    partition: Pick<Partition, 'lead'>,
    offsetSpec: OffsetSpec,
    committed: boolean,
  ): Promise<TimestampedOffset | null> {
    const { log, isCaughtUp } = await partition.lead()
    if (
      typeof offsetSpec === 'string' &&
      offsetSpec !== 'latest' &&
      offsetSpec !== 'largest-timestamp'
    ) {
      const offset = boundaryOf(log, offsetSpec)
      if (offset < 0) return null
      return { offset, timestamp: -1, leaderEpoch: wholeLog(log).epochForOffset(offset) }
    }
    const end = visibleEnd(log, committed)
    const found = offsetSpec === 'latest' ? null : await this.#recordAt(log, offsetSpec)
    if (found !== null && found.offset < end) return found
    if (!isCaughtUp) {
      throw new BrokerError('OFFSET_NOT_AVAILABLE', 'the high watermark is not known yet')
    }
    return offsetSpec === 'latest'
      ? { offset: end, timestamp: -1, leaderEpoch: log.latestEpoch }
      : null
  }

  /** Decompresses batches of the log in another thread. */
  decompressorOf({ config: own }: Pick<PartitionLog, 'config'>): DecompressBatch {
    const config = { ...own, ...unpacking }
    const check = { origin: 'coordinator', config, nowMs: 0 } as const
    return (batch) => this.#decompressed.run(() => this.#largeBatches.check(batch, check))
  }

  #recordAt(
    log: PartitionLog,
    offsetSpec: 'largest-timestamp' | Timestamp,
  ): Promise<TimestampedOffset | null> {
    const decompressBatch = this.decompressorOf(log)
    return offsetSpec === 'largest-timestamp'
      ? wholeLog(log).offsetOfMaxTimestamp(decompressBatch)
      : wholeLog(log).offsetForTimestamp(offsetSpec, decompressBatch)
  }
}

/** Negative if there is none. */
function boundaryOf(log: PartitionLog, boundary: Boundary): number {
  const { logStartOffset } = wholeLog(log)
  if (boundary === 'earliest') return logStartOffset
  if (boundary === 'earliest-local') return Math.max(logStartOffset, log.logStartOffset)
  if (!log.tiered) return -1
  const { uploadedEnd } = log.tiered
  return boundary === 'last-uploaded' ? uploadedEnd - 1 : Math.max(uploadedEnd, logStartOffset)
}
