// How much this thread has worked so far.

import { performance } from 'node:perf_hooks'

export interface ThreadTimes {
  /** Monotonic. */
  readonly atMs: number
  readonly cpuMs: number
  /** The time in which the event loop had work, also if the thread waited for a core or a disk. */
  readonly busyMs: number
}

export function threadTimes(): ThreadTimes {
  const { user, system } = process.threadCpuUsage()
  const busyMs = performance.eventLoopUtilization().active
  return { atMs: performance.now(), cpuMs: (user + system) / 1000, busyMs }
}
