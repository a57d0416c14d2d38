// Sends misplaced groups to the broker that coordinates them, by gRPC: client and server side.

import type { BrokerId } from '@samsa/controller/image'
import { callUnary } from '@samsa/proto/grpc/calls'
import {
  MisplacedGroups,
  type MisplacedGroupsHandlers,
} from '@samsa/proto/grpc/gen/misplaced-groups'
import { status } from '@samsa/proto/grpc/status-codes'
import type { Handover } from '../coordinator/group/misplaced/handover.ts'
import type { MisplacedGroup } from '../coordinator/group/misplaced/stored-groups.ts'
import type { BrokerClients } from './broker-clients.ts'
import type { GrpcServer } from './grpc-server.ts'

/** The other broker reads its partition three times. */
const timeoutMs = 120_000

export function serveMisplacedGroups(server: GrpcServer, handover: Handover): void {
  const handlers: MisplacedGroupsHandlers = {
    take({ request }, done) {
      handover.take(request.partition, request.groups).then(
        (groupIds) => done(null, { groupIds }),
        (error: unknown) => done({ code: status.UNAVAILABLE, details: String(error) }),
      )
    },
  }
  server.add(MisplacedGroups, handlers)
}

export async function sendMisplacedGroups(
  brokers: BrokerClients,
  leader: BrokerId,
  request: { readonly partition: number; readonly groups: readonly MisplacedGroup[] },
): Promise<string[]> {
  const answer = await callUnary(brokers.of(leader), MisplacedGroups.take, request, { timeoutMs })
  return answer.groupIds
}
