// Checks a batch before a leader appends it, and applies the topic's configs: limits of size and
// timestamps, log append time, compression. Changes the batch in place if possible; a recompressed
// one is new.

import { checkAuthors } from '@samsa/proto/record/author'
import {
  batchAttribute,
  batchHeaderBytes,
  batchSize,
  compressionId,
  isControl,
  isHolding,
  setHoldBits,
  setLogAppendTime,
} from '@samsa/proto/record/batch'
import { compressionIds, compressionType, decompress } from '@samsa/proto/record/compression/codecs'
import { DecompressionLimitError } from '@samsa/proto/record/record-error'
import { recordCursor } from '@samsa/proto/record/records'
import { type CompressionOptions, recompressed } from '@samsa/proto/record/repack'
import {
  decompressProduced,
  type ProduceRules,
  validateProduced,
} from '@samsa/proto/record/validate'
import { assert } from '../../runtime/assert.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { collectYoung } from '../../runtime/garbage.ts'
import { YoungMemory } from '../../runtime/young-memory.ts'
import {
  compressionRatioMax,
  decompressedBytesLimit,
  decompressedBytesPerCollection,
  inlineCheckedMax,
  inlineCompressedBytesMax,
  inlineDecompressedBytesMax,
} from '../limits.ts'
import type { LogConfig } from '../log-config.ts'
import { throwAsBrokerError } from '../log-errors.ts'
import type { AppendOrigin } from '../partition-log.ts'
import { compressionFor } from './packing.ts'
import {
  type CheckedRecords,
  checkQueueRecords,
  hasQueueRules,
  type QueueCheck,
} from './queue-check.ts'

/**
 * Decompressed records lie outside V8's heap and are released right after the check. One per
 * thread, because V8 collects each thread's memory separately.
 */
const decompressedMemory = new YoungMemory(collectYoung, decompressedBytesPerCollection)

/** Everything the check depends on, as plain data that can be sent to another thread. */
export interface BatchCheck extends QueueCheck {
  readonly origin: AppendOrigin
  /** A node has made the batch, and taken the timestamps from its own clock. */
  readonly isOwn?: boolean
  readonly author?: string | undefined
}

/** The check would take too long on this thread. */
export class LargeBatchError extends Error {
  override readonly name = 'LargeBatchError'
  readonly check: BatchCheck

  constructor(check: BatchCheck) {
    super('the batch has much inside: check it in another thread')
    this.check = check
  }
}

/**
 * Returns the batch to append, without offset and leader epoch. Throws a BrokerError if it is
 * invalid.
 */
export function checkBatch(batch: Buffer, check: BatchCheck): Buffer {
  return checkOrRestamp(batch, check, decompressedBytesMax(check.config))
}

/** Like `checkBatch`, but throws a LargeBatchError if it would take long. */
export function checkSmallBatch(batch: Buffer, check: BatchCheck): Buffer {
  if (isLarge(batch, check.config)) throw new LargeBatchError(check)
  try {
    return checkOrRestamp(batch, check, inlineDecompressedBytesMax)
  } catch (error) {
    if (!(error instanceof BrokerError && error.cause instanceof DecompressionLimitError))
      throw error
    throw new LargeBatchError(check)
  }
}

/** Decided by the header only. A batch that is refused for its size needs no other thread. */
function isLarge(batch: Buffer, config: LogConfig): boolean {
  if (batch.length > config.maxMessageBytes || batch.length <= inlineCompressedBytesMax)
    return false
  if (compressionId(batch, 0) !== compressionIds.none) return true
  const isPacked = compressionOf(batch, config) !== null
  return batch.length > (isPacked ? inlineDecompressedBytesMax : inlineCheckedMax)
}

/** When the clocks of two nodes disagree, the leader's counts: no client could mend the batch. */
function checkOrRestamp(batch: Buffer, check: BatchCheck, decompressedBytes: number): Buffer {
  try {
    return checkDecompression(batch, check, decompressedBytes)
  } catch (error) {
    const isUntimely = error instanceof BrokerError && error.kafkaError === 'INVALID_TIMESTAMP'
    if (!isUntimely || check.isOwn !== true) throw error
    const config = { ...check.config, messageTimestampType: 'LogAppendTime' } as const
    return checkDecompression(batch, { ...check, config }, decompressedBytes)
  }
}

function checkDecompression(batch: Buffer, check: BatchCheck, decompressedBytes: number): Buffer {
  const { config, nowMs } = check
  const stored =
    check.origin === 'client'
      ? checkProduced(batch, check, decompressedBytes)
      : checkOwn(batch, check, decompressedBytes)
  // Delays count from the append, so the log must store the append time.
  if (config.messageTimestampType === 'LogAppendTime' || isHolding(stored, 0)) {
    setLogAppendTime(stored, 0, nowMs)
  }
  if (stored.length > config.segmentBytes) {
    throw new BrokerError(
      'RECORD_LIST_TOO_LARGE',
      `a batch of ${stored.length} bytes exceeds segment.bytes, which is ${config.segmentBytes}`,
    )
  }
  return stored
}

