// `samsa topic describe`: shows partitions with leader, replicas and offsets, and the topic's
// non-default configs.

import { bucketStatusIfAny } from '@samsa/kafka-client/bucket/requests'
import { isTiered } from '@samsa/kafka-client/bucket/tiers'
import type { Cluster, Partition, Topic } from '@samsa/kafka-client/cluster'
import { KafkaError } from '@samsa/kafka-client/errors'
import { supportedFeatures } from '@samsa/kafka-client/nodes/cluster-state'
import { replicaSizes } from '@samsa/kafka-client/nodes/log-dirs'
import { logEnds } from '@samsa/kafka-client/records/log-ends'
import {
  earliestTimestamp,
  latestTimestamp,
  listOffsets,
} from '@samsa/kafka-client/records/offsets'
import { type Config, describeConfigs } from '@samsa/kafka-client/topics/configs'
import {
  describePartitions,
  type PartitionState,
  withOfflineLeaders,
  withoutBrokers,
} from '@samsa/kafka-client/topics/partitions'
import { expandTopics } from '@samsa/kafka-client/topics/topic-names'
import { defineClientCommand } from '../command/client-command.ts'
import { type Io, write } from '../command/io.ts'
import { flag } from '../command/options.ts'
import { QueueOwners, queuesField, topicRelation } from '../command/queue-owners.ts'
import { paintFor } from '../format/colour.ts'
import { note, printJson } from '../format/print.ts'
import { type Column, formatTable } from '../format/table.ts'
import { formatSize } from '../units.ts'

interface PartitionView extends Partition {
  /**
   * Eligible leader replicas outside the ISR (KIP-966); null when the cluster does not report them.
   */
  readonly elr: readonly number[] | null
  /** Replicas on brokers or disks that are down, and a leader that cannot use its log. */
  readonly offline: readonly number[]
  /** null while the partition has no available leader. */
  readonly logStartOffset: number | null
  readonly logEndOffset: number | null
  /** Size of the leader's replica; null if the broker does not report it. */
  readonly sizeBytes: number | null
  /** Only for tiered topics; null if the leader does not report them. */
  readonly localStartOffset?: number | null
  readonly remoteBytes?: number | null
}

interface TopicView {
  readonly topic: Topic
  readonly partitions: readonly PartitionView[]
  readonly configs: readonly Config[]
}

export const topicDescribe = defineClientCommand({
  positionals: '[topic]...',
  options: {
    internal: flag('With no topic named: include the internal ones.'),
    unavailable: flag('Only partitions that are offline, leaderless, or not in sync everywhere.'),
  },
  notes: `The first replica is the preferred leader. ELIGIBLE replicas are out of sync but still
have every acknowledged record: they can lead when no in-sync replica is left. For a tiered topic,
SIZE is on the leader's disk, from LOCAL START on; REMOTE is in the bucket. The two overlap.`,
  async run({ options, positionals, cluster, io, json }) {
    const named = positionals.length > 0
    const requested = named ? await expandTopics(cluster, positionals) : null
    const all = await cluster.retrying(() => cluster.refresh(requested), {
      unknownTopicTimeoutMs: 0,
    })
    const listed = all.filter(({ isInternal }) => named || options.internal || !isInternal)
    const states = await statesOf(cluster, listed, io)
    const topics = listed.map((topic) => ({
      ...topic,
      partitions: topic.partitions.map((one) => {
        const { leader, isr } = states.get(`${topic.name}-${one.index}`) ?? one
        return { ...one, leader, isr }
      }),
    }))
    const sizes = await leaderSizes(cluster, topics)
    const views: TopicView[] = []
    for (const topic of topics) views.push(await viewOf(cluster, topic, states, sizes))
    const chosen = options.unavailable ? views.map(onlyUnavailable).filter(isNotEmpty) : views
    const shown = await withTiers(cluster, chosen)
    const owners = await QueueOwners.of(cluster)
    if (json)
      return await printJson(
        io,
        shown.map((view) => toJson(view, owners)),
      )
    for (const [index, view] of shown.entries()) {
      await printView(io, view, index > 0)
      const { name } = view.topic
      for (const queue of owners.ofTopic(name)) {
        await note(io, `${topicRelation(name, queue)}, which is deleted if the topic is`)
      }
    }
  },
})

