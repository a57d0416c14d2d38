// A cluster's health: its nodes with their load, and each problem as a sentence with its fix. Pure;
// the web console and `samsa cluster status` collect the input.

import { byNode, type NodeBroker } from '@samsa/proto/node-brokers'
import { counted } from '../counted.ts'
import type { PartitionState } from '../topics/partitions.ts'
import type { ClusterState, SupportedFeature } from './cluster-state.ts'
import { type BrokerSizes, isFilling, usedPercent } from './log-dirs.ts'
import type { Quorum } from './quorum.ts'

/** A broker, or a node that is only a controller. */
export interface NodeView extends NodeBroker {
  readonly roles: readonly string[]
  readonly rack: string | null
  readonly address: string | null
  /**
   * `down`: registered, not fenced, but not answering. `controller`: not a broker, so known only by
   * its place in the quorum.
   */
  readonly state: 'up' | 'fenced' | 'down' | 'controller'
  readonly leaders: number
  readonly replicas: number
  /** Replicas on this node that are not in sync. */
  readonly outOfSync: number
  readonly usedBytes: number | null
  readonly failedDirs: readonly string[]
  /** Those that refuse writes for lack of space. */
  readonly fullDirs: readonly string[]
  /** As 'orders-3'. */
  readonly strayLogs: readonly string[]
  /** Feature levels that its software supports; null if it did not answer or was not asked. */
  readonly supports: readonly SupportedFeature[] | null
}

export interface Health {
  readonly topics: number
  readonly partitions: number
  readonly underReplicated: number
  readonly belowMinInsync: number
  readonly leaderless: number
  /** Partitions whose leader cannot use their log. */
  readonly offline: number
}

export type PartitionProblem = Exclude<keyof Health, 'topics' | 'partitions'>

type HasProblem = (partition: PartitionState, minInsync: ReadonlyMap<string, number>) => boolean

export const partitionProblems: Readonly<Record<PartitionProblem, HasProblem>> = {
  underReplicated: ({ isr, replicas }) => isr.length < replicas.length,
  // A topic with fewer replicas than min.insync.replicas needs all of them.
  belowMinInsync: ({ topic, isr, replicas }, minInsync) =>
    isr.length < Math.min(minInsync.get(topic) ?? 1, replicas.length),
  leaderless: ({ leader }) => leader < 0,
  offline: ({ leader, offline }) => offline.includes(leader),
}

export function healthOf(
  partitions: readonly PartitionState[],
  minInsync: ReadonlyMap<string, number>,
): Health {
  const count = (has: HasProblem) => partitions.filter((one) => has(one, minInsync)).length
  return {
    topics: new Set(partitions.map(({ topic }) => topic)).size,
    partitions: partitions.length,
    underReplicated: count(partitionProblems.underReplicated),
    belowMinInsync: count(partitionProblems.belowMinInsync),
    leaderless: count(partitionProblems.leaderless),
    offline: count(partitionProblems.offline),
  }
}

interface Found {
  readonly state: ClusterState
  /** Null if the user may not see it. */
  readonly quorum: Quorum | null
  readonly partitions: readonly PartitionState[]
  readonly sizes: ReadonlyMap<number, BrokerSizes>
  readonly supports: ReadonlyMap<number, readonly SupportedFeature[]>
}

interface Load {
  leaders: number
  replicas: number
  outOfSync: number
}

export function nodesOf({ state, quorum, partitions, sizes, supports }: Found): NodeView[] {
  const brokers = new Map(state.brokers.map((broker) => [broker.id, broker]))
  const voters = new Map(
    (quorum?.members ?? []).filter(({ isVoter }) => isVoter).map((one) => [one.id, one]),
  )
  const loads = loadsOf(partitions)
  const ids = [...new Set([...brokers.keys(), ...voters.keys()])]
  const views = ids.map((id): NodeView => {
    const broker = brokers.get(id)
    const disk = sizes.get(id)
    const [listener] = voters.get(id)?.listeners ?? []
    const address = broker ?? listener
    return {
      id,
      ...(broker?.parentNodeId !== undefined && { parentNodeId: broker.parentNodeId }),
      roles: [...(broker ? ['broker'] : []), ...(voters.has(id) ? ['controller'] : [])],
      rack: broker?.rack ?? null,
      address: address === undefined ? null : `${address.host}:${address.port}`,
      state: stateOf(broker, disk),
      ...(loads.get(id) ?? { leaders: 0, replicas: 0, outOfSync: 0 }),
      usedBytes: disk?.usedBytes ?? null,
      failedDirs: disk?.failedDirs ?? [],
      fullDirs: disk?.disks.filter(({ isFull }) => isFull).map(({ path }) => path) ?? [],
      strayLogs: disk?.strays.map(({ topic, partition }) => `${topic}-${partition}`).sort() ?? [],
      supports: supports.get(id) ?? null,
    }
  })
  return views.sort(byNode)
}

/** In one pass, as a cluster may have many partitions. */
function loadsOf(partitions: readonly PartitionState[]): Map<number, Load> {
  const loads = new Map<number, Load>()
  for (const { leader, replicas, isr } of partitions) {
    for (const id of replicas) {
      const load = loads.get(id) ?? { leaders: 0, replicas: 0, outOfSync: 0 }
      load.replicas++
      if (leader === id) load.leaders++
      if (!isr.includes(id)) load.outOfSync++
      loads.set(id, load)
    }
  }
  return loads
}

