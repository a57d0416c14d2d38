// `samsa cluster status`: shows the nodes with their load, and the cluster's problems.

import { bucketStatus } from '@samsa/kafka-client/bucket/requests'
import { lagNotKnown } from '@samsa/kafka-client/bucket/status'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import {
  type ClusterState,
  describeCluster,
  supportedFeatures,
} from '@samsa/kafka-client/nodes/cluster-state'
import {
  diskWarnings,
  type Health,
  healthOf,
  type NodeView,
  nodesOf,
  problemsOf,
  topicsBelow,
} from '@samsa/kafka-client/nodes/health'
import { replicaSizes } from '@samsa/kafka-client/nodes/log-dirs'
import { machinesOf } from '@samsa/kafka-client/nodes/machines'
import type { Quorum } from '@samsa/kafka-client/nodes/quorum'
import { sharedMachines } from '@samsa/kafka-client/plan/shared-machines'
import { topicConfig } from '@samsa/kafka-client/topics/configs'
import { defaultReplication } from '@samsa/kafka-client/topics/default-replication'
import {
  describePartitions,
  listReassignments,
  type PartitionName,
  type PartitionState,
  withOfflineLeaders,
} from '@samsa/kafka-client/topics/partitions'
import { hasFurtherBrokers, nodeCount, nodeOf } from '@samsa/proto/node-brokers'
import { defineClientCommand } from '../command/client-command.ts'
import { type Io, write } from '../command/io.ts'
import { flag } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { paintFor } from '../format/colour.ts'
import { printJson, printTable } from '../format/print.ts'
import { formatSize } from '../units.ts'
import { quorumIfAny, reportNoQuorum } from './cluster-no-quorum.ts'

export const clusterStatus = defineClientCommand({
  positionals: '',
  options: { check: flag('End with exit code 1 unless all is well.') },
  notes: `VERSIONS are the levels of metadata.version that a node's software supports; they differ
during an upgrade. 'samsa cluster features' shows the levels that are in use.
A node with several brokers (samsa.brokers) has a row for each; in JSON, those after the first have
parentNodeId.
If the controllers have no majority, it shows which brokers answer, and fails.
All is well when every node is up, every partition has a working leader and all its replicas in
sync, no disk is full or has failed, no log is a stray, and a bucket has no problem. Disks that will
soon be full, replicas that share a machine (samsa.machine), topics with fewer replicas than
default.replication.factor, and a backup of unknown age are named too, but --check passes.`,
  async run({ options, cluster, io, json }) {
    const state = await describeCluster(cluster)
    const up = state.brokers.filter(({ fenced }) => !fenced).map(({ id }) => id)
    const supports = await supportedFeatures(cluster, up)
    const quorum = await quorumIfAny(cluster, supports.size === state.brokers.length)
    if (quorum === null) {
      const responses = await supportedFeatures(cluster, up)
      throw await reportNoQuorum(state, new Set(responses.keys()), { io, json })
    }
    const partitions = await withOfflineLeaders(cluster, await describePartitions(cluster, null))
    const sizes = await replicaSizes(cluster, up)
    const bucket = await bucketStatus(cluster)
    const moves = await listReassignments(cluster)
    const reassigning = moves.length
    const nodes = nodesOf({ state, quorum, partitions, sizes, supports })
    const health = healthOf(partitions, await minInsyncReplicas(cluster, partitions))
    const problems = [
      ...problemsOf(nodes, health, quorum).map(({ text }) => text),
      ...(bucket?.problems ?? []).map((text) => `bucket: ${text}`),
    ]
    const upNodes = nodeCount(state.brokers.filter(({ fenced }) => !fenced))
    const copies = Math.min((await defaultReplication(cluster, [...sizes.keys()])) ?? 1, upNodes)
    const fewCopies = { replicationFactor: copies, topics: topicsBelow(partitions, copies) }
    const machines = await machinesOf(cluster, [...sizes.keys()])
    const warnings = [...diskWarnings(sizes), ...machineWarnings(partitions, moves, machines)]
    if (bucket?.lagMs === null && bucket.problems.length === 0) warnings.push(lagNotKnown)
    if (json) {
      const { leaderId, epoch } = quorum
      const { clusterId, features } = state
      const controller = { id: leaderId, epoch }
      const identity = { clusterId, controller, features, nodes }
      const found = { ...identity, ...health, reassigning, problems, warnings, fewCopies }
      await printJson(io, found)
    } else {
      const reported = [...problems, ...warnings, ...hintsOf(fewCopies)]
      await print(io, {
        state,
        quorum,
        nodes,
        health,
        reassigning,
        told: reported,
        problems: problems.length,
      })
    }
    if (options.check && problems.length > 0) throw new CommandError(problems.join('; '))
  },
})

