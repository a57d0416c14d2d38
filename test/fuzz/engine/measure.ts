// Measures the cost of one input: this thread's CPU time, and memory, both as bytes allocated and
// as the process's high-water mark, which garbage collection cannot hide. Costs are always
// reported, but fail an input only with SAMSA_TEST_FIGURES=check.

import { getHeapStatistics } from 'node:v8'
import { figuresAreJudged } from '../../support/conformance/target.ts'
import { BrokenPromiseError, type Limits, type OpenTarget } from './target.ts'

/** Garbage collection or another process may disturb some runs, but not ten in a row. */
const tries = 10

export interface Cost {
  readonly cpuMs: number
  readonly memoryBytes: number
}

/**
 * Runs one input and returns its cost. Throws if it violates a guarantee or, with
 * SAMSA_TEST_FIGURES=check, exceeds the limits on every try.
 */
export async function judge(target: OpenTarget, input: Buffer, limits: Limits): Promise<Cost> {
  let cost = await costOf(target, input)
  if (!figuresAreJudged()) return cost
  for (let again = 1; again < tries && excess(cost, limits) !== null; again++) {
    const next = await costOf(target, input)
    cost = {
      cpuMs: Math.min(cost.cpuMs, next.cpuMs),
      // The high-water mark never drops, so exceeding the limit once counts.
      memoryBytes: Math.max(cost.memoryBytes, next.memoryBytes),
    }
  }
  const reason = excess(cost, limits)
  if (reason !== null) throw new BrokenPromiseError(`${input.length} bytes cost ${reason}`)
  return cost
}

function excess({ cpuMs, memoryBytes }: Cost, limits: Limits): string | null {
  if (cpuMs > limits.cpuMsMax) return `${cpuMs.toFixed(0)} ms of the processor`
  if (memoryBytes > limits.memoryBytesMax) return `${(memoryBytes / 2 ** 20).toFixed(0)} MiB`
  return null
}

async function costOf(target: OpenTarget, input: Buffer): Promise<Cost> {
  const highWaterBytes = process.resourceUsage().maxRSS * 1024
  const heapBytes = allocatedBytes()
  const startedUs = cpuUs()
  await target.run(input)
  return {
    cpuMs: (cpuUs() - startedUs) / 1_000,
    memoryBytes: Math.max(
      allocatedBytes() - heapBytes,
      process.resourceUsage().maxRSS * 1024 - highWaterBytes,
    ),
  }
}

function allocatedBytes(): number {
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics()
  return heap + external
}

function cpuUs(): number {
  const { user, system } = process.threadCpuUsage()
  return user + system
}
