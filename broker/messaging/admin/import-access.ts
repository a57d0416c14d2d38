// Plans the import of users and permissions. A name that is in use here may be somebody else's, so
// it gets neither the file's password nor its permissions.

import { createHash, timingSafeEqual } from 'node:crypto'
import { aclKey } from '@samsa/controller/acls'
import { hasPassword } from '@samsa/controller/scram-credentials'
import { guest } from '../../access/security/password/log-in.ts'
import { Passwords } from '../../access/security/password/passwords.ts'
import { type Call, isSet } from './call.ts'
import { ApiError } from './errors.ts'
import { denialsOf, grantsOf, principalOf } from './grants.ts'
import type { Planner } from './import-plan.ts'
import { aclsAtOnceMax } from './limits.ts'
import {
  allowedTo,
  allowsAll,
  enforcesAcls,
  grant,
  granteeOf,
  isInVhost,
  notEnforced,
} from './permissions.ts'
import { type Secret, secretOf, setSecret, tagRemarks, tagsOf } from './users.ts'

export const planUser: Planner = async ({ call, name, fields }) => {
  const { services } = call
  const [principal, secret] = [principalOf(name), secretOf(fields)]
  const remarks = tagRemarks(call, name, fields)
  if (fields.table('limits').size > 0) remarks.push('without its limits: see samsa quota')
  if (await hasSecret(call, name, secret)) return { create: null, remarks }
  const config = services.config()
  const isPlainUser = config.listeners.some(({ listener }) =>
    config.listenerSecurity(listener).sasl?.plainUsers.has(name),
  )
  if (isPlainUser || hasPassword(services.metadata(), name)) {
    throw new ApiError(400, 'a user of this name has another password here')
  }
  if (secret === null) return { create: null, remarks: ['it has no password', ...remarks] }
  if (config.superUsers.has(principal) || allowedTo(call, name).length > 0) {
    throw new ApiError(400, 'this name has rights here: set its password by samsa user add')
  }
  const mayDoAll = tagsOf(fields).includes('administrator') || isSet(call, 'unrestricted_users')
  if (!mayDoAll && !enforcesAcls(call)) {
    throw new ApiError(400, `${notEnforced}; or accept that by --unrestricted-users`)
  }
  return { create: () => setSecret(call, name, secret), remarks }
}

/** Our own exports list guest without a password. */
function isGuestSecret(secret: Secret): boolean {
  if (secret === null || typeof secret === 'string') return (secret ?? guest) === guest
  return createHash(secret.algorithm)
    .update(secret.salt)
    .update(guest)
    .digest()
    .equals(secret.digest)
}

async function hasSecret({ services }: Call, user: string, secret: Secret): Promise<boolean> {
  if (user === guest && services.config().guestEnable && isGuestSecret(secret)) return true
  if (typeof secret !== 'string') {
    const known = services.metadata().passwordHashes.get(user)
    if (known === undefined || secret === null) return false
    return secret.algorithm === known.algorithm && timingSafeEqual(secret.digest, known.digest)
  }
  const passwords = new Passwords(() => services.metadata())
  return (await passwords.check({ user, password: secret, host: '' })) === 'right'
}

export const planPermission: Planner = ({ call, name: user, fields, file, accepted }) => {
  const { vhost } = call.actor
  if (!enforcesAcls(call)) {
    if (allowsAll(fields)) return { create: null }
    throw new ApiError(400, notEnforced)
  }
  if (!accepted('user').has(user))
    throw new ApiError(400, 'its user is left out or not in the file')
  const grantee = granteeOf(call, user)
  const { acls, remarks } = grantsOf(grantee, fields)
  const known = new Set(
    allowedTo(call, user)
      .filter((acl) => isInVhost(acl, vhost))
      .map(aclKey),
  )
  if (acls.every((acl) => known.has(aclKey(acl)))) return { create: null, remarks }
  // Somebody may have narrowed them since an earlier import.
  if (known.size > 0) throw new ApiError(400, 'the user has other ACLs in this vhost, which stay')
  const denials = file
    .objects('topic_permissions')
    .filter(({ json }) => json.user === user && json.vhost === vhost)
    .flatMap((topicPermission) => denialsOf(grantee, topicPermission))
  const all = [...denials, ...acls]
  if (all.length > aclsAtOnceMax) {
    throw new ApiError(
      400,
      `it needs more than ${aclsAtOnceMax} ACLs: use prefixes in its patterns`,
    )
  }
  return { create: () => grant(call, all, grantee, fields), remarks }
}