async function minInsyncReplicas(
  cluster: Cluster,
  partitions: readonly PartitionState[],
): Promise<Map<string, number>> {
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  const values = await topicConfig(cluster, topics, 'min.insync.replicas')
  return new Map([...values].map(([topic, value]) => [topic, Number(value)]))
}

/** Leaves out partitions that are moving: they have their old and their new replicas. */
function machineWarnings(
  partitions: readonly PartitionState[],
  moves: readonly PartitionName[],
  machines: ReadonlyMap<number, string>,
): string[] {
  const nameOf = ({ topic, index }: PartitionName) => `${topic}-${index}`
  const moving = new Set(moves.map(nameOf))
  const settled = partitions.filter((partition) => !moving.has(nameOf(partition)))
  const shared = sharedMachines(settled, machines)
  if (shared === null) return []
  const fix = shared.isAvoidable
    ? 'to move them apart: samsa partition rebalance --execute'
    : 'the brokers run on too few machines'
  return [`${shared.text}; ${fix}`]
}

export interface FewReplicas {
  /** default.replication.factor, limited by the number of nodes that are up. */
  readonly replicationFactor: number
  readonly topics: readonly string[]
}

/** Further topics are only counted. */
const namedMax = 5

/** Hints about settings that work but may not be intended. */
export function hintsOf({ topics, replicationFactor }: FewReplicas): string[] {
  if (topics.length === 0) return []
  const more = topics.length > namedMax ? `, and ${topics.length - namedMax} more` : ''
  const named = topics.slice(0, namedMax).join(', ') + more
  return [
    `${counted(topics.length, 'topic')} with fewer than ${replicationFactor} replicas, which ` +
      `default.replication.factor asks for: ${named}`,
    'to give them the others: samsa partition reassign --missing-replicas --execute',
  ]
}

/**
 * The supported levels of metadata.version, a feature that every Kafka has; they distinguish
 * releases.
 */
function versionsOf(supports: NodeView['supports']): string | null {
  const found = supports?.find(({ name }) => name === 'metadata.version')
  return found === undefined ? null : `${found.min}-${found.max}`
}

function brokerIdOf({ id, roles }: NodeView): number | null {
  return roles.includes('broker') ? id : null
}

interface Shown {
  readonly state: ClusterState
  readonly quorum: Quorum
  readonly nodes: readonly NodeView[]
  readonly health: Health
  readonly reassigning: number
  /** Problems, then hints. */
  readonly told: readonly string[]
  readonly problems: number
}

async function print(io: Io, shown: Shown): Promise<void> {
  const { state, quorum, nodes, health, reassigning, told, problems } = shown
  // Scripts may read the levels here; people have `samsa cluster features`.
  const features = io.stdoutIsTerminal === true ? [] : state.features
  const levels = features.map(({ name, level }) => `, ${name} ${level}`).join('')
  const leader = quorum.leaderId < 0 ? 'none' : `${quorum.leaderId} (epoch ${quorum.epoch})`
  const moving = reassigning === 0 ? '' : `, ${reassigning} being reassigned`
  const paint = paintFor(io)
  const summary =
    told.length === 0
      ? paint('good', 'all is well')
      : told.map((one, at) => paint(at < problems ? 'bad' : 'warn', one)).join('\n')
  await write(
    io.stdout,
    `cluster ${state.clusterId}, controller ${leader}${levels}\n` +
      `${counted(health.topics, 'topic')}, ${counted(health.partitions, 'partition')}${moving}\n` +
      `${summary}\n\n`,
  )
  await printTable<NodeView>(
    io,
    [
      { title: 'NODE', value: nodeOf },
      ...(hasFurtherBrokers(nodes) ? [{ title: 'BROKER', value: brokerIdOf }] : []),
      { title: 'ROLES', value: ({ roles }) => roles.join(',') },
      {
        title: 'STATE',
        value: ({ state: one }) => (one === 'controller' ? null : one),
        tone: ({ state: one }) => (one === 'controller' ? null : one === 'up' ? 'good' : 'bad'),
      },
      { title: 'RACK', value: ({ rack }) => rack },
      { title: 'ADDRESS', value: ({ address }) => address },
      { title: 'VERSIONS', value: ({ supports }) => versionsOf(supports) },
      { title: 'LEADERS', value: ({ leaders }) => leaders },
      { title: 'REPLICAS', value: ({ replicas }) => replicas },
      {
        title: 'OUT OF SYNC',
        value: ({ outOfSync }) => outOfSync,
        tone: ({ outOfSync }) => (outOfSync > 0 ? 'bad' : null),
      },
      {
        title: 'DATA',
        value: ({ usedBytes }) => (usedBytes === null ? null : formatSize(usedBytes)),
      },
    ],
    nodes,
  )
}
