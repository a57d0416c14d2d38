// Carries the positions of stored sessions into a restored cluster, so that they get the messages
// that waited for them. Drops offsets beyond a restored log's end: new records get them. Pure.

import type { TopicIdPartition } from '../../../peer/gateway/leader.ts'
import { parseSourceId, sourceId } from '../feed/source-id.ts'
import type { Positions, SourceId } from '../feed/types.ts'
import { type Backlog, trimmed } from '../session/backlog.ts'
import type { Unacked, Values } from './records.ts'

export interface Restore {
  /** Of the cluster and its ancestors, with this one. */
  readonly restores: number
  readonly endOf: (place: TopicIdPartition) => number
}

/** Returns the new value; null if it stays. Throws a SyntaxError. */
export function restoredSessionValue(
  { key, value }: { readonly key: Buffer; readonly value: Buffer },
  restore: Restore,
): Buffer | null {
  const [type] = JSON.parse(key.toString()) as [keyof Values]
  const change = <Stored>(changed: (stored: Stored) => Stored) =>
    Buffer.from(JSON.stringify(changed(JSON.parse(value.toString()) as Stored)))
  if (type === 'positions') return change<Positions>((all) => restoredPositions(all, restore))
  if (type === 'session') {
    return change<Values['session']>((session) => ({
      ...session,
      backlog: restoredBacklog(session.backlog, restore),
      offered: restoredPositions(session.offered, restore),
    }))
  }
  if (type !== 'inFlight') return null
  return change<Values['inFlight']>((inFlight) => ({
    ...inFlight,
    sent: inFlight.sent.map((one) => restoredUnacked(one, restore)),
  }))
}

/** Null for a source of an earlier ancestor, whose offsets may have been used again since. */
function successorOf(source: SourceId, { restores, endOf }: Restore) {
  const former = parseSourceId(source)
  if (former.restores !== restores - 1) return null
  return { source: sourceId(former.place, restores), end: endOf(former.place) }
}

function restoredPositions(positions: Positions, restore: Restore): Positions {
  const entries = Object.entries(positions).map(([source, position]) => {
    const next = successorOf(source, restore)
    return next === null ? [source, position] : [next.source, Math.min(position, next.end)]
  })
  return Object.fromEntries(entries) as Positions
}

function restoredBacklog(backlog: Backlog, restore: Restore): Backlog {
  return backlog.flatMap((item): Backlog => {
    const next = item.kind === 'range' ? successorOf(item.source, restore) : null
    if (item.kind !== 'range' || next === null) return [item]
    const { source, end } = next
    // The range may grow again, over new records.
    const stale = item.qos0From !== undefined && { qos0From: Math.min(item.qos0From, end) }
    return trimmed([{ ...item, source, ...stale }], { source, from: 0, to: end })
  })
}

/** One that the backup lacks keeps its former source, and is given up like any that is gone. */
function restoredUnacked(unacked: Unacked, restore: Restore): Unacked {
  if (unacked.at === null || typeof unacked.at === 'string') return unacked
  const [source, offset] = unacked.at
  const next = successorOf(source, restore)
  return next === null || offset >= next.end ? unacked : { ...unacked, at: [next.source, offset] }
}
