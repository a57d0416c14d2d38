// Dialogs that change users, ACLs and quotas. The console's server hashes passwords: the cluster
// never sees them.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { AclRow, QuotaRow } from '../../model.ts'
import { Dialog, field } from '../parts/dialog.ts'
import { send } from '../server.ts'
import { aclText, entityText, quotaKinds, quotaText } from '../text/access.ts'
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
      preview:
        user !== null
          ? 'The old password no longer works from then on. Connections that are open stay.'
          : name === ''
            ? null
            : `${visible(name)} will log in by ${mechanism}, with the rights of this name.`,
      onClose,
      onAction: async () => {
        await send('/api/users', { name, password, mechanism, isNew: user === null })
        onDone()
      },
    },
    user === null
      ? field({ label: 'Name', value: name, onInput: setName, isRequired: true })
      : null,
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
  return h(Dialog, {
    title: `Remove ${visible(user)}`,
    action: 'Remove the user',
    preview:
      'It can no longer log in. Its rights stay, and hold for a new user of this name: remove them as well.',
    isDanger: true,
    onClose,
    onAction: async () => {
      await send('/api/users/remove', { name: user })
      onDone()
    },
  })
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
      preview:
        principal === '' || resourceName === ''
          ? null
          : aclText({
              ...acl,
              principal: principal.includes(':') ? principal : `User:${principal}`,
            }),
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
  onClose,
  onDone,
}: Closing & { readonly acl: AclRow }): JSX.Element {
  return h(Dialog, {
    title: 'Remove this entry',
    action: 'Remove it',
    isDanger: true,
    preview: [
      h('p', { class: 'name' }, aclText(acl)),
      acl.permission === 'allow'
        ? 'The user can no longer do this, unless another entry allows it.'
        : 'The user can do this again where another entry allows it.',
    ],
    onClose,
    onAction: async () => {
      await send('/api/acls/remove', { acls: [acl] })
      onDone()
    },
  })
}

export function SetQuota(props: Closing & { readonly quotas: readonly QuotaRow[] }): JSX.Element {
  const { quotas, onClose, onDone } = props
  const [type, setType] = useState('user')
  const [name, setName] = useState('')
  const [isDefault, setDefault] = useState(false)
  const [chosen, setWhat] = useState('')
  const [value, setValue] = useState('')
  // Addresses have only the quota of connections, and nothing else can have it (KIP-612).
  const kinds = quotaKinds.filter(({ isOfAddress }) => isOfAddress === (type === 'ip'))
  const { key = '', label = '' } = kinds.find((one) => one.label === chosen) ?? kinds[0] ?? {}
  const entity = [{ type, name: isDefault ? null : name }]
  const isReady = (isDefault || name !== '') && Number(value) > 0
  const old = quotas.find((one) => JSON.stringify(one.entity) === JSON.stringify(entity))
  return h(
    Dialog,
    {
      title: 'Set a quota',
      action: 'Set the quota',
      isReady,
      preview: isReady ? quotaChange(entity, key, old?.values[key], Number(value)) : null,
      onClose,
      onAction: async () => {
        await send('/api/quotas', { entity, values: [{ name: key, value: Number(value) }] })
        onDone()
      },
    },
    field({ label: 'For a', value: type, onInput: setType, choices: ['user', 'client-id', 'ip'] }),
    isDefault ? null : field({ label: 'Name', value: name, onInput: setName, isRequired: true }),
    h(
      'label',
      { class: 'check' },
      h('input', { type: 'checkbox', checked: isDefault, onChange: () => setDefault(!isDefault) }),
      'The default, for all that have none of their own',
    ),
    field({ label: 'Of', value: label, onInput: setWhat, choices: kinds.map((one) => one.label) }),
    field({ label: 'At most', value, onInput: setValue, type: 'number', isRequired: true }),
  )
}

const allQuotas = 'All of them'

export function RemoveQuota(props: Closing & { readonly quota: QuotaRow }): JSX.Element {
  const { quota, onClose, onDone } = props
  const { entity, values } = quota
  const [chosen, setChosen] = useState(allQuotas)
  const set = quotaKinds.filter(({ key }) => values[key] !== undefined)
  const keys = set.filter(({ label }) => [allQuotas, label].includes(chosen)).map(({ key }) => key)
  const choices = [allQuotas, ...set.map(({ label }) => label)]
  return h(
    Dialog,
    {
      title: `Remove the quota of ${entityText(entity)}`,
      action: 'Remove the quota',
      isDanger: true,
      preview: keys.map((key) => quotaChange(entity, key, values[key], undefined)),
      onClose,
      onAction: async () => {
        await send('/api/quotas', { entity, values: keys.map((name) => ({ name, value: null })) })
        onDone()
      },
    },
    set.length < 2 ? null : field({ label: 'Of', value: chosen, onInput: setChosen, choices }),
  )
}

function quotaChange(
  entity: QuotaRow['entity'],
  key: string,
  from: number | undefined,
  to: number | undefined,
): JSX.Element {
  const label = quotaKinds.find((one) => one.key === key)?.label ?? key
  const text = (value: number | undefined) => (value === undefined ? 'none' : quotaText(key, value))
  const change = [h('del', null, text(from)), ' → ', h('ins', null, text(to))]
  return h('p', { key }, `${label} by ${entityText(entity)}: `, change)
}