function stateOf(
  broker: { fenced: boolean } | undefined,
  disk: BrokerSizes | undefined,
): NodeView['state'] {
  if (broker === undefined) return 'controller'
  if (broker.fenced) return 'fenced'
  return disk === undefined ? 'down' : 'up'
}

export interface Problem {
  /** Identifies the problem: stays the same while it lasts, even if its numbers change. */
  readonly key: string
  readonly text: string
  readonly fix: string
}

const fixes = {
  noBroker: 'Start a broker: samsa node --config server.properties.',
  broker:
    'Start it again, or look at its log if it runs. One that will not come back leaves by: ' +
    'samsa cluster unregister ID.',
  controller:
    'Start it again, or look at its log if it runs. The cluster needs a majority of them.',
  directory:
    'The broker goes on without this disk. Replace the disk and restart the broker; the others ' +
    'send it the replicas again. Records that only this disk has are lost with it.',
  full: 'Enlarge the disk, shorten retention or delete topics. Writes then resume by themselves.',
  strays:
    'Their records are kept, but not served. samsa log strays says why; samsa log adopt serves ' +
    'them again, and samsa log remove deletes them for good.',
  leaderless:
    'Bring back a broker that has these partitions. If none comes back, samsa partition elect ' +
    '--unclean elects an out-of-sync replica, which loses records.',
  offline: 'Look at the log of the leader: the disk is damaged, or a key of encryption is missing.',
  belowMinInsync:
    'Producers with acks=all are refused there until enough replicas are back: start the brokers ' +
    'that are missing.',
  underReplicated:
    'They catch up by themselves once their brokers run. If they do not, look at disks and ' +
    'network of the nodes that are out of sync.',
}

export function problemsOf(
  nodes: readonly NodeView[],
  health: Health,
  quorum: Quorum | null = null,
): Problem[] {
  const problems: Problem[] = []
  const add = (key: string, text: string, fix: string) => problems.push({ key, text, fix })
  if (!nodes.some(({ roles }) => roles.includes('broker'))) {
    add('no-broker', 'there is no broker', fixes.noBroker)
  }
  for (const { id, state, failedDirs, fullDirs, strayLogs } of nodes) {
    if (state === 'fenced' || state === 'down') {
      add(`broker-${id}`, `broker ${id} is ${state}`, fixes.broker)
    }
    for (const dir of failedDirs) {
      add(`broker-${id}-${dir}`, `broker ${id}: ${dir} has failed`, fixes.directory)
    }
    for (const dir of fullDirs) {
      add(`full-${id}-${dir}`, `broker ${id}: ${dir} is full and refuses writes`, fixes.full)
    }
    if (strayLogs.length > 0) add(`strays-${id}`, straysText(id, strayLogs), fixes.strays)
  }
  const silent = silentVoters(quorum)
  // A node that is also a broker is reported as one.
  for (const { id, state } of nodes) {
    if (state === 'controller' && silent.includes(id))
      add(`controller-${id}`, `controller ${id} is down`, fixes.controller)
  }
  const { leaderless, offline, belowMinInsync, underReplicated } = health
  const report = (key: keyof typeof fixes, count: number, what: string) => {
    if (count > 0) add(key, `${counted(count, 'partition')} ${what}`, fixes[key])
  }
  report('leaderless', leaderless, 'without a leader')
  report('offline', offline, 'offline at the leader, whose log says why')
  report('belowMinInsync', belowMinInsync, 'with fewer replicas in sync than min.insync.replicas')
  report('underReplicated', underReplicated, 'with replicas out of sync')
  return problems
}

/** A voter that has not fetched from the quorum's leader for this long is shown as down. */
const voterSilenceMs = 10_000

/** By the clock of the quorum's leader, which reports the time of its response as its own fetch. */
function silentVoters(quorum: Quorum | null): number[] {
  const voters = quorum?.members.filter(({ isVoter }) => isVoter) ?? []
  const nowMs = Math.max(...voters.map(({ lastFetchMs }) => lastFetchMs))
  return voters
    .filter(
      ({ id, lastFetchMs }) => id !== quorum?.leaderId && nowMs - lastFetchMs > voterSilenceMs,
    )
    .map(({ id }) => id)
}

/** Disks that will soon be full. One that others have filled is left out while it has room. */
export function diskWarnings(sizes: ReadonlyMap<number, BrokerSizes>): string[] {
  return [...sizes].flatMap(([id, { disks, usedBytes }]) =>
    disks
      .filter((disk) => !disk.isFull && isFilling(disk) && disk.usableBytes < usedBytes)
      .map((disk) => `broker ${id}: the disk of ${disk.path} is ${usedPercent(disk)} % full`),
  )
}

/** Further logs are only counted. */
const straysNamedMax = 5

function straysText(broker: number, names: readonly string[]): string {
  const more = names.length > straysNamedMax ? `, and ${names.length - straysNamedMax} more` : ''
  const named = names.slice(0, straysNamedMax).join(', ') + more
  return `broker ${broker} has ${counted(names.length, 'stray log')} (samsa log strays): ${named}`
}

/** Topics with a partition that has fewer replicas than this. */
export function topicsBelow(
  partitions: readonly PartitionState[],
  replicationFactor: number,
): string[] {
  const few = partitions.filter(({ replicas }) => replicas.length < replicationFactor)
  return [...new Set(few.map(({ topic }) => topic))].sort()
}
