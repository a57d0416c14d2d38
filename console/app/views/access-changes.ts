// Dialogs that change users, ACLs and quotas. The console's server hashes passwords: the cluster
// never sees them.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { AclRow } from '../../model.ts'
import { Dialog, field } from '../parts/dialog.ts'
import { send } from '../server.ts'
import { visible } from '../text/format.ts'

interface Closing {
  readonly onClose: () => void
  readonly onDone: () => void
}

const mechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256'] as const

export function SetPassword({
  user,
  onClose,
  onDone,
}: Closing & { readonly user: string | null }): JSX.Element {
  const [name, setName] = useState(user ?? '')
  const [password, setPassword] = useState('')
  const [mechanism, setMechanism] = useState<string>(mechanisms[0])
  return h(
    Dialog,
    {
      title: user === null ? 'New user' : `New password for ${visible(user)}`,
      action: user === null ? 'Add the user' : 'Set the password',
      onClose,
      onAction: async () => {
        await send('/api/users', { name, password, mechanism, isNew: user === null })
        onDone()
      },
    },
    user === null
      ? field({ label: 'Name', value: name, onInput: setName, isRequired: true })
      : h(
          'p',
          null,
          'The old password no longer works from then on. Connections that are open stay.',
        ),
    field({
      label: 'Password',
      value: password,
      onInput: setPassword,
      type: 'password',
      isRequired: true,
      autocomplete: 'new-password',
    }),
    field({ label: 'Logs in by', value: mechanism, onInput: setMechanism, choices: mechanisms }),
  )
}

export function RemoveUser({
  user,
  onClose,
  onDone,
}: Closing & { readonly user: string }): JSX.Element {
  return h(
    Dialog,
    {
      title: `Remove ${visible(user)}`,
      action: 'Remove the user',
      isDanger: true,
      onClose,
      onAction: async () => {
        await send('/api/users/remove', { name: user })
        onDone()
      },
    },
    h(
      'p',
      null,
      'It can no longer log in. Its rights stay, and hold for a new user of this name: remove them as well.',
    ),
  )
}

const operations = [
  'Read',
  'Write',
  'Create',
  'Delete',
  'Alter',
  'Describe',
  'DescribeConfigs',
  'AlterConfigs',
  'All',
] as const
const kinds = ['topic', 'group', 'transactional-id', 'cluster'] as const
const patterns = { 'this name': 'literal', 'names that begin so': 'prefixed' } as const

export function AddAcl({ onClose, onDone }: Closing): JSX.Element {
  const [principal, setPrincipal] = useState('')
  const [permission, setPermission] = useState('allow')
  const [operation, setOperation] = useState('Read')
  const [resourceType, setType] = useState('topic')
  const [typedName, setName] = useState('')
  const [pattern, setPattern] = useState('this name')
  const resourceName = resourceType === 'cluster' ? 'kafka-cluster' : typedName
  const patternType =
    resourceType === 'cluster' ? 'literal' : patterns[pattern as keyof typeof patterns]
  const acl = {
    principal,
    permission,
    operation,
    resourceType,
    resourceName,
    patternType,
    host: '*',
  }
  return h(
    Dialog,
    {
      title: 'Add an entry',
      action: permission === 'allow' ? 'Allow it' : 'Deny it',
      onClose,
      onAction: async () => {
        await send('/api/acls', { acls: [acl] })
        onDone()
      },
    },
    field({
      label: 'User',
      value: principal,
      onInput: setPrincipal,
      isRequired: true,
      hint: '* is everybody',
    }),
    field({
      label: 'May or may not',
      value: permission,
      onInput: setPermission,
      choices: ['allow', 'deny'],
    }),
    field({ label: 'Operation', value: operation, onInput: setOperation, choices: operations }),
    field({ label: 'On a', value: resourceType, onInput: setType, choices: kinds }),
    resourceType === 'cluster'
      ? null
      : [
          field({
            label: 'Name',
            value: typedName,
            onInput: setName,
            isRequired: true,
            hint: patternType === 'literal' ? '* is all of them' : 'Their beginning, without a *',
          }),
          field({
            label: 'That is',
            value: pattern,
            onInput: setPattern,
            choices: Object.keys(patterns),
          }),
        ],
  )
}

export function RemoveAcl({
  acl,
  what,
  onClose,
  onDone,
}: Closing & { readonly acl: AclRow; readonly what: string }): JSX.Element {
  return h(
    Dialog,
    {
      title: 'Remove this entry',
      action: 'Remove it',
      isDanger: true,
      onClose,
      onAction: async () => {
        await send('/api/acls/remove', { acls: [acl] })
        onDone()
      },
    },
    h('p', { class: 'name' }, what),
    h(
      'p',
      null,
      acl.permission === 'allow'
        ? 'The user can no longer do this, unless another entry allows it.'
        : 'The user can do this again where another entry allows it.',
    ),
  )
}

const clientQuotas: Readonly<Record<string, string>> = {
  'Bytes written a second': 'producer_byte_rate',
  'Bytes read a second': 'consumer_byte_rate',
  'Percent of a request thread': 'request_percentage',
  'Changes of partitions a second': 'controller_mutation_rate',
}
/** The only quota for IP addresses; other entities cannot have it (KIP-612). */
const ipQuotas: typeof clientQuotas = { 'New connections a second': 'connection_creation_rate' }

export function SetQuota({ onClose, onDone }: Closing): JSX.Element {
  const [type, setType] = useState('user')
  const [name, setName] = useState('')
  const [chosen, setWhat] = useState('')
  const quotaNames = type === 'ip' ? ipQuotas : clientQuotas
  const what = chosen in quotaNames ? chosen : (Object.keys(quotaNames)[0] ?? '')
  const [value, setValue] = useState('')
  return h(
    Dialog,
    {
      title: 'Set a quota',
      action: value === '' ? 'Remove the quota' : 'Set the quota',
      onClose,
      onAction: async () => {
        await send('/api/quotas', {
          entity: [{ type, name: name === '' ? null : name }],
          values: [{ name: quotaNames[what], value: value === '' ? null : Number(value) }],
        })
        onDone()
      },
    },
    field({ label: 'For a', value: type, onInput: setType, choices: ['user', 'client-id', 'ip'] }),
    field({
      label: 'Name',
      value: name,
      onInput: setName,
      hint: 'Empty: all that have none of their own',
    }),
    field({ label: 'Of', value: what, onInput: setWhat, choices: Object.keys(quotaNames) }),
    field({ label: 'At most', value, onInput: setValue, type: 'number', hint: 'Empty: no limit' }),
  )
}
