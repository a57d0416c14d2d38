// Notices that the folder of the metadata log was deleted or emptied. The voter's id is outside of
// it, in meta.properties, and a voter that has lost its log and its votes must not take part under
// the same id (KIP-853). An empty file named by the id is put in the folder, and then beside it.

import { dirname, join } from 'node:path'
import { hardStateNames } from '@samsa/raft/driver/storage/hard-state-file'
import { StorageDamagedError } from '@samsa/raft/driver/storage/whole-file'
import type { Disk } from '../disk/disk.ts'
import { isDiskFull } from '../disk/disk-errors.ts'
import { metaPropertiesFile } from '../log/file-names.ts'

const markOf = (directoryId: string) => `voter.${encodeURIComponent(directoryId)}.mark`

/** For a voter that joins another quorum, in which it has cast no vote. */
export async function acceptEmptyLog(
  disk: Disk,
  folder: string,
  directoryId: string,
): Promise<void> {
  if ((await disk.list(folder)).includes(markOf(directoryId))) return
  await createEmpty(disk, join(folder, markOf(directoryId)))
}

/** Throws if this voter has had a log in `folder`, and it is gone. */
export async function checkVoterMark(
  disk: Disk,
  { folder, directoryId }: { readonly folder: string; readonly directoryId: string },
): Promise<void> {
  const mark = markOf(directoryId)
  const parent = dirname(folder)
  const inside = await disk.list(folder)
  const isBeside = (await disk.list(parent)).includes(mark)
  if (isBeside && ![mark, ...hardStateNames].some((name) => inside.includes(name))) {
    throw new StorageDamagedError(
      `the metadata log is gone from ${folder}: put it back. If no majority of the controllers ` +
        'has one, run samsa quorum recover. Otherwise start as a new controller by ' +
        `deleting the line directory.id in ${join(parent, metaPropertiesFile)}`,
    )
  }
  try {
    if (!inside.includes(mark)) await createEmpty(disk, join(folder, mark))
    if (!isBeside) await createEmpty(disk, join(parent, mark))
  } catch (error) {
    // A full disk must not prevent the start; a later one writes the marks.
    if (!isDiskFull(error)) throw error
  }
}

async function createEmpty(disk: Disk, path: string): Promise<void> {
  await (await disk.open(path, 'create')).close()
  await disk.syncDirectory(dirname(path))
}
