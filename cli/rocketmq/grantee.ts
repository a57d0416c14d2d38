// A user of RocketMQ's with the ACLs that it gets, from either version of RocketMQ's access
// control. Pure.

import { retryPrefix, topicNameOf } from '@samsa/broker/features/rocketmq/messages/names'
import type { Acl } from '@samsa/kafka-client/access/acls'

export interface Grantee {
  readonly user: string
  readonly secretKey: string
  /** Why it is left out. */
  readonly obstacle: string | null
  readonly acls: readonly Acl[]
  readonly remarks: readonly string[]
  /** Its options that let clients in by their addresses. */
  readonly options: readonly string[]
}

export type Names = Pick<Acl, 'patternType' | 'resourceName'>

/** Whether all names of `inner` are among those of `outer`. */
export function covers(outer: Names, inner: Names): boolean {
  if (outer.patternType === 'prefixed') return inner.resourceName.startsWith(outer.resourceName)
  const isSame = inner.patternType === 'literal' && inner.resourceName === outer.resourceName
  return isSame || outer.resourceName === '*'
}

export const allowsTopics = ({ resourceType, permission }: Acl) =>
  resourceType === 'topic' && permission === 'allow'

/**
 * In RocketMQ only the right to a group opens its retries, which are copies of any messages.
 * Its clients still get them that way, but Kafka's would get them by a right to all topics.
 */
export function withRetriesClosed(acls: readonly Acl[]): Acl[] {
  const retries = { patternType: 'prefixed', resourceName: topicNameOf(retryPrefix) } as const
  const open = acls.filter(
    (acl) => allowsTopics(acl) && ['Read', 'Write'].includes(acl.operation) && covers(acl, retries),
  )
  return [
    ...acls,
    ...open.map((acl): Acl => ({ ...acl, ...retries, host: '*', permission: 'deny' })),
  ]
}
