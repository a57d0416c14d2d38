// Fetches the committed offsets of a group: from this broker if it is the group's coordinator,
// otherwise by forwarding the request.

import { offsetsTopic } from '@samsa/controller/topic-names'
import type { Address } from '@samsa/proto/address'
import type {
  CommittedOffset,
  CommittedOffsetInit,
  FetchCommittedOffsetsRequest,
} from '@samsa/proto/grpc/gen/storage'
import { errorByCode, errorCodes } from '@samsa/proto/kafka/errors'
import { saturated } from '@samsa/proto/wire/int64'
import { zeroUuid } from '@samsa/proto/wire/types'
import { StorageError } from './failure.ts'
import { itemsMax } from './limits.ts'
import { grpcAddress, leaderOf } from './partitions.ts'
import type { Services } from './services.ts'

/** Forwards the request to another broker; rejects with a StorageError. */
export type CallPeer = (
  address: Address,
  request: FetchCommittedOffsetsRequest,
  signal: AbortSignal,
) => Promise<readonly CommittedOffset[]>

export interface CommittedOffsetsOptions {
  readonly services: Services
  readonly callPeer: CallPeer
}

/** The newest version of OffsetFetch that uses topic names. */
const apiVersion = 9

export async function fetchCommittedOffsets(
  { services, callPeer }: CommittedOffsetsOptions,
  request: FetchCommittedOffsetsRequest,
  caller: { readonly clientHost: string; readonly signal: AbortSignal; readonly isPeer: boolean },
): Promise<readonly CommittedOffsetInit[]> {
  const { groupId, partitions } = request
  if (groupId === '') throw new StorageError('INVALID_GROUP_ID', 'no group is named')
  if (partitions.length > itemsMax) {
    throw new StorageError('INVALID_REQUEST', `more than ${itemsMax} partitions in a request`)
  }
  const image = services.metadata()
  const index = services.groups.led.partitionFor(groupId)
  const keeper = image.topicsByName.get(offsetsTopic)?.partitions[index]
  if (keeper !== undefined && keeper.leader !== services.nodeId) {
    const { host, port } = grpcAddress(image, keeper.leader)
    // For a moment, two brokers may each take the other for the coordinator: forward only once.
    if (port > 0 && !caller.isPeer) return callPeer({ host, port }, request, caller.signal)
    throw new StorageError('NOT_COORDINATOR', `this broker does not keep the group ${groupId}`, {
      context: { leader: leaderOf(image, keeper) },
    })
  }
  // Without the offsets topic, no offset was ever committed.
  if (keeper === undefined) {
    return partitions.map(({ topic, partition }) => {
      return { topic, partition, offset: -1, leaderEpoch: -1, metadata: '' }
    })
  }
  return fetchHere(services, request, caller)
}

async function fetchHere(
  services: Services,
  { groupId, partitions }: FetchCommittedOffsetsRequest,
  { clientHost, signal }: { readonly clientHost: string; readonly signal: AbortSignal },
): Promise<readonly CommittedOffsetInit[]> {
  const byTopic = Map.groupBy(partitions, ({ topic }) => topic)
  const topics = Array.from(byTopic, ([name, of]) => ({
    name,
    topicId: zeroUuid,
    partitionIndexes: of.map(({ partition }) => partition),
  }))
  const response = await services.groups.fetchOffsets(
    {
      groupId,
      memberId: null,
      memberEpoch: -1,
      topics: partitions.length === 0 ? null : topics,
    },
    { requireStable: true },
    { apiVersion, clientId: null, clientHost, principal: 'User:ANONYMOUS', signal },
  )
  const errorCode = response.errorCode ?? errorCodes.NONE
  if (errorCode !== errorCodes.NONE) {
    const { name, text } = errorByCode(errorCode)
    throw new StorageError(name, text)
  }
  return response.topics.flatMap(({ name, partitions: found }) =>
    found.map((one) => ({
      topic: name ?? '',
      partition: one.partitionIndex,
      offset: saturated(one.committedOffset),
      leaderEpoch: one.committedLeaderEpoch ?? -1,
      metadata: one.metadata ?? '',
    })),
  )
}
