// The dialog that sends one text record: a new one, or an edited copy of an existing one.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import { pathTo } from '../address.ts'
import { Dialog, field } from '../parts/dialog.ts'
import { send } from '../server.ts'
import { type RecordDraft, recordOf, sentText } from '../text/draft.ts'
import { visible } from '../text/format.ts'

export interface SendRecordProps {
  readonly topic: string
  readonly partitions: number
  readonly hasRegistry: boolean
  /** Initial values of the form. */
  readonly draft: RecordDraft | null
  readonly onClose: () => void
  readonly onDone: () => void
}

const anywhere = 'By the key'

export function SendRecord(props: SendRecordProps): JSX.Element {
  const { topic, partitions, hasRegistry, draft, onClose, onDone } = props
  const [key, setKey] = useState(draft?.form.key ?? '')
  const [value, setValue] = useState(draft?.form.value ?? '')
  const [valueSchema, setValueSchema] = useState(draft?.form.valueSchema ?? '')
  const [headers, setHeaders] = useState(draft?.form.headers ?? '')
  const [partition, setPartition] = useState(anywhere)
  const [isTombstone, setTombstone] = useState(draft !== null && draft.value === null)
  const indexes = Array.from({ length: Math.min(partitions, 200) }, (_, index) => String(index))
  const record = recordOf({ key, value: isTombstone ? null : value, valueSchema, headers }, draft)
  const where = partition === anywhere ? 'a partition' : `partition ${partition}`
  return h(
    Dialog,
    {
      title: `Send a record to ${visible(topic)}`,
      action: 'Send',
      preview: `${sentText(record)} goes to ${where} of ${visible(topic)}, for all its readers.`,
      onClose,
      onAction: async () => {
        await send(`/api${pathTo('topics', topic)}/records`, {
          ...record,
          partition: partition === anywhere ? null : Number(partition),
        })
        onDone()
      },
    },
    field({
      label: 'Key',
      value: key,
      onInput: setKey,
      hint: draft?.key === '' ? 'Empty: an empty key, as the record has' : 'Empty: no key',
    }),
    isTombstone ? null : field({ label: 'Value', value, onInput: setValue, isLong: true }),
    hasRegistry && !isTombstone
      ? field({
          label: 'Schema of the value',
          value: valueSchema,
          onInput: setValueSchema,
          hint: `A subject, as ${visible(topic)}-value, or an id: the value is then JSON. Empty: sent as it is`,
        })
      : null,
    h(
      'label',
      { class: 'check' },
      h('input', {
        type: 'checkbox',
        checked: isTombstone,
        onChange: () => setTombstone(!isTombstone),
      }),
      'No value: compaction then removes the key',
    ),
    field({
      label: 'Headers',
      value: headers,
      onInput: setHeaders,
      hint: 'One a line: name=value',
      isLong: true,
      rows: 2,
    }),
    partitions > 1
      ? field({
          label: 'Partition',
          value: partition,
          onInput: setPartition,
          choices: [anywhere, ...indexes],
        })
      : null,
  )
}
