// How much heap the main thread has for objects that live long: the limit of V8's old generation.

import { getHeapStatistics } from 'node:v8'

/** `nodeOptions`: the value of NODE_OPTIONS, whose flags are not in `execArgv`. */
export function heapBytesMax(nodeOptions: string): number {
  const flags = [nodeOptions, ...process.execArgv].join(' ')
  return oldGenerationBytesMax(flags, getHeapStatistics().heap_size_limit)
}

/**
 * V8 only reports the limit of both generations together. By default the young one is a small part
 * of it, but --max-old-space-size leaves it at its size: up to 24 MiB (cli/v8-flags.ts).
 */
export function oldGenerationBytesMax(flags: string, bothBytesMax: number): number {
  const last = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)
  const mebibytes = Number(last?.[1] ?? 0)
  return mebibytes === 0 ? bothBytesMax : Math.min(bothBytesMax, mebibytes * 1024 * 1024)
}
