// The console's own HTTP errors, and the HTTP status for each error of the Kafka client.

import { ClientError, InputError } from '@samsa/kafka-client/client-error'
import {
  AuthenticationError,
  ConnectionError,
  KafkaError,
  TimeoutError,
  UnreachableError,
} from '@samsa/kafka-client/errors'
import { ManagementError } from '@samsa/kafka-client/queues/queues'
import { RegistryError } from '@samsa/kafka-client/schema-registry/registry'

export class HttpError extends Error {
  override readonly name = 'HttpError'
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

/** The change was made, but may not have had all of its effect. */
export class TooLateError extends HttpError {
  constructor(message: string) {
    super(409, message)
  }
}

/** The HTTP status of an error; undefined for a bug, whose details are not shown to users. */
export function statusOf(error: unknown): number | undefined {
  if (error instanceof HttpError) return error.status
  // RabbitMQ's API has 401 for a missing right, too, which here would end the session.
  if (error instanceof ManagementError) return error.status === 401 ? 403 : error.status
  if (error instanceof RegistryError && [403, 404].includes(error.status)) return error.status
  if (error instanceof InputError) return 400
  if (error instanceof AuthenticationError) return 401
  const isAway = [ConnectionError, TimeoutError, UnreachableError].some(
    (one) => error instanceof one,
  )
  if (isAway) return 503
  if (error instanceof KafkaError) {
    if (error.kafkaError.endsWith('AUTHORIZATION_FAILED')) return 403
    if (/^(UNKNOWN_TOPIC|GROUP_ID_NOT_FOUND|TRANSACTIONAL_ID_NOT_FOUND)/.test(error.kafkaError)) {
      return 404
    }
    return 409
  }
  return error instanceof ClientError ? 409 : undefined
}
