// The caller of a gRPC call, which also has a client id, and may be a broker that passes it on.

import type { GroupCaller } from '../../../coordinator/group/group-coordinator.ts'
import { Caller as AnyCaller, type Identity as AnyIdentity } from '../../shared/rules/caller.ts'

export interface Identity extends AnyIdentity {
  /** Chosen by the client: for quotas, and for the members of a group. */
  readonly clientId: string | null
  /** Whether a broker asks on the client's behalf, because it needs the response itself. */
  readonly isPassedOn?: boolean
}

export class Caller extends AnyCaller<Identity> {
  /** As the group coordinator takes it, for that version of Kafka's request. */
  forGroups(apiVersion: number, signal: AbortSignal): GroupCaller {
    const { principal, host: clientHost, clientId } = this.identity
    return { apiVersion, clientId, clientHost, principal, signal }
  }
}
