// The search box, which the '/' key focuses. Finds topics, groups, queues, subjects, MQTT clients
// and connectors by name. Each kind is loaded by itself, so that a slow one holds up no other.

import { h, type JSX } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { ConnectorRow } from '../../connect/types.ts'
import type { GroupRow, TopicRow } from '../../model.ts'
import type { NamedQueue } from '../../session.ts'
import { goTo, pathTo } from '../address.ts'
import { useApi } from '../server.ts'
import { visible } from '../text/format.ts'
import { failure } from './elements.ts'

const shownMax = 12
/** The brokers search for MQTT clients, when no key was pressed for this long. */
const typingPauseMs = 200

export function Finder({ hasConnect }: { readonly hasConnect: boolean }): JSX.Element {
  const input = useRef<HTMLInputElement>(null)
  const [text, setText] = useState('')
  const [isOpen, setOpen] = useState(false)
  const [chosen, setChosen] = useState(0)
  const search = text.trim()
  const { all, error } = useNames({ search, isOpen, hasConnect })
  useEffect(() => {
    const focus = (event: KeyboardEvent) => {
      const from = event.target instanceof HTMLElement ? event.target : null
      if (event.key !== '/' || from?.matches('input, textarea, select') === true) return
      event.preventDefault()
      input.current?.focus()
    }
    addEventListener('keydown', focus)
    return () => removeEventListener('keydown', focus)
  }, [])
  const found = isOpen ? matches(search, all) : []
  const open = (path: string) => {
    setText('')
    setOpen(false)
    input.current?.blur()
    goTo(path)
  }
  const onKey = (event: KeyboardEvent) => {
    if (event.key === 'ArrowDown') setChosen(Math.max(0, Math.min(found.length - 1, chosen + 1)))
    else if (event.key === 'ArrowUp') setChosen(Math.max(0, chosen - 1))
    else if (event.key === 'Enter' && found[chosen] !== undefined) open(found[chosen].path)
    else if (event.key === 'Escape') input.current?.blur()
    else return
    event.preventDefault()
  }
  return h(
    'div',
    { class: 'finder', role: 'search' },
    h('input', {
      ref: input,
      type: 'search',
      role: 'combobox',
      placeholder: 'Search',
      'aria-label': 'Search the cluster',
      'aria-expanded': found.length > 0,
      'aria-controls': 'found',
      'aria-activedescendant': found.length > 0 ? `found-${chosen}` : undefined,
      autocomplete: 'off',
      spellcheck: false,
      value: text,
      onFocus: () => setOpen(true),
      onBlur: () => setOpen(false),
      onKeyDown: onKey,
      onInput: (event: Event) => {
        setText((event.target as HTMLInputElement).value)
        setChosen(0)
      },
    }),
    h('kbd', { 'aria-hidden': 'true' }, '/'),
    found.length === 0
      ? failure(error)
      : h(
          'ul',
          { id: 'found', role: 'listbox', 'aria-label': 'Search results' },
          found.map(({ path, label, kind }, index) =>
            h(
              'li',
              {
                key: path,
                id: `found-${index}`,
                role: 'option',
                'aria-selected': index === chosen,
                // mousedown fires before the input's blur, which closes the list.
                onMouseDown: () => open(path),
              },
              h('span', { class: 'name' }, visible(label)),
              h('small', null, kind),
            ),
          ),
        ),
  )
}

interface Match {
  readonly path: string
  readonly label: string
  readonly kind: string
}

interface NameSearch {
  readonly search: string
  readonly isOpen: boolean
  readonly hasConnect: boolean
}

function useNames({ search, isOpen, hasConnect }: NameSearch) {
  const [paused, setPaused] = useState('')
  useEffect(() => {
    const timer = window.setTimeout(() => setPaused(search), typingPauseMs)
    return () => clearTimeout(timer)
  }, [search])
  const isTyped = isOpen && search !== ''
  const find = (text: string) => `?find=${encodeURIComponent(text.toWellFormed())}`
  const topics = useApi<TopicRow[]>(isOpen ? '/api/topics' : null)
  const groups = useApi<GroupRow[]>(isOpen ? '/api/groups' : null)
  const queues = useApi<NamedQueue[]>(isTyped ? '/api/names/queues' : null)
  const subjects = useApi<string[]>(isTyped ? '/api/names/subjects' : null)
  const clients = useApi<string[]>(
    isTyped && paused !== '' ? `/api/names/mqtt-clients${find(paused)}` : null,
  )
  const connectors = useApi<ConnectorRow[]>(isTyped && hasConnect ? '/api/connectors' : null)
  const named = (kind: string, view: string, labels: readonly string[] = []) =>
    labels.map((label) => ({ kind, label, path: pathTo(view, label) }))
  const all: Match[] = [
    ...named(
      'topic',
      'topics',
      topics.data?.map(({ name }) => name),
    ),
    ...named(
      'group',
      'groups',
      groups.data?.map(({ groupId }) => groupId),
    ),
    ...(queues.data ?? []).map(({ vhost, name }) => ({
      kind: vhost === '/' ? 'queue' : `queue in ${visible(vhost)}`,
      label: name,
      path: pathTo('queues', vhost, name),
    })),
    ...named('subject', 'schemas', subjects.data),
    ...(clients.data ?? []).map((label) => ({
      kind: 'MQTT client',
      label,
      path: `/mqtt${find(label)}`,
    })),
    ...named(
      'connector',
      'connectors',
      connectors.data?.map(({ name }) => name),
    ),
  ]
  const failed = [topics, groups, queues, subjects, clients].find((one) => one.error !== undefined)
  return { all, error: failed?.error }
}

function matches(search: string, all: readonly Match[]): Match[] {
  if (search === '') return []
  const rank = ({ label }: Match) => label.toLowerCase().indexOf(search.toLowerCase())
  return all
    .filter((one) => rank(one) >= 0)
    .toSorted((a, b) => rank(a) - rank(b) || a.label.length - b.label.length)
    .slice(0, shownMax)
}
