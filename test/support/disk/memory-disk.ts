// A disk in memory with fault injection: an operation can fail, complete partially, or be the last
// before a crash. After a crash the disk has the state that a process kill or a power loss would
// leave. Only syncDirectory guarantees that directory entries are durable.

import { basename, dirname, join } from 'node:path'
import { DirectoryLockedError } from '@samsa/broker/disk/directory-lock'
import type {
  DirectoryLock,
  Disk,
  DiskFile,
  DiskSpace,
  FileStatus,
  OpenMode,
} from '@samsa/broker/disk/disk'
import { hasZeroPage } from '@samsa/broker/disk/node-disk'
import { MemoryInode } from './memory-file.ts'

export type OperationKind =
  | 'open'
  | 'read'
  | 'write'
  | 'truncate'
  | 'sync'
  | 'list'
  | 'status'
  | 'makeDirectory'
  | 'rename'
  | 'remove'
  | 'syncDirectory'

export interface Operation {
  /** Counted from 0 over the life of the disk. */
  readonly index: number
  readonly kind: OperationKind
  readonly path: string
  /** Size of a write. */
  readonly bytes: number
}

/** `writtenBytes`: how much of a write is done before the fault. */
export type Fault =
  | { readonly kind: 'error'; readonly code: string; readonly writtenBytes?: number }
  | { readonly kind: 'crash'; readonly writtenBytes?: number }
  | { readonly kind: 'wait'; readonly until: Promise<void> }

export class DiskFault extends Error {
  readonly code: string

  constructor(code: string, operation: string) {
    super(`${code}: ${operation}`)
    this.code = code
  }
}

type Entry = MemoryInode | 'directory'
type Tree = Map<string, Entry>
interface TreeChange {
  readonly paths: readonly string[]
  /** The file that it creates. */
  readonly made?: readonly [path: string, inode: MemoryInode]
  apply(tree: Tree): void
}

function creation(path: string, inode: MemoryInode): TreeChange {
  return { paths: [path], made: [path, inode], apply: (tree) => tree.set(path, inode) }
}

export class MemoryDisk implements Disk {
  operations = 0
  capacityBytes = Number.MAX_SAFE_INTEGER
  /** Whether writeNow() writes; if false, it declines. */
  writesNow = false
  /** Reported by the next lock: whether the previous process may still write. */
  formerMayWrite = false
  /** Called as each operation starts; returns the fault to inject, if any. */
  onOperation: (operation: Operation) => Fault | undefined = () => undefined
  /** Hook that runs after a file is read or its status taken, before the result is returned. */
  beforeResponse: (kind: 'read' | 'status', path: string) => Promise<unknown> | undefined = () =>
    undefined
  /** Clock for file modification times. */
  nowMs: () => number = () => 0
  openFiles = 0
  #crashed = false
  #tree: Tree = new Map([['/', 'directory']])
  #durableTree: Tree = new Map([['/', 'directory']])
  #changes: TreeChange[] = []
  readonly #locked = new Set<string>()

  get crashed(): boolean {
    return this.#crashed
  }

  /**
   * The disk that a new process finds: all written data after kill -9, only the data on the device
   * after a power loss. Unsynced changes of directories survive in operation order, as with a
   * journal; with 'unordered power' any subset of them does, which POSIX allows. After kill -9
   * they are still unsynced.
   */
  afterCrash(kind: 'process' | 'power' | 'unordered power', random: () => number): MemoryDisk {
    this.#crashed = true
    const next = new MemoryDisk()
    let tree = this.#tree
    if (kind !== 'process') {
      tree = new Map(this.#durableTree)
      const kept =
        kind === 'power'
          ? this.#changes.slice(0, Math.floor(random() * (this.#changes.length + 1)))
          : this.#changes.filter(() => random() < 0.5)
      for (const change of kept) change.apply(tree)
    }
    const copies = new Map<MemoryInode, MemoryInode>()
    const copyOf = (inode: MemoryInode) => {
      const copy =
        copies.get(inode) ?? (kind === 'process' ? inode.copy() : inode.afterPowerLoss(random))
      copies.set(inode, copy)
      return copy
    }
    const copyTree = (from: Tree): Tree =>
      new Map([...from].map(([path, one]) => [path, one === 'directory' ? one : copyOf(one)]))
    next.#tree = copyTree(tree)
    next.#durableTree = copyTree(kind === 'process' ? this.#durableTree : tree)
    if (kind === 'process') {
      next.#changes = this.#changes.map((change) =>
        change.made ? creation(change.made[0], copyOf(change.made[1])) : change,
      )
    }
    next.capacityBytes = this.capacityBytes
    return next
  }

