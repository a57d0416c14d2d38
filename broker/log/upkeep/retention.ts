// Decides which of a log's oldest segments to delete: by retention.ms, retention.bytes or the log
// start offset. Never a segment with an offset at or above the high watermark, or with a delayed
// record that is not delivered yet (broker/queues/held).

import type { LogState } from '../log-state.ts'
import type { Overdue } from '../partition-log.ts'

export interface RetentionDecision {
  /** Number of segments to delete, starting with the oldest. */
  readonly count: number
  readonly reason: string
  /** The next segments, if only undelivered records keep them. */
  readonly overdue?: Overdue
}

/**
 * `isWanted` is called before each segment, since checking one may read it; false ends the search.
 */
export async function decideRetention(
  state: LogState,
  nowMs: number,
  isWanted = () => true,
): Promise<RetentionDecision> {
  const old = await decideOld(state, nowMs, isWanted)
  if (!state.config.holdsRecords) return old
  const oldCount = Math.min(old.count, state.segments.count)
  let count = 0
  while (count < oldCount && endOf(state, count) <= state.keepFrom) count++
  if (count === oldCount) return { count, reason: old.reason }
  const kept = state.segments.all.slice(count, oldCount)
  const bytes = kept.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  return { count, reason: old.reason, overdue: { offset: endOf(state, oldCount - 1), bytes } }
}

async function decideOld(
  state: LogState,
  nowMs: number,
  isWanted: () => boolean,
): Promise<RetentionDecision> {
  const { config, segments } = state
  const byStart = countWhile(state, (index) => endOf(state, index) <= state.logStartOffset)
  if (!config.cleanupPolicy.delete) return { count: byStart, reason: 'below the log start' }
  const byTime = await countOlder(state, nowMs, isWanted)
  const bySize = countOversize(state)
  const count = Math.max(byStart, byTime, bySize)
  // The count may include the active segment, by time or size; the caller then rolls the log.
  const reason =
    count === byTime && byTime > 0
      ? `older than retention.ms ${config.retentionMs}`
      : count === bySize && bySize > 0
        ? `log larger than retention.bytes ${config.retentionBytes}`
        : 'below the log start'
  return { count: Math.min(count, segments.count), reason }
}

/** The offset after a segment. */
export function endOf(state: LogState, index: number): number {
  const { segments, logEndOffset } = state
  return index + 1 < segments.count ? segments.at(index + 1).baseOffset : logEndOffset
}

function mayGo(state: LogState, index: number): boolean {
  const segment = state.segments.at(index)
  const isEmptyActive = index === state.segments.count - 1 && segment.sizeBytes === 0
  const end = endOf(state, index)
  return !isEmptyActive && end <= state.highWatermark
}

function countWhile(state: LogState, holds: (index: number) => boolean): number {
  let count = 0
  // The active segment is never deleted for being below the log start.
  while (count < state.segments.count - 1 && mayGo(state, count) && holds(count)) count++
  return count
}

async function countOlder(
  state: LogState,
  nowMs: number,
  isWanted: () => boolean,
): Promise<number> {
  const { retentionMs } = state.config
  if (retentionMs < 0) return 0
  let count = 0
  while (count < state.segments.count && mayGo(state, count) && isWanted()) {
    const segment = state.segments.at(count)
    const oldestMs = nowMs - retentionMs
    if ((await segment.retentionTimestamp()) >= oldestMs) break
    if (await segment.hidesSince(oldestMs)) break
    count++
  }
  return count
}

function countOversize(state: LogState): number {
  const { retentionBytes } = state.config
  if (retentionBytes < 0) return 0
  let over = state.segments.sizeBytes - retentionBytes
  let count = 0
  while (count < state.segments.count && mayGo(state, count)) {
    over -= state.segments.at(count).sizeBytes
    if (over < 0) break
    count++
  }
  return count
}
