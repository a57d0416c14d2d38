// The file in a stray log's folder that says what the log was: its folder's name may be shortened,
// and the checkpoints of the log directory forget it.

import { join } from 'node:path'
import { readFileIfExists, replaceFile } from '../../disk/atomic-file.ts'
import type { Disk } from '../../disk/disk.ts'
import { strayNoteFile } from '../file-names.ts'
import type { TopicId } from '../partition-log.ts'

/** Why a log is not served; docs/operating/stray-logs.md explains each. */
export type StrayReason = 'unknown-topic' | 'not-assigned' | 'diverged' | 'left-over'

export interface StrayNote {
  readonly topic: string
  readonly partition: number
  readonly topicId: TopicId | null
  readonly reason: StrayReason
  /** The log is served again if this broker gets its partition of this topic, and has no log. */
  readonly returnsFor: TopicId | null
  readonly logStartOffset: number
  readonly highWatermark: number
  /** Everything below it is on the device; -1, like the epoch, if the log was not loaded. */
  readonly logEndOffset: number
  readonly latestEpoch: number
}

export const notLoaded = { logStartOffset: 0, highWatermark: 0, logEndOffset: -1, latestEpoch: -1 }

/** Empty if there is none: up to format 2, and after a full disk. */
export async function readStrayNote(disk: Disk, folder: string): Promise<Partial<StrayNote>> {
  const content = await readFileIfExists(disk, join(folder, strayNoteFile))
  try {
    return { ...(JSON.parse(content?.toString() ?? '{}') as Partial<StrayNote>) }
  } catch {
    // Without its note a log is still listed, and can be adopted.
    return {}
  }
}

export function writeStrayNote(disk: Disk, folder: string, note: StrayNote): Promise<void> {
  const content = Buffer.from(`${JSON.stringify(note)}\n`)
  return replaceFile(disk, join(folder, strayNoteFile), content, 'durable')
}
