// The schema registry: the list of subjects, and a subject's versions with their differences.

import { type ComponentChildren, h, type JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { SubjectSummaries, SubjectSummary, SubjectView } from '../../model.ts'
import { pathTo, setQuery } from '../address.ts'
import { useDialog } from '../parts/dialog.ts'
import {
  code,
  empty,
  failure,
  link,
  loading,
  name,
  nameFilter,
  notKnown,
  stats,
  useTitle,
} from '../parts/elements.ts'
import { schemaText } from '../parts/schema-text.ts'
import { type Column, Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { count, visible } from '../text/format.ts'
import { RegisterSchema, SetCompatibility } from './schema-changes.ts'

const freshMs = 15_000
/** The server summarizes no more subjects; of a longer list, those that match the filter. */
const summarizedMax = 200

type Row = Pick<SubjectSummary, 'subject'> & Partial<SubjectSummary>

const details = [
  { title: 'Format', key: 'type' },
  { title: 'Compatibility', key: 'compatibility', isExtra: true },
  { title: 'Latest version', key: 'version', isNumber: true },
  { title: 'Schema ID', key: 'id', isNumber: true, isExtra: true },
] as const

const columns: readonly Column<Row>[] = [
  {
    title: 'Subject',
    cell: ({ subject }) => link(subject, 'schemas', subject),
    sort: ({ subject }) => subject,
    class: 'wide',
  },
  ...details.map(({ key, ...column }) => ({
    ...column,
    cell: (row: Row) => row[key] ?? '–',
    sort: (row: Row) => row[key] ?? null,
  })),
]

interface SubjectsProps {
  readonly query: URLSearchParams
  readonly mayChange: boolean
}

export function Subjects({ query, mayChange }: SubjectsProps): JSX.Element {
  useTitle('Schemas')
  const { data, error, reload } = useApi<readonly string[]>('/api/schemas', freshMs)
  const find = query.get('find') ?? ''
  const among = data && data.length > summarizedMax ? find : ''
  // The count is in the path so that the details are loaded again when it changes.
  const path = `/api/schema-summaries?find=${encodeURIComponent(among)}&count=${data?.length}`
  const summaries = useApi<SubjectSummaries>(data === undefined ? null : path)
  const { dialog, open } = useDialog()
  const heading = h('h1', null, 'Schemas')
  if (data === undefined) return page(heading, failure(error) ?? loading())
  const known = new Map(summaries.data?.subjects.map((one) => [one.subject, one]))
  const rows = data
    .filter((subject) => subject.toLowerCase().includes(find.toLowerCase()))
    .map((subject): Row => known.get(subject) ?? { subject })
  const none =
    data.length === 0
      ? empty('No schemas yet.', 'Register one here, or by ', code('samsa schema register'))
      : empty(`No subject matches “${find}”.`, h('a', { href: pathTo('schemas') }, 'Show all'))
  const level = summaries.data?.compatibility ?? null
  const register = () =>
    open((onClose) =>
      h(RegisterSchema, { subject: null, base: null, mayChange, onClose, onDone: reload }),
    )
  const setLevel = () =>
    open((onClose) =>
      h(SetCompatibility, { subject: null, level, onClose, onDone: summaries.reload }),
    )
  return page(
    [
      heading,
      h('span', { class: 'muted' }, count(rows.length)),
      h('span', { class: 'space' }),
      registerButton(mayChange, 'Register schema', register),
    ],
    failure(error ?? summaries.error),
    h(
      'div',
      { class: 'filters' },
      nameFilter(find),
      h('span', { class: 'space' }),
      level && h('span', { class: 'muted' }, `Default compatibility: ${level}`),
      level && mayChange && h('button', { type: 'button', onClick: setLevel }, 'Change default'),
    ),
    rows.length > 0
      ? h(Table<Row>, { label: 'Subjects', columns, rows, keyOf: ({ subject }) => subject })
      : none,
    dialog,
  )
}

function registerButton(mayChange: boolean, title: string, onClick: () => void): JSX.Element {
  const style = mayChange ? 'main' : ''
  return h(
    'button',
    { type: 'button', class: style, onClick },
    mayChange ? title : 'Check a schema',
  )
}

interface SubjectProps extends SubjectsProps {
  readonly subject: string
}

export function Subject({ subject, query, mayChange }: SubjectProps): JSX.Element {
  useTitle(visible(subject))
  const path = `/api${pathTo('schemas', subject)}?${query.toString()}`
  const { data: response, error, reload: onDone } = useApi<SubjectView>(path, freshMs)
  const { dialog, open } = useDialog()
  // The page stays while another version loads, so that the keyboard keeps its place.
  const last = useRef(response)
  if (response !== undefined || error !== undefined) last.current = response
  const data = last.current
  const parent = h('a', { href: pathTo('schemas'), class: 'parent' }, 'Schemas')
  const heading = h('h1', null, parent, name(subject))
  if (data === undefined) return page(heading, failure(error) ?? loading())
  const { compatibility, isInherited } = data
  const register = () =>
    open((onClose) => h(RegisterSchema, { subject, base: data, mayChange, onClose, onDone }))
  const level = isInherited ? null : compatibility
  const setLevel = () => open((onClose) => h(SetCompatibility, { subject, level, onClose, onDone }))
  return page(
    [
      heading,
      h('span', { class: 'space' }),
      mayChange && h('button', { type: 'button', onClick: setLevel }, 'Set compatibility'),
      registerButton(mayChange, 'New version', register),
    ],
    failure(error),
    stats([
      { label: 'Version', value: data.version },
      { label: 'Schema ID', value: data.id },
      { label: 'Format', value: data.type },
      {
        label: 'Compatibility',
        value: [
          compatibility ?? notKnown,
          compatibility && isInherited && h('small', null, ' default'),
        ],
      },
    ]),
    versionChoices(data, query),
    schemaText(data.runs, query.has('against')),
    dialog,
  )
}

function versionChoices(data: SubjectView, query: URLSearchParams): JSX.Element {
  const choice = (key: string, label: string, unset: string, versions: readonly number[]) => {
    const onChange = ({ target }: Event) => {
      const { value } = target as HTMLSelectElement
      const isSame = key === 'version' && (value || `${versions.at(-1)}`) === query.get('against')
      setQuery({ [key]: value, ...(isSame && { against: null }) })
    }
    return h(
      'select',
      { 'aria-label': label, value: query.get(key) ?? '', onChange },
      h('option', { value: '' }, unset),
      versions.toReversed().map((value) => h('option', { key: value, value }, `${label} ${value}`)),
    )
  }
  const others = data.versions.filter((one) => one !== data.version)
  const references = data.references.map((one) => {
    const href = `${pathTo('schemas', one.subject)}?version=${one.version}`
    return h('a', { href }, name(one.name))
  })
  return h(
    'div',
    { class: 'filters' },
    choice('version', 'Version', 'Latest version', data.versions),
    others.length > 0 && choice('against', 'Changes from version', 'No comparison', others),
    references.length > 0 && [h('span', { class: 'muted' }, 'Refers to'), references],
  )
}

function page(title: ComponentChildren, ...content: ComponentChildren[]): JSX.Element {
  return h('div', null, h('div', { class: 'title' }, title), ...content)
}
