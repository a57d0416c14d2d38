// Locks a directory against other processes on this machine. Node has no flock, so the lock is a
// socket in Linux's abstract namespace, named by the directory's inode: the kernel frees it when
// the process ends for any reason. It does not exclude processes in another network namespace
// (another pod). Other systems have no such sockets: there the directory's lease alone excludes.

import { stat } from 'node:fs/promises'
import { createServer } from 'node:net'

export class DirectoryLockedError extends Error {
  override readonly name = 'DirectoryLockedError'

  constructor(path: string) {
    super(`${path} is in use by another process`)
  }
}

/** Resolves with a function that unlocks. Rejects with a DirectoryLockedError if already locked. */
export async function lockDirectory(path: string): Promise<() => Promise<void>> {
  if (process.platform !== 'linux') return async () => undefined
  const { dev, ino } = await stat(path)
  const server = createServer()
  // The lock must not keep the process alive, and serves no connections.
  server.unref()
  server.on('connection', (socket) => socket.destroy())
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      reject(error.code === 'EADDRINUSE' ? new DirectoryLockedError(path) : error)
    })
    server.listen({ path: `\0samsa-directory-${dev}-${ino}` }, resolve)
  })
  return () =>
    new Promise((resolve) => {
      server.close(() => resolve())
    })
}
