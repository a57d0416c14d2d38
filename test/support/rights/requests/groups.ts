// Requests about all group types. They use unknown members, so that no group changes.

import { consumerJoin, shareJoin, streamsJoin, topics, type World } from '../world.ts'
import { type Asks, idOf } from './ask.ts'

const offsetsByIdFrom = 10
const manyGroupsFrom = 8
const manyKeysFrom = 4
const membersFrom = 3
const groups = topics

function named(version: number, world: World, name: string) {
  return version >= offsetsByIdFrom ? { topicId: idOf(world, name) } : { name }
}

function ofMembers(kind: string): string[] {
  return [`mine-of-mine-${kind}`, `mine-of-theirs-${kind}`, `theirs-${kind}`, 'mine-none']
}

function findCoordinator(version: number, keyType: number) {
  if (version === 0 && keyType !== 0) return undefined
  const type = version === 0 ? {} : { keyType }
  return version >= manyKeysFrom ? { ...type, coordinatorKeys: groups } : { ...type, key: 'mine' }
}

const noShareSession = (groupId: string) => ({
  groupId,
  memberId: 'none',
  shareSessionEpoch: 1,
  topics: [],
})
const nothingToFetch = {
  maxWaitMs: 0,
  minBytes: 0,
  maxRecords: 1,
  batchSize: 1,
  forgottenTopicsData: [],
}

const shareTopics = topics.map((topicName) => ({ topicName }))
const alteredOffsets = topics.map((topicName) => ({
  topicName,
  partitions: [{ partitionIndex: 0, startOffset: 0 }],
}))

export const ofGroups: Asks = {
  offsetCommit: {
    plain: (version, world) => ({
      groupId: 'mine',
      memberId: '',
      topics: topics.map((name) => ({
        ...named(version, world, name),
        partitions: [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }],
      })),
    }),
  },
  offsetFetch: {
    plain: (version, world) => {
      const partitionIndexes = [0]
      if (version < manyGroupsFrom) {
        return { groupId: 'mine', topics: topics.map((name) => ({ name, partitionIndexes })) }
      }
      const asked = topics.map((name) => ({ ...named(version, world, name), partitionIndexes }))
      return { groups: groups.map((groupId) => ({ groupId, topics: asked })) }
    },
    'all offsets': (version) => {
      if (version < 2) return undefined
      return version >= manyGroupsFrom
        ? { groups: groups.map((groupId) => ({ groupId, topics: null })) }
        : { groupId: 'mine', topics: null }
    },
  },
  offsetDelete: {
    plain: () => ({
      groupId: 'mine',
      topics: topics.map((name) => ({ name, partitions: [{ partitionIndex: 1 }] })),
    }),
  },
  findCoordinator: {
    'of groups': (version) => findCoordinator(version, 0),
    'of transactions': (version) => findCoordinator(version, 1),
    'of share partitions': (version) => {
      const partition = 'mine-of-mine-share:AAAAAAAAAAAAAAAAAAAAAQ:0'
      return version >= manyKeysFrom ? { keyType: 2, coordinatorKeys: [partition] } : undefined
    },
  },
  joinGroup: {
    plain: (version) => ({
      groupId: 'mine-none',
      sessionTimeoutMs: 10_000,
      ...(version >= 1 && { rebalanceTimeoutMs: 10_000 }),
      memberId: 'nobody',
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
    }),
  },
  heartbeat: { plain: () => ({ groupId: 'mine-none', generationId: 1, memberId: 'nobody' }) },
  leaveGroup: {
    plain: (version) => ({
      groupId: 'mine-none',
      ...(version >= membersFrom ? { members: [{ memberId: 'nobody' }] } : { memberId: 'nobody' }),
    }),
  },
  syncGroup: {
    plain: (version) => ({
      groupId: 'mine-none',
      generationId: 1,
      memberId: 'nobody',
      assignments: [],
      ...(version >= 5 && { protocolType: 'consumer', protocolName: 'range' }),
    }),
  },
  describeGroups: {
    plain: (version) => ({
      groups: [...groups, 'mine-none'],
      ...(version >= 3 && { includeAuthorizedOperations: true }),
    }),
  },
  listGroups: { plain: () => ({}) },
  deleteGroups: { plain: () => ({ groupsNames: ['mine-none', 'theirs-none'] }) },
  consumerGroupHeartbeat: {
    plain: () => consumerJoin('mine-of-mine-consumers', 'mine'),
    'of others': () => consumerJoin('theirs-consumers', 'mine'),
    'topics of others': () => consumerJoin('mine-of-theirs-consumers', 'theirs'),
  },
  consumerGroupDescribe: {
    plain: () => ({ groupIds: ofMembers('consumers'), includeAuthorizedOperations: true }),
  },
  streamsGroupHeartbeat: {
    plain: () => streamsJoin('mine-of-mine-streams', 'mine'),
    'of others': () => streamsJoin('theirs-streams', 'mine'),
    'topics of others': () => streamsJoin('mine-of-theirs-streams', 'theirs'),
  },
  streamsGroupDescribe: {
    plain: () => ({ groupIds: ofMembers('streams'), includeAuthorizedOperations: true }),
  },
  shareGroupHeartbeat: {
    plain: () => shareJoin('mine-of-mine-share', 'mine'),
    'of others': () => shareJoin('theirs-share', 'mine'),
    'topics of others': () => shareJoin('mine-of-theirs-share', 'theirs'),
  },
  shareGroupDescribe: {
    plain: () => ({ groupIds: ofMembers('share'), includeAuthorizedOperations: true }),
  },
  describeShareGroupOffsets: {
    'all topics': () => ({
      groups: ofMembers('share').map((groupId) => ({ groupId, topics: null })),
    }),
    'some topics': () => ({
      groups: ofMembers('share').map((groupId) => ({
        groupId,
        topics: topics.map((topicName) => ({ topicName, partitions: [0] })),
      })),
    }),
  },
  // Uses a share session that does not exist.
  shareFetch: {
    plain: () => ({ ...noShareSession('mine-share'), ...nothingToFetch }),
    'of others': () => ({ ...noShareSession('theirs-share'), ...nothingToFetch }),
  },
  shareAcknowledge: {
    plain: () => noShareSession('mine-share'),
    'of others': () => noShareSession('theirs-share'),
  },
  // Groups with members refuse these, whatever the topics.
  alterShareGroupOffsets: {
    plain: () => ({ groupId: 'mine-of-mine-share', topics: alteredOffsets }),
    'of others': () => ({ groupId: 'theirs-share', topics: alteredOffsets }),
    'of nobody': () => ({ groupId: 'mine-none', topics: alteredOffsets }),
  },
  deleteShareGroupOffsets: {
    plain: () => ({ groupId: 'mine-of-mine-share', topics: shareTopics }),
    'of others': () => ({ groupId: 'theirs-share', topics: shareTopics }),
    'of nobody': () => ({ groupId: 'mine-none', topics: shareTopics }),
  },
}
