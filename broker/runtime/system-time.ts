// The real clock and timers. Only the files that assemble a process or thread import them;
// everything else is passed a Clock and Timers.

// Imported because the global `performance` is a getter, which takes as long as the call: 90 ns.
import { performance } from 'node:perf_hooks'
import { setTimeout } from '@samsa/proto/timers'
import type { Clock, Timers } from './clock.ts'

export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
}

export const systemTimers: Timers = {
  schedule(delayMs, action) {
    const timer = setTimeout(action, delayMs)
    return { cancel: () => clearTimeout(timer) }
  },
}
