// The dialog that changes a topic's replication factor and brokers, and the topic's reassignments
// in progress.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { Reassignment, ReplicaPlan, TopicView } from '../../model.ts'
import { pathTo } from '../address.ts'
import { checkbox, Dialog, field, useDialog } from '../parts/dialog.ts'
import { code, failure } from '../parts/elements.ts'
import { changeTable, usePreview, warning } from '../parts/preview.ts'
import { Table } from '../parts/table.ts'
import { send, useApi } from '../server.ts'
import { counted, size, visible } from '../text/format.ts'

const freshMs = 5_000

interface Closing {
  readonly onClose: () => void
  readonly onDone: () => void
}

const pathOf = (topic: string) => `/api${pathTo('topics', topic)}/reassignments`
const ids = (brokers: readonly number[]) => brokers.join(', ') || '–'

export function ChangeReplicas(props: Closing & { readonly topic: TopicView }): JSX.Element {
  const { topic, onClose, onDone } = props
  const present = Math.max(...topic.partitions.map(({ replicas }) => replicas.length))
  const [factor, setFactor] = useState(String(present))
  const [brokers, setBrokers] = useState(topic.brokers)
  const path = pathOf(topic.name)
  const { found, step } = usePreview<ReplicaPlan>(`${path}/preview`, {
    replicationFactor: Number(factor),
    brokers,
  })
  const toggle = (id: number) => {
    setBrokers(topic.brokers.filter((one) => brokers.includes(one) !== (one === id)))
  }
  const command =
    `samsa partition reassign ${topic.name} --replication-factor ${factor} ` +
    `--brokers ${brokers.join()} --throttle 50MB --execute`
  return h(
    Dialog,
    {
      title: `Change replicas of ${visible(topic.name)}`,
      action:
        found === undefined ? 'Preview' : `Reassign ${counted(found.moves.length, 'partition')}`,
      isDanger: typeof found?.warning === 'string',
      isReady: found?.moves.length !== 0,
      preview: found === undefined ? null : effect(found, command),
      onClose,
      onAction: async () =>
        await step(async ({ moves }) => {
          await send(path, { moves })
          onDone()
        }),
    },
    field({
      label: 'Replication factor',
      type: 'number',
      value: factor,
      onInput: setFactor,
      isRequired: true,
    }),
    h(
      'div',
      { class: 'field', role: 'group', 'aria-label': 'Brokers' },
      h('span', null, 'Brokers'),
      h(
        'div',
        { class: 'rights' },
        topic.brokers.map((id) => checkbox(`Broker ${id}`, brokers.includes(id), () => toggle(id))),
      ),
      h('small', null, 'Replicas are balanced over these brokers, and moved off all others'),
    ),
  )
}

function effect({ moves, copiedBytes, warning: risk }: ReplicaPlan, command: string) {
  if (moves.length === 0) return 'Nothing would change.'
  const rows = moves.map(({ partition, from, to }) => {
    return [String(partition), ids(from), ids(to)] as const
  })
  return [
    risk === null ? null : warning(risk),
    h('p', null, `Up to ${size(copiedBytes)} will be copied. The topic stays available meanwhile.`),
    copiedBytes === 0 ? null : h('p', null, 'To limit the copy rate, run instead: ', code(command)),
    changeTable(['Current replicas', 'New replicas'], rows),
  ]
}

export interface ReassignmentsProps {
  readonly topic: string
  readonly mayChange: boolean
  readonly onDone: () => void
}

export function Reassignments({ topic, mayChange, onDone }: ReassignmentsProps): JSX.Element {
  const { data = [], error, reload } = useApi<readonly Reassignment[]>(pathOf(topic), freshMs)
  const { dialog, open } = useDialog()
  const cancelled = () => {
    reload()
    onDone()
  }
  const cancel = () => {
    open((onClose) => h(Cancel, { topic, moving: data, onClose, onDone: cancelled }))
  }
  const title = 'Reassignment in progress'
  return h(
    'div',
    null,
    failure(error),
    data.length === 0
      ? null
      : h(
          'section',
          { class: 'reassignments' },
          h(
            'div',
            { class: 'filters' },
            h('h2', null, title),
            h('span', { class: 'space' }),
            mayChange
              ? h('button', { type: 'button', onClick: cancel }, 'Cancel reassignment')
              : null,
          ),
          h(Table<Reassignment>, {
            label: title,
            rows: data,
            keyOf: ({ index }) => String(index),
            sorted: 'Partition',
            columns: [
              { title: 'Partition', cell: ({ index }) => index, sort: ({ index }) => index },
              { title: 'Adding replicas', cell: ({ adding }) => ids(adding) },
              { title: 'Removing replicas', cell: ({ removing }) => ids(removing) },
            ],
          }),
        ),
    dialog,
  )
}

interface CancelProps extends Closing {
  readonly topic: string
  readonly moving: readonly Reassignment[]
}

function Cancel({ topic, moving, onClose, onDone }: CancelProps): JSX.Element {
  const rows = moving.map(({ index, replicas, adding }) => {
    return [
      String(index),
      ids(replicas),
      ids(replicas.filter((id) => !adding.includes(id))),
    ] as const
  })
  const moves = moving.map(({ index }) => ({ partition: index }))
  return h(Dialog, {
    title: `Cancel the reassignment of ${visible(topic)}`,
    action: 'Restore previous replicas',
    preview: changeTable(['Current replicas', 'Previous replicas'], rows),
    onClose,
    onAction: async () => await send(`${pathOf(topic)}/cancel`, { moves }).finally(onDone),
  })
}
