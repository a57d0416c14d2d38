// Synchronous access to the part of a file that is in the page cache, by proto/native. Nothing here
// waits for the file's data. Reads that would start the kernel's read-ahead are refused, as far as
// that can be foreseen, because it may wait for the file system.

import { native } from '@samsa/proto/record/native'
import type { CachedFile } from './disk.ts'
import type { RecentWrites } from './recent-writes.ts'

/** Null if proto/native is not built, or the file belongs to another user. */
export function cachedFile(descriptor: number, recent: RecentWrites): CachedFile | null {
  const { omitAccessTime, readCached, sendSpans } = native
  if (readCached === undefined || sendSpans === undefined) return null
  // Updating the access time may wait for the journal of the file system.
  if (omitAccessTime?.(descriptor) !== true) return null
  return {
    read: (buffer, start, length, position) =>
      readCached(descriptor, buffer, start, length, position, recent.has(position, length)),
    descriptor,
  }
}
