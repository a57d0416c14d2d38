// Returns the memory of a burst to the system. glibc keeps what was freed between blocks that are
// still in use, so without this a node stays as large as its buffers have ever been.

import { getHeapStatistics } from 'node:v8'
import { native } from '@samsa/proto/record/native'
import type { Timers } from './clock.ts'

const checkEveryMs = 10_000
/** Less is not worth it: trimming blocks the event loop. */
const trimmedBytesMin = 8 * 1024 * 1024
/** A busier node would soon take the memory again. */
const busyFractionMax = 0.5

export interface TrimmedProcess {
  /** Resident memory that is neither in this thread's heap nor in its buffers. */
  otherBytes(): number
  /** How busy the event loop was since the last call, from 0 to 1. */
  busyFraction(): number
  trim(): void
}

/** Null if the process has no way to trim. */
export function thisProcess(): TrimmedProcess | null {
  const { trimMemory } = native
  if (trimMemory === undefined) return null
  let last = performance.eventLoopUtilization()
  return {
    otherBytes() {
      const { total_physical_size: heap, external_memory: buffers } = getHeapStatistics()
      return process.memoryUsage.rss() - heap - buffers
    },
    busyFraction() {
      const before = last
      last = performance.eventLoopUtilization()
      return performance.eventLoopUtilization(last, before).utilization
    },
    trim: () => trimMemory(),
  }
}

/** Returns a function that stops it. */
export function trimAfterBursts(trimmed: TrimmedProcess, timers: Timers): () => void {
  let leastBytes = trimmed.otherBytes()
  const check = () => {
    const bytes = trimmed.otherBytes()
    leastBytes = Math.min(leastBytes, bytes)
    if (trimmed.busyFraction() < busyFractionMax && bytes - leastBytes >= trimmedBytesMin) {
      trimmed.trim()
      leastBytes = trimmed.otherBytes()
    }
    timer = timers.schedule(checkEveryMs, check)
  }
  let timer = timers.schedule(checkEveryMs, check)
  return () => timer.cancel()
}
