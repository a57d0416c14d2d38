// Limits the memory of a mostly idle process with short bursts of work: responses for thousands of
// topics are garbage once sent, and V8 lets garbage grow to several times the live heap. Only for
// the console: broker/runtime/garbage.ts manages a node's memory. Does nothing without --expose-gc.

import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapStatistics } from 'node:v8'

/** Garbage worth a collection, which stops the process for some 50 ms. */
const garbageBytes = 8 * 1024 * 1024

/** Returns a function that stops the extra garbage collections. */
export function keepSmall(): () => void {
  const collect = globalThis.gc
  if (collect === undefined) return () => undefined
  let usedBytes = 0
  const check = () => {
    if (heapBytes() < usedBytes + garbageBytes) return
    // A last-resort collection returns the memory to the system.
    collect({ type: 'major', flavor: 'last-resort' })
    usedBytes = heapBytes()
  }
  // Checked after each V8 collection: a timer is late in a burst, and wakes an idle process.
  const observer = new PerformanceObserver(check)
  observer.observe({ entryTypes: ['gc'] })
  return () => observer.disconnect()
}

/** Includes the memory of buffers. */
function heapBytes(): number {
  const statistics = getHeapStatistics()
  return statistics.used_heap_size + statistics.external_memory
}
