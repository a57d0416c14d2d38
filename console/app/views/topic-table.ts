// The tab of a topic's Iceberg table: its state, what it holds, and how far it is behind.

import { h, type JSX } from 'preact'
import type { TableView } from '../../model.ts'
import { pathTo } from '../address.ts'
import {
  code,
  failure,
  loading,
  notKnown,
  state,
  stats,
  type Tone,
  whileFresh,
} from '../parts/elements.ts'
import { Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { count, counted, duration, size, time, visible } from '../text/format.ts'

const freshMs = 5_000

const tones: Readonly<Record<TableView['state'], Tone>> = {
  writing: 'good',
  failing: 'bad',
  unknown: 'warn',
  copying: 'warn',
  stopped: 'quiet',
  dropping: 'quiet',
}

export function TopicTable({ topic }: { readonly topic: string }): JSX.Element {
  const { data, error } = useApi<TableView>(`/api${pathTo('topics', topic, 'table')}`, freshMs)
  if (data === undefined) return error === undefined ? loading() : h('div', null, failure(error))
  const { namespace, message, catalog, location, errorRows, skippedOffsets } = data
  const line = (...parts: (string | JSX.Element)[]) => h('p', { class: 'facts' }, ...parts)
  return h(
    'div',
    null,
    failure(error),
    summary(data),
    message === '' ? null : failure(new Error(visible(message))),
    line(
      code(`${namespace}.${topic}`),
      ` is in ${visible(catalog ?? "the brokers' catalog")}.`,
      ...(location === null ? [] : [' Its files are in ', code(visible(location)), '.']),
    ),
    errorRows === 0
      ? null
      : line(
          code(`${namespace}_errors.${topic}`),
          ` has ${counted(errorRows, 'record')} that could not be decoded.`,
        ),
    skippedOffsets === 0
      ? null
      : line(`The table lacks ${counted(skippedOffsets, 'offset')} that the log had lost.`),
    data.partitions.length === 0 ? null : partitionTable(data),
  )
}

function summary(table: TableView): JSX.Element {
  const { lagOffsets, lagMs, committedAtMs } = table
  const age = lagMs ? `, ${duration(lagMs)}` : ''
  return stats([
    { label: 'State', value: state(tones[table.state], table.state) },
    { label: 'Lag', value: lagOffsets === null ? notKnown : whileFresh(count(lagOffsets) + age) },
    { label: 'Rows', value: count(table.rows) },
    { label: 'Files', value: `${count(table.files)}, ${size(table.bytes)}` },
    {
      label: 'Last commit',
      value: committedAtMs === null ? 'never' : time(committedAtMs, Date.now()),
    },
  ])
}

type Partition = TableView['partitions'][number]

function partitionTable({ partitions }: TableView): JSX.Element {
  const column = (title: string, valueOf: (partition: Partition) => number | null) => ({
    title,
    isNumber: true,
    sort: valueOf,
    cell: (partition: Partition) => {
      const value = valueOf(partition)
      return value === null ? '–' : count(value)
    },
  })
  return h(Table<Partition>, {
    label: 'Partitions of the table',
    rows: partitions,
    keyOf: ({ index }) => String(index),
    sorted: 'Partition',
    columns: [
      column('Partition', ({ index }) => index),
      column('Table offset', ({ offset }) => offset),
      column('End offset', ({ endOffset }) => endOffset),
      column('Lag', ({ offset, endOffset }) => endOffset && Math.max(0, endOffset - offset)),
    ],
  })
}
