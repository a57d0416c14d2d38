// The directory of the metadata log, changed only while this process holds its lease (see
// disk/lease/directory-lease.ts): two processes on one log would be one voter with two votes.

import type { RaftDirectory, RaftFile } from '@samsa/raft/driver/directory'

export interface WriteLease {
  readonly formerMayWrite: boolean
  during<T>(work: () => Promise<T>): Promise<T>
}

export class LeasedRaftDirectory implements RaftDirectory {
  readonly #directory: RaftDirectory
  readonly #lease: () => WriteLease | null

  /** `lease` returns null until the directory is locked, and on systems other than Linux. */
  constructor(directory: RaftDirectory, lease: () => WriteLease | null) {
    this.#directory = directory
    this.#lease = lease
  }

  get formerMayWrite(): boolean {
    return this.#lease()?.formerMayWrite ?? false
  }

  #during<T>(work: () => Promise<T>): Promise<T> {
    return this.#lease()?.during(work) ?? work()
  }

  list(): Promise<string[]> {
    return this.#directory.list()
  }

  read(name: string): Promise<Buffer> {
    return this.#directory.read(name)
  }

  async create(name: string): Promise<RaftFile> {
    return this.#leased(await this.#during(() => this.#directory.create(name)))
  }

  async open(name: string): Promise<RaftFile> {
    return this.#leased(await this.#directory.open(name))
  }

  #leased(file: RaftFile): RaftFile {
    return {
      write: (chunks, position) => this.#during(() => file.write(chunks, position)),
      read: (position, length) => file.read(position, length),
      truncate: (size) => this.#during(() => file.truncate(size)),
      sync: () => this.#during(() => file.sync()),
      close: () => file.close(),
    }
  }

  rename(from: string, to: string): Promise<void> {
    return this.#during(() => this.#directory.rename(from, to))
  }

  remove(name: string): Promise<void> {
    return this.#during(() => this.#directory.remove(name))
  }

  syncDirectory(): Promise<void> {
    return this.#during(() => this.#directory.syncDirectory())
  }
}
