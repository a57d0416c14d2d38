// Checks the queue headers of a valid batch for a topic with queue.enable or delivery.target
// (docs/DELAYS.md), and rewrites the batch if they are not in their plain form. A refusal names the
// records and the reasons (KIP-467).

import { baseSequence, isTransactional, producerEpoch, producerId } from '@samsa/proto/record/batch'
import { BatchBuilder } from '@samsa/proto/record/batch-builder'
import { delayOf, dueMs, isHeldBack } from '@samsa/proto/record/delay'
import { badRecordsMax } from '@samsa/proto/record/limits'
import { plainHeaders, replacing } from '@samsa/proto/record/queue-headers'
import { RecordCursor, type RecordHeader } from '@samsa/proto/record/record-cursor'
import { type BadRecord, BadRecordsError, RecordError } from '@samsa/proto/record/record-error'
import { recordTimestamp } from '@samsa/proto/record/records'
import type { LogConfig } from '../log-config.ts'

export interface QueueCheck {
  readonly config: LogConfig
  readonly nowMs: number
  /**
   * The cluster copies stored records: a delivery, or dead letters. Their headers keep the form,
   * and so the meaning, that they were stored with.
   */
  readonly isCopy?: boolean
}

export interface CheckedRecords {
  /** Whether consumers must not see some of the records where they are written. */
  readonly isAnyHeld: boolean
  /** The batch with plain headers, uncompressed; null if it needs no change. */
  readonly rewritten: Buffer | null
}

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
  let [isAnyHeld, isPlain, badCount] = [false, true, 0]
  while (cursor.next()) {
    if (cursor.headerCount === 0) continue
    try {
      const given = cursor.headers()
      const headers = storedHeaders(given, check)
      isPlain &&= headers === given
      isAnyHeld = checkDelay(headers, check) || isAnyHeld
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
      if (badCount++ < badRecordsMax) bad.push({ index: cursor.count - 1, message: error.message })
    }
  }
  const [first] = bad
  if (first !== undefined) {
    const others = badCount === 1 ? '' : ` (and ${badCount - 1} more records are refused)`
    const text = `record ${first.index} of the batch: ${first.message}${others}`
    throw new BadRecordsError('INVALID_RECORD', text, bad)
  }
  return { isAnyHeld, rewritten: isPlain ? null : rewritten(batch, payload, check) }
}

function storedHeaders(
  given: readonly RecordHeader[],
  { config, isCopy }: QueueCheck,
): readonly RecordHeader[] {
  if (isCopy === true) return given
  const plain = plainHeaders(given, { forShareGroups: takesDelays(config) })
  return config.deliveryTarget === '' && config.queue.isEnabled ? replacing(plain) : plain
}

/** Returns whether the record is held back. */
function checkDelay(headers: readonly RecordHeader[], { config, nowMs }: QueueCheck): boolean {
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
  return isHeldBack(delay, nowMs)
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
