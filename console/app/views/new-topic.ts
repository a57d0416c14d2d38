// The dialog that creates a topic. If it has configs, the cluster validates them first.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { CheckedConfigs } from '../../model.ts'
import { goTo, pathTo } from '../address.ts'
import { Dialog, type FieldProps, field } from '../parts/dialog.ts'
import { usePreview, warning } from '../parts/preview.ts'
import { send } from '../server.ts'
import { configsOf, inWords, type TypedConfig } from '../text/configs.ts'
import { counted, visible } from '../text/format.ts'

const byDefault = 'Cluster default'
const policies = [byDefault, 'delete', 'compact', 'compact,delete']
const blank = {
  name: '',
  partitions: '',
  replicas: '',
  policy: byDefault,
  ms: '',
  bytes: '',
  more: '',
}

export function NewTopic({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const [form, setForm] = useState(blank)
  const { name } = form
  const chosen = {
    'cleanup.policy': form.policy === byDefault ? '' : form.policy,
    'retention.ms': form.ms,
    'retention.bytes': form.bytes,
  }
  const typed = configsOf(chosen, form.more)
  const configs = typeof typed === 'string' ? [] : typed
  const numberOf = (text: string) => (text === '' ? -1 : Number(text))
  const [partitions, replicationFactor] = [numberOf(form.partitions), numberOf(form.replicas)]
  const topic = { name, partitions, replicationFactor, configs }
  const { found, step } = usePreview<CheckedConfigs>('/api/new-topic/check', topic)
  const create = async () => {
    await send('/api/topics', topic)
    goTo(pathTo('topics', name))
  }
  const input = (key: keyof typeof blank, label: string, rest: Partial<FieldProps>) => {
    const onInput = (value: string) => setForm((old) => ({ ...old, [key]: value }))
    return field({ label, value: form[key], onInput, ...rest })
  }
  const optional = { placeholder: byDefault }
  const shape = `${many(partitions, 'partition')} and ${many(replicationFactor, 'replica')}`
  return h(
    Dialog,
    {
      title: 'Create topic',
      action:
        configs.length > 0 && found === undefined ? 'Preview' : `Create ${visible(name)}`.trim(),
      isReady: typeof typed !== 'string',
      preview:
        typeof typed === 'string'
          ? visible(typed)
          : name === ''
            ? null
            : [h('p', null, `Topic ${visible(name)} will have ${shape}.`), checked(configs, found)],
      onClose,
      onAction: async () => await (configs.length > 0 ? step(create) : create()),
    },
    input('name', 'Name', {
      isRequired: true,
      hint: 'Letters, digits, dots, hyphens and underscores',
    }),
    h(
      'div',
      { class: 'fields' },
      input('partitions', 'Partitions', { ...optional, type: 'number' }),
      input('replicas', 'Replication factor', { ...optional, type: 'number' }),
    ),
    h(
      'div',
      { class: 'fields' },
      input('policy', 'Cleanup policy', { choices: policies }),
      input('ms', 'Retention time', { ...optional, hint: '12h, 7d; -1 is infinite' }),
      input('bytes', 'Retention size', { ...optional, hint: 'Per partition: 10GB' }),
    ),
    input('more', 'Additional configuration', {
      isLong: true,
      rows: 2,
      hint: 'One name=value per line, such as min.insync.replicas=2',
    }),
  )
}

function many(value: number, noun: string): string {
  return value < 0 ? `the default number of ${noun}s` : counted(value, noun)
}

function checked(configs: readonly TypedConfig[], found: CheckedConfigs | undefined) {
  if (found === undefined) return null
  const lines = configs.map(({ name, value }) => {
    const stored = found.converted.find((one) => one.name === name)?.value ?? value
    const words = inWords(name, stored)
    const text = `${name}=${stored}${words === undefined ? '' : ` (${words})`}`
    return h('p', { key: name, class: 'name' }, visible(text))
  })
  return [found.warnings.map(warning), lines]
}
