// How the kernel schedules the thread that serves requests.

import { native } from '@samsa/proto/record/native'

/**
 * Below Linux's default of 1.4 to 3 ms on several cores, yet long enough for most requests: with
 * 0.35 ms the thread waits longer than with the default.
 */
const sliceNanoseconds = 1_000_000

/**
 * Lets a request that arrives preempt threads with longer time slices, such as V8's compiler and
 * other programs. The thread's share of the processor stays the same.
 */
export function preferShortWaits(): void {
  native.shortenSlice?.(sliceNanoseconds)
}
