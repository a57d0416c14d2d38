// A flat directory of files: what the storage of a voter needs of a file system. Nothing is durable
// before a sync: a file's bytes need the file's own sync, a creation, renaming or removal needs
// syncDirectory. After a failed sync the disk's contents are unknown and a retry proves nothing, so
// the caller must stop.

export interface RaftFile {
  /** Writes the chunks one after another, starting at `position`. */
  write(chunks: readonly Buffer[], position: number): Promise<void>
  /** Reads at most `length` bytes from `position` on; fewer only at the end of the file. */
  read(position: number, length: number): Promise<Buffer>
  truncate(size: number): Promise<void>
  sync(): Promise<void>
  close(): Promise<void>
}

export interface RaftDirectory {
  /**
   * Whether a process that used the directory earlier may resume and finish a write to a file that
   * it still has open. False if omitted.
   */
  readonly formerMayWrite?: boolean
  /** The names of all files; creates the directory if it does not exist. */
  list(): Promise<string[]>
  read(name: string): Promise<Buffer>
  /** Creates an empty file, replacing one of the same name. */
  create(name: string): Promise<RaftFile>
  open(name: string): Promise<RaftFile>
  rename(from: string, to: string): Promise<void>
  remove(name: string): Promise<void>
  syncDirectory(): Promise<void>
}
