// The frame around every view: logo, choice of the cluster, navigation, search, and the user.

import { type ComponentChildren, h, type JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { ConsoleSession } from '../../session.ts'
import type { PageLocation } from '../address.ts'
import { logOut } from '../server.ts'
import { isStale, reportStale, useStaleness } from '../staleness.ts'
import { duration, time, visible } from '../text/format.ts'
import { clusterSwitcher } from './cluster-switcher.ts'
import { failure } from './elements.ts'
import { Finder } from './finder.ts'

const views = [
  { path: '/', title: 'Overview' },
  { path: '/topics', title: 'Topics' },
  { path: '/groups', title: 'Consumer groups' },
  { path: '/schemas', title: 'Schemas' },
  { path: '/queues', title: 'Queues' },
  { path: '/mqtt', title: 'MQTT' },
  { path: '/connectors', title: 'Connectors' },
  { path: '/transactions', title: 'Transactions' },
  { path: '/mirrors', title: 'Mirrors' },
  { path: '/backup', title: 'Backup' },
  { path: '/access', title: 'Security' },
]

export interface FrameProps {
  readonly session: ConsoleSession
  readonly page: PageLocation
  readonly onSession: (session: ConsoleSession) => void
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
  const { respondedAtMs, report } = useStaleness()
  const [view] = page.path
  const current = view === 'nodes' || view === 'partitions' ? '/' : `/${view ?? ''}`
  const { hasConnect, clusters, needsLogIn, isReadOnly } = session
  const shown = views.filter(({ path }) => hasConnect || path !== '/connectors')
  const isCrowded = hasConnect || clusters !== null || needsLogIn || isReadOnly
  return h(
    'div',
    { class: isCrowded ? 'frame crowded' : 'frame' },
    h('a', { class: 'skip', href: '#content' }, 'Skip to content'),
    h(
      'header',
      null,
      h('a', { href: '/', class: 'brand' }, mark(), h('span', null, 'Samsa')),
      clusterSwitcher(clusters, page),
      h(
        'nav',
        { 'aria-label': 'Console' },
        shown.map(({ path, title }) =>
          h(
            'a',
            { key: path, href: path, 'aria-current': path === current ? 'page' : undefined },
            title,
          ),
        ),
      ),
      h(Finder, { hasConnect }),
      h(Who, { session, onLogOut: leave }),
    ),
    h(
      'main',
      { id: 'content', tabIndex: -1, class: respondedAtMs === null ? undefined : 'stale' },
      failure(error),
      respondedAtMs === null ? null : h(Age, { respondedAtMs }),
      h(
        reportStale.Provider,
        { value: report },
        h(isStale.Provider, { value: respondedAtMs !== null }, children),
      ),
    ),
  )
}

function Age({ respondedAtMs }: { readonly respondedAtMs: number }): JSX.Element {
  const [nowMs, setNow] = useState(Date.now())
  useEffect(() => {
    const timer = window.setInterval(() => setNow(Date.now()), 1_000)
    return () => clearInterval(timer)
  }, [])
  return h(
    'p',
    { class: 'age' },
    h('b', { role: 'status' }, 'The current state is unknown.'),
    ` Last updated at ${time(respondedAtMs, nowMs)}, ${duration(nowMs - respondedAtMs)} ago.`,
  )
}

function mark(): JSX.Element {
  return h('img', { src: '/icon.svg', alt: '', width: 24, height: 24 })
}

interface WhoProps {
  readonly session: ConsoleSession
  readonly onLogOut: () => void
}

function Who({ session, onLogOut }: WhoProps): JSX.Element {
  const { user, displayName, isReadOnly, needsLogIn, bootstrap } = session
  const [first = '', ...others] = bootstrap.split(',')
  const cluster = others.length === 0 ? first : `${first} +${others.length}`
  return h(
    'div',
    { class: 'who' },
    isReadOnly ? h('span', { class: 'state quiet' }, 'Read-only') : null,
    h(
      'span',
      { title: displayName === null ? bootstrap : visible(`User:${user}`) },
      visible(displayName ?? user ?? cluster),
    ),
    needsLogIn
      ? h('button', { type: 'button', class: 'quiet', onClick: onLogOut }, 'Log out')
      : null,
  )
}
