// The error type for failures that clients are told about. A BrokerError names the Kafka error that
// a client gets for it; `errorCodeOf` gives UNKNOWN_SERVER_ERROR for anything else that is thrown.

import { errorByName, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'

export class BrokerError extends Error {
  override readonly name = 'BrokerError'
  readonly kafkaError: KafkaErrorName

  constructor(kafkaError: KafkaErrorName, message: string, options?: ErrorOptions) {
    // No stack trace: most errors are responses to clients, one request can cause 100,000 of
    // them, and capturing a trace is slow.
    const { stackTraceLimit } = Error
    Error.stackTraceLimit = 0
    super(message, options)
    Error.stackTraceLimit = stackTraceLimit
    this.kafkaError = kafkaError
  }
}

/** Whether clients send the request again after this. */
export function isRetriable(error: unknown): boolean {
  return error instanceof BrokerError && errorByName(error.kafkaError).retriable
}

/** The protocol's error code for any thrown value. */
export function errorCodeOf(error: unknown): number {
  return error instanceof BrokerError
    ? errorCodes[error.kafkaError]
    : errorCodes.UNKNOWN_SERVER_ERROR
}
