// Which records of a partition the stored sessions still need, for its retention. Pure.

import type { SourceId } from '../feed/types.ts'
import { type Range, recordCount, skipGaps, trimmed } from '../session/backlog.ts'
import type { Entry } from './entry.ts'

export interface NeedsCall {
  readonly shard: number
  readonly source: SourceId
  /** The log's start. What lay before it was trimmed on purpose. */
  readonly start: number
  /** The records before this offset cannot be kept. */
  readonly cutAt: number
}

export interface Needs {
  /** Infinite if nothing is needed. */
  readonly neededFrom: number
  /** The sessions of clients that need records before the cut. */
  readonly losers: { readonly entry: Entry; readonly missed: number }[]
}

export function needsOf(entries: Iterable<Entry>, { source, start, cutAt }: NeedsCall): Needs {
  let neededFrom = Number.POSITIVE_INFINITY
  const losers: Needs['losers'] = []
  for (const entry of entries) {
    const { session, receivers, members } = entry
    if (session === null) continue
    const ranges = trimmed(session.backlog, { source, from: start, to: Infinity }).filter(
      (item): item is Range => item.kind === 'range' && item.source === source,
    )
    for (const range of ranges) skipGaps(range)
    const sent = receivers.flatMap((one) => one.offsetsIn(source)).filter((at) => at >= start)
    const starts = ranges.filter(({ from, to }) => from < to).map(({ from }) => from)
    const first = [...starts, ...sent].reduce((a, b) => Math.min(a, b), Infinity)
    // The messages of a shared subscription belong to no client's session: it goes on without them.
    if (first >= cutAt || members[0]?.state.share !== null) {
      neededFrom = Math.min(neededFrom, Math.max(first, cutAt))
    } else losers.push({ entry, missed: recordCount(session.backlog) + sent.length })
  }
  return { neededFrom, losers }
}
