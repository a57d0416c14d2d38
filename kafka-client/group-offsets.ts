// Fetches the committed offsets of many groups: a hundred groups per request to their coordinator,
// or one per request with brokers before Kafka 3.0.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { saturated } from '@samsa/proto/wire/int64'
import { ClientError } from './client-error.ts'
import type { Cluster } from './cluster.ts'
import { type CommittedOffset, type ListedGroup, offsetVersionMax } from './groups.ts'

const groupsInRequest = 100
const manyGroupsSince = 8

/** A group that cannot be read now, or not by this user, is left out. */
export async function offsetsOfGroups(
  cluster: Cluster,
  groups: readonly ListedGroup[],
): Promise<Map<string, readonly CommittedOffset[]>> {
  const found = new Map<string, readonly CommittedOffset[]>()
  const byCoordinator = Map.groupBy(groups, ({ coordinator }) => coordinator)
  const asked = [...byCoordinator].map(async ([coordinator, coordinated]) => {
    for (let from = 0; from < coordinated.length; from += groupsInRequest) {
      const part = coordinated.slice(from, from + groupsInRequest).map(({ groupId }) => groupId)
      await readPart(cluster, coordinator, part, found)
    }
  })
  for (const one of await Promise.allSettled(asked)) {
    if (one.status === 'rejected' && !(one.reason instanceof ClientError)) throw one.reason
  }
  return found
}

async function readPart(
  cluster: Cluster,
  coordinator: number,
  groupIds: readonly string[],
  found: Map<string, readonly CommittedOffset[]>,
): Promise<void> {
  const [first = '', ...rest] = groupIds
  const { response, version } = await cluster.toBroker(
    coordinator,
    'offsetFetch',
    (agreed) =>
      agreed >= manyGroupsSince
        ? { groups: groupIds.map((groupId) => ({ groupId, topics: null })), requireStable: false }
        : { groupId: first, topics: null },
    { versionMax: offsetVersionMax },
  )
  const answered = version >= manyGroupsSince ? response.groups : [{ ...response, groupId: first }]
  for (const { groupId, errorCode, topics } of answered) {
    if (errorCode === errorCodes.NONE) found.set(groupId, committedIn(topics))
  }
  if (version < manyGroupsSince && rest.length > 0) {
    await readPart(cluster, coordinator, rest, found)
  }
}

interface AnsweredTopic {
  readonly name: string
  readonly partitions: readonly {
    readonly partitionIndex: number
    readonly committedOffset: bigint | number
    readonly metadata: string | null
    readonly errorCode: number
  }[]
}

function committedIn(topics: readonly AnsweredTopic[]): CommittedOffset[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.flatMap(({ partitionIndex, committedOffset, metadata, errorCode }) => {
      const offset = saturated(committedOffset)
      if (errorCode !== errorCodes.NONE || offset < 0) return []
      return [{ topic: name, partition: partitionIndex, offset, metadata }]
    }),
  )
}
