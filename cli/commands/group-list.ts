// `samsa group list`: lists the groups of all brokers with their states and, on a terminal, their
// lag. Fails after printing if some have no coordinator, and so are missing.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { type GroupLag, lagsOfGroups } from '@samsa/kafka-client/groups/group-lag'
import {
  type ListedGroup,
  listReachableGroups,
  whyGroupsMayLack,
} from '@samsa/kafka-client/groups/groups'
import { retryUntilComplete } from '@samsa/kafka-client/records/unread'
import { defineClientCommand } from '../command/client-command.ts'
import { matchesAny } from '../command/named-things.ts'
import { flag, withShortName } from '../command/options.ts'
import { QueueOwners, queueLabel } from '../command/queue-owners.ts'
import { CommandError } from '../errors.ts'
import type { Tone } from '../format/colour.ts'
import { printJson, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'

/** Null for a group without offsets. */
type Lag = GroupLag | 'unknown' | null

interface Row extends ListedGroup {
  readonly lag?: Lag
}

const columns: readonly Column<Row>[] = [
  { title: 'GROUP', value: ({ groupId }) => groupId },
  { title: 'STATE', value: ({ state }) => state, tone: toneOf },
  { title: 'TYPE', value: ({ type }) => type },
  { title: 'PROTOCOL', value: ({ protocolType }) => protocolType },
  { title: 'COORDINATOR', value: ({ coordinator }) => coordinator },
]

const lagColumn: Column<Row> = {
  title: 'LAG',
  value: lagCell,
  tone: (row) => (row.lag === null ? null : lagCell(row) === 0 ? 'good' : 'warn'),
}

export const groupList = defineClientCommand({
  positionals: '[group|pattern]...',
  options: { long: withShortName('l', flag('Show the lag also in a pipe, and in JSON.')) },
  notes: `LAG is the sum over the partitions of the group's topics, and - if it has no topics.
276+ means at least 276: some partitions have records, but no committed offset. LAG is unknown
while a partition cannot be read; 'samsa group describe' names that partition.
QUEUE names the queue of RabbitMQ's clients that a share group belongs to.`,
  async run({ options, positionals, cluster, io, json }) {
    const call = () => knownGroups(cluster)
    const { all, lack } = await retryUntilComplete(cluster, call, (known) => known.lack === null)
    const groups = all.filter((one) => matchesAny(one.groupId, positionals))
    const hasLag = options.long || (io.stdoutIsTerminal === true && !json)
    const rows: readonly Row[] = hasLag ? await withLags(cluster, groups) : groups
    if (json) await printJson(io, rows.map(toJson))
    else {
      const added = hasLag ? [lagColumn, ...(await queueColumn(cluster, groups))] : []
      await printTable(io, [...columns, ...added], rows)
    }
    if (lack !== null) throw new CommandError(`${lack}; 'samsa cluster status' shows what is down`)
  },
})

/** `lack` says why groups may be missing. */
async function knownGroups(cluster: Cluster) {
  const lack = await cluster.retrying(() => whyGroupsMayLack(cluster))
  const { groups: all, unreachable: ids } = await listReachableGroups(cluster)
  if (ids.length === 0) return { all, lack }
  const brokers = `${ids.length === 1 ? 'broker' : 'brokers'} ${ids.join(', ')}`
  return { all, lack: `groups may be missing: ${brokers} cannot be reached` }
}

/** None if no group belongs to a queue. Such a group is Empty even while consumers work. */
async function queueColumn(
  cluster: Cluster,
  groups: readonly ListedGroup[],
): Promise<Column<Row>[]> {
  if (!groups.some(({ type }) => type.toLowerCase() === 'share')) return []
  const owners = await QueueOwners.of(cluster)
  const value = ({ groupId }: ListedGroup) => {
    const queue = owners.ofGroup(groupId)
    return queue === undefined ? null : queueLabel(queue)
  }
  return groups.some(value) ? [{ title: 'QUEUE', value }] : []
}

async function withLags(cluster: Cluster, groups: readonly ListedGroup[]): Promise<Row[]> {
  const lags = await lagsOfGroups(cluster, groups)
  return groups.map((group) => {
    const lag = lags.get(group.groupId)
    return { ...group, lag: lag === undefined || (lag?.unreadable ?? 0) > 0 ? 'unknown' : lag }
  })
}

function lagCell({ lag = null }: Row): string | number | null {
  if (lag === null || lag === 'unknown') return lag
  return lag.isPartial ? `${lag.lag}+` : lag.lag
}

function toJson({ lag, ...group }: Row): object {
  if (lag === undefined) return group
  if (lag === null || lag === 'unknown') return { ...group, lag: null, isLagPartial: lag !== null }
  return { ...group, lag: lag.lag, isLagPartial: lag.isPartial }
}

function toneOf({ state }: ListedGroup): Tone | null {
  if (state === 'Stable') return 'good'
  return state === 'Empty' || state === 'Dead' ? 'quiet' : 'warn'
}
