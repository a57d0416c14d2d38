// Checks for brokers that their one core limits, while more brokers or partitions would help.

import { counted } from '@samsa/kafka-client/counted'
import { leaderWeight } from '@samsa/kafka-client/plan/traffic'
import type { MeasuredBroker } from '@samsa/proto/kafka/describe-load'
import { nodeOf } from '@samsa/proto/node-brokers'
import { fullCoreFraction, idleCoresMin } from '../limits.ts'
import { type Snapshot, valueOr } from '../snapshot.ts'
import {
  argumentOf,
  type Check,
  countedAs,
  listed,
  notChecked,
  type Risk,
  subject,
} from './check.ts'

export const checkLoad: Check = (snapshot) => {
  const { load, state, partitions } = snapshot
  if (load.kind === 'unknown') return notChecked(load)
  if (load.value === null) return notChecked({ reason: 'the brokers do not measure their load' })
  const { brokers, unmeasured } = load.value
  const full = brokers
    .filter(({ cpuFraction }) => cpuFraction >= fullCoreFraction)
    .map((broker) => ({ ...broker, idle: idleCoresOf(snapshot, brokers, broker.id) }))
  const besideIdle = full.flatMap(({ id, cpuFraction, idle }) => {
    if (idle === null || idle < idleCoresMin) return []
    const detail = `${Math.round(100 * cpuFraction)} % of a core, ${idle.toFixed(1)} cores idle`
    return [subject('node', id, detail)]
  })
  const byTopic = Map.groupBy(valueOr(partitions, []), ({ topic }) => topic)
  const narrow = [...new Set(full.flatMap(mainTopicOf))].flatMap((topic) => {
    const count = byTopic.get(topic)?.length ?? Number.POSITIVE_INFINITY
    return count < state.brokers.length
      ? [subject('topic', topic, counted(count, 'partition'))]
      : []
  })
  const risks: Risk[] = [
    {
      id: 'full-core',
      severity: 'warning',
      summary:
        `${countedAs(besideIdle.length, 'broker', 'uses', 'use')} nearly a whole core on a ` +
        'machine with idle cores. A broker cannot use more than one for its main work.',
      subjects: besideIdle,
      fix:
        'Unless other brokers have room, run more on the node with samsa.brokers ' +
        '(docs/operating/cores.md). Then spread the partitions over the brokers.',
      command: 'samsa partition rebalance --execute',
    },
    {
      id: 'few-partitions',
      severity: 'info',
      summary:
        `${countedAs(narrow.length, 'topic', 'keeps', 'keep')} a broker busy, with fewer ` +
        `partitions than the ${state.brokers.length} brokers that could share the work.`,
      subjects: narrow,
      fix: 'Add partitions. Keys then go to other partitions, and lose their order once.',
      command: `samsa topic alter ${argumentOf(narrow, 'TOPIC')} --partitions ${state.brokers.length}`,
    },
  ]
  // One of this release has no load only in its first seconds, so it was not busy for a minute.
  const unknownIds = [...unmeasured, ...full.map(({ id }) => id)].filter(
    (id) => idleCoresOf(snapshot, brokers, id) === null,
  )
  const gap = `these brokers do not report their load or their cores: ${listed(unknownIds)}`
  return { risks, gaps: [unknownIds.length > 0 ? gap : null] }
}

/** A container may use fewer cores than its machine has idle. Null if the broker does not say. */
function idleCoresOf(
  { state, brokers }: Snapshot,
  measured: readonly MeasuredBroker[],
  brokerId: number,
): number | null {
  const description = brokers.find(({ id }) => id === brokerId)?.description
  const cores = description && valueOr(description, null)?.cores
  if (cores === undefined) return null
  const nodes = new Map(state.brokers.map((broker) => [broker.id, nodeOf(broker)]))
  const own = measured.filter(({ id }) => nodes.get(id) === nodes.get(brokerId))
  return Math.min(cores.idle, cores.usable - own.reduce((sum, one) => sum + one.cpuFraction, 0))
}

/** The topic with more than half of the traffic that the broker leads, if there is one. */
function mainTopicOf({ partitions }: MeasuredBroker): string[] {
  const weightOf = (some: typeof partitions) =>
    some.reduce((sum, one) => sum + leaderWeight(one), 0)
  const half = weightOf(partitions) / 2
  const topics = [...Map.groupBy(partitions, ({ topic }) => topic)]
  return topics.filter(([, own]) => weightOf(own) > half).map(([topic]) => topic)
}
