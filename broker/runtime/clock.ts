// Time as the broker sees it. The real clock and timers are in system-time.ts; tests pass fakes.

export interface Clock {
  /**
   * Wall time, milliseconds since 1970: for timestamps that leave the process or reach the disk.
   */
  readonly nowMs: () => number
  /** Monotonic milliseconds: for timeouts and durations; a clock jump does not move it. */
  readonly monotonicMs: () => number
  /**
   * An upper bound of this node's wall clock and the active controller's, from which the delays of
   * records count; defaults to nowMs. See peer/cluster-time.ts.
   */
  readonly latestMs?: () => number
}

export type { Timers } from '@samsa/base/timers'
