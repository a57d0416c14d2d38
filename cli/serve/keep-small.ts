// Limits the memory of a mostly idle process with short bursts of work: responses for thousands of
// topics are garbage once sent, and V8 lets garbage grow to several times the live heap. Only for
// the console: broker/runtime/garbage.ts manages a node's memory.

import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** Garbage worth a collection, which stops the process for some 50 ms. */
const garbageBytes = 8 * 1024 * 1024

/** Returns a function that stops the extra garbage collections. */
export function keepSmall(): () => void {
  // Otherwise V8's young generation grows to 48 MB.
  setFlagsFromString('--semi-space-growth-factor=1')
  // TurboFan takes 9 MB, most of it pages of Node's binary; the console is mostly idle.
  setFlagsFromString('--no-turbofan')
  const collect = collector()
  let usedBytes = 0
  const look = () => {
    if (heapBytes() < usedBytes + garbageBytes) return
    // A last-resort collection returns the memory to the system.
    collect({ type: 'major', flavor: 'last-resort' })
    usedBytes = heapBytes()
  }
  // Checked after each V8 collection: a timer is late in a burst, and wakes an idle process.
  const observer = new PerformanceObserver(look)
  observer.observe({ entryTypes: ['gc'] })
  return () => observer.disconnect()
}

/** Includes the memory of buffers. */
function heapBytes(): number {
  const statistics = getHeapStatistics()
  return statistics.used_heap_size + statistics.external_memory
}

/** Works without --expose-gc, which installed commands do not have. */
function collector(): NonNullable<typeof globalThis.gc> {
  if (globalThis.gc !== undefined) return globalThis.gc
  setFlagsFromString('--expose-gc')
  return runInNewContext('gc') as NonNullable<typeof globalThis.gc>
}
