// The real disk. Uses Node's thread pool, except for small writes of logs, small reads from the
// page cache, and reads while logs are opened at startup. Appends and reads use plain descriptors
// and callbacks, because a FileHandle costs more per call.

import * as fs from 'node:fs'
import { lstat, mkdir, readdir, rename, rmdir, stat, statfs, unlink } from 'node:fs/promises'
import { constants } from 'node:os'
import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { promisify } from 'node:util'
import { LimitedTasks } from '@samsa/base/limited-tasks'
import { native } from '@samsa/proto/record/native'
import { temporarySuffix } from './atomic-file.ts'
import { lockDirectory } from './directory-lock.ts'
import { DirtyPages } from './dirty-pages.ts'
import type {
  CachedFile,
  DirectoryLock,
  Disk,
  DiskFile,
  DiskSpace,
  FileStatus,
  OpenMode,
} from './disk.ts'
import { isNotFound } from './disk-errors.ts'
import { cachedLimits, ImmediateReads, StartReads } from './immediate-reads.ts'
import { ImmediateWrites } from './immediate-writes.ts'
import { RecentWrites } from './recent-writes.ts'

/** The unit in which the kernel writes files back. */
const pageBytes = 4096
const fstat = promisify(fs.fstat)
const openInPool = promisify(fs.open)
const readFileInPool = promisify(fs.readFile)

const openFlags = {
  read: fs.constants.O_RDONLY,
  update: fs.constants.O_RDWR,
  create: fs.constants.O_RDWR | fs.constants.O_CREAT,
} as const

/** Buffers given to one writev: the kernel's IOV_MAX. */
const writeBuffersMax = 1024

/**
 * Reads of at least this size use at most two of the thread pool's four threads. Otherwise many
 * large fetches would occupy all of them, and the writes of producers would wait.
 */
const largeReadBytes = 256 * 1024
const largeReads = new LimitedTasks(2)
/** Smaller reads from the page cache run on the event loop: cheaper than sending their bytes. */
const cachedReadBytes = 1024 * 1024

/**
 * The pool works in order. Given the opens of a request for thousands of partitions, it would make
 * all of them before it used and closed the first file, and run out of descriptors. With a few at a
 * time, about that many more files are open for each operation between an open and its close.
 */
const opens = new LimitedTasks(32)

const monotonicMs = () => performance.now()

export const startReads = new StartReads(monotonicMs)
const cachedReads = new ImmediateReads(monotonicMs, cachedLimits)

export const nodeDisk: Disk = {
  open,
  readFile,
  list: (path) => startReads.run(() => fs.readdirSync(path)) ?? readdir(path),
  status,
  makeDirectory: async (path) => {
    await mkdir(path, { recursive: true })
  },
  makeFolderWith: (path, name, text) => immediateWrites.flushing(makeFolderWith(path, name, text)),
  rename,
  remove,
  syncDirectory,
  space,
  lock,
}

const dirtyPages = new DirtyPages(nodeDisk)
const immediateWrites = new ImmediateWrites({
  monotonicMs,
  heldMs: () => native.heldMs?.() ?? monotonicMs(),
  isDiskBehind: () => dirtyPages.areMany(),
})

async function open(path: string, mode: OpenMode): Promise<DiskFile> {
  const flags = openFlags[mode]
  const opened = mode === 'create' ? null : startReads.run(() => fs.openSync(path, flags))
  return new NodeFile(await (opened ?? openDescriptor(path, flags)))
}

function openDescriptor(path: string, flags: number): Promise<number> {
  return opens.run(() => openInPool(path, flags, 0o644))
}

function readFile(path: string): Promise<Buffer> {
  return startReads.run(() => fs.readFileSync(path)) ?? opens.run(() => readFileInPool(path))
}

async function status(path: string): Promise<FileStatus | null> {
  try {
    const found = await (startReads.run(() => fs.statSync(path)) ?? stat(path))
    const kind = found.isFile() ? 'file' : found.isDirectory() ? 'directory' : 'other'
    return { kind, sizeBytes: found.size, modifiedMs: found.mtimeMs }
  } catch (error) {
    if (isNotFound(error)) return null
    throw error
  }
}

