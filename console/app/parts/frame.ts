// The frame around every view: logo, navigation, and a search for topics and groups, which the '/'
// key focuses.

import { type ComponentChildren, h, type JSX } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { GroupRow, Session, TopicRow } from '../../model.ts'
import { goTo, type PageLocation, pathTo } from '../address.ts'
import { logOut, useApi } from '../server.ts'
import { isStale, reportStale, useStaleness } from '../staleness.ts'
import { duration, time, visible } from '../text/format.ts'
import { failure } from './elements.ts'

const views = [
  { path: '/', title: 'Overview' },
  { path: '/topics', title: 'Topics' },
  { path: '/groups', title: 'Consumer groups' },
  { path: '/schemas', title: 'Schemas' },
  { path: '/queues', title: 'Queues' },
  { path: '/mqtt', title: 'MQTT' },
  { path: '/transactions', title: 'Transactions' },
  { path: '/mirrors', title: 'Mirrors' },
  { path: '/backup', title: 'Backup' },
  { path: '/access', title: 'Security' },
]

export interface FrameProps {
  readonly session: Session
  readonly page: PageLocation
  readonly onSession: (session: Session) => void
  readonly children?: ComponentChildren
}

export function Frame({ session, page, onSession, children }: FrameProps): JSX.Element {
  const [error, setError] = useState<Error>()
  const leave = () => {
    setError(undefined)
    logOut().then(onSession, (cause: Error) => {
      setError(new Error(`You are still logged in. ${cause.message}`, { cause }))
    })
  }
  const { answeredMs, report } = useStaleness()
  const [view] = page.path
  const current = view === 'nodes' || view === 'partitions' ? '/' : `/${view ?? ''}`
  return h(
    'div',
    { class: 'frame' },
    h('a', { class: 'skip', href: '#content' }, 'Skip to content'),
    h(
      'header',
      null,
      h('a', { href: '/', class: 'brand' }, mark(), h('span', null, 'Samsa')),
      h(
        'nav',
        { 'aria-label': 'Console' },
        views.map(({ path, title }) =>
          h(
            'a',
            { key: path, href: path, 'aria-current': path === current ? 'page' : undefined },
            title,
          ),
        ),
      ),
      h(Finder, null),
      h(Who, { session, onLogOut: leave }),
    ),
    h(
      'main',
      { id: 'content', tabIndex: -1, class: answeredMs === null ? undefined : 'stale' },
      failure(error),
      answeredMs === null ? null : h(Age, { answeredMs }),
      h(
        reportStale.Provider,
        { value: report },
        h(isStale.Provider, { value: answeredMs !== null }, children),
      ),
    ),
  )
}

function Age({ answeredMs }: { readonly answeredMs: number }): JSX.Element {
  const [nowMs, setNow] = useState(Date.now())
  useEffect(() => {
    const timer = window.setInterval(() => setNow(Date.now()), 1_000)
    return () => clearInterval(timer)
  }, [])
  return h(
    'p',
    { class: 'age' },
    h('b', { role: 'status' }, 'The current state is unknown.'),
    ` Last updated at ${time(answeredMs, nowMs)}, ${duration(nowMs - answeredMs)} ago.`,
  )
}

function mark(): JSX.Element {
  return h('img', { src: '/icon.svg', alt: '', width: 24, height: 24 })
}

interface WhoProps {
  readonly session: Session
  readonly onLogOut: () => void
}

function Who({ session, onLogOut }: WhoProps): JSX.Element {
  const { user, isReadOnly, needsLogIn, bootstrap } = session
  const [first = '', ...others] = bootstrap.split(',')
  const cluster = others.length === 0 ? first : `${first} +${others.length}`
  return h(
    'div',
    { class: 'who' },
    isReadOnly ? h('span', { class: 'state quiet' }, 'Read-only') : null,
    h('span', { title: bootstrap }, user === null ? cluster : visible(user)),
    needsLogIn
      ? h('button', { type: 'button', class: 'quiet', onClick: onLogOut }, 'Log out')
      : null,
  )
}

const shownMax = 12

/** The search box. Loads the names of topics and groups when it gets the focus. */
function Finder(): JSX.Element {
  const input = useRef<HTMLInputElement>(null)
  const [text, setText] = useState('')
  const [isOpen, setOpen] = useState(false)
  const [chosen, setChosen] = useState(0)
  const topics = useApi<readonly TopicRow[]>(isOpen ? '/api/topics' : null)
  const groups = useApi<readonly GroupRow[]>(isOpen ? '/api/groups' : null)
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
  const found = isOpen ? matches(text, topics.data ?? [], groups.data ?? []) : []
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
      placeholder: 'Search topics and groups',
      'aria-label': 'Search topics and groups',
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
      ? failure(topics.error ?? groups.error)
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

function matches(text: string, topics: readonly TopicRow[], groups: readonly GroupRow[]): Match[] {
  const search = text.trim().toLowerCase()
  if (search === '') return []
  const all = [
    ...topics.map((one) => ({ path: pathTo('topics', one.name), label: one.name, kind: 'topic' })),
    ...groups.map((one) => ({
      path: pathTo('groups', one.groupId),
      label: one.groupId,
      kind: 'group',
    })),
  ]
  const rank = ({ label }: Match) => label.toLowerCase().indexOf(search)
  return all
    .filter((one) => rank(one) >= 0)
    .toSorted((a, b) => rank(a) - rank(b) || a.label.length - b.label.length)
    .slice(0, shownMax)
}
