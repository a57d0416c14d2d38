// The Transactions page. Hanging ones are reported first, as they block read_committed consumers.

import { h, type JSX } from 'preact'
import type { OpenRow, TransactionRow, TransactionsView } from '../../model.ts'
import { Dialog, useDialog } from '../parts/dialog.ts'
import { empty, failure, link, loading, name, state, useTitle } from '../parts/elements.ts'
import { Table } from '../parts/table.ts'
import { send, useApi } from '../server.ts'
import { count, counted, duration, visible } from '../text/format.ts'

const freshMs = 10_000

const oneHangs =
  'No coordinator will end it, and it blocks read_committed consumers. ' +
  'Abort it once its producer is gone for good.'
const manyHang =
  'No coordinator will end them, and they block read_committed consumers. ' +
  'Abort them once their producers are gone for good.'

export function Transactions({ mayChange }: { readonly mayChange: boolean }): JSX.Element {
  useTitle('Transactions')
  const { data, error, reload } = useApi<TransactionsView>('/api/transactions', freshMs)
  const { dialog, open } = useDialog()
  if (data === undefined) return error === undefined ? loading() : h('div', null, failure(error))
  const hanging = data.open.filter(({ isHanging }) => isHanging)
  const lack = `transactions may be missing: ${counted(data.unread, 'partition')} cannot be read`
  const abort = (row: OpenRow) => open((onClose) => h(Abort, { row, onClose, onDone: reload }))
  return h(
    'div',
    null,
    h('div', { class: 'title' }, h('h1', null, 'Transactions')),
    failure(error ?? (data.unread === 0 ? undefined : new Error(lack))),
    hanging.length > 0
      ? h(
          'section',
          { class: 'headline bad' },
          h('h2', null, counted(hanging.length, 'hanging transaction')),
          h('p', { class: 'facts' }, hanging.length === 1 ? oneHangs : manyHang),
        )
      : null,
    data.open.length > 0 ? openTable(data.open, mayChange ? abort : null) : null,
    data.transactions.length === 0
      ? empty(
          'No transactional producers.',
          'Producers with a transactional.id appear here once they start.',
        )
      : h('section', null, h('h2', null, 'Transactional IDs'), ids(data.transactions)),
    dialog,
  )
}

function openTable(rows: readonly OpenRow[], abort: ((row: OpenRow) => void) | null): JSX.Element {
  return h(
    'section',
    null,
    h('h2', null, 'Open transactions'),
    h(Table<OpenRow>, {
      label: 'Open transactions',
      rows,
      keyOf: ({ topic, partition, producerId }) => `${topic}-${partition}-${producerId}`,
      sorted: 'Last message',
      columns: [
        {
          title: 'Topic',
          cell: ({ topic, partition }) => [
            link(topic, 'topics', topic),
            `, partition ${partition}`,
          ],
          sort: ({ topic }) => topic,
          class: 'wide',
        },
        {
          title: 'State',
          cell: ({ isHanging }) => (isHanging ? state('bad', 'hanging') : state('good', 'ongoing')),
        },
        {
          title: 'Producer',
          cell: ({ transactionalId, producerId }) => name(transactionalId ?? String(producerId)),
        },
        {
          title: 'Start offset',
          isNumber: true,
          isExtra: true,
          cell: ({ startOffset }) => count(startOffset),
        },
        {
          title: 'Last message',
          isExtra: true,
          isNumber: true,
          cell: ({ lastMs }) => (lastMs < 0 ? '–' : `${duration(Date.now() - lastMs)} ago`),
          sort: ({ lastMs }) => lastMs,
        },
        {
          title: 'Action',
          class: 'action',
          cell: (row) =>
            row.isHanging && abort !== null
              ? h(
                  'button',
                  { type: 'button', class: 'quiet danger-text', onClick: () => abort(row) },
                  'Abort',
                )
              : null,
        },
      ],
    }),
  )
}

function ids(rows: readonly TransactionRow[]): JSX.Element {
  return h(Table<TransactionRow>, {
    label: 'Transactional IDs',
    rows,
    keyOf: ({ transactionalId }) => transactionalId,
    sorted: 'Transactional ID',
    columns: [
      {
        title: 'Transactional ID',
        cell: ({ transactionalId }) => name(transactionalId),
        sort: ({ transactionalId }) => transactionalId,
        class: 'wide',
      },
      {
        title: 'State',
        cell: ({ state: one }) => state(/^Ongoing|^Prepare/.test(one) ? 'warn' : 'quiet', one),
        sort: ({ state: one }) => one,
      },
      {
        title: 'Open for',
        isNumber: true,
        cell: ({ startMs }) => (startMs === null ? '–' : duration(Date.now() - startMs)),
        sort: ({ startMs }) => startMs,
      },
      {
        title: 'Producer ID',
        isNumber: true,
        isExtra: true,
        cell: ({ producerId }) => producerId,
        sort: ({ producerId }) => producerId,
      },
    ],
  })
}

interface AbortProps {
  readonly row: OpenRow
  readonly onClose: () => void
  readonly onDone: () => void
}

function Abort({ row, onClose, onDone }: AbortProps): JSX.Element {
  const { topic, partition, startOffset, producerId } = row
  return h(Dialog, {
    title: 'Abort transaction',
    action: 'Abort transaction',
    preview: `The messages of producer ${producerId} in ${visible(topic)}-${partition} from offset ${count(startOffset)} will be aborted. Consumers with read_committed skip them and continue.`,
    isDanger: true,
    onClose,
    onAction: async () => {
      await send('/api/transactions/abort', { topic, partition, startOffset })
      onDone()
    },
  })
}
