// A deleted KafkaUser passes its user to another that names the same principal. The deleted one
// stays until its successor has recorded the user, so that one of them always answers for the
// rights. Pure.

import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { KafkaUser } from '../resources/kafka-user.ts'
import type { Finding } from '../status/conditions.ts'
import { clusterKeyOf, namespaceRefusal } from './cluster-ref.ts'
import { claimedName, usernameOf } from './user-rights.ts'

export const userFinalizer = 'samsa.io/user'

export interface UserIndex {
  /** All KafkaUsers that claim that name, in all namespaces. */
  readonly usersNamed: (name: string) => Iterable<KafkaUser>
}

/** Null if the cluster lets the resource's namespace have that user. */
export function nameRefusal(user: KafkaUser, cluster: KafkaCluster): Finding | null {
  const claim = { kind: 'user', name: claimedName(user) } as const
  return namespaceRefusal(cluster, user.metadata.namespace, claim)
}

export function hasFinalizer({ metadata }: KafkaUser): boolean {
  return metadata.finalizers?.includes(userFinalizer) === true
}

/** Whether the status tells what is adopted, and all else of the user may be removed. */
export function isManaged(user: KafkaUser): boolean {
  return hasFinalizer(user) && user.status?.username === usernameOf(user)
}

export function passesTo(from: KafkaUser, to: KafkaUser): boolean {
  const isDeleted = ({ metadata }: KafkaUser) => metadata.deletionTimestamp !== undefined
  // A successor without credentials would never remove the password.
  const hadCredentials = from.status?.secretName !== undefined
  return (
    isDeleted(from) &&
    !isDeleted(to) &&
    hasFinalizer(from) &&
    clusterKeyOf(from) === clusterKeyOf(to) &&
    from.status?.username === usernameOf(to) &&
    (!hadCredentials || to.spec.authentication !== undefined)
  )
}

export function predecessorOf({ usersNamed }: UserIndex, user: KafkaUser): KafkaUser | undefined {
  return [...usersNamed(claimedName(user))].find((one) => passesTo(one, user))
}

export function successorsOf(
  { usersNamed }: UserIndex,
  user: KafkaUser,
  cluster: KafkaCluster,
): KafkaUser[] {
  return [...usersNamed(claimedName(user))].filter(
    (one) => passesTo(user, one) && nameRefusal(one, cluster) === null,
  )
}
