// The most connections a node can have, independent of `max.connections`: each takes a file
// descriptor, and a log that cannot open a file takes its directory offline.

import type { Disk } from '../disk/disk.ts'
import { openFilesMax } from '../log/limits.ts'

const limitsPath = '/proc/self/limits'
/** Files besides logs: other nodes, the controller, the HTTP port, Node itself. */
const otherFilesMax = 500

/** Infinity if the system does not report a limit. */
export async function connectionsPossible(disk: Disk): Promise<number> {
  if ((await disk.status(limitsPath)) === null) return Number.POSITIVE_INFINITY
  const text = (await disk.readFile(limitsPath)).toString('utf8')
  const openFiles = /^Max open files +(\d+)/m.exec(text)?.[1]
  if (openFiles === undefined) return Number.POSITIVE_INFINITY
  // Connections get at least half of the descriptors. The logs' share does not shrink, so below a
  // limit of 3,000 both together can exceed it.
  const limit = Number(openFiles)
  return Math.max(Math.floor(limit / 2), limit - openFilesMax - otherFilesMax)
}
