// Sends a request to the controller with a timeout. An error for the whole request is returned as a
// value, because each API reports it in its own way, usually once per item.

import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { ControllerError } from '@samsa/controller/errors'
import type { Outcome } from '@samsa/controller/requests'
import { errorByName, errorCodes } from '@samsa/proto/kafka/errors'
import type { BrokerServices } from './services.ts'

export type ControllerResult<T> =
  | { readonly type: 'response'; readonly response: T }
  | { readonly type: 'refused'; readonly outcome: Outcome }

const timeoutOutcome: Outcome = {
  error: 'REQUEST_TIMED_OUT',
  message: 'The controller did not finish within the time that the request gave.',
}

/** After a timeout the change may still be made, as in Kafka. */
export async function callController<T>(
  services: Pick<BrokerServices, 'timers'>,
  timeoutMs: number,
  call: () => Promise<T>,
): Promise<ControllerResult<T>> {
  const result = await withTimeout(refusable(call()), Math.max(0, timeoutMs), services.timers)
  return result === timedOut ? { type: 'refused', outcome: timeoutOutcome } : result
}

/** Like `callController`, without a timeout. */
export async function refusable<T>(pending: Promise<T>): Promise<ControllerResult<T>> {
  try {
    return { type: 'response', response: await pending }
  } catch (error) {
    if (!(error instanceof ControllerError)) throw error
    return { type: 'refused', outcome: { error: error.kafkaError, message: error.message } }
  }
}

/** An outcome in the fields used by most responses. */
export function errorFields({ error, message }: Outcome): {
  errorCode: number
  errorMessage: string | null
} {
  const errorCode = errorCodes[error]
  return { errorCode, errorMessage: error === 'NONE' ? null : message }
}

/** The message, or the text of the error if there is none, as in Kafka. */
export function errorText({ error, message }: Outcome): string {
  return message ?? errorByName(error).text
}
