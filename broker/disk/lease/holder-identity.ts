// Tells whether the holder of a lease has certainly ended, so that a node that was killed on this
// machine starts again without waiting for its own lease. When in doubt, the response is no.

import { readFile, readlink, stat } from 'node:fs/promises'
import { hostname } from 'node:os'

export interface HolderIdentity {
  /** One line, which is stored in the lease. */
  readonly text: string
  /** Takes the `text` of a lease's holder. */
  hasEnded(holder: string): boolean
}

/** Null if the system does not tell enough. The caller holds the directory's lock. */
export async function identityFor(path: string): Promise<HolderIdentity | null> {
  try {
    return await (process.platform === 'linux' ? identityByLock(path) : identityByProcess(path))
  } catch {
    return null
  }
}

/** Two live processes cannot share a boot, a network namespace and the lock's socket in it. */
async function identityByLock(path: string): Promise<HolderIdentity> {
  const boot = (await readFile('/proc/sys/kernel/random/boot_id', 'utf8')).trim()
  const network = await readlink('/proc/self/ns/net')
  const { dev, ino } = await stat(path)
  const text = `${boot} ${network} ${dev}-${ino}`
  return { text, hasEnded: (holder) => holder === text }
}

/** For systems without that lock. It would be wrong on Linux, where containers hide processes. */
export async function identityByProcess(path: string): Promise<HolderIdentity> {
  const { dev, ino } = await stat(path)
  const location = `${hostname()} ${dev}-${ino} process `
  return {
    text: `${location}${process.pid}`,
    hasEnded: (holder) =>
      holder.startsWith(location) && isGone(Number(holder.slice(location.length))),
  }
}

function isGone(pid: number): boolean {
  try {
    // Signal 0 only asks whether the process exists.
    process.kill(pid, 0)
    return false
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH'
  }
}
