// Calls the Jobs service (proto/grpc/jobs.proto). All its requests are safe to repeat.

import { callUnary } from '@samsa/proto/grpc/calls'
import type { Method } from '@samsa/proto/grpc/service'
import type { AdminContext } from '../admin.ts'
import { errorOfCall } from '../errors.ts'
import { withRetries } from '../retry.ts'
import { eventsWaitMs } from './limits.ts'

interface Place {
  readonly topic: string
  readonly partition: number
  readonly retryMs?: number
  /** Called before each attempt, and again just before it is sent. What it throws ends the call. */
  readonly check?: () => void
}

export function callLeader<Request, Response>(
  { connections, topics, requestTimeoutMs: timeoutMs, signal }: AdminContext,
  { topic, partition, retryMs = timeoutMs, check }: Place,
  method: Method<Request, unknown, never, Response>,
  request: NoInfer<Request>,
): Promise<Response> {
  return withRetries({ timeoutMs: retryMs, signal }, async () => {
    try {
      check?.()
      const address = await topics.leader(topic, partition)
      check?.()
      const call = callUnary(connections.to(address), method, request, { timeoutMs, signal })
      return await topics.whileLeading({ topic, partition, address }, call)
    } catch (error) {
      const { leader } = errorOfCall(error)
      if (leader === null || !topics.learn(topic, partition, leader)) topics.forget(topic)
      throw error
    }
  })
}

/** For a question to any broker: one that hangs is left for the next, which gets more time. */
export function callWithin<Request, Response>(
  { connections, topics, requestTimeoutMs, signal }: AdminContext,
  method: Method<Request, unknown, never, Response>,
  request: NoInfer<Request>,
): Promise<Response> {
  return withRetries({ timeoutMs: requestTimeoutMs, signal }, (attempt) => {
    const timeoutMs = (2 + attempt) * eventsWaitMs
    return callUnary(connections.to(topics.anyBroker()), method, request, { timeoutMs, signal })
  })
}
