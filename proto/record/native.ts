// The functions of proto/native, if a C compiler has built it. The only file that loads it. Each
// function may be absent, or be turned off at a node's start: so every caller has a fallback, and
// keeps no function from the time of its import.

import { createRequire } from 'node:module'
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'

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
  /**
   * Reads at most 1 MiB from the page cache. Returns the bytes read: 0 if the cache lacks some of
   * them or of those that follow (see `readable_bytes` in page-cache.h), and on any error.
   * `isRecent` skips that check and the limit: the read then stops at the first missing page.
   */
  readonly readCached?: (
    descriptor: number,
    buffer: Buffer,
    start: number,
    length: number,
    position: number,
    isRecent: boolean,
  ) => number
  /**
   * See `Disk.makeFolderWith`. No argument may be empty or have a zero byte. Resolves with 0 or an
   * errno; undefined when out of memory.
   */
  readonly makeFolder?: (
    path: Buffer,
    name: Buffer,
    temporary: Buffer,
    content: Buffer,
  ) => Promise<number> | undefined
  /** Accepts a connection of a non-blocking listener: its descriptor, or -1 on none or an error. */
  readonly acceptWaiting?: (listener: number) => number
  /**
   * Sends at most 64 spans to a socket, those of files by sendfile, and returns the bytes sent.
   * Stops at a full socket, at a page that the page cache lacks, and at any error. `hasMore`: the
   * last bytes may wait to share a packet with the next (MSG_MORE).
   */
  readonly sendSpans?: (socket: number, spans: Spans, hasMore: boolean) => number
  /** `sendSpans` and `readCached` keep files mapped: call this before such a file is closed. */
  readonly forgetFile?: (descriptor: number) => void
  /**
   * Calls back once, from the event loop, when the socket has room or has failed; never if it is
   * closed first. Holds the callback weakly, and only the last one for a socket. False on an error.
   */
  readonly whenWritable?: (socket: number, callback: () => void) => boolean
  /**
   * AES-256-GCM in place. Encrypting writes the tag; decrypting checks it, and returns false if it
   * does not fit. Absent if Node does not export OpenSSL.
   */
  readonly aesGcm?: (
    isEncrypting: boolean,
    key: Buffer,
    nonce: Buffer,
    associated: Buffer,
    bytes: Buffer,
    tag: Buffer,
  ) => boolean
  /** Returns freed memory of all threads to the system. Only with glibc, which would keep it. */
  readonly trimMemory?: () => void
}

/**
 * Decompresses the records of a batch with a valid header into native memory, and checks each.
 * Returns their largest timestamp, which like the bounds is relative to the batch's base timestamp.
 * Returns Infinity above `decompressedBytesLimit`, and NaN if anything is invalid or merely
 * unusual: the caller must then check them itself.
 */
export type CheckRecords = (
  batch: Buffer,
  decompressedBytesLimit: number,
  timeMin: number,
  timeMax: number,
  keysRequired: boolean,
) => number

/** Three elements per span: a buffer or a file's descriptor, a position, and a length above 0. */
export type Spans = readonly (Buffer | number)[]

/** The key of a mark that threads inherit. */
const turnedOff = 'samsa.native.off'

export const native: Native = getEnvironmentData(turnedOff) === true ? {} : loaded()

/** For this thread, and those that it starts afterwards. Call before any file is opened. */
export function turnOffNative(): void {
  setEnvironmentData(turnedOff, true)
  for (const name of Object.keys(native)) Reflect.deleteProperty(native, name)
}

export function nativeState(): 'in use' | 'off' | 'missing' {
  if (getEnvironmentData(turnedOff) === true) return 'off'
  return Object.keys(native).length > 0 ? 'in use' : 'missing'
}

function loaded(): Native {
  // In dist/ it has the same path relative to the built files.
  const path = '../native/records.node'
  try {
    return createRequire(import.meta.url)(path) as Native
  } catch {
    return {}
  }
}