/** By partition, as 'orders-3'. A broker counts only if it answers. */
async function statesOf(cluster: Cluster, topics: readonly Topic[], io: Io) {
  const brokers = cluster.brokers.map(({ id }) => id)
  const answering = await supportedFeatures(cluster, brokers)
  const silent = new Set(brokers.filter((id) => !answering.has(id)))
  for (const id of silent) await note(io, `broker ${id} does not answer, and counts as offline`)
  const listed = await describePartitions(
    cluster,
    topics.map(({ name }) => name),
  )
  const described = await withOfflineLeaders(cluster, withoutBrokers(listed, silent))
  return new Map(described.map((one) => [`${one.topic}-${one.index}`, one]))
}

async function viewOf(
  cluster: Cluster,
  topic: Topic,
  states: ReadonlyMap<string, PartitionState>,
  sizes: ReadonlyMap<string, number>,
): Promise<TopicView> {
  const stateOf = ({ index }: Partition) => states.get(`${topic.name}-${index}`)
  const led = topic.partitions.filter(
    (one) => one.leader >= 0 && stateOf(one)?.offline.includes(one.leader) !== true,
  )
  const at = async (timestamp: number) => {
    const queries = led.map(({ index, leader }) => ({
      topic: topic.name,
      partition: index,
      leader,
      timestamp,
    }))
    const { offsets, errorOf } = await logEnds(cluster, queries, timestamp)
    const first = queries.map((one) => ({
      ...one,
      offset: offsets.get(`${one.topic}-${one.partition}`),
    }))
    // A leader that answers may just be starting.
    const refused = first.filter(
      (one) => one.offset === undefined && errorOf(one) instanceof KafkaError,
    )
    const found = [...first, ...(await listOffsets(cluster, refused))]
    return new Map(found.map(({ partition, offset }) => [partition, offset]))
  }
  const [starts, ends] = [await at(earliestTimestamp), await at(latestTimestamp)]
  const configs = await describeConfigs(cluster, { type: 'topic', name: topic.name }, null)
  return {
    topic,
    partitions: topic.partitions.map((partition) => ({
      ...partition,
      elr: stateOf(partition)?.elr ?? null,
      offline: stateOf(partition)?.offline ?? [],
      logStartOffset: starts.get(partition.index) ?? null,
      logEndOffset: ends.get(partition.index) ?? null,
      sizeBytes: sizes.get(`${topic.name}-${partition.index}`) ?? null,
    })),
    configs: configs.filter(({ source }) => source === 'topic'),
  }
}

async function withTiers(cluster: Cluster, views: readonly TopicView[]): Promise<TopicView[]> {
  const names = views.filter(({ configs }) => isTiered(configs)).map(({ topic }) => topic.name)
  const status = names.length === 0 ? null : await bucketStatusIfAny(cluster, names)
  const topics = new Map(status?.topics.map((topic) => [topic.name, topic]))
  return views.map((view) => {
    const topic = topics.get(view.topic.name)
    if (!topic?.isTiered) return view
    const reports = new Map(topic.partitions.map((one) => [one.index, one]))
    const partitions = view.partitions.map((partition) => {
      const { localStartOffset = null, remoteBytes = null } = reports.get(partition.index) ?? {}
      return { ...partition, localStartOffset, remoteBytes }
    })
    return { ...view, partitions }
  })
}

