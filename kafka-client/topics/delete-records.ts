// Deletes the records of partitions before an offset (DeleteRecords), asking the leader of each.

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Cluster } from '../cluster.ts'
import { throwIfError } from '../errors.ts'
import type { Position } from '../records/chunk.ts'
import { groupByTopic } from '../records/offsets.ts'

/** Returns each log's new start offset. Not atomic: a refusal by one leader undoes nothing. */
export async function deleteRecords(
  cluster: Cluster,
  positions: readonly Position[],
): Promise<Position[]> {
  const topics = [...new Set(positions.map(({ topic }) => topic))]
  return await cluster.retrying(
    async () => {
      const byLeader = new Map<number, Position[]>()
      for (const position of positions) {
        const leader = await cluster.leaderOf(position.topic, position.partition)
        const list = byLeader.get(leader) ?? []
        list.push(position)
        byLeader.set(leader, list)
      }
      const responses = [...byLeader].map(([leader, list]) => call(cluster, leader, list))
      return (await Promise.all(responses)).flat()
    },
    { topics },
  )
}

/** The response has no message. */
const policies = (topic: string) =>
  'its cleanup.policy lacks delete, or its table lacks these records: ' +
  `see 'samsa topic describe ${topic}' and 'samsa table status ${topic}'`

async function call(
  cluster: Cluster,
  leader: number,
  positions: readonly Position[],
): Promise<Position[]> {
  const { response } = await cluster.toBroker(leader, 'deleteRecords', {
    topics: groupByTopic(positions).map(([name, list]) => ({
      name,
      partitions: list.map(({ partition, offset }) => ({ partitionIndex: partition, offset })),
    })),
    timeoutMs: cluster.requestTimeoutMs,
  })
  return response.topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, lowWatermark, errorCode }) => {
      const why = errorCode === errorCodes.POLICY_VIOLATION ? policies(name) : null
      throwIfError(errorCode, `partition ${name}-${partitionIndex}`, why)
      return { topic: name, partition: partitionIndex, offset: lowWatermark }
    }),
  )
}
