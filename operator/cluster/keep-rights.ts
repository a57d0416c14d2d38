// Makes a user's ACLs and quotas in a cluster match the wanted ones. Covers all ACLs that name the
// user, and the quotas of the user alone (not combined with a client id). Those that are not wanted
// are removed.

import type { Acl } from '@samsa/kafka-client/acls'
import type { ClusterAdmin } from './admin.ts'

export interface WantedRights {
  /** Null in a cluster without an authorizer, which has no ACLs. */
  readonly acls: readonly Acl[] | null
  readonly quotas: Readonly<Record<string, number>>
}

/** Rejects if the cluster is unreachable or refuses a request. */
export async function keepRights(
  admin: ClusterAdmin,
  username: string,
  wanted: WantedRights,
  signal: AbortSignal,
): Promise<void> {
  const quotas = quotaChange(await admin.quotasOf(username, signal), wanted.quotas)
  if (Object.keys(quotas).length > 0) await admin.alterQuotas(username, quotas, signal)
  if (wanted.acls === null) return
  const acls = aclChange(await admin.aclsOf(`User:${username}`, signal), wanted.acls)
  if (acls.add.length + acls.remove.length > 0) await admin.alterAcls(acls, signal)
}

/** The ACLs to add and remove to get from `present` to `wanted`. */
function aclChange(present: readonly Acl[], wanted: readonly Acl[]) {
  const keyed = (acls: readonly Acl[]) => new Map(acls.map((acl) => [keyOf(acl), acl]))
  const [before, after] = [keyed(present), keyed(wanted)]
  return {
    add: [...after].filter(([key]) => !before.has(key)).map(([, acl]) => acl),
    remove: [...before].filter(([key]) => !after.has(key)).map(([, acl]) => acl),
  }
}

function keyOf(acl: Acl): string {
  const { resourceType, resourceName, patternType, principal, host } = acl
  const parts = [resourceType, resourceName, patternType, principal, host]
  return JSON.stringify([...parts, acl.operation, acl.permission])
}

function quotaChange(
  present: Readonly<Record<string, number>>,
  wanted: Readonly<Record<string, number>>,
): Record<string, number | null> {
  const change: Record<string, number | null> = {}
  for (const key of Object.keys(present)) if (wanted[key] === undefined) change[key] = null
  for (const [key, value] of Object.entries(wanted)) {
    if (present[key] !== value) change[key] = value
  }
  return change
}
