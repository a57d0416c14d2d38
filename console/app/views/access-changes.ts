// Dialogs that change users, ACLs and quotas. The console's server hashes passwords: the cluster
// never sees them.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { AclRow, QuotaRow } from '../../model.ts'
import { checkbox, Dialog, field } from '../parts/dialog.ts'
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
      title: user === null ? 'Create user' : `Change password of ${visible(user)}`,
      action: user === null ? 'Create' : 'Change password',
      preview:
        user !== null
          ? 'The old password will stop working. Open connections stay open.'
          : name === ''
            ? null
            : `${visible(name)} will log in with ${mechanism}. ACLs for this name apply.`,
      onClose,
      onAction: async () => {
        await send('/api/users', { name, password, mechanism, isNew: user === null })
        onDone()
      },
    },
    user === null
      ? field({ label: 'Username', value: name, onInput: setName, isRequired: true })
      : null,
    field({
      label: 'Password',
      value: password,
      onInput: setPassword,
      type: 'password',
      isRequired: true,
      autocomplete: 'new-password',
    }),
    field({
      label: 'SASL mechanism',
      value: mechanism,
      onInput: setMechanism,
      choices: mechanisms,
    }),
  )
}

export function RemoveUser({
  user,
  onClose,
  onDone,
}: Closing & { readonly user: string }): JSX.Element {
  return h(Dialog, {
    title: `Delete user ${visible(user)}`,
    action: 'Delete user',
    preview:
      'The user will no longer be able to log in. Its ACLs stay, and would apply to a new user with this name: delete them too.',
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
const patterns = ['literal', 'prefixed'] as const

export function AddAcl({ onClose, onDone }: Closing): JSX.Element {
  const [principal, setPrincipal] = useState('')
  const [permission, setPermission] = useState('allow')
  const [operation, setOperation] = useState('Read')
  const [resourceType, setType] = useState('topic')
  const [typedName, setName] = useState('')
  const [pattern, setPattern] = useState('literal')
  const resourceName = resourceType === 'cluster' ? 'kafka-cluster' : typedName
  const patternType = resourceType === 'cluster' ? 'literal' : pattern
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
      title: 'Create ACL',
      action: 'Create',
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
      label: 'Principal',
      value: principal,
      onInput: setPrincipal,
      isRequired: true,
      hint: 'A username, or * for all users',
    }),
    field({
      label: 'Permission',
      value: permission,
      onInput: setPermission,
      choices: ['allow', 'deny'],
    }),
    field({ label: 'Operation', value: operation, onInput: setOperation, choices: operations }),
    field({ label: 'Resource type', value: resourceType, onInput: setType, choices: kinds }),
    resourceType === 'cluster'
      ? null
      : [
          field({
            label: 'Resource name',
            value: typedName,
            onInput: setName,
            isRequired: true,
            hint:
              patternType === 'literal'
                ? 'The exact name, or * for all'
                : 'The prefix, without a *',
          }),
          field({
            label: 'Pattern type',
            value: pattern,
            onInput: setPattern,
            choices: patterns,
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
    title: 'Delete ACL',
    action: 'Delete ACL',
    isDanger: true,
    preview: [
      h('p', { class: 'name' }, aclText(acl)),
      acl.permission === 'allow'
        ? 'The principal loses this permission, unless another ACL grants it.'
        : 'The principal gets this permission back if another ACL grants it.',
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
  const {
    key = '',
    label = '',
    unit = '',
  } = kinds.find((one) => one.label === chosen) ?? kinds[0] ?? {}
  const entity = [{ type, name: isDefault ? null : name }]
  const isReady = (isDefault || name !== '') && Number(value) > 0
  const old = quotas.find((one) => JSON.stringify(one.entity) === JSON.stringify(entity))
  return h(
    Dialog,
    {
      title: 'Set quota',
      action: 'Save',
      isReady,
      preview: isReady ? quotaChange(entity, key, old?.values[key], Number(value)) : null,
      onClose,
      onAction: async () => {
        await send('/api/quotas', { entity, values: [{ name: key, value: Number(value) }] })
        onDone()
      },
    },
    field({
      label: 'Entity type',
      value: type,
      onInput: setType,
      choices: ['user', 'client-id', 'ip'],
    }),
    isDefault ? null : field({ label: 'Name', value: name, onInput: setName, isRequired: true }),
    checkbox('Default for all without their own quota', isDefault, () => setDefault(!isDefault)),
    field({
      label: 'Quota',
      value: label,
      onInput: setWhat,
      choices: kinds.map((one) => one.label),
    }),
    field({
      label: 'Limit',
      hint: unit,
      value,
      onInput: setValue,
      type: 'number',
      isRequired: true,
    }),
  )
}

const allQuotas = 'All'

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
      title: `Delete quota of ${entityText(entity)}`,
      action: 'Delete quota',
      isDanger: true,
      preview: keys.map((key) => quotaChange(entity, key, values[key], undefined)),
      onClose,
      onAction: async () => {
        await send('/api/quotas', { entity, values: keys.map((name) => ({ name, value: null })) })
        onDone()
      },
    },
    set.length < 2 ? null : field({ label: 'Quota', value: chosen, onInput: setChosen, choices }),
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
  return h('p', { key }, `${label} of ${entityText(entity)}: `, change)
}
