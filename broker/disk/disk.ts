// The broker's interface to the file system, for logs, checkpoints and the metadata log. Tests use
// an in-memory implementation that injects faults. No operation blocks the event loop for long.

export interface DiskFile {
  /**
   * Direct access to the page cache. Absent or null if the stored bytes differ from those read
   * (encryption), or the system does not support it.
   */
  readonly cached?: CachedFile | null
  /**
   * Reads up to `length` bytes at `position` into `buffer` from `start` on; fewer only at the end
   * of the file.
   */
  read(buffer: Buffer, start: number, length: number, position: number): Promise<number>
  /**
   * Writes all bytes of all buffers at `position`; on a rejection some of them may have been
   * written.
   */
  write(buffers: readonly Buffer[], position: number): Promise<void>
  /**
   * Writes synchronously if that takes microseconds: few bytes, and a disk that keeps up. After
   * false any part may have been written, and the caller must call `write`. Throws the same errors
   * as `write`.
   */
  writeNow(buffers: readonly Buffer[], position: number): boolean
  sizeBytes(): Promise<number>
  truncate(sizeBytes: number): Promise<void>
  /**
   * Flushes the content to the device. After a rejection the content on the device is unknown, and
   * a second call may falsely succeed (the kernel has dropped the dirty pages): never retry.
   */
  sync(): Promise<void>
  /**
   * Like `sync`, for a file that is only appended to, but a journal may hold the bytes in its place
   * until the directory is next locked. No change of the file may overlap with it. From the second
   * call on, the file must durably have the path by which it was opened. If absent, use `sync`.
   */
  commit?(): Promise<void>
  /** Whether a page between the two positions is all zeros, as one lost in a power failure is. */
  hasMissingPage(from: number, to: number): Promise<boolean>
  close(): Promise<void>
}

/** Synchronous access to what the page cache has of a file. No method waits for data or throws. */
export interface CachedFile {
  /** Like `DiskFile.read`, but may read less: nothing shortly before bytes that the cache lacks. */
  read(buffer: Buffer, start: number, length: number, position: number): number
  /** For `native.sendSpans`. Must not be used after the file is closed. */
  readonly descriptor: number
}

/** `read` and `update` need the file to exist; `create` creates it if it is missing. */
export type OpenMode = 'read' | 'update' | 'create'

export interface FileStatus {
  readonly kind: 'file' | 'directory' | 'other'
  readonly sizeBytes: number
  readonly modifiedMs: number
}

export interface DiskSpace {
  readonly totalBytes: number
  /** Space available to an unprivileged process. */
  readonly usableBytes: number
}

export interface DirectoryLock {
  release(): Promise<void>
  /** Resolves if the lock is lost, as when another process takes over; writes fail from then on. */
  readonly lost: Promise<Error>
  /**
   * The previous holder did not release the lock, and may wake up and complete a pending append to
   * a file that it had open.
   */
  readonly formerMayWrite: boolean
  /**
   * Call once such a write can do no harm. Otherwise the next holder gets `formerMayWrite`, too.
   */
  settled(): void
}

export interface Disk {
  open(path: string, mode: OpenMode): Promise<DiskFile>
  readFile(path: string): Promise<Buffer>
  /** Names only; in no order. */
  list(path: string): Promise<string[]>
  /** Null when there is nothing at the path. */
  status(path: string): Promise<FileStatus | null>
  /** Creates missing parents, too. Succeeds if the directory exists. */
  makeDirectory(path: string): Promise<void>
  /**
   * An optimisation: creates a folder, and a file in it as a durable `replaceFile` does. May return
   * false and do nothing, and does so if the path exists.
   */
  makeFolderWith(path: string, name: string, text: string): Promise<boolean>
  rename(from: string, to: string): Promise<void>
  /** Removes a file, or a directory recursively. Succeeds if the path does not exist. */
  remove(path: string): Promise<void>
  /** Forces a directory's entries (files made, renamed, removed) to the device. */
  syncDirectory(path: string): Promise<void>
  space(path: string): Promise<DiskSpace>
  /**
   * Locks a directory against other processes until the lock is released or the process ends.
   * Rejects with a DirectoryLockedError if another process holds it. Locks nothing on systems other
   * than Linux.
   */
  lock(path: string): Promise<DirectoryLock>
}