  /** Puts everything on the device, as the kernel does by itself after some seconds. */
  writeBack(): void {
    for (const change of this.#changes.splice(0)) change.apply(this.#durableTree)
    for (const entry of this.#tree.values()) if (entry !== 'directory') entry.sync()
  }

  /** A file's contents as processes see them, for tests to inspect or corrupt. */
  inode(path: string): MemoryInode {
    const entry = this.#tree.get(path)
    if (entry === undefined || entry === 'directory') throw new DiskFault('ENOENT', path)
    return entry
  }

  /** The path as it is stored, as far as entries exist that differ from it only in case. */
  pathIgnoringCase(path: string): string {
    if (this.#tree.has(path)) return path
    const found = [...this.#tree.keys()].find((one) => one.toLowerCase() === path.toLowerCase())
    return found ?? join(this.pathIgnoringCase(dirname(path)), basename(path))
  }

  files(under = '/'): string[] {
    const prefix = under.endsWith('/') ? under : `${under}/`
    return [...this.#tree]
      .filter(([path, entry]) => entry !== 'directory' && path.startsWith(prefix))
      .map(([path]) => path)
      .sort()
  }

  get usedBytes(): number {
    let sum = 0
    for (const entry of this.#tree.values()) if (entry !== 'directory') sum += entry.sizeBytes
    return sum
  }

  async open(path: string, mode: OpenMode): Promise<DiskFile> {
    await this.step('open', path)
    let entry = this.#tree.get(path)
    if (entry === 'directory') throw new DiskFault('EISDIR', path)
    if (entry === undefined) {
      if (mode !== 'create') throw new DiskFault('ENOENT', path)
      this.#requireDirectory(dirname(path))
      entry = new MemoryInode()
      this.#tree.set(path, entry)
      this.#changes.push(creation(path, entry))
    }
    this.openFiles++
    return new MemoryFile(this, path, entry)
  }

  async readFile(path: string): Promise<Buffer> {
    await this.step('read', path)
    return Buffer.from(this.inode(path).bytes())
  }

  async list(path: string): Promise<string[]> {
    await this.step('list', path)
    this.#requireDirectory(path)
    const prefix = path === '/' ? '/' : `${path}/`
    return [...this.#tree.keys()]
      .filter((entry) => entry.startsWith(prefix) && entry !== '/')
      .map((entry) => entry.slice(prefix.length))
      .filter((name) => !name.includes('/'))
  }

  async status(path: string): Promise<FileStatus | null> {
    await this.step('status', path)
    const entry = this.#tree.get(path)
    if (entry === undefined) return null
    if (entry === 'directory') return { kind: 'directory', sizeBytes: 0, modifiedMs: 0 }
    const { sizeBytes, modifiedMs } = entry
    await this.beforeResponse('status', path)
    return { kind: 'file', sizeBytes, modifiedMs }
  }

  async makeDirectory(path: string): Promise<void> {
    await this.step('makeDirectory', path)
    const missing: string[] = []
    for (let at = path; !this.#tree.has(at); at = dirname(at)) missing.unshift(at)
    for (const made of missing) this.#change([made], (tree) => tree.set(made, 'directory'))
  }

  /** Declines, so that a fault can hit each single step. */
  async makeFolderWith(): Promise<boolean> {
    return false
  }

  async rename(from: string, to: string): Promise<void> {
    await this.step('rename', from)
    if (!this.#tree.has(from)) throw new DiskFault('ENOENT', from)
    this.#requireDirectory(dirname(to))
    this.#change([from, to], (tree) => {
      for (const [path, entry] of tree) {
        if (path !== from && !path.startsWith(`${from}/`)) continue
        tree.delete(path)
        tree.set(to + path.slice(from.length), entry)
      }
    })
  }

  async remove(path: string): Promise<void> {
    await this.step('remove', path)
    if (!this.#tree.has(path)) return
    this.#change([path], (tree) => {
      for (const entry of tree.keys()) {
        if (entry === path || entry.startsWith(`${path}/`)) tree.delete(entry)
      }
    })
  }

  async syncDirectory(path: string): Promise<void> {
    await this.step('syncDirectory', path)
    this.#requireDirectory(path)
    const last = this.#changes.findLastIndex((change) =>
      change.paths.some((changed) => dirname(changed) === path),
    )
    for (const change of this.#changes.splice(0, last + 1)) change.apply(this.#durableTree)
  }

  async space(path: string): Promise<DiskSpace> {
    await this.step('status', path)
    return {
      totalBytes: this.capacityBytes,
      usableBytes: Math.max(0, this.capacityBytes - this.usedBytes),
    }
  }

  async lock(path: string): Promise<DirectoryLock> {
    await this.step('status', path)
    if (this.#locked.has(path)) throw new DirectoryLockedError(path)
    this.#locked.add(path)
    const release = async () => {
      this.#locked.delete(path)
    }
    const { formerMayWrite } = this
    return { release, lost: new Promise(() => {}), formerMayWrite, settled: () => {} }
  }

  /**
   * Starts one operation: yields to the event loop, then may fail or crash. Returns the fault, if
   * any, that a write must apply.
   */
  async step(kind: OperationKind, path: string, bytes = 0): Promise<Fault | undefined> {
    await new Promise((resolve) => setImmediate(resolve))
    if (this.#crashed) throw new DiskFault('ECRASHED', `${kind} ${path}`)
    const fault = this.begin(kind, path, bytes)
    if (fault?.kind === 'wait') {
      await fault.until
      return undefined
    }
    if (fault !== undefined && kind !== 'write') this.raise(fault, `${kind} ${path}`)
    return fault
  }

  begin(kind: OperationKind, path: string, bytes: number): Fault | undefined {
    return this.onOperation({ index: this.operations++, kind, path, bytes })
  }

  raise(fault: Fault, what: string): never {
    if (fault.kind === 'crash') this.#crashed = true
    throw new DiskFault(fault.kind === 'error' ? fault.code : 'ECRASHED', what)
  }

  #requireDirectory(path: string): void {
    const entry = this.#tree.get(path)
    if (entry !== 'directory') throw new DiskFault(entry === undefined ? 'ENOENT' : 'ENOTDIR', path)
  }

  #change(paths: readonly string[], apply: (tree: Tree) => void): void {
    apply(this.#tree)
    this.#changes.push({ paths, apply })
  }
}

class MemoryFile implements DiskFile {
  readonly #disk: MemoryDisk
  readonly #path: string
  readonly #inode: MemoryInode
  #open = true

  constructor(disk: MemoryDisk, path: string, inode: MemoryInode) {
    this.#disk = disk
    this.#path = path
    this.#inode = inode
  }

  async read(buffer: Buffer, start: number, length: number, position: number): Promise<number> {
    this.#requireOpen()
    await this.#disk.step('read', this.#path)
    const count = this.#inode.read(buffer, start, length, position)
    await this.#disk.beforeResponse('read', this.#path)
    return count
  }

  async write(buffers: readonly Buffer[], position: number): Promise<void> {
    this.#requireOpen()
    const bytes = Buffer.concat(buffers)
    const fault = await this.#disk.step('write', this.#path, bytes.length)
    this.#put(bytes, position, fault)
  }

  writeNow(buffers: readonly Buffer[], position: number): boolean {
    this.#requireOpen()
    if (!this.#disk.writesNow || this.#disk.crashed) return false
    const bytes = Buffer.concat(buffers)
    const fault = this.#disk.begin('write', this.#path, bytes.length)
    if (fault?.kind === 'wait') return false
    const count = this.#take(bytes, position, fault)
    // The operating system reports an error only if nothing was written.
    const isShort = count > 0 && (count < bytes.length || fault !== undefined)
    if (isShort && fault?.kind !== 'crash') return false
    this.#failIfShort(bytes.length - count, fault)
    return true
  }

  #put(bytes: Buffer, position: number, fault: Fault | undefined): void {
    this.#failIfShort(bytes.length - this.#take(bytes, position, fault), fault)
  }

  #failIfShort(missingBytes: number, fault: Fault | undefined): void {
    if (fault !== undefined) this.#disk.raise(fault, `write ${this.#path}`)
    if (missingBytes > 0) throw new DiskFault('ENOSPC', `write ${this.#path}`)
  }

  /** Writes as much as free space and the fault allow; returns the byte count. */
  #take(bytes: Buffer, position: number, fault: Fault | undefined): number {
    const free = this.#disk.capacityBytes - this.#disk.usedBytes
    const room = Math.max(0, free + Math.max(0, this.#inode.sizeBytes - position))
    let count = Math.min(bytes.length, room)
    if (fault !== undefined && fault.kind !== 'wait') {
      count = Math.min(count, fault.writtenBytes ?? 0)
    }
    this.#inode.write(bytes.subarray(0, count), position)
    this.#inode.modifiedMs = this.#disk.nowMs()
    return count
  }

  async truncate(sizeBytes: number): Promise<void> {
    this.#requireOpen()
    await this.#disk.step('truncate', this.#path)
    this.#inode.truncate(sizeBytes)
  }

  async sync(): Promise<void> {
    this.#requireOpen()
    await this.#disk.step('sync', this.#path)
    this.#inode.sync()
  }

  async sizeBytes(): Promise<number> {
    this.#requireOpen()
    await this.#disk.step('status', this.#path)
    return this.#inode.sizeBytes
  }

  hasMissingPage(from: number, to: number): Promise<boolean> {
    return hasZeroPage(this, from, to)
  }

  async close(): Promise<void> {
    this.#requireOpen()
    this.#open = false
    this.#disk.openFiles--
  }

  #requireOpen(): void {
    if (!this.#open) throw new DiskFault('EBADF', this.#path)
  }
}
