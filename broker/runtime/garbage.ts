// Triggers V8's garbage collections where that is cheaper than V8's own timing. Requires Node to be
// started with --expose-gc, as `npm start` and the image do; otherwise V8 collects by itself, at a
// higher cost. V8's flags are never changed in a running node, which may crash it.

import { constants, PerformanceObserver } from 'node:perf_hooks'
import { native } from '@samsa/proto/record/native'

/**
 * Whether Node was started with --initial-old-space-size, below which V8 makes no full collection.
 * Otherwise it makes one whenever a small heap and its buffers have grown by 8 MB.
 */
export const hasHeapFloor = process.execArgv.some((flag) =>
  flag.startsWith('--initial-old-space-size='),
)

/** Whether V8 is marking the old generation concurrently; known one event-loop iteration later. */
let isMarking = false
let isWatching = false

function watchMarking(): void {
  isWatching = true
  const observer = new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) {
      const { kind } = (entry as unknown as { detail: { kind: number } }).detail
      if (kind === constants.NODE_PERFORMANCE_GC_INCREMENTAL) isMarking = true
      else if (kind === constants.NODE_PERFORMANCE_GC_MAJOR) isMarking = false
    }
  })
  observer.observe({ entryTypes: ['gc'] })
}

/**
 * Runs a minor collection, but not while V8 is marking: that would have to finish first, and takes
 * 20 to 40 ms instead of 5.
 */
export function collectYoung(): void {
  const collect = globalThis.gc
  if (collect === undefined) return
  if (!isWatching) watchMarking()
  if (!isMarking) collect({ type: 'minor' })
}

/** Above this heap size, a full collection would take too long. */
const heapBytesMax = 64 * 1024 * 1024

/**
 * Runs a full collection and returns the memory to the system, in 50 to 80 ms, for an idle thread:
 * V8 would keep the garbage of the start until there is more, and an ordinary collection keeps the
 * memory reserved.
 */
export function collectAll(): void {
  if (process.memoryUsage().heapUsed > heapBytesMax) return
  globalThis.gc?.({ type: 'major', flavor: 'last-resort' })
  native.trimMemory?.()
}
