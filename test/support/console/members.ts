// Members of classic, consumer and streams groups that join with a hostile client id and then stay
// silent. They remain in their groups for the session timeouts of `longSessions`.

import { randomUUID } from 'node:crypto'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { throwIfError } from '@samsa/kafka-client/errors'
import { encodeAssignment, encodeSubscription } from '@samsa/kafka-client/groups/group-protocol'
import { findCoordinator } from '@samsa/kafka-client/groups/groups'
import { patienceMs } from '../conformance/browser.ts'
import { waitFor } from '../conformance/wait.ts'
import { KafkaClient } from '../kafka-client.ts'
import { hostile } from './hostile.ts'

const sessionMs = 1_800_000

export const longSessions = Object.fromEntries(
  ['consumer', 'streams'].flatMap((kind) => [
    [`group.${kind}.session.timeout.ms`, String(sessionMs)],
    [`group.${kind}.max.session.timeout.ms`, String(sessionMs)],
  ]),
) as Record<string, string>

export interface Membership {
  readonly groupId: string
  readonly topic: string
}

type Join = (connection: KafkaClient, membership: Membership, partitions: number) => Promise<void>

/** Returns the member's connection, once the member has all partitions of the topic. */
export async function join(
  client: Cluster,
  kind: keyof typeof joins,
  membership: Membership,
): Promise<KafkaClient> {
  const { partitions } = await client.topic(membership.topic)
  return await client.retrying(async () => {
    const coordinator = await findCoordinator(client, membership.groupId)
    const port = client.brokers.find(({ id }) => id === coordinator)?.port ?? 0
    const connection = await KafkaClient.connect({ port, clientId: hostile('client').text })
    try {
      await joins[kind](connection, membership, partitions.length)
      return connection
    } catch (error) {
      await connection.close()
      throw error
    }
  })
}

const classic: Join = async (connection, { groupId, topic }, count) => {
  const { errorCode, memberId, generationId } = await connection.send('joinGroup', 3, {
    groupId,
    memberId: '',
    sessionTimeoutMs: sessionMs,
    rebalanceTimeoutMs: sessionMs,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: encodeSubscription([topic]) }],
  })
  throwIfError(errorCode, groupId)
  const all = Array.from({ length: count }, (_, partition) => ({ topic, partition }))
  const assignments = [{ memberId, assignment: encodeAssignment(all) }]
  const synced = await connection.send('syncGroup', 2, {
    groupId,
    memberId,
    generationId,
    assignments,
  })
  throwIfError(synced.errorCode, groupId)
}

const consumer: Join = async (connection, { groupId, topic }) => {
  const member = { groupId, memberId: randomUUID(), memberEpoch: 0 }
  const isAssigned = async () => {
    const { errorCode, memberEpoch, assignment } = await connection.send(
      'consumerGroupHeartbeat',
      1,
      {
        ...member,
        rebalanceTimeoutMs: sessionMs,
        subscribedTopicNames: [topic],
        topicPartitions: [],
      },
    )
    throwIfError(errorCode, groupId)
    member.memberEpoch = memberEpoch
    return (assignment?.topicPartitions.length ?? 0) > 0
  }
  await waitFor(isAssigned, { what: `partitions in ${groupId}`, timeoutMs: patienceMs })
}

const streams: Join = async (connection, { groupId, topic }) => {
  const member = { groupId, memberId: randomUUID(), memberEpoch: 0, endpointInformationEpoch: 0 }
  const subtopology = {
    subtopologyId: '0',
    sourceTopics: [topic],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  }
  const joining = {
    rebalanceTimeoutMs: sessionMs,
    processId: randomUUID(),
    topology: { epoch: 0, subtopologies: [subtopology] },
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
  }
  const isAssigned = async () => {
    const response = await connection.send('streamsGroupHeartbeat', 0, {
      ...member,
      ...(member.memberEpoch === 0 && joining),
    })
    throwIfError(response.errorCode, groupId, response.errorMessage)
    member.memberEpoch = response.memberEpoch
    return (response.activeTasks?.length ?? 0) > 0
  }
  await waitFor(isAssigned, { what: `tasks in ${groupId}`, timeoutMs: patienceMs })
}

const joins = { classic, consumer, streams }
