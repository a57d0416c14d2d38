// Checks the names in new ACLs, users and quotas. Clusters accept any name, but an entry for a name
// that no client can have does nothing, and an ineffective denial gives everyone access. Existing
// entries can be listed and removed by any name.

import { isIP } from 'node:net'
import { type AclWords, aclProblem, starProblem } from '@samsa/kafka-client/access/acl-problems'
import type { Acl } from '@samsa/kafka-client/access/acls'
import { refuseUnseen } from '@samsa/kafka-client/access/new-names'
import { UsageError } from '../errors.ts'

const words: AclWords = {
  prefix: ({ resourceType, resourceName }) => `write --${resourceType} ${resourceName} --prefixed`,
  mqtt: 'use --mqtt',
}

function refuse(problem: string | null): void {
  if (problem !== null) throw new UsageError(problem)
}

export const checkAcl = (acl: Acl) => refuse(aclProblem(acl, words))
export const refuseStar = (filter: string) => refuse(starProblem(filter))

/** Clients are matched by IP address; host names are not resolved. */
export function checkAddress(option: string, address: string): void {
  if (isIP(address) !== 0) return
  throw new UsageError(`--${option} '${address}' is not an IP address, such as 10.0.0.1`)
}

export function checkUser(name: string): void {
  refuseUnseen('user', name)
  if (!/^User:/i.test(name)) return
  const plain = name.slice('User:'.length)
  throw new UsageError(`a user is named without the User: of its principal: write '${plain}'`)
}
