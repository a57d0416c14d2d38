// Errors for record bytes that break the format or a limit. A RecordError names the Kafka error to
// return to the producer, so that the produce path needs no mapping of its own.

/** The protocol's errors for damaged or refused records. */
export type RecordErrorCode =
  | 'CORRUPT_MESSAGE'
  | 'INVALID_RECORD'
  | 'INVALID_TIMESTAMP'
  | 'MESSAGE_TOO_LARGE'
  | 'UNSUPPORTED_COMPRESSION_TYPE'

export class RecordError extends Error {
  override readonly name = 'RecordError'
  readonly kafkaError: RecordErrorCode

  constructor(kafkaError: RecordErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.kafkaError = kafkaError
  }
}

/** A record that a batch is refused for (KIP-467). */
export interface BadRecord {
  /** Index of the record in the batch. */
  readonly index: number
  readonly message: string
}

export class BadRecordsError extends RecordError {
  /** The first invalid records, at most `badRecordsMax` (limits.ts). */
  readonly records: readonly BadRecord[]

  constructor(kafkaError: RecordErrorCode, message: string, records: readonly BadRecord[]) {
    super(kafkaError, message)
    this.records = records
  }
}

/** A codec's output would exceed its limit. */
export class DecompressedSizeError extends Error {
  constructor(sizeBytes: number, allowedBytes: number) {
    super(`${sizeBytes} bytes inside, ${allowedBytes} allowed`)
  }
}

/**
 * The decompressed records exceed the limit. On this error, producers that can split the batch do
 * so.
 */
export class DecompressionLimitError extends RecordError {
  constructor(message: string, cause?: unknown) {
    super('MESSAGE_TOO_LARGE', message, { cause })
  }
}
