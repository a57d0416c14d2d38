// Decides whether a scan may begin at a log's recovery snapshot. Nothing deletes an outdated one:
// truncation, compaction and older releases all leave it, so it is checked against the files here.

import { join } from 'node:path'
import type { Disk } from '../../disk/disk.ts'
import { isNotFound } from '../../disk/disk-errors.ts'
import type { LeaderEpochs } from '../checkpoint/leader-epochs.ts'
import { recoverySnapshotFile } from '../file-names.ts'
import { decodeSnapshot, SnapshotDamagedError } from '../producer/producer-snapshot.ts'
import type { LoadedSnapshot } from '../producer/snapshot-files.ts'
import type { Segment, SegmentPrefix } from '../segment/segment.ts'
import { fingerprintOf } from './fingerprint.ts'
import { decodeRecoverySnapshot } from './snapshot-format.ts'

/** The part of a segment that needs no scan, and the producers at its end. */
export interface RecoveryStart extends LoadedSnapshot {
  readonly prefix: SegmentPrefix
}

interface FoundLog {
  readonly directory: string
  /** The one to scan. */
  readonly segment: Segment
  readonly recoveryPoint: number
  readonly epochs: LeaderEpochs
}

/** Null if the segment must be scanned whole. */
export async function readRecoveryStart(
  disk: Disk,
  { directory, segment, recoveryPoint, epochs }: FoundLog,
): Promise<RecoveryStart | null> {
  try {
    const content = await disk.readFile(join(directory, recoverySnapshotFile))
    const snapshot = decodeRecoverySnapshot(content)
    const lastOffset = snapshot.endOffset - 1
    // After a truncation the same batches may have been fetched again, but not flushed.
    if (lastOffset > recoveryPoint) return null
    if (epochs.epochFor(lastOffset) !== snapshot.leaderEpoch) return null
    const fingerprint = await fingerprintOf(segment, snapshot, snapshot.lastBatchPosition)
    if (fingerprint !== snapshot.fingerprint) return null
    const entries = decodeSnapshot(snapshot.producers)
    return { prefix: snapshot, offset: snapshot.endOffset, entries }
  } catch (error) {
    if (error instanceof SnapshotDamagedError || isNotFound(error)) return null
    throw error
  }
}
