// Small files that are replaced whole: a reader, or a start after a crash, finds the old content or
// the new, never a mix.

import { dirname } from 'node:path'
import type { LimitedTasks } from '@samsa/proto/limited-tasks'
import type { Disk } from './disk.ts'
import { isNotFound } from './disk-errors.ts'

/** Suffix of the new file until it replaces the old one, as in Kafka. */
export const temporarySuffix = '.tmp'

/**
 * `durable`: the new content survives power loss, which costs two syncs. `syncs`: the same, and
 * those two wait their turn there. `rebuildable`: power loss may leave the old content or an empty
 * file.
 */
export type Durability = 'durable' | { readonly syncs: LimitedTasks } | 'rebuildable'

export async function replaceFile(
  disk: Disk,
  path: string,
  content: Buffer,
  durability: Durability,
): Promise<void> {
  const temporary = path + temporarySuffix
  const file = await disk.open(temporary, 'create')
  try {
    await file.truncate(0)
    await file.write([content], 0)
    await syncFor(durability, () => file.sync())
  } finally {
    await file.close()
  }
  await disk.rename(temporary, path)
  await syncFor(durability, () => disk.syncDirectory(dirname(path)))
}

async function syncFor(durability: Durability, sync: () => Promise<void>): Promise<void> {
  if (durability === 'durable') await sync()
  else if (durability !== 'rebuildable') await durability.syncs.run(sync)
}

export async function readFileIfExists(disk: Disk, path: string): Promise<Buffer | null> {
  try {
    return await disk.readFile(path)
  } catch (error) {
    if (isNotFound(error)) return null
    throw error
  }
}
