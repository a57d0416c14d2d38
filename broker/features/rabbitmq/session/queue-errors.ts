// Turns the failure of a request to a queue's leader into RabbitMQ's error.

import { BrokerError } from '../../../runtime/errors.ts'
import { described, MessagingError, type Named, notFound, preconditionFailed } from '../errors.ts'

export async function responseOf<Response>(
  queue: Named,
  request: Promise<Response>,
): Promise<Response> {
  try {
    return await request
  } catch (cause) {
    if (!(cause instanceof BrokerError)) throw cause
    if (cause.kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION') throw notFound(queue)
    if (cause.kafkaError === 'POLICY_VIOLATION') throw preconditionFailed(cause.message)
    // This closes the connection, after which clients try again. After a 404 many give up.
    const reason = `${described(queue)} is not available, try again: ${cause.message}`
    throw new MessagingError('INTERNAL_ERROR', reason, { cause })
  }
}

export function isNotFound(error: unknown): boolean {
  return error instanceof MessagingError && error.reply === 'NOT_FOUND'
}
