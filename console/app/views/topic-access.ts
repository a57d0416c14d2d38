// Each user's rights on a topic. A right links to the check that shows the ACL behind it.

import { h, type JSX } from 'preact'
import type { TopicAccess as Answer, TopicRights } from '../../model.ts'
import { pathTo } from '../address.ts'
import { empty, failure, loading, name as nameOf } from '../parts/elements.ts'
import { Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { verbOf } from '../text/verbs.ts'
import { userOf } from '../text/words.ts'

export function TopicAccess({ topic }: { readonly topic: string }): JSX.Element | null {
  const { data, error } = useApi<Answer>(`/api${pathTo('topics', topic)}/access`)
  if (data === undefined) return error === undefined ? loading() : failure(error)
  if (data.reason !== null) return empty('Access to this topic is not restricted.', data.reason)
  if (data.rights.length === 0) {
    return empty(
      'No ACL grants access to this topic.',
      'Super users always have access. ',
      h('a', { href: '/access' }, 'Go to ACLs'),
    )
  }
  return h(Table<TopicRights>, {
    label: 'Permissions',
    rows: data.rights,
    keyOf: ({ principal }) => principal,
    sorted: 'Principal',
    columns: [
      {
        title: 'Principal',
        class: 'wide',
        cell: ({ principal }) =>
          principal === 'User:*' ? 'all users' : nameOf(principal.replace(/^User:/, '')),
        sort: ({ principal }) => principal,
      },
      {
        title: 'Allowed operations',
        cell: ({ principal, operations }) =>
          h(
            'span',
            { class: 'rights' },
            operations.map((one) =>
              h('a', { key: one, href: questionOf(principal, one, topic) }, one),
            ),
          ),
      },
    ],
  })
}

function questionOf(principal: string, operation: string, topic: string): string {
  const may = verbOf(operation) ?? ''
  const user = userOf(principal)
  return `/access?${new URLSearchParams({ user, may, type: 'topic', name: topic }).toString()}`
}
