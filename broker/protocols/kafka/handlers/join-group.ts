// JoinGroup (key 11), versions 0-9: joins a classic group. KIP-62 (v1), KIP-394 member id first
// (v4), KIP-345 static members (v5), KIP-559 (v7), KIP-800 (v8), KIP-814 (v9).
// Differs from Kafka: a new member whose connection closes while it waits is removed at once or
// after three seconds, not after its session timeout; the protocols of a member may have at most 4
// MiB; a static member may return to a full group, and with other topics or protocols; members of
// all kinds beyond 512 MiB or a quarter of a node's heap get COORDINATOR_NOT_AVAILABLE.

import type { Handler } from './handler.ts'

const nullableProtocolNameSince = 7

export const joinGroup: Handler<'joinGroup'> = async (request, { groups }, context) => {
  const response = await groups.joinGroup(request, context)
  if (context.apiVersion >= nullableProtocolNameSince) return response
  return { ...response, protocolName: response.protocolName ?? '' }
}
