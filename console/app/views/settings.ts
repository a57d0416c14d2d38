// Configs of a topic, broker or group with their documentation, explicitly set ones first. The
// cluster validates a change before it is applied; warnings and the equivalent command are shown.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { CheckedConfigs, ConfigRow } from '../../model.ts'
import { pathTo } from '../address.ts'
import { checkbox, Dialog, field, useDialog } from '../parts/dialog.ts'
import { empty } from '../parts/elements.ts'
import { warning } from '../parts/preview.ts'
import { send } from '../server.ts'
import { inWords } from '../text/configs.ts'
import { shellWord, visible } from '../text/format.ts'

export interface SettingsProps {
  readonly type: 'topic' | 'broker' | 'group'
  readonly name: string
  readonly configs: readonly ConfigRow[]
  readonly mayChange: boolean
  readonly onDone: () => void
}

export function Settings({ type, name, configs, mayChange, onDone }: SettingsProps): JSX.Element {
  const [find, setFind] = useState('')
  const { dialog, open } = useDialog()
  if (configs.length === 0) {
    return empty('No configuration to show.', 'It needs the DescribeConfigs permission.')
  }
  const search = find.toLowerCase()
  const shown = configs.filter((one) => {
    return `${one.name} ${one.documentation ?? ''}`.toLowerCase().includes(search)
  })
  const own = shown.filter(({ source }) => isOwn(source, type))
  const others = shown.filter(({ source }) => !isOwn(source, type))
  const edit = (config: ConfigRow) => {
    open((onClose) => h(ChangeConfig, { type, name, config, onClose, onDone }))
  }
  const part = (title: string, all: readonly ConfigRow[]) =>
    all.length === 0
      ? null
      : h(
          'section',
          { class: 'settings' },
          h('h2', null, title),
          h(
            'ul',
            null,
            all.map((one) => rowOf(one, type, mayChange && !one.isReadOnly ? edit : null)),
          ),
        )
  return h(
    'div',
    null,
    h(
      'div',
      { class: 'filters' },
      h('input', {
        type: 'search',
        value: find,
        placeholder: 'Filter by name or description',
        'aria-label': 'Filter by name or description',
        onInput: (event: Event) => setFind((event.target as HTMLInputElement).value),
      }),
    ),
    part(`Set for this ${type}`, own.toSorted(byName)),
    part('Defaults', others.toSorted(byName)),
    dialog,
  )
}

function byName(a: ConfigRow, b: ConfigRow): number {
  return a.name < b.name ? -1 : 1
}

function isOwn(source: string, type: SettingsProps['type']): boolean {
  return source === type || (type === 'broker' && (source === 'file' || source === 'all brokers'))
}

function rowOf(
  config: ConfigRow,
  type: SettingsProps['type'],
  edit: ((config: ConfigRow) => void) | null,
): JSX.Element {
  const { name, documentation, source } = config
  const meaning = firstSentence(documentation ?? '')
  return h(
    'li',
    { key: name },
    h('div', null, h('span', { class: 'name' }, name), h('p', null, visible(meaning))),
    h(
      'div',
      { class: 'setting' },
      h('span', { class: 'name' }, valueOf(config)),
      // Omit the source if the section's heading already names it.
      h('small', null, inWords(name, config.value) ?? (source === type ? '' : source)),
    ),
    edit === null
      ? h('span', null)
      : h(
          'button',
          {
            type: 'button',
            class: 'quiet',
            'aria-label': `Edit ${name}`,
            onClick: () => edit(config),
          },
          'Edit',
        ),
  )
}

function valueOf({ value, isSensitive }: ConfigRow): string {
  if (isSensitive) return 'hidden'
  return value === null || value === '' ? '–' : visible(value)
}

/** The first sentence, without the HTML tags that Kafka's documentation contains. */
function firstSentence(text: string): string {
  const plain = text
    .replaceAll(/<[^>]*>/g, '')
    .replaceAll(/\s+/g, ' ')
    .trim()
  return /^.*?[.!](?= [A-Z]|$)/.exec(plain)?.[0] ?? plain
}

function unitsHint(name: string): { hint?: string } {
  if (name.endsWith('.ms')) return { hint: 'Milliseconds, or with a unit: 30s, 12h, 7d' }
  return name.endsWith('.bytes') ? { hint: 'Bytes, or with a unit: 50MB, 2GiB' } : {}
}

interface ChangeConfigProps {
  readonly type: SettingsProps['type']
  readonly name: string
  readonly config: ConfigRow
  readonly onClose: () => void
  readonly onDone: () => void
}

function ChangeConfig({ type, name, config, onClose, onDone }: ChangeConfigProps): JSX.Element {
  const [value, setValue] = useState(config.value ?? '')
  const [isDefault, setDefault] = useState(false)
  /** The value that the cluster has validated. */
  const [checked, setChecked] = useState<Partial<CheckedConfigs> & { value: string | null }>()
  const search = isDefault ? null : value
  const path = `/api${pathTo('configs', type, name)}`
  const isChecked = checked?.value === search
  const { converted = [], warnings = [] } = isChecked ? checked : {}
  const stored = converted[0]?.value ?? search
  const meaning = config.isSensitive ? undefined : inWords(config.name, stored)
  const reported = [
    ...(stored === search ? [] : [stored]),
    ...(meaning === undefined ? [] : [meaning]),
  ]
  const typed = config.isSensitive ? 'the new value' : value
  const what = search === null ? 'the default' : search === '' ? 'an empty value' : typed
  const sent = { changes: [{ name: config.name, value: search }] }
  const assignment = `${config.name}=${config.isSensitive ? 'VALUE' : value}`
  const command = isDefault ? `--delete ${config.name}` : shellWord(assignment)
  return h(
    Dialog,
    {
      title: `Edit ${config.name}`,
      action: isChecked ? `Set to ${visible(what)}` : 'Preview',
      preview: isChecked
        ? [
            warnings.map(warning),
            h('p', null, 'The cluster accepts this value. It is not applied yet.'),
            h(
              'p',
              { class: 'name' },
              h('del', null, visible(config.value ?? '–')),
              ' → ',
              h('ins', null, visible(what)),
              reported.length === 0 ? null : ` (${reported.join(', ')})`,
            ),
            h('code', null, `samsa config set --${type} ${shellWord(name)} ${command}`),
          ]
        : null,
      isDanger: warnings.length > 0,
      isReady: isDefault || value !== (config.value ?? ''),
      onClose,
      onAction: async () => {
        if (!isChecked) {
          setChecked({ ...(await send<CheckedConfigs>(`${path}/check`, sent)), value: search })
          return 'stay'
        }
        await send(path, sent)
        onDone()
        return undefined
      },
    },
    h('p', { class: 'muted' }, visible(firstSentence(config.documentation ?? ''))),
    isDefault
      ? null
      : field({
          label: `Value for ${type} ${visible(name)}`,
          value,
          onInput: setValue,
          ...unitsHint(config.name),
          ...(config.isSensitive && { type: 'password', autocomplete: 'new-password' }),
        }),
    // Removing a broker's own value does not touch one from its file, or one for all brokers.
    config.source === type
      ? checkbox('Reset to default', isDefault, () => setDefault(!isDefault))
      : null,
  )
}