/** By partition, as 'orders-3'; empty if a broker refuses, as for a user without permission. */
async function leaderSizes(
  cluster: Cluster,
  topics: readonly Topic[],
): Promise<Map<string, number>> {
  const leaders = new Map<string, number>()
  for (const { name, partitions } of topics) {
    for (const { index, leader } of partitions) {
      if (leader >= 0) leaders.set(`${name}-${index}`, leader)
    }
  }
  const requested = topics.map(({ name, partitions }) => ({
    topic: name,
    partitions: partitions.map(({ index }) => index),
  }))
  try {
    const found = await replicaSizes(cluster, [...new Set(leaders.values())], requested)
    return new Map(
      [...leaders].flatMap(([partition, leader]): [string, number][] => {
        const sizeBytes = found.get(leader)?.sizes.get(partition)
        return sizeBytes === undefined ? [] : [[partition, sizeBytes]]
      }),
    )
  } catch (error) {
    if (error instanceof KafkaError) return new Map()
    throw error
  }
}

function onlyUnavailable(view: TopicView): TopicView {
  return { ...view, partitions: view.partitions.filter(isUnavailable) }
}

function isUnavailable({ leader, isr, replicas, offline }: PartitionView): boolean {
  return leader < 0 || isr.length < replicas.length || offline.length > 0
}

function leaderCell({ leader, offline }: PartitionView): string | number {
  if (leader < 0) return 'none'
  return offline.includes(leader) ? `${leader} (offline)` : leader
}

function isNotEmpty({ partitions }: TopicView): boolean {
  return partitions.length > 0
}

function toJson({ topic, partitions, configs }: TopicView, owners: QueueOwners): unknown {
  return {
    name: topic.name,
    id: topic.id,
    isInternal: topic.isInternal,
    ...queuesField(topic.name, owners),
    partitions,
    configs: Object.fromEntries(configs.map(({ name, value }) => [name, value])),
  }
}

const tierColumns: readonly Column<PartitionView>[] = [
  { title: 'LOCAL START', value: ({ localStartOffset = null }) => localStartOffset },
  {
    title: 'REMOTE',
    value: ({ remoteBytes = null }) => (remoteBytes === null ? null : formatSize(remoteBytes)),
  },
]

async function printView(io: Io, view: TopicView, isFurther: boolean): Promise<void> {
  const { topic, partitions, configs } = view
  const settings = configs.map(({ name, value }) => `${name}=${value ?? ''}`).join(', ')
  const total = (field: 'sizeBytes' | 'remoteBytes', tier = '') => {
    const known = partitions.flatMap((one) => one[field] ?? [])
    return known.length === 0 ? '' : `, ${formatSize(known.reduce((sum, one) => sum + one))}${tier}`
  }
  const hasTiers = partitions.some(({ remoteBytes }) => remoteBytes !== undefined)
  const size = total('sizeBytes', hasTiers ? ' local' : '') + total('remoteBytes', ' remote')
  const title = `${isFurther ? '\n' : ''}topic ${topic.name}, id ${topic.id}${size}\n`
  await write(io.stdout, title)
  if (settings !== '') await write(io.stdout, `configs: ${settings}\n`)
  const table = formatTable<PartitionView>(
    [
      { title: 'PARTITION', value: ({ index }) => index },
      {
        title: 'LEADER',
        value: leaderCell,
        tone: (row) => (typeof leaderCell(row) === 'number' ? null : 'bad'),
      },
      { title: 'REPLICAS', value: ({ replicas }) => replicas.join(',') },
      {
        title: 'IN SYNC',
        value: ({ isr }) => isr.join(','),
        tone: ({ isr, replicas }) => (isr.length < replicas.length ? 'warn' : null),
      },
      { title: 'ELIGIBLE', value: ({ elr }) => elr?.join(',') ?? null },
      { title: 'START', value: ({ logStartOffset }) => logStartOffset },
      { title: 'END', value: ({ logEndOffset }) => logEndOffset },
      {
        title: 'SIZE',
        value: ({ sizeBytes }) => (sizeBytes === null ? null : formatSize(sizeBytes)),
      },
      ...(hasTiers ? tierColumns : []),
    ],
    partitions,
    paintFor(io),
  )
  await write(io.stdout, table)
}
