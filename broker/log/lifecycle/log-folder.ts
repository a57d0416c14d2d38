// Lists the partitions' folders for the loader, and reads the small files that it will need. This
// runs ahead of the loader in the thread pool, many folders to a task, which shortens a start with
// thousands of logs.

import type { Disk, Folder } from '../../disk/disk.ts'
import { fileSuffix, leaderEpochFile, partitionMetadataFile } from '../file-names.ts'

const suffixes = [
  partitionMetadataFile,
  leaderEpochFile,
  fileSuffix.producerSnapshot,
  fileSuffix.offsetIndex,
  fileSuffix.timeIndex,
]
/** The loader reads the first and the last batches of the active segment. */
const large = fileSuffix.log
const foldersPerTask = 16
/** Leaves one of the pool's four threads to the loader. */
const tasksAhead = 3

export const nothingRead: Omit<Folder, 'names'> = { contents: new Map(), ends: new Map() }

type FolderDisk = Pick<Disk, 'readFolders' | 'list'>

export class LogFolders {
  readonly #disk: FolderDisk
  readonly #paths: readonly string[]
  /** Folders being read ahead that the loader has not taken yet, by path. */
  readonly #ahead = new Map<string, Promise<Folder | null>>()
  #askedCount = 0

  /** `paths`: in the order in which they will be taken. */
  constructor(disk: FolderDisk, paths: readonly string[]) {
    this.#disk = disk
    this.#paths = paths
  }

  /** The names are sorted. Rejects as `Disk.list` does. */
  async take(path: string): Promise<Folder> {
    this.#readAhead()
    const reading = this.#ahead.get(path)
    this.#ahead.delete(path)
    const folder = await reading
    const names = folder?.names ?? (await this.#disk.list(path))
    return { ...(folder ?? nothingRead), names: names.toSorted() }
  }

  #readAhead(): void {
    const lowMark = (tasksAhead - 1) * foldersPerTask
    while (this.#ahead.size <= lowMark && this.#askedCount < this.#paths.length) {
      const paths = this.#paths.slice(this.#askedCount, this.#askedCount + foldersPerTask)
      this.#askedCount += paths.length
      const reading = this.#disk.readFolders(paths, suffixes, large)
      for (const [index, path] of paths.entries()) {
        const folder = reading.then((folders) => folders[index] ?? null)
        this.#ahead.set(path, folder)
      }
    }
  }
}
