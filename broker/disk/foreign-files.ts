// Copies files of another program, and tells whether that program still holds one.

import { constants } from 'node:fs'
import { chmod, copyFile, open, readFile, realpath, stat, utimes } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { isNotFound } from './disk-errors.ts'

/**
 * Shares the blocks where the file system can. The copy gets the original's time only once it is on
 * the device, so one with the same size and time is complete, and is not made again.
 */
export async function copyUnlessSame(from: string, to: string): Promise<void> {
  const [source, target] = await Promise.all([stat(from), stat(to).catch(() => null)])
  if (target?.size === source.size && Math.abs(target.mtimeMs - source.mtimeMs) < 0.01) return
  await copyFile(from, to, constants.COPYFILE_FICLONE)
  // The original may be a read-only backup.
  await chmod(to, source.mode | constants.S_IWUSR)
  const file = await open(to, 'r+')
  try {
    await file.sync()
  } finally {
    await file.close()
  }
  await utimes(to, source.atimeMs / 1000, source.mtimeMs / 1000)
}

/** False if that is not known: only Linux tells, and only of processes that this one can see. */
export async function isLockedByOther(path: string): Promise<boolean> {
  try {
    const [{ ino, dev }, locks] = await Promise.all([stat(path), readFile('/proc/locks', 'utf8')])
    const minor = ((dev & 0xff) | ((dev >>> 12) & 0xfff00)).toString(16).padStart(2, '0')
    return locks.includes(`:${minor}:${ino} `)
  } catch (error) {
    if (isNotFound(error)) return false
    throw error
  }
}

/** Without links, as far as the path exists. */
export async function resolvedPath(path: string): Promise<string> {
  try {
    return await realpath(path)
  } catch (error) {
    if (!isNotFound(error)) throw error
    return join(await resolvedPath(dirname(path)), basename(path))
  }
}
