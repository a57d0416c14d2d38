// The page of a topic's records that have a key or an id, from the brokers' index.

import { findMessages } from '@samsa/kafka-client/records/message-search'
import type { ReadRecord } from '@samsa/kafka-client/records/records'
import { HttpError } from '../http/errors.ts'
import type { Call } from '../http/routes.ts'
import { searchTextMax } from '../limits.ts'
import { cursorOf, parseCursor } from '../records/cursor.ts'
import type { TimeRange } from './time-range.ts'

export interface FoundPage {
  readonly records: readonly (ReadRecord & { readonly isWaiting: boolean })[]
  readonly cursor: string
  /** False also if a partition was not searched to its start: the next page tries again. */
  readonly isDone: boolean
  readonly problem: string | null
}

/** `lookup` is the key or id. The records are committed ones, newest first. */
export async function foundPage(call: Call, times: TimeRange, limit: number): Promise<FoundPage> {
  const { cluster, names, query } = call
  const [topic, text] = [names.topic ?? '', query.get('lookup')?.trim() ?? '']
  if (text.length > searchTextMax) {
    throw new HttpError(400, `a search has at most ${searchTextMax} characters`)
  }
  if ((query.get('from') ?? 'newest') !== 'newest' || query.get('back') === '0') {
    throw new HttpError(400, 'a search by key or id lists the newest messages first')
  }
  const before = await startsOf(call)
  const { records, isFull, problem } = await findMessages(cluster, {
    topic,
    text,
    beginMs: Math.max(times.sinceMs, Number.MIN_SAFE_INTEGER),
    endMs: Math.min(times.untilMs, Number.MAX_SAFE_INTEGER),
    limit,
    before: [...before],
  })
  for (const { partition, offset } of records) before.set(partition, offset)
  return { records, cursor: cursorOf(before), isDone: !isFull && problem === null, problem }
}

/** By partition, the offset before which the page begins. */
async function startsOf({ cluster, names, query }: Call): Promise<Map<number, number>> {
  const [topic, cursor, chosen] = [names.topic ?? '', query.get('cursor'), query.get('partition')]
  if (cursor) return new Map(Array.from(parseCursor(cursor), ([at, offset]) => [at, offset ?? 0]))
  if (chosen === null) return new Map()
  const [found] = await cluster.retrying(() => cluster.refresh([topic]), {
    unknownTopicTimeoutMs: 0,
  })
  const all = found?.partitions.map(({ index }) => index) ?? []
  if (!all.includes(Number(chosen))) throw new HttpError(404, `${topic} has no partition ${chosen}`)
  return new Map(all.flatMap((index) => (index === Number(chosen) ? [] : [[index, 0]])))
}
