// The functions of proto/native, if a C compiler has built it. The only file that loads it. Each
// function may be absent, so every caller has a fallback.

import { createRequire } from 'node:module'

interface Native {
  /** See crc32c.ts; absent if the processor has no instruction for it. */
  readonly crc32c?: (buffer: Buffer, start: number, end: number, before: number) => number
  readonly checkRecords?: CheckRecords
  /** Yields the CPU to a waiting thread (sched_yield). */
  readonly yieldThread?: () => void
  /**
   * CPU time of this thread, plus a million for each time that it blocked. Unlike the clock, it
   * does not advance while the thread is preempted.
   */
  readonly heldMs?: () => number
  /** Sets O_NOATIME; false if that is refused, as it is for files of other users. */
  readonly omitAccessTime?: (descriptor: number) => boolean
  /** Reads only what is in the page cache. Returns the bytes read; 0 also on any error. */
  readonly readCached?: (
    descriptor: number,
    buffer: Buffer,
    start: number,
    length: number,
    position: number,
  ) => number
  /**
   * See `Disk.readFolders`. Each path and suffix ends with a zero byte. The result is a series of
   * fields, each an int32 size (-1: no value) and bytes. Each folder has one field with its
   * zero-terminated file names and, if it could be listed, two for each suffix: a file's name and
   * content. Null or undefined when out of memory.
   */
  readonly readFolders?: (paths: Buffer, suffixes: Buffer) => Promise<Buffer | null> | undefined
  /** Whether the page cache has all of these bytes; false for more than 4,096 pages. */
  readonly isCached?: (descriptor: number, position: number, length: number) => boolean
  /** Sends `head`, then calls sendfile. Returns the total bytes sent; fewer on an error. */
  readonly sendFile?: (
    descriptor: number,
    position: number,
    length: number,
    socket: number,
    head: Buffer,
  ) => number
  /** Returns freed memory of all threads to the system. Only with glibc, which would keep it. */
  readonly trimMemory?: () => void
}

/**
 * Decompresses the records of a batch with a valid header into native memory, and checks each.
 * Returns their largest timestamp, which like the bounds is relative to the batch's base timestamp.
 * Returns Infinity if they exceed `unpackedBytesMax`, and NaN if anything is invalid or merely
 * unusual: the caller must then check them itself.
 */
export type CheckRecords = (
  batch: Buffer,
  unpackedBytesMax: number,
  timeMin: number,
  timeMax: number,
  keysRequired: boolean,
) => number

export const native: Native = loaded()

function loaded(): Native {
  // In dist/ it has the same path relative to the built files.
  const path = '../native/records.node'
  try {
    return createRequire(import.meta.url)(path) as Native
  } catch {
    return {}
  }
}
