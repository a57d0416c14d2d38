// Decides which segments of a log can be cleaned and whether it is worthwhile, by Kafka's rules for
// the dirty ratio and the compaction lags. Changes nothing.

import type { LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'

export interface CleanPlan {
  /** The log's first segments, up to the first that must not be cleaned. */
  readonly segments: readonly Segment[]
  readonly firstDirtyOffset: number
  /** End offset of the last of the segments. */
  readonly uncleanableOffset: number
  readonly cleanBytes: number
  readonly dirtyBytes: number
  /** How long a record has waited beyond max.compaction.lag.ms; 0 if none has. */
  readonly delayMs: number
  /** Whether the log should be cleaned now. */
  readonly isDue: boolean
}

/** `nextHorizonMs`: when the first tombstone or marker in the clean part may be removed. */
export async function planClean(
  state: LogState,
  nextHorizonMs: number | null,
  nowMs: number,
): Promise<CleanPlan> {
  const { segments, config } = state
  const firstDirtyOffset = findFirstDirty(state)
  const uncleanableOffset = await findUncleanable(state, firstDirtyOffset, nowMs)
  // Only segments that can be cleaned completely.
  const cleanable = segments.all.filter((segment, index) => {
    const next = segments.all[index + 1]
    return next !== undefined && next.baseOffset <= uncleanableOffset && isFinal(segment)
  })
  const end = endOf(state, cleanable.length, firstDirtyOffset)
  const isDirty = (_segment: Segment, index: number) =>
    endOf(state, index + 1, 0) > firstDirtyOffset
  const dirty = cleanable.filter(isDirty)
  const dirtyBytes = sizeOf(dirty)
  const cleanBytes = sizeOf(cleanable) - dirtyBytes
  const delayMs = await delayOf(state, dirty, nowMs)
  const ratio = dirtyRatio({ cleanBytes, dirtyBytes })
  const isHorizonPast = nextHorizonMs !== null && nextHorizonMs <= nowMs
  return {
    segments: cleanable,
    firstDirtyOffset: Math.min(firstDirtyOffset, end),
    uncleanableOffset: end,
    cleanBytes,
    dirtyBytes,
    delayMs,
    isDue:
      (dirtyBytes > 0 && (ratio > config.minCleanableDirtyRatio || delayMs > 0)) ||
      (isHorizonPast && cleanable.length > 0),
  }
}

export function dirtyRatio({
  cleanBytes,
  dirtyBytes,
}: {
  cleanBytes: number
  dirtyBytes: number
}): number {
  return dirtyBytes === 0 ? 0 : dirtyBytes / (cleanBytes + dirtyBytes)
}

/**
 * After a truncation, the cleaned offset may lie beyond the start of the active segment: then the
 * whole log counts as dirty.
 */
function findFirstDirty({ cleanedTo, logStartOffset, segments }: LogState): number {
  if (cleanedTo > segments.active.baseOffset) return segments.first.baseOffset
  return Math.max(cleanedTo, Math.min(logStartOffset, segments.active.baseOffset))
}

async function findUncleanable(
  state: LogState,
  firstDirtyOffset: number,
  nowMs: number,
): Promise<number> {
  const { segments, config, lastStableOffset, recoveryPoint } = state
  // Only flushed segments: the rest is scanned after a crash and must not have changed.
  const stable = Math.min(lastStableOffset, recoveryPoint, segments.active.baseOffset)
  const end = Math.min(stable, heldForTable(state))
  if (config.minCompactionLagMs <= 0) return end
  for (const [index, segment] of segments.all.entries()) {
    if (segment === segments.active) break
    if (endOf(state, index + 1, 0) <= firstDirtyOffset) continue
    const largest = await segment.largestTimestamp()
    const isYoung = (largest?.timestamp ?? -1) > nowMs - config.minCompactionLagMs
    if (isYoung) return Math.min(end, segment.baseOffset)
  }
  return end
}

/** The records that the topic's table lacks stay, in as many of the last segments as it may hold. */
function heldForTable({ segments, config, tableEnd }: LogState): number {
  if (config.table === null) return Number.POSITIVE_INFINITY
  let [from, roomBytes] = [segments.active.baseOffset, config.table.waitBytesMax]
  for (const { baseOffset, sizeBytes } of segments.all.slice(0, -1).toReversed()) {
    // A segment that exceeds the limit by itself would otherwise never wait.
    if (roomBytes <= 0) break
    roomBytes -= sizeBytes
    from = baseOffset
  }
  return Math.max(tableEnd, from)
}

/** Until it is sealed, a failed write can make a closed segment active again. */
function isFinal(segment: Segment): boolean {
  return segment.isSealed && segment.writtenBytes === segment.sizeBytes
}

/** End offset of the first `count` segments. */
function endOf({ segments }: LogState, count: number, none: number): number {
  if (count === 0) return none
  return segments.all[count]?.baseOffset ?? Number.MAX_SAFE_INTEGER
}

function sizeOf(segments: readonly Segment[]): number {
  return segments.reduce((sum, segment) => sum + segment.sizeBytes, 0)
}

async function delayOf(
  { config }: LogState,
  dirty: readonly Segment[],
  nowMs: number,
): Promise<number> {
  const until = nowMs - config.maxCompactionLagMs
  if (until <= 0) return 0
  let delayMs = 0
  for (const segment of dirty) {
    const first = await segment.firstTimestamp()
    if (first === null || first <= 0 || first >= until) continue
    delayMs = Math.max(delayMs, until - Number(first))
  }
  return delayMs
}
