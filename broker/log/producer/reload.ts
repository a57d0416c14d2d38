// Rebuilds the producers after a truncation or at start: from the latest snapshot and the batches
// after it.

import { baseOffset } from '@samsa/proto/record/batch'
import { NoBatchError } from '../log-errors.ts'
import type { Segment } from '../segment/segment.ts'
import { locateBatch } from '../segment/segment-locate.ts'
import { scanBatches } from '../segment/segment-scan.ts'
import type { ProducerEntry } from './producer-entry.ts'
import { isExpired, type ProducerState } from './producer-state.ts'
import type { LoadedSnapshot, SnapshotFiles } from './snapshot-files.ts'

export interface ReloadOptions {
  readonly producers: ProducerState
  readonly snapshots: SnapshotFiles
  /** Used in place of the latest of `snapshots`. */
  readonly known?: LoadedSnapshot | null
  readonly segments: readonly Segment[]
  /** Only batches below it are applied. */
  readonly endOffset: number
  readonly nowMs: number
  readonly expirationMs: number
}

export async function reloadProducers(options: ReloadOptions): Promise<void> {
  const { producers, snapshots, segments, endOffset, nowMs, expirationMs } = options
  const firstOffset = segments[0]?.baseOffset ?? 0
  const latest = options.known ?? (await snapshots.loadLatest(endOffset))
  // A crash may leave a snapshot from before the first segment. Its transactions may have ended
  // since.
  const snapshot = latest !== null && latest.offset >= firstOffset ? latest : null
  const entries = snapshot?.entries ?? []
  for (const entry of entries) {
    if (entry.writtenMs < 0) entry.writtenMs = writtenMsOf(entry, nowMs)
  }
  const live = entries.filter((entry) => !isExpired(entry, nowMs, expirationMs))
  producers.restore(live, snapshot?.offset ?? firstOffset)
  for (const [index, segment] of segments.entries()) {
    const from = producers.endOffset
    const nextBase = segments[index + 1]?.baseOffset ?? Number.MAX_SAFE_INTEGER
    if (nextBase <= from || segment.baseOffset >= endOffset || from >= endOffset) continue
    const scan = await scanBatches({
      file: segment.file,
      from: await locateBatch(segment, from),
      to: segment.writtenBytes,
      nextOffset: segment.baseOffset,
      checkCrc: false,
      onBatch: (buffer, at) => {
        if (baseOffset(buffer, at) >= endOffset) return false
        producers.apply(buffer, at, nowMs)
        return true
      },
    })
    if (scan.damage !== null) throw new NoBatchError(segment.file.path, scan.position)
  }
  producers.endOffset = endOffset
}

/** Kafka's snapshots have only the record timestamp, which may be wrong. */
function writtenMsOf({ lastTimestamp }: ProducerEntry, nowMs: number): number {
  return lastTimestamp >= 0 && lastTimestamp <= nowMs ? Number(lastTimestamp) : nowMs
}