function checkProduced(batch: Buffer, check: BatchCheck, decompressedBytes: number): Buffer {
  const { config, nowMs, author } = check
  requireSize(batch, config.maxMessageBytes)
  if (isHolding(batch, 0)) throw new BrokerError('INVALID_RECORD', 'the batch has an unknown bit')
  const packing = compressionOf(batch, config)
  const rules = produceRules(config, nowMs, decompressedBytes)
  const isQueue = hasQueueRules(check)
  let decompressed: Buffer | null
  try {
    decompressed =
      packing === null ? validateProduced(batch, rules) : decompressProduced(batch, rules)
    if (isQueue || author !== undefined) {
      decompressed ??= recordCursor(batch, 0, decompressedBytes).payload
      if (author !== undefined) checkAuthors(decompressed, author)
    }
  } catch (error) {
    return throwAsBrokerError(error)
  }
  const isPacked = compressionId(batch, 0) !== compressionIds.none
  if (decompressed !== null && isPacked) decompressedMemory.shortLived(decompressed.length)
  if (decompressed === null) return batch
  const changed = isQueue ? queueBatch(batch, decompressed, check) : null
  if (changed !== null) return changed
  if (packing === null) return batch
  const stored = recompressed(batch, decompressed, packing)
  requireSize(stored, config.maxMessageBytes)
  return stored
}

/** A batch of the broker itself (origin `coordinator`): not validated, only recompressed. */
function checkOwn(batch: Buffer, { config }: BatchCheck, decompressedBytes: number): Buffer {
  assert(batch.length >= batchHeaderBytes && batchSize(batch, 0) === batch.length, 'one batch')
  const packing = compressionOf(batch, config)
  if (packing === null || isHolding(batch, 0)) return batch
  const content = batch.subarray(batchHeaderBytes)
  return recompressed(
    batch,
    decompress(compressionId(batch, 0), content, decompressedBytes),
    packing,
  )
}

/** The batch as a topic with queue features stores it; null if these change nothing. */
function queueBatch(batch: Buffer, decompressed: Buffer, check: BatchCheck): Buffer | null {
  const { config } = check
  let found: CheckedRecords
  try {
    found = checkQueueRecords(batch, decompressed, check)
  } catch (error) {
    return throwAsBrokerError(error)
  }
  const isForwarded = config.deliveryTarget !== ''
  const isHiding = found.isAnyHeld && !isForwarded
  if (!isForwarded && !isHiding && found.rewritten === null) return null
  // Uncompressed, consumers can be given the other records without decompression (held-records.ts).
  const compression = isHiding ? 'none' : (compressionType(compressionId(batch, 0)) ?? 'none')
  const packing = (isHiding ? null : compressionOf(batch, config)) ?? {
    compression,
    level: undefined,
  }
  const source = found.rewritten ?? batch
  const content = found.rewritten?.subarray(batchHeaderBytes) ?? decompressed
  const isReady = compressionId(source, 0) === compressionIds[packing.compression]
  const stored = isReady ? source : recompressed(source, content, packing)
  requireSize(stored, config.maxMessageBytes)
  const isKeyed = found.isAnyNamed && check.hold != null
  const bits = (isHiding ? batchAttribute.holding : 0) | (isKeyed ? batchAttribute.keyedNames : 0)
  // Both kinds of batches get their append time next, and with it a new checksum.
  if (isForwarded || isHiding) setHoldBits(stored, 0, bits)
  return stored
}

function requireSize(batch: Buffer, maxMessageBytes: number): void {
  if (batch.length <= maxMessageBytes) return
  throw new BrokerError(
    'MESSAGE_TOO_LARGE',
    `a batch of ${batch.length} bytes exceeds max.message.bytes, which is ${maxMessageBytes}`,
  )
}

function produceRules(config: LogConfig, nowMs: number, decompressedBytes: number): ProduceRules {
  const rules: ProduceRules = { decompressedBytesMax: decompressedBytes }
  if (config.cleanupPolicy.compact) rules.keysRequired = true
  if (config.messageTimestampType === 'CreateTime') {
    const { messageTimestampBeforeMaxMs: before, messageTimestampAfterMaxMs: after } = config
    // The largest value means no limit.
    if (before < Number.MAX_SAFE_INTEGER) rules.timestampMin = nowMs - before
    if (after < Number.MAX_SAFE_INTEGER) {
      rules.timestampMax = nowMs + after
      // For older timestamps Kafka's 64-bit arithmetic overflows, and finds them too far ahead.
      rules.timestampMin ??= nowMs - 2 ** 63
    }
  }
  return rules
}

/** The largest decompressed size allowed for a batch of this topic. */
export function decompressedBytesMax({ maxMessageBytes }: LogConfig): number {
  return Math.max(decompressedBytesLimit, compressionRatioMax * maxMessageBytes)
}

/** The compression that the topic requires; null if the batch needs no change. */
function compressionOf(batch: Buffer, config: LogConfig): CompressionOptions | null {
  return isControl(batch, 0)
    ? null
    : compressionFor(compressionType(compressionId(batch, 0)), config)
}
