// The schema registry: the list of subjects, and a subject's versions with their differences.

import { type ComponentChildren, h, type JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { SubjectView } from '../../model.ts'
import { pathTo, setQuery } from '../address.ts'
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
import { type Column, Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { count, visible } from '../text/format.ts'

const freshMs = 15_000

const columns: readonly Column<string>[] = [
  { title: 'Subject', cell: (subject) => link(subject, 'schemas', subject), class: 'wide' },
]

export function Subjects({ query }: { readonly query: URLSearchParams }): JSX.Element {
  useTitle('Schemas')
  const { data, error } = useApi<readonly string[]>('/api/schemas', freshMs)
  const heading = h('h1', null, 'Schemas')
  if (data === undefined) return page(heading, failure(error) ?? loading())
  const find = query.get('find') ?? ''
  const rows = data.filter((subject) => subject.toLowerCase().includes(find.toLowerCase()))
  const none =
    data.length === 0
      ? empty('No schemas yet.', 'Add one by ', code('samsa schema register'))
      : empty(`No subject matches “${find}”.`, h('a', { href: '/schemas' }, 'Show all'))
  return page(
    [heading, h('span', { class: 'muted' }, count(rows.length))],
    failure(error),
    h('div', { class: 'filters' }, nameFilter(find)),
    rows.length > 0 ? h(Table<string>, { label: 'Subjects', columns, rows, keyOf: String }) : none,
  )
}

interface SubjectProps {
  readonly subject: string
  readonly query: URLSearchParams
}

const tags = { '+': 'ins', '-': 'del', ' ': 'span' } as const

export function Subject({ subject, query }: SubjectProps): JSX.Element {
  useTitle(visible(subject))
  const path = `${pathTo('api', 'schemas', subject)}?${query.toString()}`
  const { data: answer, error } = useApi<SubjectView>(path, freshMs)
  // The page stays while another version loads, so that the keyboard keeps its place.
  const last = useRef(answer)
  if (answer !== undefined || error !== undefined) last.current = answer
  const data = last.current
  const parent = h('a', { href: '/schemas', class: 'parent' }, 'Schemas')
  const heading = h('h1', null, parent, name(subject))
  if (data === undefined) return page(heading, failure(error) ?? loading())
  const choice = (key: string, label: string, unset: string) => {
    const onChange = ({ target }: Event) => setQuery({ [key]: (target as HTMLSelectElement).value })
    return h(
      'select',
      { 'aria-label': label, value: query.get(key) ?? '', onChange },
      h('option', { value: '' }, unset),
      data.versions.toReversed().map((value) => h('option', { value }, `${label} ${value}`)),
    )
  }
  const runs = data.runs.map(({ sign, lines }) => {
    const marked = query.has('against') ? lines.map((line) => `${sign} ${line}`) : lines
    return h(tags[sign], null, visible(`${marked.join('\n')}\n`, true))
  })
  const references = data.references.map((one) => {
    const href = `${pathTo('schemas', one.subject)}?version=${one.version}`
    return h('a', { href }, name(one.name))
  })
  return page(
    heading,
    failure(error),
    stats([
      { label: 'Version', value: data.version },
      { label: 'Schema ID', value: data.id },
      { label: 'Format', value: data.type },
      { label: 'Compatibility', value: data.compatibility ?? notKnown },
    ]),
    h(
      'div',
      { class: 'filters' },
      choice('version', 'Version', 'Latest version'),
      choice('against', 'Changes from version', 'No comparison'),
      references.length > 0 && [h('span', { class: 'muted' }, 'Refers to'), references],
    ),
    h('pre', { class: 'schema' }, runs),
  )
}

function page(title: ComponentChildren, ...content: ComponentChildren[]): JSX.Element {
  return h('div', null, h('div', { class: 'title' }, title), ...content)
}
