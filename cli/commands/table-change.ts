// `samsa table flush` and `samsa table drop`: bring a table up to date, or delete it.

import { counted } from '@samsa/kafka-client/counted'
import { describeTable, dropTable, flushStep } from '@samsa/kafka-client/tables'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { CommandError } from '../errors.ts'
import { note, printJson } from '../format/print.ts'
import { formatDuration, formatSize } from '../units.ts'
import { timeoutOption, waitsText, waitWithProgress } from './backup-wait.ts'

const oneTopic = { positionals: '<topic>', positionalsMin: 1, positionalsMax: 1 }

export const tableFlush = defineClientCommand({
  ...oneTopic,
  options: { timeout: timeoutOption },
  notes: `When it ends with 0, a query sees the records that were committed before it began, up to
the first open transaction of each partition. Without it, that takes table.commit.interval.ms.`,
  async run({ options, positionals: [topic = ''], cluster, io, json }) {
    const left = await waitWithProgress(io, options.timeout, flushStep(cluster, topic))
    if (left.length > 0) {
      const after = formatDuration(options.timeout)
      throw new CommandError(`after ${after}, table ${topic} still ${waitsText(left)}`)
    }
    const table = await describeTable(cluster, topic)
    if (json) return await printJson(io, table)
    const { namespace, rows, errorRows } = table
    const errors = `; ${namespace}_errors.${topic} has ${counted(errorRows, 'undecodable record')}`
    await note(io, `${namespace}.${topic} has ${counted(rows, 'row')}${errorRows ? errors : ''}`)
  },
})

export const tableDrop = defineClientCommand({
  ...oneTopic,
  options: { yes: yesOption },
  notes: `Delete the topic first, or turn off its table.enable. The topic's records stay. The
brokers delete the files of the table and of its errors in the background, for good. The files
stay if an outside catalog no longer has the table under its name, or has gc.enabled=false.

Example:
  samsa topic alter orders -c table.enable=false && samsa table drop orders`,
  async run(invocation) {
    const { positionals, cluster, io, json } = invocation
    const [topic = ''] = positionals
    const { state, partitions, rows, bytes, catalog, location } = await describeTable(
      cluster,
      topic,
    )
    if (partitions.length > 0) {
      const fix = `first run 'samsa topic alter ${topic} -c table.enable=false'`
      throw new CommandError(`topic ${topic} still has table.enable: ${fix}`)
    }
    const what = `table ${topic} with its files: ${counted(rows, 'row')}, ${formatSize(bytes)}`
    await confirm(invocation, () => (state === 'dropping' ? [] : [`This deletes ${what}.`]))
    await dropTable(cluster, topic)
    if (json) return await printJson(io, { topic, dropped: true })
    const kept = `. Those in ${location} stay if the catalog has renamed or removed the table`
    const limit = catalog && location ? `${kept}, or has gc.enabled=false for it` : ''
    await note(io, `table ${topic} dropped; the brokers now delete its files${limit}`)
  },
})
