// Finds the topics assigned to a consumer group member that subscribes by pattern (KIP-848).

import { setTimeout as delay } from 'node:timers/promises'
import type { RightsTarget } from './matrix.ts'
import { consumerJoin, logIn, topics } from './world.ts'

const deadlineMs = 120_000
const intervalMs = 50

/** The topics of the first non-empty assignment. */
export async function topicsOfPattern(
  { world, connect }: RightsTarget,
  user: string,
): Promise<string[]> {
  const client = await logIn(await connect(), user)
  const groupId = `mine-by-pattern-${user}`
  const join = {
    ...consumerJoin(groupId, ''),
    subscribedTopicNames: null,
    subscribedTopicRegex: topics.join('|'),
  }
  const endMs = Date.now() + deadlineMs
  let memberEpoch = 0
  while (Date.now() < endMs) {
    const request = memberEpoch === 0 ? join : { groupId, memberId: join.memberId, memberEpoch }
    const response = await client.send('consumerGroupHeartbeat', 1, request)
    const given = response.assignment?.topicPartitions ?? []
    if (given.length > 0) {
      await client.close()
      const ids = new Set(given.map(({ topicId }) => topicId))
      return [...world.topicIds].flatMap(([name, id]) => (ids.has(id) ? [name] : [])).toSorted()
    }
    memberEpoch = response.memberEpoch
    await delay(intervalMs)
  }
  throw new Error(`${user} was given nothing within ${deadlineMs} ms`)
}
