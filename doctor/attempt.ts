// Runs one step of collecting within a time limit, and turns its failure into a reason.

import { systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { ClientError } from '@samsa/kafka-client/client-error'
import {
  IncompatibleError,
  isRetriable,
  KafkaError,
  StoppedError,
  UnreachableError,
} from '@samsa/kafka-client/errors'
import { known, type Part, type Unknown, unknown } from './snapshot.ts'

/** Rejects only for a bug, or when the user stops the command. */
export async function attempt<T>(timeoutMs: number, step: () => Promise<T>): Promise<Part<T>> {
  const running = step().then(known, unknownOf)
  // Nobody waits for a step after its time limit; it ends with the cluster's request timeout.
  running.catch(() => undefined)
  const part = await withTimeout(running, timeoutMs, systemTimers)
  return part === timedOut ? unknown('no-answer', `no answer within ${timeoutMs / 1000} s`) : part
}

function unknownOf(error: unknown): Unknown {
  if (!(error instanceof ClientError) || error instanceof StoppedError) throw error
  if (error instanceof IncompatibleError) return unknown('unsupported', error.message)
  const cause = isRetriable(error) || error instanceof UnreachableError ? 'no-answer' : 'error'
  if (!(error instanceof KafkaError)) return unknown(cause, error.message)
  if (error.kafkaError.endsWith('AUTHORIZATION_FAILED')) {
    return unknown('denied', `this user lacks a permission (${error.kafkaError})`)
  }
  return unknown(error.kafkaError === 'UNSUPPORTED_VERSION' ? 'unsupported' : cause, error.reason)
}
