// Makes a user's ACLs and quotas in a cluster match the wanted ones. Covers all ACLs that name the
// user, and the quotas of the user alone (not combined with a client id). Those that are neither
// wanted nor adopted are removed.

import { aclProblem } from '@samsa/kafka-client/access/acl-problems'
import type { Acl } from '@samsa/kafka-client/access/acls'
import type { ClusterAdmin } from './admin.ts'

export interface DesiredRights {
  /** Null in a cluster without an authorizer, which has no ACLs. */
  readonly acls: readonly Acl[] | null
  readonly quotas: Readonly<Record<string, number>>
}

/** What the user has beyond `desired`, as the status lists it. */
export async function otherRights(
  admin: ClusterAdmin,
  username: string,
  desired: DesiredRights,
  signal: AbortSignal,
): Promise<string[]> {
  const { otherAcls, otherQuotas } = await compare(admin, username, desired, signal)
  return [...otherAcls.map(aclText), ...otherQuotas.map(quotaText)]
}

/**
 * Returns those of `adopted` that remain so. Rejects if the cluster is unreachable or refuses a
 * request.
 */
export async function reconcileRights(
  admin: ClusterAdmin,
  username: string,
  desired: DesiredRights & { readonly adopted?: ReadonlySet<string> },
  signal: AbortSignal,
): Promise<string[]> {
  const { adopted = new Set() } = desired
  const { missing, otherAcls, set, otherQuotas } = await compare(admin, username, desired, signal)
  // A denial that cannot match limits nothing, so the user's access must not widen beside it.
  const isHeld = (desired.acls ?? []).some((acl) => isDenial(acl) && aclProblem(acl) !== null)
  const add = missing.filter((acl) => aclProblem(acl) === null && (isDenial(acl) || !isHeld))
  const unset = otherQuotas.filter((key) => !adopted.has(quotaText(key)))
  const quotas = { ...Object.fromEntries(unset.map((key) => [key, null])), ...set }
  if (Object.keys(quotas).length > 0) await admin.alterQuotas(username, quotas, signal)
  const remove = otherAcls.filter((acl) => !adopted.has(aclText(acl)) && !(isHeld && isDenial(acl)))
  if (add.length + remove.length > 0) await admin.alterAcls({ add, remove }, signal)
  const others = [...otherAcls.map(aclText), ...otherQuotas.map(quotaText)]
  return others.filter((text) => adopted.has(text))
}

async function compare(
  admin: ClusterAdmin,
  username: string,
  desired: DesiredRights,
  signal: AbortSignal,
) {
  const quotas = await admin.quotasOf(username, signal)
  const acls = desired.acls === null ? [] : await admin.aclsOf(`User:${username}`, signal)
  const keyed = (some: readonly Acl[]) => new Map(some.map((acl) => [aclText(acl), acl]))
  const [before, after] = [keyed(acls), keyed(desired.acls ?? [])]
  const differing = Object.entries(desired.quotas).filter(([key, value]) => quotas[key] !== value)
  return {
    missing: [...after].filter(([key]) => !before.has(key)).map(([, acl]) => acl),
    otherAcls: [...before].filter(([key]) => !after.has(key)).map(([, acl]) => acl),
    set: Object.fromEntries(differing),
    otherQuotas: Object.keys(quotas).filter((key) => desired.quotas[key] === undefined),
  }
}

/** Differs for all ACLs of one principal. */
function aclText(acl: Acl): string {
  const { permission, operation, patternType, resourceType, resourceName, host } = acl
  const resource = `${patternType} ${resourceType} ${JSON.stringify(resourceName)}`
  return `${permission} ${operation} on ${resource} from ${host}`
}

const isDenial = ({ permission }: Acl) => permission === 'deny'
const quotaText = (key: string) => `quota ${key}`
