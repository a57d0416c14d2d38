// Whether a consumer or a worker can get records, and the warning when it cannot for long.

import { setInterval } from '@samsa/base/timers'
import { checkEveryMs, stalledMs } from './limits.ts'
import { stalled, type Warn } from './warnings.ts'

export interface Health {
  /** It is a member of its group, and connected to the leaders of its partitions. */
  readonly isHealthy: boolean
  /** Why it is not; otherwise null. */
  readonly problem: string | null
}

export function healthOf(problem: string | null): Health {
  return { isHealthy: problem === null, problem }
}

export function outsideGroup(lastError: Error | null): string {
  return `it is not a member of its group${lastError === null ? ' yet' : `: ${lastError.message}`}`
}

/** Warns once for each outage, until the timer is cleared. */
export function warnOfStalls(member: { readonly health: Health }, who: string, warn: Warn) {
  let troubleMs = 0
  return setInterval(() => {
    const { problem } = member.health
    troubleMs = problem === null ? 0 : troubleMs + checkEveryMs
    if (problem !== null && troubleMs === stalledMs) warn(stalled(who, problem))
  }, checkEveryMs).unref()
}
