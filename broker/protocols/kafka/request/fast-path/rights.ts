// Rights on the fast paths. They neither refuse nor write to the audit log: a request that needs
// either takes the general path, where its guard (protocols/kafka/guards/records.ts) decides again.
// Nothing is remembered between requests, so a changed ACL applies to the next one.

import type { Connection } from '../../../../network/connection.ts'
import { onlyAuthor } from '../../../shared/rules/appends.ts'
import { Caller } from '../../../shared/rules/caller.ts'
import type { Services } from '../../services.ts'

/** Whether the operation is allowed, and the audit log does not record that. No side effects. */
export function isAllowedOnFastPath(
  services: Services,
  { principal, remoteHost: host }: Connection,
  operation: 'READ' | 'WRITE',
  topic: string,
): boolean {
  const authorizer = services.authorizer()
  if (authorizer === null) return true
  if (services.audit.isEnabledFor('allowed')) return false
  return authorizer.allows({ principal, host }, operation, 'TOPIC', topic)
}

export function authorOnFastPath(services: Services, connection: Connection, topic: string) {
  if (services.authorizer() === null) return undefined
  const { principal, remoteHost: host, listener } = connection
  return onlyAuthor(services, new Caller(services, { principal, host, listener }), topic)
}