/** File by file: Node's `rm` would give every thread of the pool a large segment to delete. */
async function remove(path: string): Promise<void> {
  try {
    if (!(await lstat(path)).isDirectory()) return await unlink(path)
    for (const name of await readdir(path)) await remove(join(path, name))
    await rmdir(path)
  } catch (error) {
    if (!isNotFound(error)) throw error
  }
}

async function syncDirectory(path: string): Promise<void> {
  const directory = new NodeFile(await openDescriptor(path, fs.constants.O_RDONLY))
  try {
    await directory.syncAll()
  } finally {
    await directory.close()
  }
}

async function space(path: string): Promise<DiskSpace> {
  const found = await statfs(path)
  return { totalBytes: found.blocks * found.bsize, usableBytes: found.bavail * found.bsize }
}

/** Unlike a lease, this lock cannot be lost while the process lives. */
async function lock(path: string): Promise<DirectoryLock> {
  const release = await lockDirectory(path)
  return { release, lost: new Promise(() => {}), formerMayWrite: false, settled: () => {} }
}

class NodeFile implements DiskFile {
  readonly #descriptor: number
  /** Undefined until it is first needed. */
  #cached: CachedFile | null | undefined
  /** Null until then: a file that nobody reads need not keep track. */
  #recent: RecentWrites | null = null

  constructor(descriptor: number) {
    this.#descriptor = descriptor
  }

  get cached(): CachedFile | null {
    if (this.#cached === undefined) {
      this.#recent = new RecentWrites(monotonicMs)
      this.#cached = cachedFile(this.#descriptor, this.#recent)
    }
    return this.#cached
  }

  async read(buffer: Buffer, start: number, length: number, position: number): Promise<number> {
    const done = (await this.#readCached(buffer, start, length, position)) ?? 0
    if (done === length) return done
    const rest = () => this.#readAll(buffer, start + done, length - done, position + done)
    return done + (await (length < largeReadBytes ? rest() : largeReads.run(rest)))
  }

  async #readAll(buffer: Buffer, start: number, length: number, position: number): Promise<number> {
    let done = 0
    while (done < length) {
      const count = await this.#readOnce(buffer, start + done, length - done, position + done)
      if (count === 0) break
      done += count
    }
    return done
  }

