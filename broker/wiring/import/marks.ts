// The files that tell how far an import into a directory has come. An import writes only into a
// directory that is empty or has one of them; a node's start removes the last.

import { join } from 'node:path'
import { nodeDisk as disk } from '../../disk/node-disk.ts'

export const unfinishedMark = 'import.unfinished'
export const doneMark = 'import.done'

export class ImportError extends Error {
  override readonly name = 'ImportError'
}

/** From here on the directories may have records that Kafka lacks. */
export async function takeOverImported(directories: Iterable<string>): Promise<void> {
  const done: string[] = []
  for (const directory of directories) {
    // A missing or unreadable directory is left to its opener.
    const has = async (mark: string) =>
      (await disk.status(join(directory, mark)).catch(() => null)) !== null
    if (await has(unfinishedMark)) {
      throw new ImportError(`the import into ${directory} has not finished: run samsa import again`)
    }
    if (await has(doneMark)) done.push(directory)
  }
  for (const directory of done) {
    await disk.remove(join(directory, doneMark))
    await disk.syncDirectory(directory)
  }
}
