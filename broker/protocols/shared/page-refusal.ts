// Refuses the WebSocket of a page whose origin is not allowed. The reason also goes to the audit
// log, because browsers show nobody the body of the refusal.

import { originRefusal } from '../../access/security/http/origins.ts'
import type { Peer } from '../../network/protocol-server.ts'
import { Caller } from './rules/caller.ts'
import type { BrokerServices } from './services.ts'

export function pageRefusal(
  services: Pick<BrokerServices, 'audit' | 'authorizer' | 'config'>,
  headers: Parameters<typeof originRefusal>[0],
  { host, listener }: Peer,
): string | null {
  const reason = originRefusal(headers, services.config())
  if (reason !== null) {
    new Caller(services, { principal: '', host, listener }).record({ event: 'denied', reason })
  }
  return reason
}
