// The dialog that deletes a topic's messages and keeps the topic.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { PurgePreview } from '../../model.ts'
import { pathTo } from '../address.ts'
import { Dialog, field } from '../parts/dialog.ts'
import { changeTable, usePreview } from '../parts/preview.ts'
import { send } from '../server.ts'
import { count, counted, isoOf, visible } from '../text/format.ts'

export interface PurgeProps {
  readonly topic: string
  readonly partitions: number
  readonly onClose: () => void
  readonly onDone: () => void
}

const ranges = ['All messages', 'Messages before a timestamp'] as const
const allPartitions = 'All partitions'

export function Purge({ topic, partitions, onClose, onDone }: PurgeProps): JSX.Element {
  const [range, setRange] = useState<string>(ranges[0])
  const [at, setAt] = useState('')
  const [partition, setPartition] = useState(allPartitions)
  const [typed, setTyped] = useState('')
  const path = `/api${pathTo('topics', topic)}/purge`
  const { found, step } = usePreview<PurgePreview>(`${path}/preview`, {
    before: range === ranges[0] ? 'latest' : isoOf(at),
    partition: partition === allPartitions ? null : Number(partition),
  })
  const isFound = found !== undefined && found.moves.length > 0
  const choices = [allPartitions, ...Array.from({ length: partitions }, (_, one) => String(one))]
  return h(
    Dialog,
    {
      title: `Purge messages of ${visible(topic)}`,
      action: found === undefined ? 'Preview' : 'Purge messages',
      isDanger: found !== undefined,
      isReady: found === undefined || (isFound && typed === topic),
      preview: found === undefined ? null : isFound ? effect(found) : 'No messages to delete.',
      onClose,
      onAction: async () =>
        await step(async (previewed) => {
          // Reload after a failure too: some partitions may have been purged.
          await send(path, { ...previewed, confirm: typed }).finally(onDone)
        }),
    },
    field({ label: 'Delete', value: range, onInput: setRange, choices: ranges }),
    range === ranges[0]
      ? null
      : field({
          label: 'Timestamp',
          type: 'datetime-local',
          value: at,
          onInput: setAt,
          isRequired: true,
        }),
    partitions > 1
      ? field({ label: 'Partition', value: partition, onInput: setPartition, choices })
      : null,
    isFound
      ? field({ label: 'Type the topic name to confirm', value: typed, onInput: setTyped })
      : null,
  )
}

function effect({ moves }: PurgePreview): JSX.Element[] {
  // Offsets also count transaction markers and what compaction has removed.
  const most = moves.reduce((sum, { from, to }) => sum + to - from, 0)
  const text =
    `Up to ${counted(most, 'message')} will be deleted, including unconsumed and delayed ones. ` +
    'This cannot be undone. Messages that arrive after this preview are kept.'
  const rows = moves.map(({ partition, from, to }) => {
    return [String(partition), count(from), count(to)] as const
  })
  return [h('p', null, text), changeTable(['Start offset', 'New start offset'], rows)]
}
