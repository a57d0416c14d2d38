// Writes the entries of a journal to their files again, and syncs those. Never creates or shortens
// a file, and does not change the journal, so it can be interrupted and repeated at any point.

import { join } from 'node:path'
import { forEachLimited } from '@samsa/base/limited-tasks'
import type { Logger } from '@samsa/base/logger'
import type { Disk } from '../disk.ts'
import { FileDamagedError } from '../disk-errors.ts'
import { decodeJournal, type Entry, readablePrefix } from './journal-format.ts'

/** Files synced at a time when a journal ends; leaves threads for appends. */
export const concurrentFilesMax = 2
const segmentInFolder = /^(?!\.\.\/)[^/]+\/[^/]+\.log$/

/** Rejects with a FileDamagedError if the journal is damaged, after it has restored the rest. */
export async function replay(
  disk: Disk,
  directory: string,
  journal: string,
  logger: Logger,
): Promise<void> {
  const path = join(directory, journal)
  if (!journal.startsWith(readablePrefix)) {
    throw new Error(`${path} is of a later release: start that one, and shut it down cleanly`)
  }
  const { entries, isDamaged } = decodeJournal(journal, await disk.readFile(path))
  const byFile = Map.groupBy(entries, ({ name }) => name)
  await forEachLimited([...byFile], concurrentFilesMax, async ([name, own]) => {
    if (segmentInFolder.test(name) && (await restore(disk, join(directory, name), own))) return
    logger.warn({ path, segment: name }, 'a segment of the journal is missing or too short')
  })
  if (!isDamaged) return
  throw new FileDamagedError(
    `${path} is damaged: delete it to go on, which after a power loss may lose its records`,
  )
}

/** Also writes bytes that the file seems to have: after a failed sync only the cache has them. */
async function restore(disk: Disk, path: string, entries: readonly Entry[]): Promise<boolean> {
  if ((await disk.status(path)) === null) return false
  const file = await disk.open(path, 'update')
  try {
    const sizeBytes = await file.sizeBytes()
    const runs = runsOf(entries)
    // The bytes before a run were synced in the file itself.
    const fitting = runs.filter(({ position }) => position <= sizeBytes)
    for (const { buffers, position } of fitting) await file.write(buffers, position)
    await file.sync()
    return fitting.length === runs.length
  } finally {
    await file.close()
  }
}

/** Adjacent entries share a write. */
function runsOf(entries: readonly Entry[]): { position: number; buffers: Buffer[] }[] {
  const runs: ReturnType<typeof runsOf> = []
  let end = -1
  for (const { position, bytes } of entries) {
    if (position === end) runs.at(-1)?.buffers.push(bytes)
    else runs.push({ position, buffers: [bytes] })
    end = position + bytes.length
  }
  return runs
}
