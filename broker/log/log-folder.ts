// Lists a partition's folder for the loader, and reads ahead the small files that it will need.
// Reading them in one go shortens a start with thousands of logs.

import type { Disk } from '../disk/disk.ts'
import { fileSuffix, leaderEpochFile, partitionMetadataFile } from './file-names.ts'

export interface LogFolder {
  readonly names: readonly string[]
  /** The content of some of the files, by name. The others are read from the disk as usual. */
  readonly contents: ReadonlyMap<string, Buffer>
}

export async function readLogFolder(disk: Disk, directory: string): Promise<LogFolder> {
  const names = (await disk.list(directory)).sort()
  const newest = (suffix: string) =>
    names.findLast((name) => name.endsWith(suffix) && /^\d/.test(name))
  const wanted = [
    partitionMetadataFile,
    leaderEpochFile,
    newest(fileSuffix.producerSnapshot),
    newest(fileSuffix.offsetIndex),
    newest(fileSuffix.timeIndex),
  ].filter((name) => name !== undefined)
  return { names, contents: await disk.readSmallFiles(directory, wanted) }
}
