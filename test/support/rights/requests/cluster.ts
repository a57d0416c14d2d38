// Requests about topics, configs and the whole cluster. Those that could change something are
// validate-only or name resources that do not exist.

import { randomBytes } from 'node:crypto'
import { zeroUuid } from '@samsa/proto/wire/types'
import { doomedTopics, topics, type World } from '../world.ts'
import { type Asks, idOf } from './ask.ts'

const resources = [
  { resourceType: 2, resourceName: 'mine' },
  { resourceType: 2, resourceName: 'theirs' },
  { resourceType: 4, resourceName: '1' },
  { resourceType: 16, resourceName: 'mine' },
  { resourceType: 32, resourceName: 'mine' },
  { resourceType: 32, resourceName: 'theirs' },
]
/** An ACL for a principal that does not exist. */
const acl = { resourceType: 2, resourceName: 'none', principal: 'User:nobody', host: '*' }
const aclFilter = {
  resourceTypeFilter: 2,
  resourceNameFilter: 'nothing',
  patternTypeFilter: 3,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
}
const entity = [{ entityType: 'user', entityName: 'nobody' }]
const directoryId = 'AAAAAAAAAAAAAAAAAAAABw'
const timeoutMs = 10_000

function deleteTopics(version: number, names: readonly string[]) {
  return version >= 6
    ? { topics: names.map((name) => ({ name, topicId: zeroUuid })), timeoutMs }
    : { topicNames: names, timeoutMs }
}

function byId(world: World, names: readonly string[]) {
  const unknown = { name: null, topicId: directoryId }
  return [...names.map((name) => ({ name: null, topicId: idOf(world, name) })), unknown]
}

function newTopics(names: readonly string[]) {
  return names.map((name) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }))
}

const ofTopics: Asks = {
  metadata: {
    plain: (version) => ({
      topics: topics.map((name) => ({ name })),
      ...(version >= 4 && { allowAutoTopicCreation: false }),
      ...(version >= 8 && { includeTopicAuthorizedOperations: true }),
      ...(version >= 8 && version <= 10 && { includeClusterAuthorizedOperations: true }),
    }),
    'all topics': (version) => ({ topics: version === 0 ? [] : null }),
    'missing topics': (version) => ({
      topics: [{ name: 'mine-none' }, { name: 'theirs-none' }],
      ...(version >= 4 && { allowAutoTopicCreation: false }),
    }),
    'to be made': (version) => ({
      topics: [{ name: 'mine-none' }, { name: 'theirs-none' }],
      ...(version >= 4 && { allowAutoTopicCreation: true }),
    }),
    'by id': (version, world) =>
      version < 12
        ? undefined
        : {
            topics: byId(world, topics),
            allowAutoTopicCreation: false,
            includeTopicAuthorizedOperations: true,
          },
  },
  describeTopicPartitions: {
    plain: () => ({
      topics: [...topics, 'mine-none', 'theirs-none'].map((name) => ({ name })),
      responsePartitionLimit: 100,
    }),
    'all topics': () => ({ topics: [], responsePartitionLimit: 100 }),
  },
  createTopics: {
    plain: () => ({
      topics: newTopics(['mine-none', 'theirs-none', 'mine']),
      timeoutMs,
      validateOnly: true,
    }),
  },
  deleteTopics: {
    'that exist': (version) => deleteTopics(version, doomedTopics),
    missing: (version) => deleteTopics(version, ['mine-none', 'theirs-none']),
    'by id': (version, world) =>
      version < 6 ? undefined : { topics: byId(world, doomedTopics), timeoutMs },
  },
  createPartitions: {
    plain: () => ({
      topics: topics.map((name) => ({ name, count: 3, assignments: null })),
      timeoutMs,
      validateOnly: true,
    }),
  },
  electLeaders: {
    plain: () => ({
      topicPartitions: topics.map((topic) => ({ topic, partitions: [0] })),
      timeoutMs,
    }),
  },
  alterPartitionReassignments: {
    plain: () => ({
      timeoutMs,
      topics: topics.map((name) => ({ name, partitions: [{ partitionIndex: 0, replicas: null }] })),
    }),
  },
  listPartitionReassignments: { plain: () => ({ timeoutMs, topics: null }) },
  alterReplicaLogDirs: {
    plain: () => ({
      dirs: [{ path: '/nowhere', topics: topics.map((name) => ({ name, partitions: [0] })) }],
    }),
  },
  describeLogDirs: {
    plain: () => ({ topics: topics.map((topic) => ({ topic, partitions: [0] })) }),
  },
}

