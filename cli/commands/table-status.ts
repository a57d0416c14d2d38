// `samsa table list` and `samsa table status`: show the Iceberg tables of topics.

import { printable } from '@samsa/base/text'
import { counted, formatCount } from '@samsa/kafka-client/counted'
import {
  describeTable,
  describeTables,
  noTablesError,
  type TablePartition,
  type TableState,
  type TableStatus,
} from '@samsa/kafka-client/tables'
import { defineClientCommand } from '../command/client-command.ts'
import { type Io, write } from '../command/io.ts'
import { matchesAny } from '../command/named-things.ts'
import { flag } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import type { Tone } from '../format/colour.ts'
import { note, printJson, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'
import { formatDuration, formatSize, formatTime } from '../units.ts'

const tones: Partial<Record<TableState, Tone>> = { failing: 'bad', unknown: 'warn' }

const tableColumns: readonly Column<TableStatus>[] = [
  { title: 'TOPIC', value: ({ topic }) => topic },
  { title: 'STATE', value: ({ state }) => state, tone: ({ state }) => tones[state] ?? null },
  { title: 'ROWS', value: ({ rows }) => rows },
  { title: 'SIZE', value: ({ bytes }) => formatSize(bytes) },
  { title: 'ERRORS', value: ({ errorRows }) => errorRows },
  { title: 'LAG', value: ({ lagOffsets }) => lagOffsets },
  { title: 'COMMITTED', value: ({ committedAtMs: atMs }) => atMs && formatTime(atMs) },
]

const partitionColumns: readonly Column<TablePartition>[] = [
  { title: 'PARTITION', value: ({ index }) => index },
  { title: 'OFFSET', value: ({ offset }) => offset },
  { title: 'END', value: ({ endOffset }) => endOffset },
  { title: 'LAG', value: ({ offset, endOffset: end }) => end && Math.max(0, end - offset) },
]

export const tableList = defineClientCommand({
  positionals: '[topic|pattern]...',
  options: {},
  notes: `LAG counts offsets; it is - while it is not known. ERRORS are records that could not be
decoded. The table of a deleted topic is listed as stopped, until 'samsa table drop'.`,
  async run({ positionals, cluster, io, json }) {
    const all = await describeTables(cluster)
    if (all === null) throw noTablesError()
    const tables = all.filter(({ topic }) => matchesAny(topic, positionals))
    if (json) return await printJson(io, tables)
    if (all.length === 0) {
      return await note(io, "no tables; 'samsa topic alter TOPIC -c table.enable=true' makes one")
    }
    await printTable(io, tableColumns, tables)
    for (const { topic, message, skippedOffsets } of tables) {
      if (message !== '') await note(io, printable(`${topic}: ${message}`))
      if (skippedOffsets > 0) await note(io, `${topic}: skipped ${skippedText(skippedOffsets)}`)
    }
  },
})

export const tableStatus = defineClientCommand({
  positionals: '<topic>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: { check: flag('Exit with 1 unless the state is writing.') },
  notes: `The states are writing; failing, while brokers wait for the bucket, a schema or a catalog;
unknown, if a leader does not respond; stopped, without the topic or its table.enable; copying,
after a restore; and dropping. The table has the records of each partition before OFFSET.`,
  async run({ options, positionals: [topic = ''], cluster, io, json }) {
    const table = await describeTable(cluster, topic)
    await (json ? printJson(io, table) : printStatus(io, table))
    if (options.check && table.state !== 'writing') {
      throw new CommandError(`the state of table ${topic} is ${table.state}`)
    }
  },
})

async function printStatus(io: Io, table: TableStatus): Promise<void> {
  const { topic, namespace, state, message, errorRows, committedAtMs, partitions } = table
  const errors = errorRows > 0 ? `, in ${namespace}_errors.${topic}` : ''
  const lines = Object.entries({
    State: message === '' ? state : `${state}: ${message}`,
    Table: `${namespace}.${topic}, in ${table.catalog ?? "the brokers' catalog"}`,
    Location: table.location ?? 'not created yet',
    Rows: formatCount(table.rows),
    Files: `${formatCount(table.files)}, with ${formatSize(table.bytes)}`,
    Errors: counted(errorRows, 'row') + errors,
    Skipped: skippedText(table.skippedOffsets),
    Committed: committedAtMs === null ? 'never' : formatTime(committedAtMs),
    Lag: lagText(table),
  }).map(([label, text]) => `${label.padEnd(11)}${printable(text)}\n`)
  await write(io.stdout, lines.join(''))
  if (partitions.length === 0) return
  await write(io.stdout, '\n')
  await printTable(io, partitionColumns, partitions)
}

function skippedText(offsets: number): string {
  const why = offsets > 0 ? ', which the log lost before the table had them' : ''
  return counted(offsets, 'offset') + why
}

function lagText({ lagOffsets, lagMs }: TableStatus): string {
  if (lagOffsets === null) return 'not known'
  return counted(lagOffsets, 'offset') + (lagMs ? `, for ${formatDuration(lagMs)}` : '')
}
