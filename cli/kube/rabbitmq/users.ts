// Turns RabbitMQ's Users with their Permissions and TopicPermissions into KafkaUsers. The ACLs are
// those of `samsa import --rabbitmq`, and never allow more than the original. Pure.

import { ApiError } from '@samsa/broker/features/rabbitmq/admin/errors'
import { denialsOf, grantsOf, limitedKeys } from '@samsa/broker/features/rabbitmq/admin/grants'
import type { AclBinding } from '@samsa/controller/requests'
import { aclOf } from '@samsa/kafka-client/access/acls'
import { kafkaUser } from '@samsa/operator/resources/kafka-user'
import type { PlainObject } from '@samsa/operator/strimzi/fields'
import { aclEntries, isObjectName } from '../resource-parts.ts'
import { keyOf, type Original, type Originals } from './originals.ts'
import { requiredText } from './topology.ts'

interface Account {
  /** A User, or else the first permission that names the user. */
  readonly original: Original
  /** Of the KafkaUser. */
  readonly name: string
  readonly fields: PlainObject
  readonly acls: AclBinding[]
}

/** In ACLs and log-ins these stand for others. */
const reserved = /^(ANONYMOUS$|CN=|samsa:)|\*|^\s|\s$/

const withoutKeys =
  'a KafkaUser knows no routing keys, so it denies this for the whole exchange: remove that ' +
  'denial after PUT /api/topic-permissions'

export function convertUsers(originals: Originals): void {
  const accounts = new Map<string, Account>()
  const referenceTo = (from: Original, name: string) =>
    keyOf(from, 'User', from.namespace ?? '', name)
  for (const user of originals.ofKind('User')) {
    const { username, account } = accountOf(user, originals)
    accounts.set(referenceTo(user, user.name), account)
    if (username !== undefined) accounts.set(keyOf(user, 'user', username), account)
  }
  for (const one of [...originals.ofKind('Permission'), ...originals.ofKind('TopicPermission')]) {
    const [username, reference] = [
      one.spec.text('user'),
      one.spec.part('userReference').text('name'),
    ]
    const key = username ? keyOf(one, 'user', username) : referenceTo(one, reference ?? '')
    const account =
      accounts.get(key) ?? (username ? unknownUserOf(one, username, originals) : undefined)
    const acls = aclsOf(one)
    if (account === undefined) {
      one.spec.report('error', 'userReference', 'must name a User of the input')
      continue
    }
    accounts.set(key, account)
    account.acls.push(...acls)
  }
  for (const { original, name, fields, acls } of new Set(accounts.values())) {
    const claimed = typeof fields['username'] === 'string' ? fields['username'] : name
    if (reserved.test(claimed))
      original.root.report('error', '', 'the name of its user is reserved')
    originals.claim(original, keyOf(original, 'user', claimed))
    originals.add(original, kafkaUser, name, { ...fields, acls: aclEntries(acls.map(aclOf)) })
  }
}

/** `username` is its name in RabbitMQ, if that is known. */
function accountOf(user: Original, originals: Originals) {
  const { root, spec } = user
  const provided = spec.part('importCredentialsSecret').text('name')
  const secret = provided === undefined ? null : originals.secret(user, provided)
  const username = secret?.get('username') ?? root.part('status').text('username')
  if (spec.list('tags').length > 0) {
    spec.leave('tags', 'Describe on the cluster is like monitoring, and Alter like administrator')
  }
  if (spec.has('limits')) spec.report('less safe', 'limits', 'set them by PUT /api/user-limits')
  if (provided !== undefined && username === undefined) {
    spec.report('error', 'importCredentialsSecret', "has the user's name: add it to the input")
  }
  const accountWith = (name: string, fields: PlainObject) => ({
    username,
    account: { original: user, name, fields, acls: [] } satisfies Account,
  })
  if (secret?.get('passwordHash') === '') {
    root.report(
      'note',
      '',
      'has no password; for a certificate, give it authentication of type tls',
    )
    return accountWith(user.name, { username: username === user.name ? undefined : username })
  }
  // A KafkaUser with a password has the name of its resource.
  const name = provided !== undefined && isObjectName(username ?? '') ? (username ?? '') : user.name
  const former = `${user.name}-user-credentials`
  const desired = former + originals.choices.suffix
  const secretName = desired === provided ? `${desired}-samsa` : desired
  const hasPassword = secret === null || (!!secret.get('password') && !secret.has('passwordHash'))
  const password =
    provided !== undefined && hasPassword ? { name: provided, key: 'password' } : null
  const changes = [
    ...(name === username ? [] : [`the name ${name}`]),
    ...(password === null ? ['a new password'] : []),
  ]
  if (changes.length > 0) {
    root.report('note', '', `gets ${changes.join(' and ')}, in Secret ${secretName}`)
  }
  if (password !== null && secret === null) {
    root.report('note', '', `check that Secret ${provided} has a password, and no passwordHash`)
  }
  const authentication = {
    type: 'scram-sha-512',
    ...(password !== null && { password: { valueFrom: password } }),
  }
  return accountWith(name, { authentication, secretName })
}

function unknownUserOf(permission: Original, username: string, originals: Originals): Account {
  const text = 'is no User of the input: it gets rights, and its password from samsa user add'
  permission.spec.report('note', 'user', text)
  const name = originals.freeName(permission, kafkaUser.kind, username)
  const fields = { username: name === username ? undefined : username }
  return { original: permission, name, fields, acls: [] }
}

function aclsOf({ kind, spec }: Original): AclBinding[] {
  const [vhost, part] = [requiredText(spec, 'vhost'), spec.part('permissions')]
  const isOfTopics = kind === 'TopicPermission'
  const textOf = (key: string) => part.text(key) ?? ''
  const patterns = { write: textOf('write'), read: textOf('read') }
  // The KafkaUser gives the principal.
  const grantee = { user: 'any', vhost, kafkaTopics: [] }
  try {
    if (isOfTopics) {
      for (const key of limitedKeys(patterns)) {
        part.report('note', key, withoutKeys)
      }
      return denialsOf(grantee, { ...patterns, exchange: textOf('exchange') })
    }
    const { acls, remarks } = grantsOf(grantee, { ...patterns, configure: textOf('configure') })
    for (const remark of remarks) part.report('note', '', remark)
    return acls
  } catch (error) {
    if (!(error instanceof ApiError)) throw error
    const text = error.message.replace('use samsa acl add', 'write acls instead')
    return part.report(isOfTopics ? 'error' : 'left out', '', text) ?? []
  }
}