const ofConfigs: Asks = {
  describeConfigs: {
    plain: () => ({
      resources: resources.map((one) => ({ ...one, configurationKeys: ['retention.ms'] })),
    }),
  },
  alterConfigs: {
    plain: () => ({
      resources: resources.map((one) => ({ ...one, configs: [] })),
      validateOnly: true,
    }),
  },
  incrementalAlterConfigs: {
    plain: () => ({
      resources: resources.map((one) => ({ ...one, configs: [] })),
      validateOnly: true,
    }),
  },
  listConfigResources: {
    plain: (version) => (version >= 1 ? { resourceTypes: [2, 4, 16, 32] } : {}),
  },
  describeClientQuotas: { plain: () => ({ components: [], strict: false }) },
  alterClientQuotas: {
    plain: () => ({
      entries: [{ entity, ops: [{ key: 'producer_byte_rate', value: 1, remove: false }] }],
      validateOnly: true,
    }),
  },
}

const ofUsers: Asks = {
  saslHandshake: { plain: () => ({ mechanism: 'PLAIN' }) },
  saslAuthenticate: { plain: () => ({ authBytes: Buffer.from('x') }) },
  describeAcls: { plain: () => aclFilter },
  createAcls: {
    plain: () => ({
      creations: [{ ...acl, resourcePatternType: 3, operation: 3, permissionType: 3 }],
    }),
  },
  deleteAcls: { plain: () => ({ filters: [aclFilter] }) },
  describeUserScramCredentials: { plain: () => ({ users: [] }) },
  alterUserScramCredentials: {
    plain: () => ({ deletions: [{ name: 'nobody', mechanism: 1 }], upsertions: [] }),
  },
  createDelegationToken: {
    // The renewer is invalid, so every principal is refused, but only after authorization.
    'for another': (version) =>
      version < 3
        ? undefined
        : {
            ownerPrincipalType: 'User',
            ownerPrincipalName: 'mine',
            renewers: [{ principalType: 'Nobody', principalName: 'x' }],
            maxLifetimeMs: -1,
          },
    'for oneself': () => ({
      renewers: [{ principalType: 'Nobody', principalName: 'x' }],
      maxLifetimeMs: -1,
    }),
  },
  renewDelegationToken: { plain: () => ({ hmac: Buffer.from('x'), renewPeriodMs: -1 }) },
  expireDelegationToken: { plain: () => ({ hmac: Buffer.from('x'), expiryTimePeriodMs: -1 }) },
  describeDelegationToken: {
    plain: () => ({ owners: null }),
    'of owners': () => ({
      owners: topics.map((principalName) => ({ principalType: 'User', principalName })),
    }),
  },
}

export const ofCluster: Asks = {
  ...ofTopics,
  ...ofConfigs,
  ...ofUsers,
  apiVersions: {
    plain: (version) =>
      version >= 3 ? { clientSoftwareName: 'test', clientSoftwareVersion: '1' } : {},
  },
  describeCluster: { plain: () => ({ includeClusterAuthorizedOperations: true }) },
  describeQuorum: {
    plain: () => ({
      topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
    }),
  },
  updateFeatures: { plain: () => ({ timeoutMs, featureUpdates: [] }) },
  unregisterBroker: { plain: () => ({ brokerId: 99 }) },
  // Names another cluster.
  addRaftVoter: {
    plain: () => ({
      clusterId: 'another',
      timeoutMs,
      voterId: 2,
      voterDirectoryId: directoryId,
      listeners: [{ name: 'CONTROLLER', host: '127.0.0.1', port: 1 }],
    }),
  },
  removeRaftVoter: {
    plain: () => ({ clusterId: 'another', voterId: 2, voterDirectoryId: directoryId }),
  },
  getTelemetrySubscriptions: { plain: () => ({ clientInstanceId: zeroUuid }) },
  pushTelemetry: {
    plain: () => ({
      clientInstanceId: randomBytes(16).toString('base64url'),
      subscriptionId: 0,
      terminating: false,
      compressionType: 0,
      metrics: Buffer.alloc(0),
    }),
  },
}
