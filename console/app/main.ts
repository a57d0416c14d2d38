// Entry point of the page: loads the session, and renders the URL's view inside the frame.

import { h, type JSX, render } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import type { ConsoleSession } from '../session.ts'
import { applyBasePath, followLinks, type PageLocation, pathTo, useLocation } from './address.ts'
import { empty, failure, loading } from './parts/elements.ts'
import { Frame } from './parts/frame.ts'
import { lazyView } from './parts/lazy-view.ts'
import { loggedOut, readSession } from './server.ts'
import { Access } from './views/access.ts'
import { Backup } from './views/backup.ts'
import { Group } from './views/group.ts'
import { Groups } from './views/groups.ts'
import { LogIn } from './views/log-in.ts'
import { Mirrors } from './views/mirrors.ts'
import { Mqtt } from './views/mqtt.ts'
import { Node } from './views/node.ts'
import { Overview } from './views/overview.ts'
import { ProblemPartitions } from './views/partitions.ts'
import { Topic } from './views/topic.ts'
import { Topics } from './views/topics.ts'
import { Transactions } from './views/transactions.ts'

const Queues = lazyView(async () => (await import('./views/queues.ts')).Queues)
const Queue = lazyView(async () => (await import('./views/queue.ts')).Queue)
const Subjects = lazyView(async () => (await import('./views/schemas.ts')).Subjects)
const Subject = lazyView(async () => (await import('./views/schemas.ts')).Subject)
const Connect = lazyView(async () => (await import('./views/connectors.ts')).Connect)

function Page(): JSX.Element {
  const page = useLocation()
  const [session, setSession] = useState<ConsoleSession>()
  const [error, setError] = useState<Error>()
  // Not useEffect, which would send the request only after the next paint.
  useLayoutEffect(() => {
    const load = () => void readSession().then(setSession, setError)
    load()
    addEventListener(loggedOut, load)
    return () => removeEventListener(loggedOut, load)
  }, [])
  if (session === undefined)
    return h('main', null, error === undefined ? loading() : failure(error))
  if (!session.isLoggedIn) return h(LogIn, { session, page, onDone: setSession })
  return h(Frame, { session, page, onSession: setSession }, viewOf(page, session))
}

function viewOf({ path, query }: PageLocation, session: ConsoleSession): JSX.Element {
  const mayChange = !session.isReadOnly
  const [view, name, part] = path
  switch (view) {
    case undefined:
      return h(Overview, {})
    case 'topics':
      return name === undefined
        ? h(Topics, { query, mayChange })
        : h(Topic, { key: name, name, part, query, mayChange })
    case 'groups':
      return name === undefined
        ? h(Groups, { query })
        : h(Group, { key: name, name, part, mayChange })
    case 'queues':
      return name === undefined || part === undefined
        ? h(Queues, { part: name, query })
        : h(Queue, { key: pathTo(name, part), vhost: name, queue: part, part: path[3], mayChange })
    case 'schemas':
      return name === undefined
        ? h(Subjects, { query, mayChange })
        : h(Subject, { key: name, subject: name, query, mayChange })
    case 'mqtt':
      return h(Mqtt, { part: name, query, mayChange })
    case 'connectors':
      if (session.hasConnect) return h(Connect, { name, query, mayChange })
      break
    case 'mirrors':
      return h(Mirrors, {})
    case 'backup':
      return h(Backup, {})
    case 'transactions':
      return h(Transactions, { mayChange })
    case 'access':
      return h(Access, { part: name, query, mayChange })
    case 'partitions':
      return h(ProblemPartitions, { part: name })
    case 'nodes':
      if (name !== undefined) return h(Node, { key: name, id: name, part, mayChange })
      break
    default:
  }
  return empty('Page not found.', h('a', { href: '/' }, 'Go to the overview'))
}

applyBasePath()
followLinks()
render(h(Page, null), document.body)
