// What a session has yet to send, in order: ranges of the log, which are matched again when they
// are read, and retained messages. It holds no payloads, and drops nothing when it is full. Pure,
// and a stored format.

import type { Positions, SourceId } from '../feed/types.ts'
import { decompressed, type Gaps, longerHalf, packed, withGap, withoutFirst } from './gaps.ts'
import { exactRangesMax, gapRecordsMin, gapsMax } from './limits.ts'

export interface Range {
  readonly kind: 'range'
  readonly source: SourceId
  from: number
  /** Exclusive. */
  to: number
  /** The session's, when the records arrived: later subscriptions do not apply to them. */
  readonly version: number
  /** QoS 0 was passed over after `to`, because the client was away. */
  isPassed?: boolean
  /** The range has grown over such records, so QoS 0 before this offset is not sent. */
  qos0From?: number
  gaps?: Gaps
}

/** The retained messages for one SUBSCRIBE. */
export interface RetainedCursor {
  readonly kind: 'retained'
  readonly filters: string[]
  /** The last name that was sent for the first filter. */
  after: string
  readonly positions: Positions
}

export type Backlog = (Range | RetainedCursor)[]

export function lastRange(backlog: Backlog, source: SourceId): Range | undefined {
  return backlog.findLast((item): item is Range => item.kind === 'range' && item.source === source)
}

export function append(backlog: Backlog, source: SourceId, offset: number, version: number): void {
  const last = lastRange(backlog, source)
  const grows = last?.to === offset || backlog.length >= exactRangesMax
  if (!grows || last?.version !== version) {
    backlog.push({ kind: 'range', source, from: offset, to: offset + 1, version })
    return
  }
  if (last.isPassed) Object.assign(last, { isPassed: false, qos0From: offset })
  if (offset - last.to >= gapRecordsMin) noteGap(backlog, last, offset)
  last.to = offset + 1
}

function noteGap(backlog: Backlog, last: Range, offset: number): void {
  last.gaps = withGap(last.gaps, { from: last.to, to: offset })
  const ranges = backlog.filter((item) => item.kind === 'range')
  if (ranges.reduce((sum, { gaps = [] }) => sum + gaps.length / 2, 0) <= gapsMax) return
  for (const range of ranges) if (range.gaps) range.gaps = longerHalf(range.gaps)
}

/** Moves the range's start out of a gap, and forgets the gaps before it. */
export function skipGaps(range: Range): void {
  while (range.gaps !== undefined) {
    const [first] = decompressed(range.gaps)
    if (first === undefined || first.from > range.from) return
    range.from = Math.max(range.from, first.to)
    range.gaps = withoutFirst(range.gaps)
  }
}

/** Where a read from the start of `first` ends: at the first long run of others' records. */
export function readEnd(backlog: Backlog, first: Range): number {
  let end = first.from
  for (const item of backlog) {
    if (item.kind !== 'range' || item.source !== first.source) continue
    if (item.from < first.from || item.from - end >= gapRecordsMin) break
    for (const { from } of decompressed(item.gaps)) if (from > item.from) return Math.max(end, from)
    end = Math.max(end, item.to)
  }
  return end
}

/** For a record of QoS 0 that the session does not get. Returns whether the backlog has changed. */
export function skipRecord(backlog: Backlog, source: SourceId): boolean {
  const last = lastRange(backlog, source)
  if (last === undefined || last.isPassed) return false
  last.isPassed = true
  return true
}

export function prepend(backlog: Backlog, source: SourceId, offset: number): void {
  // No session reaches this version, so the range never grows over what was sent after it.
  const version = Number.MAX_SAFE_INTEGER
  backlog.unshift({ kind: 'range', source, from: offset, to: offset + 1, version })
}

/** Without the source's offsets outside of `kept`. */
export function trimmed(backlog: Backlog, kept: Pick<Range, 'source' | 'from' | 'to'>): Backlog {
  return backlog.flatMap((item): Backlog => {
    if (item.kind !== 'range' || item.source !== kept.source) return [item]
    const [from, to] = [Math.max(item.from, kept.from), Math.min(item.to, kept.to)]
    // Other records will get the offsets that the log has lost.
    const gaps = packed([...decompressed(item.gaps)].filter((gap) => gap.to < to))
    return from < to ? [{ ...item, from, to, ...(item.gaps && { gaps }) }] : []
  })
}

export function recordCount(backlog: Backlog): number {
  let count = 0
  for (const item of backlog) {
    if (item.kind !== 'range') continue
    count += item.to - item.from
    for (const { from, to } of decompressed(item.gaps)) {
      count -= Math.max(0, Math.min(to, item.to) - Math.max(from, item.from))
    }
  }
  return count
}

/** Estimated, in memory or stored. */
export function backlogBytes(backlog: Backlog): number {
  let bytes = 100 * backlog.length
  for (const item of backlog) {
    if (item.kind === 'range') {
      bytes += 8 * (item.gaps?.length ?? 0)
      continue
    }
    bytes += 50 * Object.keys(item.positions).length
    for (const filter of item.filters) bytes += filterBytes(filter)
  }
  return bytes
}

export function filterBytes(filter: string): number {
  return 30 + 3 * filter.length
}
