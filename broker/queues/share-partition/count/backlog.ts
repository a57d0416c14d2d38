// The one count of a share partition's unfinished messages, which every protocol, command and
// metric translates: the states in its window, less the offsets that have no record.

import type { WindowView } from '../window-view.ts'
import type { RecordCounts } from './record-counts.ts'

export interface ShareBacklog {
  /** They wait for a consumer, or for an earlier message of their key. */
  readonly ready: number
  /** A consumer has them, or may have. */
  readonly locked: number
  /** They wait for a retry. */
  readonly paused: number
  /** Given up; their dead letters are not written yet. */
  readonly dying: number
}

/** Exact after `prepareBacklog` with the same end; before it, `ready` may be too high. */
export function backlogOf(window: WindowView, records: RecordCounts, end: number): ShareBacklog {
  let holes = 0
  for (const [from, to] of unread(window, records, end)) holes += records.holes(from, to)
  const { locked, storedLocks, delayed, archiving: dying } = window
  const ready = window.ready(end) - holes
  return { ready, locked: locked + storedLocks, paused: delayed - storedLocks, dying }
}

/** Undefined if nothing has to be read. */
export function prepareBacklog(
  window: WindowView,
  records: RecordCounts,
  end: number,
): Promise<void> | undefined {
  return records.prepare(unread(window, records, end).flat())
}

/** The ready offsets that were never delivered, and may have no record. The ends are exclusive. */
function unread(window: WindowView, records: RecordCounts, end: number): [number, number][] {
  const ranges: [number, number][] = []
  for (const { first, last } of window.undeliveredRuns()) {
    if (!records.mayHaveHoles(first)) return ranges
    ranges.push([first, last + 1])
  }
  if (window.endOffset < end) ranges.push([window.endOffset, end])
  return ranges
}
