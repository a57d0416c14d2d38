// The Access page: a form that checks whether a user may perform an operation, and tabs for ACLs,
// users and quotas.

import { h, type JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { AclRow, QuotaRow, RightsResponse, Access as View } from '../../model.ts'
import { setQuery } from '../address.ts'
import { useDialog } from '../parts/dialog.ts'
import { empty, failure, loading, name, state, tabs, useTitle } from '../parts/elements.ts'
import { type Column, Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { aclText, entityText, quotaText } from '../text/access.ts'
import { verbs } from '../text/verbs.ts'
import { userOf } from '../text/words.ts'
import {
  AddAcl,
  RemoveAcl,
  RemoveQuota,
  RemoveUser,
  SetPassword,
  SetQuota,
} from './access-changes.ts'

export interface AccessProps {
  readonly part: string | undefined
  readonly query: URLSearchParams
  readonly mayChange: boolean
}

type Open = ReturnType<typeof useDialog>['open']

export function Access({ part = 'rights', query, mayChange }: AccessProps): JSX.Element {
  useTitle('Security')
  const { data, error, reload } = useApi<View>('/api/access')
  const { dialog, open } = useDialog()
  if (data === undefined) return error === undefined ? loading() : h('div', null, failure(error))
  const change = mayChange ? open : null
  return h(
    'div',
    null,
    h('div', { class: 'title' }, h('h1', null, 'Security')),
    h(Question, { query, access: data }),
    tabs(
      [
        { id: 'rights', title: 'ACLs', ...countOf(data.acls) },
        { id: 'users', title: 'Users', ...countOf(data.users) },
        { id: 'quotas', title: 'Quotas', ...countOf(data.quotas) },
      ],
      part,
      '/access',
    ),
    failure(error),
    data.reasons.map((one) => h('p', { key: one, class: 'hint' }, one)),
    part === 'rights' ? rights(data.acls, change, reload) : null,
    part === 'users' ? users(data, change, reload) : null,
    part === 'quotas' ? quotas(data.quotas, change, reload) : null,
    dialog,
  )
}

function countOf(all: readonly unknown[] | null): { count?: number } {
  return all === null ? {} : { count: all.length }
}

function usersIn({ users: known, acls }: View): string[] {
  const principals = (acls ?? []).map(({ principal }) => principal)
  return [...new Set([...(known ?? []).map((one) => `User:${one.name}`), ...principals])]
    .map(userOf)
    .filter((one) => one !== '*')
    .sort()
}

const things = ['topic', 'group', 'transactional-id', 'cluster'] as const

interface QuestionProps {
  readonly query: URLSearchParams
  readonly access: View
}

/** Can [billing] [read] the [topic] [orders]? */
function Question({ query, access }: QuestionProps): JSX.Element {
  const request = {
    user: query.get('user') ?? '',
    verb: query.get('may') ?? 'read',
    type: query.get('type') ?? 'topic',
    thing: query.get('name') ?? '',
  }
  const [provided, setGiven] = useState(request)
  // The form follows the URL, and a response is shown only below the question that it belongs to.
  useLayoutEffect(() => setGiven(request), [JSON.stringify(request)])
  const isSame = JSON.stringify(provided) === JSON.stringify(request)
  const isRequested = request.user !== '' && (request.thing !== '' || request.type === 'cluster')
  const parameters = new URLSearchParams({
    user: request.user,
    operation: verbs.get(request.verb) ?? 'Read',
    type: request.type,
    name: request.type === 'cluster' ? 'kafka-cluster' : request.thing,
  })
  const response = useApi<RightsResponse>(
    isRequested ? `/api/rights?${parameters.toString()}` : null,
  )
  // Check again when the ACLs are reloaded, as a change may affect the response.
  const answered = useRef(access)
  useLayoutEffect(() => {
    if (answered.current !== access) response.reload()
    answered.current = access
  }, [access])
  const set = (part: keyof typeof provided) => (event: Event) => {
    setGiven({ ...provided, [part]: (event.target as HTMLInputElement).value })
  }
  const submit = (event: Event) => {
    event.preventDefault()
    if (isSame) response.reload()
    else
      setQuery({
        user: provided.user,
        may: provided.verb,
        type: provided.type,
        name: provided.thing,
      })
  }
  const choice = (
    label: string,
    value: string,
    all: readonly string[],
    part: keyof typeof provided,
  ) =>
    h(
      'select',
      { 'aria-label': label, value, onChange: set(part) },
      all.map((one) => h('option', { key: one, value: one }, one)),
    )
  return h(
    'form',
    { class: 'question', onSubmit: submit },
    h(
      'p',
      null,
      'Can ',
      h('input', {
        'aria-label': 'User',
        list: 'users',
        required: true,
        placeholder: 'user',
        value: provided.user,
        onInput: set('user'),
        autocomplete: 'off',
        spellcheck: false,
      }),
      h(
        'datalist',
        { id: 'users' },
        usersIn(access).map((one) => h('option', { key: one, value: one })),
      ),
      choice('Operation', provided.verb, [...verbs.keys()], 'verb'),
      ' the ',
      choice('Resource type', provided.type, things, 'type'),
      provided.type === 'cluster'
        ? null
        : h('input', {
            'aria-label': 'Name',
            required: true,
            placeholder: 'name',
            value: provided.thing,
            onInput: set('thing'),
            autocomplete: 'off',
            spellcheck: false,
          }),
      ' ? ',
      h('button', { type: 'submit', class: 'main' }, 'Check'),
    ),
    h(
      'div',
      { 'aria-live': 'polite' },
      isSame ? failure(response.error) : null,
      !isSame || response.data === undefined ? null : responseOf(response.data),
    ),
  )
}

function responseOf({ isAllowed, verdict, reason, because }: RightsResponse): JSX.Element {
  return h(
    'div',
    { class: `answer ${isAllowed ? 'good' : 'bad'}` },
    h('b', null, verdict),
    h('span', null, ` ${reason}`),
    because === null ? null : h('p', { class: 'name' }, aclText(because)),
  )
}

function rights(
  all: readonly AclRow[] | null,
  open: Open | null,
  onDone: () => void,
): JSX.Element | null {
  if (all === null) return null
  const add = () => open?.((onClose) => h(AddAcl, { onClose, onDone }))
  const button = open === null ? null : h('button', { type: 'button', onClick: add }, 'Create ACL')
  if (all.length === 0)
    return empty('No ACLs.', 'By default, only super users have access without an ACL. ', button)
  return h(
    'div',
    null,
    h('div', { class: 'filters' }, h('span', { class: 'space' }), button),
    h(Table<AclRow>, {
      label: 'ACLs',
      rows: all,
      keyOf: (row) => JSON.stringify(row),
      sorted: 'Principal',
      columns: [
        {
          title: 'Principal',
          cell: ({ principal }) => name(principal.replace(/^User:/, '')),
          sort: ({ principal }) => principal,
        },
        {
          title: 'Permission',
          cell: ({ permission, operation }) =>
            state(permission === 'allow' ? 'good' : 'bad', `${permission} ${operation}`),
          sort: ({ operation }) => operation,
        },
        {
          title: 'Resource',
          class: 'wide',
          cell: ({ resourceType, resourceName, patternType }) => [
            h('small', null, `${resourceType} `),
            name(patternType === 'prefixed' ? `${resourceName}…` : resourceName),
            patternType === 'prefixed' ? h('span', { class: 'tag' }, 'prefixed') : null,
          ],
          sort: ({ resourceName }) => resourceName,
        },
        {
          title: 'Host',
          isExtra: true,
          cell: ({ host }) => (host === '*' ? 'any' : name(host)),
        },
        {
          title: 'Action',
          class: 'action',
          cell: (acl) =>
            open === null
              ? null
              : h(
                  'button',
                  {
                    type: 'button',
                    class: 'quiet danger-text',
                    onClick: () => open((onClose) => h(RemoveAcl, { acl, onClose, onDone })),
                  },
                  'Delete',
                ),
        },
      ],
    }),
  )
}

function users({ users: all }: View, open: Open | null, onDone: () => void): JSX.Element | null {
  if (all === null) return null
  const add = () => open?.((onClose) => h(SetPassword, { user: null, onClose, onDone }))
  const button = open === null ? null : h('button', { type: 'button', onClick: add }, 'Create user')
  if (all.length === 0)
    return empty(
      'No SCRAM users.',
      'Users who log in with a certificate or token are not listed. ',
      button,
    )
  type User = (typeof all)[number]
  return h(
    'div',
    null,
    h('div', { class: 'filters' }, h('span', { class: 'space' }), button),
    h(Table<User>, {
      label: 'Users',
      rows: all,
      keyOf: (user) => user.name,
      sorted: 'User',
      columns: [
        {
          title: 'User',
          class: 'wide',
          cell: (user) => name(user.name),
          sort: (user) => user.name,
        },
        { title: 'SASL mechanisms', cell: ({ mechanisms }) => mechanisms.join(', ') },
        {
          title: 'Action',
          class: 'action',
          cell: (user) =>
            open === null
              ? null
              : [
                  h(
                    'button',
                    {
                      type: 'button',
                      class: 'quiet',
                      onClick: () =>
                        open((onClose) => h(SetPassword, { user: user.name, onClose, onDone })),
                    },
                    'Change password',
                  ),
                  h(
                    'button',
                    {
                      type: 'button',
                      class: 'quiet danger-text',
                      onClick: () =>
                        open((onClose) => h(RemoveUser, { user: user.name, onClose, onDone })),
                    },
                    'Delete',
                  ),
                ],
        },
      ],
    }),
  )
}

function quotas(
  all: readonly QuotaRow[] | null,
  open: Open | null,
  onDone: () => void,
): JSX.Element | null {
  if (all === null) return null
  const add = () => open?.((onClose) => h(SetQuota, { quotas: all, onClose, onDone }))
  const button = open === null ? null : h('button', { type: 'button', onClick: add }, 'Set quota')
  if (all.length === 0) return empty('No quotas are set.', 'Clients are not throttled. ', button)
  return h(
    'div',
    null,
    h('div', { class: 'filters' }, h('span', { class: 'space' }), button),
    h(Table<QuotaRow>, {
      label: 'Quotas',
      rows: all,
      keyOf: ({ entity }) => JSON.stringify(entity),
      columns: [
        { title: 'Entity', class: 'wide', cell: ({ entity }) => entityText(entity) },
        limit('Producer rate', 'producer_byte_rate'),
        limit('Consumer rate', 'consumer_byte_rate'),
        { ...limit('Request time', 'request_percentage'), isExtra: true },
        { ...limit('Controller mutation rate', 'controller_mutation_rate'), isExtra: true },
        limit('Connection rate', 'connection_creation_rate'),
        {
          title: 'Action',
          class: 'action',
          cell: (quota) =>
            open === null
              ? null
              : h(
                  'button',
                  {
                    type: 'button',
                    class: 'quiet danger-text',
                    onClick: () => open((onClose) => h(RemoveQuota, { quota, onClose, onDone })),
                  },
                  'Delete',
                ),
        },
      ],
    }),
  )
}

function limit(title: string, key: string): Column<QuotaRow> {
  const cell = ({ values }: QuotaRow) => {
    const value = values[key]
    return value === undefined ? '–' : quotaText(key, value)
  }
  return { title, isNumber: true, cell }
}
