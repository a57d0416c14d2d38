// How often a failed job is tried again, and after which pauses. Pure.

import { inspect } from 'node:util'
import { backoffMs } from '@samsa/base/backoff'
import type { Queue as QueueDescription } from '@samsa/proto/grpc/gen/jobs'
import { headerText } from '@samsa/proto/record/dead-letter'
import { jobHeaders } from '@samsa/proto/record/jobs'
import {
  checkedLater,
  checkInteger,
  checkMs,
  checkOneOf,
  checkOptions,
  invalid,
} from '../arguments.ts'
import type { AddOptions } from './job.ts'
import { backoffMsDefault, doubledBackoffMsMax, retriesDefault, retriesMax } from './limits.ts'

/** The first pause in milliseconds, which then doubles; or a function that returns each pause. */
export type Backoff = number | ((attempt: number, error: unknown) => number)

export interface RetryRules {
  readonly count: number
  /** The pause after the job has failed so many times. Never throws. */
  delayMs(attempt: number, error: unknown): number
  /** With the options `attempts` and `backoff` of the job that has these headers. */
  of(headers: Parameters<typeof headerText>[0]): Omit<RetryRules, 'of'>
}

type Limits = Pick<QueueDescription, 'groupId' | 'deliveryLimit' | 'retryDelayMaxMs'>

const backoffChecks = { type: checkOneOf('fixed', 'exponential'), delay: checkedLater }

/** Throws unless the queue allows these options of a job. */
export function retryHeaders({ attempts, backoff }: AddOptions, limits: Limits) {
  if (attempts === undefined && backoff === undefined) return undefined
  if (typeof backoff === 'object') checkOptions('backoff', backoff, backoffChecks)
  const { type, delay } =
    typeof backoff === 'object' ? backoff : { type: 'exponential', delay: backoff }
  if (backoff !== undefined && (type === undefined || typeof delay !== 'number')) {
    throw invalid("backoff must be milliseconds, or such as { type: 'fixed', delay: 1000 }")
  }
  retryRules({ retries: attempts && attempts - 1, backoff: delay }, limits)
  return {
    ...(attempts !== undefined && { [jobHeaders.attempts]: String(attempts) }),
    ...(delay !== undefined && { [jobHeaders.backoff]: `${type} ${Math.ceil(delay)}` }),
  }
}

export function retryRules(
  options: { readonly retries?: number | undefined; readonly backoff?: Backoff | undefined },
  { groupId, deliveryLimit, retryDelayMaxMs }: Limits,
): RetryRules {
  const { retries = Math.min(retriesDefault, (deliveryLimit || Infinity) - 1) } = options
  const { backoff = Math.min(backoffMsDefault, retryDelayMaxMs) } = options
  checkInteger('retries', retries, { min: 0, max: retriesMax })
  if (deliveryLimit > 0 && retries >= deliveryLimit) {
    const config = `share.delivery.count.limit of the group ${groupId}`
    throw invalid(`retries must be below ${deliveryLimit}, the ${config}`)
  }
  const doubled = (firstMs: number, attempt: number) =>
    backoffMs(attempt - 1, [firstMs, Math.max(firstMs, doubledBackoffMsMax)])
  const limited = (count: number, delayMs: RetryRules['delayMs']): Omit<RetryRules, 'of'> => ({
    count,
    delayMs: (attempt, error) => Math.min(delayMs(attempt, error), retryDelayMaxMs),
  })
  const rules = (delayMs: RetryRules['delayMs']): RetryRules => {
    const common = limited(retries, delayMs)
    const of: RetryRules['of'] = (headers) => {
      if (headers.length === 0) return common
      const attempts = Number(headerText(headers, jobHeaders.attempts))
      const count = attempts >= 1 ? Math.min(attempts - 1, retriesMax) : retries
      const own = /^(fixed|exponential) (\d+)$/.exec(headerText(headers, jobHeaders.backoff) ?? '')
      if (own === null) return limited(count, delayMs)
      return limited(count, (attempt) => doubled(Number(own[2]), own[1] === 'fixed' ? 1 : attempt))
    }
    return { ...common, of }
  }
  if (typeof backoff === 'function') {
    return rules(
      (attempt, error) => chosen(backoff, attempt, error) ?? doubled(backoffMsDefault, attempt),
    )
  }
  checkMs('backoff', backoff)
  if (backoff > retryDelayMaxMs) {
    const config = `the longest of share.retry.delays of the group ${groupId}`
    throw invalid(`backoff can be ${retryDelayMaxMs} ms at most, ${config}`)
  }
  return rules((attempt) => doubled(backoff, attempt))
}

/** Null, with a warning, if the function fails: the job must still get its retry. */
function chosen(backoff: Exclude<Backoff, number>, attempt: number, error: unknown): number | null {
  try {
    const delayMs = backoff(attempt, error)
    checkMs('the result of backoff', delayMs ?? null)
    return delayMs
  } catch (failure) {
    process.emitWarning(`The default backoff applies: ${errorText(failure)}`)
    return null
  }
}

/** With the stack and the cause. */
export function errorText(error: unknown): string {
  return typeof error === 'string' ? error : inspect(error)
}
