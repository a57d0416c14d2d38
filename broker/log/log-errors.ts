// Errors of damaged logs, and the Kafka errors that clients get for disk failures.

import { RecordError } from '@samsa/proto/record/record-error'
import { BrokerError } from '../runtime/errors.ts'

/**
 * There are sound batches after damaged bytes: truncating the log would lose acknowledged records.
 * The log is left as it is and stays offline.
 */
export class LogDamagedError extends Error {
  override readonly name = 'LogDamagedError'
  readonly path: string
  readonly position: number
  /** The first damaged offset. */
  readonly offset: number

  constructor(path: string, position: number, offset: number, reason: string) {
    super(
      `${path} is damaged at offset ${offset} (byte ${position}): ${reason}; ` +
        'sound batches follow, so nothing was cut',
    )
    this.path = path
    this.position = position
    this.offset = offset
  }
}

/** A batch of a log in use has changed since it was written. */
export class BatchDamagedError extends Error {
  override readonly name = 'BatchDamagedError'
  readonly path: string
  readonly position: number
  /** The first damaged offset. */
  readonly offset: number

  constructor(path: string, position: number, offset: number, reason: string) {
    super(`${path} is damaged at offset ${offset} (byte ${position}): ${reason}`)
    this.path = path
    this.position = position
    this.offset = offset
  }
}

/**
 * There is no batch at the expected position: the index or segment is damaged, or the log was
 * truncated during the read.
 */
export class NoBatchError extends RecordError {
  constructor(path: string, position: number) {
    super('CORRUPT_MESSAGE', `${path} has no record batch at position ${position}`)
  }
}

/** The records are being downloaded. The partition's listeners hear when they come. */
export class DownloadingError extends BrokerError {
  /** Resolves when another read is worth trying. */
  readonly arrival: Promise<void>

  constructor(arrival: Promise<void>) {
    super('KAFKA_STORAGE_ERROR', 'the records are being downloaded')
    this.arrival = arrival
  }
}

export function storageError(message: string, cause?: unknown): BrokerError {
  return new BrokerError('KAFKA_STORAGE_ERROR', message, { cause })
}

const noRoom = 'no room on the disk'

export function noRoomError(detail: string, cause?: unknown): BrokerError {
  return storageError(`${noRoom}: ${detail}`, cause)
}

/** Also for an error from another node, of which only the name and the text arrive. */
export function isNoRoom({ kafkaError, message }: BrokerError): boolean {
  return kafkaError === 'KAFKA_STORAGE_ERROR' && message.startsWith(noRoom)
}

/** Rethrows an error of the record layer as a BrokerError with the same Kafka error. */
export function throwAsBrokerError(error: unknown): never {
  if (error instanceof RecordError) {
    throw new BrokerError(error.kafkaError, error.message, { cause: error })
  }
  throw error
}
