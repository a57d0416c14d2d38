// The dialog that resets a group's offsets to a time, an offset, or the log's start or end. It
// first previews each partition, and how many records will be read again or skipped.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { OffsetMove } from '../../model.ts'
import { pathTo } from '../address.ts'
import { Dialog, field } from '../parts/dialog.ts'
import { changeTable } from '../parts/preview.ts'
import { send } from '../server.ts'
import { count, counted, isoOf, visible } from '../text/format.ts'
import { effectOf } from '../text/words.ts'

export interface MoveOffsetsProps {
  readonly group: string
  readonly isIdle: boolean
  readonly onClose: () => void
  readonly onDone: () => void
}

interface Previewed {
  readonly to: string
  readonly topic: string
  readonly moves: readonly OffsetMove[]
}

const targets = ['Timestamp', 'Earliest', 'Latest', 'Specific offset'] as const

export function MoveOffsets({ group, isIdle, onClose, onDone }: MoveOffsetsProps): JSX.Element {
  const [target, setTarget] = useState<string>(targets[0])
  const [at, setAt] = useState('')
  const [offset, setOffset] = useState('0')
  const [topic, setTopic] = useState('')
  const [previewed, setPreviewed] = useState<Previewed>()
  const path = `/api${pathTo('groups', group)}`
  const requested =
    target === targets[1]
      ? 'earliest'
      : target === targets[2]
        ? 'latest'
        : target === targets[3]
          ? offset
          : isoOf(at)
  // The inputs may have changed while the preview was on its way.
  const moves =
    previewed?.to === requested && previewed.topic === topic ? previewed.moves : undefined
  // Changing an input discards the preview.
  const changed = (set: (value: string) => void) => (value: string) => {
    set(value)
    setPreviewed(undefined)
  }
  return h(
    Dialog,
    {
      title: `Reset offsets of ${visible(group)}`,
      action: moves === undefined ? 'Preview' : `Reset ${counted(moves.length, 'offset')}`,
      preview: moves === undefined ? null : preview(moves),
      isReady: requested !== '' && (moves === undefined || (isIdle && moves.length > 0)),
      onClose,
      onAction: async () => {
        if (moves === undefined) {
          const request = { to: requested, topic }
          setPreviewed({ ...request, moves: await send<OffsetMove[]>(`${path}/moves`, request) })
          return 'stay'
        }
        await send(`${path}/offsets`, { moves })
        onDone()
        return undefined
      },
    },
    isIdle
      ? null
      : h(
          'p',
          { class: 'hint' },
          'The group has active members. You can preview a reset; to apply it, stop them first.',
        ),
    field({ label: 'Reset to', value: target, onInput: changed(setTarget), choices: targets }),
    target === targets[0]
      ? field({
          label: 'Timestamp',
          type: 'datetime-local',
          value: at,
          onInput: changed(setAt),
          isRequired: true,
          hint: 'Each partition is reset to its first message at or after this time',
        })
      : null,
    target === targets[3]
      ? field({ label: 'Offset', value: offset, onInput: changed(setOffset) })
      : null,
    field({
      label: 'Topic',
      value: topic,
      onInput: changed(setTopic),
      hint: 'Leave empty for all topics of the group',
    }),
  )
}

function preview(moves: readonly OffsetMove[]): JSX.Element[] {
  const rows = moves.map(({ topic, partition, from, to }) => {
    return [`${visible(topic)}-${partition}`, from === null ? '–' : count(from), count(to)] as const
  })
  return [h('p', null, effectOf(moves)), changeTable(['Current offset', 'New offset'], rows)]
}
