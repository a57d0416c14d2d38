// `samsa cluster load`: shows how busy the brokers are, the busiest partitions, and what the
// cluster does about it.

import { describeCluster } from '@samsa/kafka-client/nodes/cluster-state'
import { describeLoad, type PartitionTraffic } from '@samsa/kafka-client/nodes/load'
import { leaderWeight } from '@samsa/kafka-client/plan/traffic'
import { byNode, hasFurtherBrokers, nodeOf } from '@samsa/proto/node-brokers'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'
import { formatSize } from '../units.ts'

const shownMax = 10

export const clusterLoad = defineClientCommand({
  positionals: '',
  options: {},
  notes: `All numbers are averages of the last minute. CPU is the processor time of a broker's main
thread, which can use one core. BUSY also counts the time in which that thread waited for a core or
a disk. --json has the 1,000 busiest partitions of each broker.`,
  async run({ cluster, io, json }) {
    const load = await describeLoad(cluster)
    if (load === null) {
      throw new CommandError('this cluster does not measure its load: that needs Samsa')
    }
    const { unmeasured, status } = load
    const registered = (await describeCluster(cluster)).brokers
    const parents = new Map(registered.map(({ id, parentNodeId }) => [id, parentNodeId]))
    const brokers = load.brokers
      .map((one) => ({ ...one, parentNodeId: parents.get(one.id) }))
      .sort(byNode)
    if (json) return await printJson(io, { ...load, brokers })
    if (status !== null) await write(io.stdout, `${status.message}\n\n`)
    await printTable<(typeof brokers)[number]>(
      io,
      [
        ...(hasFurtherBrokers(registered) ? [{ title: 'NODE', value: nodeOf }] : []),
        { title: 'BROKER', value: ({ id }) => id },
        { title: 'CPU', value: ({ cpuFraction }) => percent(cpuFraction) },
        { title: 'BUSY', value: ({ busyFraction }) => percent(busyFraction) },
        ...trafficColumns,
      ],
      brokers,
    )
    const busiest = brokers
      .flatMap(({ id, partitions }) => partitions.map((one) => ({ id, one, partitions: [one] })))
      .sort((a, b) => leaderWeight(b.one) - leaderWeight(a.one))
    if (busiest.length > 0) {
      await write(io.stdout, '\n')
      await printTable(
        io,
        [
          { title: 'PARTITION', value: ({ one }) => `${one.topic}-${one.index}` },
          { title: 'LEADER', value: ({ id }) => id },
          ...trafficColumns,
        ],
        busiest.slice(0, shownMax),
      )
    }
    if (unmeasured.length === 0) return
    await note(io, `broker ${unmeasured.join(', ')} reports no load: just started, or not upgraded`)
  },
})

const percent = (fraction: number) => `${Math.round(100 * fraction)}%`

const trafficColumns = (
  [
    ['WRITES/S', 'writes', String],
    ['IN/S', 'writtenBytes', formatSize],
    ['READS/S', 'reads', String],
    ['OUT/S', 'readBytes', formatSize],
  ] as const
).map(([title, field, format]) => ({
  title,
  value: ({ partitions }: { readonly partitions: readonly PartitionTraffic[] }) =>
    format(Math.round(partitions.reduce((sum, one) => sum + one[field], 0))),
}))
