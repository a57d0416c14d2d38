// `samsa group list`: lists the groups of all brokers with their states and, on a terminal, their
// lag. Fails after printing if some have no coordinator, and so are missing.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { type GroupOffset, offsetsOfGroups } from '@samsa/kafka-client/group-offsets'
import { type ListedGroup, listGroups, whyGroupsMayLack } from '@samsa/kafka-client/groups'
import type { TopicPartition } from '@samsa/kafka-client/offsets'
import { endsOf, retryUntilComplete } from '@samsa/kafka-client/unread'
import { defineClientCommand } from '../command/client-command.ts'
import { matchesAny } from '../command/named-things.ts'
import { flag, withShortName } from '../command/options.ts'
import { QueueOwners, queueLabel } from '../command/queue-owners.ts'
import { CommandError } from '../errors.ts'
import type { Tone } from '../format/colour.ts'
import { printJson, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'

/** Null for a group without offsets. */
type Lag = number | 'unknown' | null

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
  value: ({ lag = null }) => lag,
  tone: ({ lag }) => (lag === null ? null : lag === 0 ? 'good' : 'warn'),
}

export const groupList = defineClientCommand({
  positionals: '[group|pattern]...',
  options: { long: withShortName('l', flag('Show the lag also in a pipe, and in JSON.')) },
  notes: `LAG is the sum over the partitions in which the group has offsets, and - if it has none.
It is unknown while one of them cannot be read; 'samsa group describe' names that one.`,
  async run({ options, positionals, cluster, io, json }) {
    const ask = () => cluster.retrying(() => whyGroupsMayLack(cluster))
    const lack = await retryUntilComplete(cluster, ask, (reason) => reason === null)
    const groups = (await listGroups(cluster)).filter((one) => matchesAny(one.groupId, positionals))
    const hasLag = options.long || (io.stdoutIsTerminal === true && !json)
    const rows: readonly Row[] = hasLag ? await withLags(cluster, groups) : groups
    if (json)
      await printJson(
        io,
        rows.map((row) => (row.lag === 'unknown' ? { ...row, lag: null } : row)),
      )
    else
      await printTable(
        io,
        hasLag ? [...columns, lagColumn, ...(await queueColumn(cluster, groups))] : columns,
        rows,
      )
    if (lack !== null) throw new CommandError(`${lack}; 'samsa cluster status' shows what is down`)
  },
})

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
  const committed = await offsetsOfGroups(cluster, groups)
  const read = new Map([...committed.values()].flat().map((one) => [keyOf(one), one]))
  const ends = await endsOf(cluster, [...read.values()])
  const unread = new Set(ends.unread.map(keyOf))
  const lagOf = (offsets: readonly GroupOffset[] | undefined): Lag => {
    if (offsets === undefined) return 'unknown'
    let sum: number | null = null
    for (const one of offsets) {
      if (one.offset === null || unread.has(keyOf(one))) return 'unknown'
      // A partition of a deleted topic has no end, and no lag.
      const end = ends.offsets.get(keyOf(one)) ?? 0
      sum = (sum ?? 0) + Math.max(0, one.lag ?? end - one.offset)
    }
    return sum
  }
  return groups.map((group) => ({ ...group, lag: lagOf(committed.get(group.groupId)) }))
}

function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}

function toneOf({ state }: ListedGroup): Tone | null {
  if (state === 'Stable') return 'good'
  return state === 'Empty' || state === 'Dead' ? 'quiet' : 'warn'
}
