// The dialog that sends one text record: a new one, or an edited copy of an existing one.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import { pathTo } from '../address.ts'
import { checkbox, Dialog, field } from '../parts/dialog.ts'
import { send, useApi } from '../server.ts'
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

const anywhere = 'Auto'

export function SendRecord(props: SendRecordProps): JSX.Element {
  const { topic, partitions, hasRegistry, draft, onClose, onDone } = props
  const [key, setKey] = useState(draft?.form.key ?? '')
  const [value, setValue] = useState(draft?.form.value ?? '')
  const [typedSchema, setValueSchema] = useState(draft?.form.valueSchema)
  const isOpen = hasRegistry && typedSchema === undefined
  const usual = useApi<{ subject: string | null }>(
    isOpen ? `/api${pathTo('topics', topic)}/subject` : null,
  )
  const valueSchema = typedSchema ?? usual.data?.subject ?? ''
  const [headers, setHeaders] = useState(draft?.form.headers ?? '')
  const [partition, setPartition] = useState(anywhere)
  const [isTombstone, setTombstone] = useState(draft !== null && draft.value === null)
  const indexes = Array.from({ length: Math.min(partitions, 200) }, (_, index) => String(index))
  const record = recordOf({ key, value: isTombstone ? null : value, valueSchema, headers }, draft)
  const where = partition === anywhere ? 'a partition' : `partition ${partition}`
  return h(
    Dialog,
    {
      title: `Produce a message to ${visible(topic)}`,
      action: 'Produce',
      // Plain text in a topic that has a schema would break its consumers.
      isReady: !isOpen || (usual.data ?? usual.error) !== undefined,
      preview: `${sentText(record)} will be produced to ${where} of ${visible(topic)}.`,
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
      hint: draft?.key === '' ? 'Leave empty to keep the empty key' : 'Leave empty for no key',
    }),
    isTombstone ? null : field({ label: 'Value', value, onInput: setValue, isLong: true }),
    hasRegistry && !isTombstone
      ? field({
          label: 'Value schema',
          value: valueSchema,
          onInput: setValueSchema,
          hint: `A subject such as ${visible(topic)}-value, or a schema ID, to encode the JSON value. Leave empty for plain text`,
        })
      : null,
    checkbox('Tombstone (null value)', isTombstone, () => setTombstone(!isTombstone)),
    field({
      label: 'Headers',
      value: headers,
      onInput: setHeaders,
      hint: 'One name=value per line',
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
