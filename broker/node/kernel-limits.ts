// The memory and the cores that the kernel allows this process. Node reports the memory limit of
// the process's own cgroup only, and misses most quotas of cgroup v1, so this reads their files.

import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { posix } from 'node:path'

/** Returns null for a file that cannot be read. */
export type ReadFile = (path: string) => string | null

const root = '/sys/fs/cgroup'

/** The kernel answers from memory, so this does not block. */
function readKernelFile(path: string): string | null {
  try {
    return readFileSync(path, 'latin1')
  } catch {
    // Most of these files do not exist, and none outside Linux.
    return null
  }
}

/** Infinite without a limit. */
export function constrainedBytes(
  read: ReadFile = readKernelFile,
  reportedBytes = process.constrainedMemory(),
): number {
  const { unified, legacy } = foldersOf('memory', read)
  // This also has the limits of parents that a container cannot see.
  const inherited = (folder: string) =>
    /^hierarchical_memory_limit (\d+)/m.exec(read(`${folder}/memory.stat`) ?? '')?.[1]
  return lowest([
    reportedBytes,
    ...unified.map((folder) => Number(read(`${folder}/memory.max`))),
    ...legacy.map((folder) => Number(read(`${folder}/memory.limit_in_bytes`))),
    ...legacy.map((folder) => Number(inherited(folder))),
  ])
}

/** Whole cores, and at least one. */
export function usableCores(
  read: ReadFile = readKernelFile,
  reportedCores = availableParallelism(),
): number {
  const { unified, legacy } = foldersOf('cpu', read)
  const ratio = ([quota, period]: readonly (string | null)[] = []) => Number(quota) / Number(period)
  const cores = lowest([
    reportedCores,
    ...unified.map((folder) => ratio(read(`${folder}/cpu.max`)?.split(' '))),
    ...legacy.map((folder) =>
      ratio(['quota', 'period'].map((name) => read(`${folder}/cpu.cfs_${name}_us`))),
    ),
  ])
  return Math.max(1, Math.floor(cores))
}

/** No limit reads as "max", 0, -1, or a number near 2^63. */
function lowest(limits: readonly number[]): number {
  return Math.min(...limits.filter((limit) => limit > 0 && limit <= Number.MAX_SAFE_INTEGER))
}

/**
 * The folders of the process's cgroup and of all its parents, in versions 2 and 1. A container may
 * have its own cgroup mounted in place of the root; the folders below it then do not exist.
 */
function foldersOf(controller: string, read: ReadFile) {
  const folders = { unified: [] as string[], legacy: [] as string[] }
  const lines = (read('/proc/self/cgroup') ?? '').matchAll(/^\d+:([^:\n]*):(\/.*)$/gm)
  for (const [, names = '', own = '/'] of lines) {
    if (names !== '' && !names.split(',').includes(controller)) continue
    const found = names === '' ? folders.unified : folders.legacy
    for (let path = own, last = ''; path !== last; last = path, path = posix.dirname(path)) {
      found.push(posix.resolve(root, names, `.${path}`))
    }
  }
  return folders
}
