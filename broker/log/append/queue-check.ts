// Checks the queue headers of a valid batch for a topic with queue.enable or delivery.target
// (docs/guides/delayed-messages.md), and rewrites the batch if they are not in their plain form. A
// refusal names the records and the reasons (KIP-467).

import {
  baseSequence,
  compressionId,
  isTransactional,
  producerEpoch,
  producerId,
} from '@samsa/proto/record/batch'
import { BatchBuilder } from '@samsa/proto/record/batch-builder'
import { compressionType } from '@samsa/proto/record/compression/codecs'
import { type Delay, delayOf, dueMs, isHeldBack, isMessage } from '@samsa/proto/record/delay'
import { badRecordsMax } from '@samsa/proto/record/limits'
import { plainHeaders, replacing } from '@samsa/proto/record/queue-headers'
import { RecordCursor, type RecordHeader } from '@samsa/proto/record/record-cursor'
import {
  type BadRecord,
  BadRecordsError,
  RecordError,
  type RecordErrorCode,
} from '@samsa/proto/record/record-error'
import { recordTimestamp } from '@samsa/proto/record/records'
import type { HoldContext, LogConfig } from '../log-config.ts'
import { checkDelivery, type Delivery } from './delivery-check.ts'
import { compressionFor } from './packing.ts'

export interface QueueCheck {
  readonly config: LogConfig
  readonly nowMs: number
  /**
   * The cluster copies stored records: a delivery, or dead letters. Their headers keep the form,
   * and so the meaning, that they were stored with.
   */
  readonly isCopy?: boolean
  readonly hold?: HoldContext | undefined
}

export interface CheckedRecords {
  /** Whether consumers must not see some of the records where they are written. */
  readonly isAnyHeld: boolean
  readonly isAnyNamed: boolean
  /** The batch with plain headers, uncompressed; null if it needs no change. */
  readonly rewritten: Buffer | null
}

const noHeaders: readonly RecordHeader[] = []

/** Whether batches of this topic need `checkQueueRecords`. */
export function hasQueueRules({ config, isCopy }: QueueCheck): boolean {
  return takesDelays(config) || (config.holdsRecords && isCopy !== true)
}

/** With queue.enable=false a topic takes only what ends the wait of its records. */
function takesDelays({ deliveryTarget, queue }: LogConfig): boolean {
  return deliveryTarget !== '' || queue.isEnabled
}

/** `payload` is the batch's records, decompressed. Throws a BadRecordsError. */
export function checkQueueRecords(
  batch: Buffer,
  payload: Buffer,
  check: QueueCheck,
): CheckedRecords {
  const cursor = new RecordCursor(payload)
  const bad: BadRecord[] = []
  let [isAnyHeld, isAnyNamed, isPlain, badCount] = [false, false, true, 0]
  let code: RecordErrorCode | null = null
  const delivery = deliveryOf(batch, check)
  const isForwarded = check.config.deliveryTarget !== ''
  while (cursor.next()) {
    try {
      if (cursor.headerCount === 0) {
        if (isForwarded && delivery !== null) checkDelivery(cursor, noHeaders, delivery)
        continue
      }
      const original = cursor.headers()
      const headers = storedHeaders(original, check)
      isPlain &&= headers === original
      const delay = checkedDelay(headers, check)
      const isHeld = isHeldBack(delay, check.nowMs)
      isAnyHeld ||= isHeld
      isAnyNamed ||= delay.id !== null || delay.half !== null
      const isDelivered = (isHeld || isForwarded) && isMessage(delay)
      if (isDelivered && delivery !== null) checkDelivery(cursor, headers, delivery)
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
      code ??= error.kafkaError
      if (badCount++ < badRecordsMax) bad.push({ index: cursor.count - 1, message: error.message })
    }
  }
  const [first] = bad
  if (first !== undefined && code !== null) {
    const others = badCount === 1 ? '' : ` (and ${badCount - 1} more records are refused)`
    const text = `record ${first.index} of the batch: ${first.message}${others}`
    throw new BadRecordsError(code, text, bad)
  }
  return { isAnyHeld, isAnyNamed, rewritten: isPlain ? null : rewritten(batch, payload, check) }
}

function storedHeaders(
  headers: readonly RecordHeader[],
  { config, isCopy }: QueueCheck,
): readonly RecordHeader[] {
  if (isCopy === true) return headers
  const plain = plainHeaders(headers, { forShareGroups: takesDelays(config) })
  return config.deliveryTarget === '' && config.queue.isEnabled ? replacing(plain) : plain
}

function checkedDelay(headers: readonly RecordHeader[], { config, nowMs }: QueueCheck): Delay {
  const delay = delayOf(headers)
  const waitMs = dueMs(delay, nowMs) - nowMs
  if (!takesDelays(config) && ((waitMs > 0 && !delay.isCancel) || delay.half?.kind === 'half')) {
    const text = 'the topic takes no delayed records or half messages: set queue.enable=true'
    throw new RecordError('INVALID_RECORD', text)
  }
  if (waitMs > config.deliveryDelayMaxMs) {
    const limit = `delivery.delay.max.ms, which is ${config.deliveryDelayMaxMs}`
    throw new RecordError('INVALID_RECORD', `it is delayed beyond ${limit}`)
  }
  return delay
}

/** Null if nothing is known of the target, or no producer waits to be told. */
function deliveryOf(batch: Buffer, { config, nowMs, isCopy, hold }: QueueCheck): Delivery | null {
  if (isCopy === true) return null
  if (config.deliveryTarget === '') return { batch, nowMs, compression: 'none', target: config }
  const headers = compressionType(compressionId(batch, 0)) ?? 'none'
  const compression = compressionFor(headers, config)?.compression ?? headers
  return hold?.target ? { batch, nowMs, compression, target: hold.target } : null
}

function rewritten(batch: Buffer, payload: Buffer, check: QueueCheck): Buffer {
  const producer = {
    producerId: producerId(batch, 0),
    producerEpoch: producerEpoch(batch, 0),
    baseSequence: baseSequence(batch, 0),
    isTransactional: isTransactional(batch, 0),
  }
  const builder = new BatchBuilder(producer, payload.length)
  const cursor = new RecordCursor(payload)
  while (cursor.next()) {
    builder.append({
      key: cursor.key(),
      value: cursor.value(),
      timestampMs: recordTimestamp(cursor, batch),
      headers: storedHeaders(cursor.headers(), check),
    })
  }
  return builder.build()
}
