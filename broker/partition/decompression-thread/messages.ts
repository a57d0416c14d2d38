// Messages between the main thread and the unpacking thread: a batch with the parameters of its
// check, and the result. Plain data.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { BadRecord, RecordErrorCode } from '@samsa/proto/record/record-error'
import type { BatchCheck } from '../../log/append/batch-check.ts'

export interface ToDecompressionThread {
  readonly batch: Uint8Array<ArrayBuffer>
  readonly check: BatchCheck
}

export type FromDecompressionThread =
  /** The batch to append. */
  | { readonly type: 'sound'; readonly batch: Uint8Array<ArrayBuffer> }
  | { readonly type: 'refused'; readonly error: KafkaErrorName; readonly message: string }
  | {
      readonly type: 'bad-records'
      readonly error: RecordErrorCode
      readonly message: string
      readonly records: readonly BadRecord[]
    }
