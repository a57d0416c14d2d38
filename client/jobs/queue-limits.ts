// The pause and the limits of a queue, which the brokers keep and apply to all workers together.

import { Jobs, type LimitsInit, type Queue as QueueDescription } from '@samsa/proto/grpc/gen/jobs'
import type { AdminContext } from '../admin.ts'
import { type Checks, checkInteger, checkOptions, invalid } from '../arguments.ts'
import { callLeader } from './calls.ts'

/** A limit stays until it is given another value. Null removes it. */
export interface LimitOptions {
  /** At most `max` jobs begin within any `duration` milliseconds. */
  readonly limiter?: { readonly max: number; readonly duration: number } | null | undefined
  /** Jobs that run at the same time. */
  readonly concurrency?: number | null | undefined
  /** Jobs with the same `orderKey` that run at the same time. The queue then has no priorities. */
  readonly keyConcurrency?: number | null | undefined
}

const upTo = (max: number) => (name: string, value: unknown) => {
  if (value !== null) checkInteger(name, value, { min: 1, max })
}
const anyCount = upTo(2 ** 31 - 1)

export const limitChecks: Checks<LimitOptions> = {
  limiter(name, value) {
    if (value === null) return
    checkOptions(name, value, { max: anyCount, duration: upTo(7 * 86_400_000) })
    const { max, duration } = value as Record<string, unknown>
    if (!max || !duration) throw invalid('limiter needs max and duration')
  },
  concurrency: anyCount,
  keyConcurrency: upTo(1000),
}

/** Null if the options name no limit. */
export function limitsIn({
  limiter,
  concurrency,
  keyConcurrency,
}: LimitOptions): LimitsInit | null {
  if ([limiter, concurrency, keyConcurrency].every((one) => one === undefined)) return null
  // On the wire, null leaves a limit as it is, and 0 removes it.
  const wire = (value: number | null | undefined) => (value === null ? 0 : (value ?? null))
  return {
    concurrency: wire(concurrency),
    keyConcurrency: wire(keyConcurrency),
    rateMax: wire(limiter === null ? null : limiter?.max),
    rateWindowMs: limiter?.duration ?? null,
  }
}

export function setLimits(
  context: AdminContext,
  queue: string,
  limits: LimitsInit | null,
): Promise<QueueDescription> {
  return callLeader(context, { topic: queue, partition: 0 }, Jobs.setLimits, { queue, limits })
}
