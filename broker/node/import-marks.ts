// The files that tell how far an import into a directory has come. An import writes only into a
// directory that is empty or has one of them; a node's start removes the last.

import { join } from 'node:path'
import { nodeDisk as disk } from '../disk/node-disk.ts'

export const unfinishedMark = 'import.unfinished'
export const doneMark = 'import.done'

export class ImportError extends Error {
  override readonly name = 'ImportError'
}

/** A missing or unreadable directory is left to its opener. */
async function has(directory: string, mark: string): Promise<boolean> {
  return (await disk.status(join(directory, mark)).catch(() => null)) !== null
}

export async function refuseUnfinishedImport(directory: string): Promise<void> {
  if (!(await has(directory, unfinishedMark))) return
  throw new ImportError(`the import into ${directory} has not finished: run samsa import again`)
}

/** From here on the directories may have records that Kafka lacks. */
export async function takeOverImported(directories: Iterable<string>): Promise<void> {
  for (const directory of directories) {
    if (!(await has(directory, doneMark))) continue
    await disk.remove(join(directory, doneMark))
    await disk.syncDirectory(directory)
  }
}
