// Keeps a process small that does much for a moment and little else: answers for thousands of
// topics are garbage once they are sent, and V8 lets garbage grow to several times of what is used.
// For the console alone: a node's memory is looked after by broker/garbage.ts.

import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** Garbage worth a collection, which stops the process for some 50 ms. */
const garbageBytes = 8 * 1024 * 1024

/** The returned function ends it. */
export function keepSmall(): () => void {
  // Otherwise the space for new objects grows to 48 MB.
  setFlagsFromString('--semi-space-growth-factor=1')
  // The top compiler takes 9 MB, most of it pages of Node's binary; the console mostly waits.
  setFlagsFromString('--no-turbofan')
  const collect = collector()
  let usedBytes = 0
  const look = () => {
    if (heapBytes() < usedBytes + garbageBytes) return
    // This kind gives the memory back to the system.
    collect({ type: 'major', flavor: 'last-resort' })
    usedBytes = heapBytes()
  }
  // After each of V8's own collections: a timer is late in a burst, and wakes an idle process.
  const observer = new PerformanceObserver(look)
  observer.observe({ entryTypes: ['gc'] })
  return () => observer.disconnect()
}

/** With the memory of buffers. */
function heapBytes(): number {
  const statistics = getHeapStatistics()
  return statistics.used_heap_size + statistics.external_memory
}

/** Also where Node was started without --expose-gc, as installed commands are. */
function collector(): NonNullable<typeof globalThis.gc> {
  if (globalThis.gc !== undefined) return globalThis.gc
  setFlagsFromString('--expose-gc')
  return runInNewContext('gc') as NonNullable<typeof globalThis.gc>
}