  /** Reads from the page cache only. The pool reads the rest, and reports any error. */
  #readCached(buffer: Buffer, start: number, length: number, position: number) {
    // Not at startup: reads may block then, and are too few per file to pay for setting this up.
    const cached = length < cachedReadBytes && !startReads.areAllowed ? this.cached : null
    if (cached === null) return null
    return cachedReads.run(() => cached.read(buffer, start, length, position))
  }

  #readOnce(buffer: Buffer, start: number, length: number, position: number): Promise<number> {
    const readNow = () => fs.readSync(this.#descriptor, buffer, start, length, position)
    const read = length < largeReadBytes ? startReads.run(readNow) : null
    if (read !== null) return read
    return new Promise((resolve, reject) => {
      fs.read(this.#descriptor, buffer, start, length, position, (error, count) => {
        if (error === null) resolve(count)
        else reject(error)
      })
    })
  }

  writeNow(buffers: readonly Buffer[], position: number): boolean {
    const size = sizeOf(buffers)
    const isWritten = immediateWrites.run(size, () => this.#writeSync(buffers, position))
    if (isWritten) this.#recent?.add(position, size)
    return isWritten
  }

  #writeSync(buffers: readonly Buffer[], position: number): number {
    const only = buffers[0]
    return buffers.length === 1 && only !== undefined
      ? fs.writeSync(this.#descriptor, only, 0, only.length, position)
      : fs.writevSync(this.#descriptor, buffers, position)
  }

  async write(buffers: readonly Buffer[], position: number): Promise<void> {
    let at = position
    for (let first = 0; first < buffers.length; first += writeBuffersMax) {
      const some =
        buffers.length <= writeBuffersMax ? buffers : buffers.slice(first, first + writeBuffersMax)
      at += await this.#writeAll(some, at)
    }
  }

  async #writeAll(buffers: readonly Buffer[], position: number): Promise<number> {
    const size = sizeOf(buffers)
    let done = await this.#writeOnce(buffers, position)
    // A short write is rare (a signal, a nearly full disk); the next one continues or fails.
    while (done < size) done += await this.#writeOnce(withoutFirst(buffers, done), position + done)
    this.#recent?.add(position, size)
    return size
  }

  #writeOnce(buffers: readonly Buffer[], position: number): Promise<number> {
    return new Promise((resolve, reject) => {
      const settle = (error: Error | null, count: number): void => {
        if (error === null) resolve(count)
        else reject(error)
      }
      const only = buffers[0]
      if (buffers.length === 1 && only !== undefined) {
        fs.write(this.#descriptor, only, 0, only.length, position, settle)
      } else {
        fs.writev(this.#descriptor, buffers, position, settle)
      }
    })
  }

  async sizeBytes(): Promise<number> {
    const status = startReads.run(() => fs.fstatSync(this.#descriptor)) ?? fstat(this.#descriptor)
    return (await status).size
  }

  truncate(sizeBytes: number): Promise<void> {
    return settled((done) => fs.ftruncate(this.#descriptor, sizeBytes, done))
  }

  sync(): Promise<void> {
    return immediateWrites.flushing(settled((done) => fs.fdatasync(this.#descriptor, done)))
  }

  /** With all metadata, which a directory needs. */
  syncAll(): Promise<void> {
    return immediateWrites.flushing(settled((done) => fs.fsync(this.#descriptor, done)))
  }

  hasMissingPage(from: number, to: number): Promise<boolean> {
    return hasZeroPage(this, from, to)
  }

  close(): Promise<void> {
    if (this.#cached) native.forgetFile?.(this.#descriptor)
    const closed = startReads.run(() => fs.closeSync(this.#descriptor))
    return closed ?? settled((done) => fs.close(this.#descriptor, done))
  }
}

function settled(start: (done: (error: Error | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    start((error) => {
      if (error === null || error === undefined) resolve()
      else reject(error)
    })
  })
}

function sizeOf(buffers: readonly Buffer[]): number {
  let size = 0
  for (const buffer of buffers) size += buffer.length
  return size
}

function withoutFirst(buffers: readonly Buffer[], bytes: number): Buffer[] {
  const rest: Buffer[] = []
  let skip = bytes
  for (const buffer of buffers) {
    if (skip < buffer.length) rest.push(skip === 0 ? buffer : buffer.subarray(skip))
    skip = Math.max(0, skip - buffer.length)
  }
  return rest
}

/**
 * Synchronous access to the part of a file that is in the page cache, by proto/native. Nothing here
 * waits for the file's data. Reads that would start the kernel's read-ahead are refused, as far as
 * that can be foreseen, because it may wait for the file system. Null if proto/native is not built,
 * or the file belongs to another user.
 */
function cachedFile(descriptor: number, recent: RecentWrites): CachedFile | null {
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

/**
 * `Disk.makeFolderWith` by proto/native, in one task of the thread pool. Without that module it
 * makes nothing.
 */
async function makeFolderWith(path: string, name: string, text: string): Promise<boolean> {
  const errno = await native.makeFolder?.(
    Buffer.from(path),
    Buffer.from(name),
    Buffer.from(name + temporarySuffix),
    Buffer.from(text),
  )
  if (errno === 0) return true
  if (errno === undefined || errno === constants.errno.EEXIST) return false
  const code = Object.entries(constants.errno).find(([, one]) => one === errno)?.[0] ?? `E${errno}`
  throw Object.assign(new Error(`${code}: ${path} could not be made with ${name}`), { code, path })
}

/** Detects pages that did not reach the device before a power failure: they read as zeros. */
export async function hasZeroPage(
  file: Pick<DiskFile, 'read'>,
  from: number,
  to: number,
): Promise<boolean> {
  const page = Buffer.allocUnsafe(pageBytes)
  for (let at = from; at < to;) {
    const pageEnd = at - (at % pageBytes) + pageBytes
    const count = await file.read(page, 0, Math.min(pageEnd, to) - at, at)
    if (page.subarray(0, count).every((byte) => byte === 0)) return true
    at = pageEnd
  }
  return false
}
