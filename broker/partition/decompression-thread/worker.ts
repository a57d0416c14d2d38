// The entry of the thread that checks large batches, one after the other.

import { parentPort } from 'node:worker_threads'
import { BadRecordsError } from '@samsa/proto/record/record-error'
import { checkBatch } from '../../log/append/batch-check.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { lowerThreadPriority } from '../../runtime/thread-priority.ts'
import type { FromDecompressionThread, ToDecompressionThread } from './messages.ts'

function checked({ batch, check }: ToDecompressionThread): FromDecompressionThread {
  try {
    const bytes = Buffer.from(batch.buffer, batch.byteOffset, batch.length)
    const checked = checkBatch(bytes, check)
    // Usually the batch is unchanged, and its memory is transferred back without a copy.
    return { type: 'sound', batch: checked === bytes ? batch : new Uint8Array(checked) }
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error)
    const cause = error instanceof BrokerError ? error.cause : undefined
    if (cause instanceof BadRecordsError) {
      return { type: 'bad-records', error: cause.kafkaError, message, records: cause.records }
    }
    const known = error instanceof BrokerError ? error.kafkaError : 'UNKNOWN_SERVER_ERROR'
    return { type: 'refused', error: known, message }
  }
}

lowerThreadPriority()
parentPort?.on('message', (message: ToDecompressionThread) => {
  const response = checked(message)
  parentPort?.postMessage(response, response.type === 'sound' ? [response.batch.buffer] : [])
})
