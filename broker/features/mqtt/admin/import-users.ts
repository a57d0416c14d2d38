// Imports the users of Mosquitto's password file. A name that is in use here may be somebody
// else's, so it is left out, and the command gives it no rights.

import { timingSafeEqual } from 'node:crypto'
import type { Controller } from '@samsa/controller/controller'
import { ControllerError } from '@samsa/controller/errors'
import type { MetadataImage, PasswordHash } from '@samsa/controller/image'
import { parseMosquittoHash } from '@samsa/controller/mosquitto-hashes'
import { hasPassword } from '@samsa/controller/scram-credentials'
import type { ImportedUser, ImportUsers } from '@samsa/proto/kafka/mqtt-admin'
import { filterOfResource } from '@samsa/proto/mqtt/acl-filters'
import { permissionTypes } from '../../../access/authorization/acl.ts'
import type { BrokerConfig } from '../../../config/broker-config.ts'
import { Caller, type CallerServices } from '../../../protocols/shared/rules/caller.ts'
import type { AdminCaller } from './types.ts'

export interface ImportUsersOptions extends CallerServices {
  metadata(): MetadataImage
  readonly config: () => BrokerConfig
  readonly controller: Pick<Controller, 'setPasswordHash'>
}

type Hash = Omit<PasswordHash, 'name'>
type Outcome = Omit<ImportedUser, 'name'>

const leftOut = (remark: string): Outcome => ({ outcome: 'left out', remark })

export function importUsers(
  options: ImportUsersOptions,
  caller: AdminCaller,
  { users, unrestrictedUsers, execute }: ImportUsers,
): Promise<ImportedUser[]> {
  const [image, config] = [options.metadata(), options.config()]
  const isLimited = config.isAuthorized && !config.allowEveryoneIfNoAclFound
  const granted = grantedIn(image)
  const outcomeOf = async (name: string, text: string | null): Promise<Outcome> => {
    const [principal, hash] = [`User:${name}`, text === null ? null : parseMosquittoHash(text)]
    if (['', '*', 'ANONYMOUS'].includes(name)) return leftOut('this name means others here')
    if (text !== null && hash === null) {
      return leftOut('its hash is not $6$, or $7$ with up to 16,384 iterations: use samsa user add')
    }
    if (hash !== null && isSame(hash, image.passwordHashes.get(name))) {
      return { outcome: 'exists', remark: null }
    }
    const isListed = config.listeners.some(({ listener }) =>
      config.listenerSecurity(listener).sasl?.plainUsers.has(name),
    )
    if (isListed || hasPassword(image, name)) {
      return leftOut('a user of this name has another password here')
    }
    // An earlier import may have given MQTT's rights to a user with a certificate.
    const hasRights = (hash === null ? granted.beyondMqtt : granted.any).has(principal)
    if (hasRights || config.superUsers.has(principal)) return leftOut('this name has rights here')
    if (hash === null) return { outcome: 'exists', remark: null }
    if (!isLimited && !unrestrictedUsers) {
      const fix = 'set authorizer.class.name, without allow.everyone.if.no.acl.found'
      return leftOut(`ACLs do not limit users here: ${fix}; or accept that by --unrestricted-users`)
    }
    return execute ? await store(options, caller, name, hash) : { outcome: 'new', remark: null }
  }
  return Promise.all(
    users.map(async ({ name, hash }) => ({ name, ...(await outcomeOf(name, hash)) })),
  )
}

/** The principals that some ACL allows something. */
function grantedIn({ accessControlEntries }: MetadataImage) {
  const [any, beyondMqtt] = [new Set<string>(), new Set<string>()]
  for (const { permissionType, principal, resourceName } of accessControlEntries.values()) {
    if (permissionType !== permissionTypes.ALLOW) continue
    any.add(principal)
    if (filterOfResource(resourceName) === null) beyondMqtt.add(principal)
  }
  return { any, beyondMqtt }
}

/** One algorithm has one length of digests. */
function isSame(hash: Hash, known: Hash | undefined): boolean {
  if (known?.algorithm !== hash.algorithm) return false
  return timingSafeEqual(hash.digest, known.digest)
}

async function store(
  options: ImportUsersOptions,
  caller: AdminCaller,
  name: string,
  hash: Hash,
): Promise<Outcome> {
  const { error, message } = await options.controller
    .setPasswordHash({ name, hash })
    .catch((cause: unknown) => {
      if (!(cause instanceof ControllerError)) throw cause
      return { error: 'REQUEST_TIMED_OUT', message: cause.message } as const
    })
  new Caller(options, caller, 'DescribeCluster').recordChange(`USER:${name}`, 'import-user', error)
  if (error === 'NONE') return { outcome: 'new', remark: null }
  return { outcome: 'failed', remark: message ?? error }
}
