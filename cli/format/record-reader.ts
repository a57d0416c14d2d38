// Reads records from a stream of bytes, whatever its format.

import type { NewRecord } from '@samsa/kafka-client/records/records'

export interface RecordReader {
  push(chunk: Buffer): Iterable<NewRecord>
  /** Call at the end of the input; returns a last record without delimiter. */
  end(): Iterable<NewRecord>
}
