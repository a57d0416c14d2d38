// Replaces segments by the cleaned one made from them, so that a crash at any point leaves either
// the old or the new log. The file names are Kafka's: .cleaned files are discarded after a crash;
// once the log file is named .swap, a restart completes the replacement (swap-recovery.ts).

import { assert } from '../../runtime/assert.ts'
import { cleanedSuffix, deletedSuffix, swapSuffix } from '../file-names.ts'
import type { LogEnvironment } from '../log-environment.ts'
import type { LogState } from '../log-state.ts'
import { Segment } from '../segment/segment.ts'

/**
 * `old` is a run of the log's segments; their cleaned files are on the device and have `sizeBytes`
 * of records. Returns the new segment. Nothing else may change the log's files meanwhile.
 */
export async function swapSegments(
  state: LogState,
  environment: LogEnvironment,
  old: readonly Segment[],
  sizeBytes: number,
): Promise<Segment> {
  const { segments, identity, snapshots } = state
  const [first] = old
  assert(first !== undefined && !old.includes(segments.active), 'segments that are closed')
  const { disk } = environment.context.files
  const creation = { createdMs: environment.clock.nowMs(), jitterMs: 0 }
  const { directory } = identity
  const fresh = new Segment(
    environment.context,
    directory,
    first.baseOffset,
    creation,
    cleanedSuffix,
  )
  await fresh.load()
  // If the files are not those that were cleaned, the old segments are kept.
  const { path } = fresh.file
  assert(fresh.sizeBytes === sizeBytes, `${path} has ${fresh.sizeBytes} bytes, not ${sizeBytes}`)
  await fresh.renameAll(cleanedSuffix, swapSuffix)
  await disk.syncDirectory(directory)
  segments.replace(old, fresh)
  // An old segment's log file is renamed last: while it exists, its indexes are the old ones, too.
  for (const segment of old.toReversed()) await segment.renameAll('', deletedSuffix)
  await disk.syncDirectory(directory)
  await fresh.renameAll(swapSuffix, '')
  await disk.syncDirectory(directory)
  // A producer snapshot belongs to the start of a segment; those of the removed segments are
  // obsolete.
  const bases = new Set(old.slice(1).map((segment) => segment.baseOffset))
  await snapshots.removeAt(bases)
  return fresh
}
