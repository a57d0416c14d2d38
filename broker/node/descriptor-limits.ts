// Divides the process's file descriptors between connections and logs, independent of
// `max.connections`: a log that cannot open a file takes its directory offline. Logs also borrow
// descriptors that connections do not use, because reopening a file costs more than a small write.

import type { Disk } from '../disk/disk.ts'
import { openFilesMax, openFilesReserved } from '../log/limits.ts'

const limitsPath = '/proc/self/limits'
/** For other nodes, the controller, the HTTP port, Node itself, and files that are open briefly. */
const othersReserved = 500

export interface DescriptorLimits {
  /** Infinity if the system does not report a limit. */
  readonly connections: number
  readonly logFiles: number
}

export async function descriptorLimits(disk: Disk): Promise<DescriptorLimits> {
  const limit = await descriptorLimit(disk)
  const required = openFilesReserved + othersReserved
  // Connections get at least half of the descriptors; the other two shares shrink alike.
  const reserved = Math.min(required, Math.ceil(limit / 2))
  const logFiles = Math.floor((openFilesReserved * reserved) / required)
  return { connections: limit - reserved, logFiles }
}

export async function descriptorLimit(disk: Disk): Promise<number> {
  if ((await disk.status(limitsPath)) === null) return Number.POSITIVE_INFINITY
  const text = (await disk.readFile(limitsPath)).toString('utf8')
  return Number(/^Max open files +(\d+)/m.exec(text)?.[1] ?? Number.POSITIVE_INFINITY)
}

/** Logs borrow only half of what is free, so that new connections need not wait for a close. */
export function logFilesPossible(shares: DescriptorLimits, connections: number): number {
  const free = Number.isFinite(shares.connections) ? shares.connections - connections : 0
  return Math.min(openFilesMax, shares.logFiles + Math.floor(free / 2))
}

/** Less than the share of connections while logs have not returned what they borrowed. */
export function connectionsPossible(shares: DescriptorLimits, logFiles: number): number {
  return shares.connections - Math.max(0, logFiles - shares.logFiles)
}
