// The data for lists, computed once per survey for all users: a row per topic, and each group's lag
// per topic. Pure.

import type { PartitionState } from '@samsa/kafka-client/topics/partitions'
import type { TopicRow } from '../model.ts'
import { type TopicLag, topicLags } from './lags.ts'
import { leaderSizes, type Measured } from './rates.ts'
import type { Survey } from './survey.ts'

export interface Summary {
  readonly topics: ReadonlyMap<string, TopicRow>
  /** By group. */
  readonly lags: ReadonlyMap<string, readonly TopicLag[]>
}

export function summaryOf(survey: Survey, measured: Measured | null): Summary {
  const sizes = leaderSizes(survey)
  const bytes = new Map<string, number>()
  for (const { topic, index } of survey.partitions) {
    const size = sizes.get(`${topic}-${index}`)
    if (size !== undefined) bytes.set(topic, (bytes.get(topic) ?? 0) + size)
  }
  const rows = rowsOf(survey.partitions).map((row): [string, TopicRow] => {
    const recordsIn = measured?.topics.get(row.name)?.records ?? null
    return [row.name, { ...row, bytes: bytes.get(row.name) ?? null, recordsIn }]
  })
  return { topics: new Map(rows), lags: topicLags(survey) }
}

type Listed = Pick<PartitionState, 'topic' | 'isInternal' | 'replicas' | 'isr' | 'leader'>

/** Without sizes and rates. */
export function rowsOf(partitions: readonly Listed[]): TopicRow[] {
  return [...Map.groupBy(partitions, ({ topic }) => topic)].map(([name, all]) => ({
    name,
    isInternal: all[0]?.isInternal ?? false,
    partitions: all.length,
    replicas: Math.min(...all.map(({ replicas }) => replicas.length)),
    outOfSync: all.filter(({ isr, replicas }) => isr.length < replicas.length).length,
    leaderless: all.filter(({ leader }) => leader < 0).length,
    bytes: null,
    recordsIn: null,
  }))
}
