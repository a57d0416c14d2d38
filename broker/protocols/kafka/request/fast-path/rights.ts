// Rights on the fast paths. They neither refuse nor write to the audit log: a request that needs
// either takes the general path, where its guard (protocols/kafka/guards/records.ts) decides again.
// Nothing is remembered between requests, so a changed ACL applies to the next one.

import type { Connection } from '../../../../network/connection.ts'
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
