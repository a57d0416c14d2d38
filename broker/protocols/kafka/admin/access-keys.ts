// The admin operations that give a user an access key, and that name the users who have one. No
// operation returns a secret key.

import { randomBytes } from 'node:crypto'
import { flag, objectOf, text } from '@samsa/base/json-shape'
import {
  accessKeyProblem,
  hashOfSecretKey,
  isSecretKey,
  secretKeyOf,
} from '@samsa/controller/access-keys'
import type { Controller } from '@samsa/controller/controller'
import type { MetadataImage } from '@samsa/controller/image'
import { hasPassword } from '@samsa/controller/scram-credentials'
import {
  type ImportAccessKey,
  type ImportedAccessKey,
  importAccessKeyName,
  listAccessKeysName,
  type SetAccessKey,
  setAccessKeyName,
} from '@samsa/proto/kafka/access-keys'
import { permissionTypes } from '../../../access/authorization/acl.ts'
import { isSameSecret } from '../../../access/security/digest.ts'
import type { BrokerConfig } from '../../../config/broker-config.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { errorText } from '../../shared/call-controller.ts'
import { Caller, type CallerServices } from '../../shared/rules/caller.ts'
import type { NamedOperation } from './operation.ts'

interface Users extends CallerServices {
  metadata(): MetadataImage
  config(): BrokerConfig
  readonly controller: Pick<Controller, 'setPasswordHash'>
}

const saltBytes = 24
const change = 'access key set'
const keyFields = { user: text, secretKey: text }

const setAccessKey: NamedOperation<Users, SetAccessKey> = {
  name: setAccessKeyName,
  takes: objectOf(keyFields),
  right: () => 'ALTER',
  changes: ({ user }) => [{ resource: `USER:${user}`, change }],
  run: store,
}

const importAccessKey: NamedOperation<Users, ImportAccessKey, ImportedAccessKey> = {
  name: importAccessKeyName,
  takes: objectOf({ ...keyFields, unrestrictedUsers: flag, execute: flag }),
  right: () => 'ALTER',
  changes: () => [],
  async run(users, request, caller) {
    const known = secretKeyOf(users.metadata(), request.user)
    if (known !== undefined && isSameSecret(known, request.secretKey)) {
      return { outcome: 'exists', remark: null }
    }
    const remark = obstacleTo(request, users)
    if (remark !== null) return { outcome: 'left out', remark }
    if (request.execute) {
      await store(users, request)
      new Caller(users, caller, 'DescribeCluster').recordChange(`USER:${request.user}`, change)
    }
    return { outcome: 'new', remark: null }
  },
}

const listAccessKeys: NamedOperation<Users, null, string[]> = {
  name: listAccessKeysName,
  right: () => 'DESCRIBE',
  changes: () => [],
  run: async (users) =>
    [...users.metadata().passwordHashes.values()].filter(isSecretKey).map(({ name }) => name),
}

export function accessKeyOperations(service: Users) {
  return [setAccessKey, importAccessKey, listAccessKeys].map((row) => ({ row, service }))
}

const hashOf = (secretKey: string) => hashOfSecretKey(secretKey, randomBytes(saltBytes))

async function store({ controller }: Users, { user, secretKey }: SetAccessKey): Promise<void> {
  const outcome = await controller.setPasswordHash({ name: user, hash: hashOf(secretKey) })
  if (outcome.error !== 'NONE') throw new BrokerError(outcome.error, errorText(outcome))
}

/** A name that is in use here may be somebody else's. */
function obstacleTo({ user, secretKey, unrestrictedUsers }: ImportAccessKey, users: Users) {
  const [image, config, principal] = [users.metadata(), users.config(), `User:${user}`]
  if (['*', 'ANONYMOUS'].includes(user)) return 'this name means others here'
  const isListed = config.listeners.some(({ listener }) =>
    config.listenerSecurity(listener).sasl?.plainUsers.has(user),
  )
  if (isListed || hasPassword(image, user)) return 'a user of this name has another password here'
  const isGranted = [...image.accessControlEntries.values()].some(
    (entry) => entry.principal === principal && entry.permissionType === permissionTypes.ALLOW,
  )
  if (isGranted || config.superUsers.has(principal)) return 'this name has rights here'
  if (unrestrictedUsers || (config.isAuthorized && !config.allowEveryoneIfNoAclFound)) {
    return accessKeyProblem(user, hashOf(secretKey))
  }
  const fix = 'set authorizer.class.name, without allow.everyone.if.no.acl.found'
  return `ACLs do not limit users here: ${fix}; or accept that by --unrestricted-users`
}
