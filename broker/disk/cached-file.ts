// Synchronous access to the part of a file that is in the page cache, by proto/native. Nothing here
// waits for the device.

import { performance } from 'node:perf_hooks'
import { native } from '@samsa/proto/record/native'
import type { CachedFile } from './disk.ts'

/** Some 0.3 ms of the event loop's time. */
const sendBytesMax = 1024 * 1024
/** How long bytes that were found in the cache are taken to stay there. */
const cachedForMs = 50

/** Null if proto/native is not built, or the file belongs to another user. */
export function cachedFile(descriptor: number): CachedFile | null {
  const { omitAccessTime, readCached, isCached, sendFile } = native
  if (readCached === undefined || isCached === undefined || sendFile === undefined) return null
  // Updating the access time may wait for the journal of the file system.
  if (omitAccessTime?.(descriptor) !== true) return null
  return {
    read: (buffer, start, length, position) =>
      readCached(descriptor, buffer, start, length, position),
    sender(position, length) {
      if (!isCached(descriptor, position, length)) return null
      const cachedUntilMs = performance.now() + cachedForMs
      return (socket, head, start) => {
        const bytes = Math.min(length - start, sendBytesMax)
        const isRecent = performance.now() < cachedUntilMs
        if (!isRecent && !isCached(descriptor, position + start, bytes)) return 0
        return sendFile(descriptor, position + start, bytes, socket, head)
      }
    },
  }
}
