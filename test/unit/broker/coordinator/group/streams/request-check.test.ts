// Validation of a StreamsGroupHeartbeat before any group is looked up.

import { topologySizeMax } from '@samsa/broker/coordinator/group/limits'
import type { StreamsHeartbeatRequest } from '@samsa/broker/coordinator/group/messages'
import { streamsHeartbeatProblem } from '@samsa/broker/coordinator/group/streams/request-check'
import { expect, it } from 'vitest'

function joinReading(sourceTopics: string[]): StreamsHeartbeatRequest {
  const subtopology = {
    subtopologyId: '0',
    sourceTopics,
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  }
  return {
    groupId: 'g',
    memberId: 'a',
    memberEpoch: 0,
    endpointInformationEpoch: 0,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: 60_000,
    topology: { epoch: 1, subtopologies: [subtopology] },
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    processId: 'p',
    userEndpoint: null,
    clientTags: null,
    taskOffsets: null,
    taskEndOffsets: null,
    shutdownApplication: false,
  }
}

it('a topology with more topics than the size limit is refused', () => {
  const topics = Array.from({ length: topologySizeMax - 1 }, () => 't')
  expect(streamsHeartbeatProblem(joinReading(topics))).toBeNull()
  expect(streamsHeartbeatProblem(joinReading([...topics, 't']))).toMatchObject({
    kafkaError: 'STREAMS_INVALID_TOPOLOGY',
  })
})
