// Lowers the priority of background threads, so that request processing comes first.

import { getPriority, setPriority } from 'node:os'

/**
 * On Linux each thread has its own nice value, and these calls concern the calling thread. With
 * this difference a background thread still gets a third of the usual share, so that it makes
 * progress on a busy machine.
 */
const behindBy = 5
const niceValueMax = 19

export function lowerThreadPriority(): void {
  if (process.platform !== 'linux') return
  setPriority(Math.min(getPriority() + behindBy, niceValueMax))
}
