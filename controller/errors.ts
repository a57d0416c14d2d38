// The controller's errors. A ControllerError refuses a whole request and has the Kafka error for
// the response; an error of a single item is part of that item's result and is not thrown.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'

export class ControllerError extends Error {
  override readonly name = 'ControllerError'
  readonly kafkaError: KafkaErrorName

  constructor(kafkaError: KafkaErrorName, message: string, options?: ErrorOptions) {
    super(message, options)
    this.kafkaError = kafkaError
  }
}

/** Whether a request was cut off, as when its sender stops or the active controller changes. */
export function isInterrupted(error: unknown): boolean {
  if (!(error instanceof ControllerError)) return false
  return error.kafkaError === 'NOT_CONTROLLER' || error.kafkaError === 'NETWORK_EXCEPTION'
}

/** A metadata record that this version cannot read, or that contradicts earlier records. */
export class MetadataRecordError extends Error {
  override readonly name = 'MetadataRecordError'
}
