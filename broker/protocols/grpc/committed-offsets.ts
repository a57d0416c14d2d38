// Fetches the committed offsets of a group: from this broker if it is the group's coordinator,
// otherwise by forwarding the request.

import {
  type CommittedOffsetInit,
  type FetchCommittedOffsetsRequest,
  Storage,
} from '@samsa/proto/grpc/gen/storage'
import { errorByCode, errorCodes } from '@samsa/proto/kafka/errors'
import { saturated } from '@samsa/proto/wire/int64'
import { fetchOffsets } from '../shared/group-offsets.ts'
import type { Caller } from './calls/caller.ts'
import type { Relay } from './calls/relay.ts'
import { StorageError } from './failure.ts'
import { groupError, groupPartition } from './partitions.ts'
import type { Services } from './services.ts'

export interface CommittedOffsetsOptions {
  readonly services: Services
  readonly relay: Pick<Relay, 'ask'>
}

interface Asking {
  readonly caller: Caller
  readonly signal: AbortSignal
}

/** The newest version of OffsetFetch that uses topic names. */
const apiVersion = 9

export async function fetchCommittedOffsets(
  { services, relay }: CommittedOffsetsOptions,
  request: FetchCommittedOffsetsRequest,
  { caller, signal }: Asking,
): Promise<readonly CommittedOffsetInit[]> {
  const { groupId, partitions } = request
  if (groupId === '') throw new StorageError('INVALID_GROUP_ID', 'no group is named')
  const keeper = groupPartition(services, groupId)
  // Without the offsets topic, no offset was ever committed.
  if (keeper === undefined) {
    return partitions.map(({ topic, partition }) => {
      return { topic, partition, offset: -1, leaderEpoch: -1, metadata: '' }
    })
  }
  const { leader: nodeId } = keeper
  if (nodeId === services.nodeId) {
    const offsets = await fetchHere(services, request, { caller, signal })
    return offsets.filter(({ topic }) => caller.mayQuietly('DESCRIBE', 'TOPIC', topic))
  }
  const { identity } = caller
  // For a moment, two brokers may each take the other for the coordinator: forward only once.
  if (identity.isPassedOn === true || services.metadata().brokers.get(nodeId)?.fenced !== false) {
    const errorMessage = `this broker does not keep the group ${groupId}`
    const response = { errorCode: errorCodes.NOT_COORDINATOR, errorMessage }
    throw groupError(services, { groupId, listener: identity.listener }, response)
  }
  try {
    const method = Storage.fetchCommittedOffsets
    return (await relay.ask(method, request, { nodeId, identity, signal })).offsets
  } catch (cause) {
    const text = `broker ${nodeId}, which keeps the group, did not answer`
    throw new StorageError('COORDINATOR_NOT_AVAILABLE', text, { cause })
  }
}

/** At the group's coordinator. Checks no rights. */
export async function fetchHere(
  services: Services,
  { groupId, partitions }: FetchCommittedOffsetsRequest,
  { caller, signal }: Asking,
) {
  const asked = {
    groupId,
    partitions: partitions.length === 0 ? null : partitions,
    requireStable: true,
  }
  const { errorCode, rows } = await fetchOffsets(
    services,
    asked,
    caller.forGroups(apiVersion, signal),
  )
  // While a transaction is committing a partition's offset, it has an error and the offset -1.
  if (errorCode !== errorCodes.NONE) {
    const { name, text } = errorByCode(errorCode)
    throw new StorageError(name, text)
  }
  return rows.map((one) => ({
    topic: one.topic,
    partition: one.partitionIndex,
    offset: saturated(one.committedOffset),
    leaderEpoch: one.committedLeaderEpoch ?? -1,
    metadata: one.metadata ?? '',
  }))
}
