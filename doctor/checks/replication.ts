// Checks that topics have enough replicas, and a min.insync.replicas that suits their number.

import { counted } from '@samsa/kafka-client/counted'
import { nodeCount } from '@samsa/proto/node-brokers'
import { type Snapshot, valueOr } from '../snapshot.ts'
import {
  argumentOf,
  type Check,
  countedAs,
  notChecked,
  type Risk,
  settledPartitions,
  subject,
} from './check.ts'

/** The fewest replicas of any partition, by topic; the users' topics first. */
function replicationFactors(snapshot: Snapshot): [topic: string, factor: number][] {
  const factors = new Map<string, number>()
  const partitions = settledPartitions(snapshot)
  partitions.sort((a, b) => Number(a.isInternal) - Number(b.isInternal))
  for (const { topic, replicas } of partitions) {
    factors.set(topic, Math.min(factors.get(topic) ?? Infinity, replicas.length))
  }
  return [...factors]
}

export const checkReplication: Check = (snapshot) => {
  if (snapshot.partitions.kind === 'unknown') return notChecked(snapshot.partitions)
  const subjects = replicationFactors(snapshot)
    .filter(([, factor]) => factor === 1)
    .map(([topic]) => subject('topic', topic))
  const factor = Math.min(3, nodeCount(snapshot.state.brokers))
  const topic = argumentOf(subjects, 'TOPIC')
  const risk: Risk = {
    id: 'single-replica',
    severity: 'warning',
    summary:
      `${countedAs(subjects.length, 'topic', 'has', 'have')} a single replica. Such a topic is ` +
      'unavailable while its broker is down, and is lost with its disk.',
    subjects,
    fix:
      factor === 1
        ? 'Run three nodes, set default.replication.factor=3, and then add the missing replicas.'
        : `Add replicas, and set default.replication.factor=${factor} for new topics.`,
    command:
      factor === 1
        ? 'samsa partition reassign --missing-replicas --execute'
        : `samsa partition reassign ${topic} --replication-factor ${factor} --execute`,
  }
  return { risks: [risk], gaps: [snapshot.hiddenTopics] }
}

export function minInsyncGap({ partitions, minInsync }: Snapshot): string | null {
  if (minInsync.kind === 'unknown') return `the configs of topics: ${minInsync.reason}`
  const topics = new Set(valueOr(partitions, []).map(({ topic }) => topic))
  for (const topic of minInsync.value.keys()) topics.delete(topic)
  const { size } = topics
  if (size === 0) return null
  return `the configs of ${counted(size, 'topic')} could not be read: that needs DescribeConfigs`
}

export const checkMinInsync: Check = (snapshot) => {
  if (snapshot.partitions.kind === 'unknown') return notChecked(snapshot.partitions)
  if (snapshot.minInsync.kind === 'unknown') return notChecked(snapshot.minInsync)
  const configured = snapshot.minInsync.value
  const factors = replicationFactors(snapshot)
  const where = (matches: (topic: { min: number; factor: number }) => boolean) =>
    factors.flatMap(([topic, factor]) => {
      const min = configured.get(topic)
      if (min === undefined || !matches({ min, factor })) return []
      return [subject('topic', topic, `${counted(factor, 'replica')}, min.insync.replicas=${min}`)]
    })
  const unsafe = where(({ min, factor }) => min <= 1 && factor > 1)
  // Samsa requires at most as many replicas as there are.
  const isAbove = ({ min, factor }: { min: number; factor: number }) =>
    min > factor && !snapshot.isSamsa
  const strict = where((one) => one.min >= one.factor && one.factor > 1 && !isAbove(one))
  const above = where(isAbove)
  const about = (subjects: Risk['subjects'], what: string) => ({
    severity: 'warning' as const,
    summary: `${countedAs(subjects.length, 'topic', 'has', 'have')} ${what}`,
    subjects,
    fix: 'Give each topic at least three replicas, and then require two of them.',
    command: `samsa config set --topic ${argumentOf(subjects, 'TOPIC')} min.insync.replicas=2`,
  })
  const risks: Risk[] = [
    {
      id: 'min-insync-unsafe',
      ...about(
        unsafe,
        'min.insync.replicas=1. While the followers are out of sync, the leader alone ' +
          'acknowledges writes with acks=all, and these records are lost with its disk.',
      ),
    },
    {
      id: 'min-insync-all-replicas',
      ...about(
        strict,
        'a min.insync.replicas that requires all replicas. Writes with acks=all are refused ' +
          'whenever one broker is down, even for a restart.',
      ),
    },
    {
      id: 'min-insync-above-replicas',
      ...about(
        above,
        'a min.insync.replicas above the number of replicas. Depending on the version of Kafka, ' +
          'writes with acks=all are always refused, or need all replicas.',
      ),
    },
  ]
  return { risks, gaps: [snapshot.hiddenTopics, minInsyncGap(snapshot)] }
}
