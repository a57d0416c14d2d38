// The real clock and timers. Only the files that assemble a process or thread import them;
// everything else is passed a Clock and Timers.

// Imported because the global `performance` is a getter, which takes as long as the call: 90 ns.
import { performance } from 'node:perf_hooks'
import type { Clock } from './clock.ts'

export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
}

export { systemTimers } from '@samsa/base/timers'
