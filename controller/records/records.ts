// Schemas of the metadata log's records. Types below 1000 have the numbers and layouts of Kafka's
// KRaft records; types from 1000 on are Samsa's own. Fields are only added, with a new version or a
// tag; a type number is never reused.

import { message } from '@samsa/proto/wire/message'
import {
  array,
  boolean,
  bytes,
  field,
  float64,
  int8,
  int16,
  int32,
  int64,
  nullable,
  string,
  tagged,
  uint16,
  uuid,
} from '@samsa/proto/wire/types'
import { backupFields, deletedTopicFields, remoteLogFields } from '../bucket/fields.ts'
import { tableFields } from '../tables/fields.ts'
import { topologyRecordTypes } from '../topology/records.ts'

/** A broker process registered, with its endpoints and online log directories. */
const registerBroker = message(
  { name: 'RegisterBrokerRecord', versions: '0-3', flexible: '0+' },
  {
    brokerId: int32,
    isMigratingZkBroker: field(boolean, { since: 2 }),
    incarnationId: uuid,
    brokerEpoch: int64,
    endpoints: array({ listener: string, host: string, port: uint16, securityProtocol: int16 }),
    features: array({ name: string, minSupportedVersion: int16, maxSupportedVersion: int16 }),
    rack: nullable(string),
    fenced: field(boolean, { default: true }),
    inControlledShutdown: field(boolean, { since: 1 }),
    logDirs: tagged(0, array(uuid), { since: 3 }),
    // Nodes skip tags that they do not know. Brokers register again with each active controller.
    samsaMachine: tagged(10_000, string, { since: 3 }),
    samsaLogDefaults: tagged(10_001, array({ name: string, value: string }), { since: 3 }),
    samsaParentNodeId: tagged(10_002, int32, { since: 3, default: -1 }),
    samsaHeapBytes: tagged(10_010, int64, { since: 3 }),
  },
)

const unregisterBroker = message(
  { name: 'UnregisterBrokerRecord', versions: '0', flexible: '0+' },
  { brokerId: int32, brokerEpoch: int64 },
)

/** `fenced`: -1 unfenced, 0 unchanged, 1 fenced. `inControlledShutdown`: 1 when it has begun. */
const brokerRegistrationChange = message(
  { name: 'BrokerRegistrationChangeRecord', versions: '0-2', flexible: '0+' },
  {
    brokerId: int32,
    brokerEpoch: int64,
    fenced: tagged(0, int8),
    inControlledShutdown: tagged(1, int8, { since: 1 }),
    logDirs: tagged(2, array(uuid), { since: 2 }),
  },
)

const topic = message(
  { name: 'TopicRecord', versions: '0', flexible: '0+' },
  { name: string, topicId: uuid },
)

/** Also removes the topic's partitions and configs. */
const removeTopic = message(
  { name: 'RemoveTopicRecord', versions: '0', flexible: '0+' },
  { topicId: uuid },
)

const partition = message(
  { name: 'PartitionRecord', versions: '0-2', flexible: '0+' },
  {
    partitionId: field(int32, { default: -1 }),
    topicId: uuid,
    replicas: array(int32),
    isr: array(int32),
    removingReplicas: field(array(int32), {}),
    addingReplicas: field(array(int32), {}),
    leader: field(int32, { default: -1 }),
    leaderRecoveryState: tagged(0, int8),
    leaderEpoch: field(int32, { default: -1 }),
    partitionEpoch: field(int32, { default: -1 }),
    directories: field(array(uuid), { since: 1 }),
    eligibleLeaderReplicas: tagged(1, nullable(array(int32)), { since: 2, default: null }),
    lastKnownElr: tagged(2, nullable(array(int32)), { since: 2, default: null }),
    // Samsa's own field: see `handoverCode`.
    handover: tagged(10_000, int8),
  },
)

/**
 * Value of `leader` for an unchanged leader. Any other value starts a new leader epoch, even if it
 * names the current leader.
 */
export const sameLeader = -2

const partitionChange = message(
  { name: 'PartitionChangeRecord', versions: '0-2', flexible: '0+' },
  {
    partitionId: field(int32, { default: -1 }),
    topicId: uuid,
    isr: tagged(0, nullable(array(int32)), { default: null }),
    leader: tagged(1, int32, { default: sameLeader }),
    replicas: tagged(2, nullable(array(int32)), { default: null }),
    removingReplicas: tagged(3, nullable(array(int32)), { default: null }),
    addingReplicas: tagged(4, nullable(array(int32)), { default: null }),
    leaderRecoveryState: tagged(5, int8, { default: -1 }),
    directories: tagged(8, nullable(array(uuid)), { since: 1, default: null }),
    eligibleLeaderReplicas: tagged(6, nullable(array(int32)), { since: 2, default: null }),
    lastKnownElr: tagged(7, nullable(array(int32)), { since: 2, default: null }),
    // Samsa's own field: see `handoverCode`. A new leader epoch has no handover.
    handover: tagged(10_000, int8, { default: -1 }),
  },
)

/** Sets one config of one resource; null removes it. */
const config = message(
  { name: 'ConfigRecord', versions: '0', flexible: '0+' },
  { resourceType: int8, resourceName: string, name: string, value: nullable(string) },
)

const featureLevel = message(
  { name: 'FeatureLevelRecord', versions: '0', flexible: '0+' },
  {
    name: string,
    featureLevel: int16,
    // Samsa's own field: the release that introduced the level, for the error message of older
    // ones.
    softwareVersion: tagged(0, string),
  },
)

const producerIds = message(
  { name: 'ProducerIdsRecord', versions: '0', flexible: '0+' },
  { brokerId: int32, brokerEpoch: field(int64, { default: -1 }), nextProducerId: int64 },
)

const userScramCredential = message(
  { name: 'UserScramCredentialRecord', versions: '0', flexible: '0+' },
  {
    name: string,
    mechanism: int8,
    salt: bytes,
    storedKey: bytes,
    serverKey: bytes,
    iterations: int32,
  },
)

const removeUserScramCredential = message(
  { name: 'RemoveUserScramCredentialRecord', versions: '0', flexible: '0+' },
  { name: string, mechanism: int8 },
)

/** Creates or updates a token. */
const delegationToken = message(
  { name: 'DelegationTokenRecord', versions: '0', flexible: '0+' },
  {
    owner: string,
    requester: string,
    renewers: array(string),
    issueTimestampMs: int64,
    maxTimestampMs: int64,
    expiryTimestampMs: int64,
    tokenId: string,
  },
)

const removeDelegationToken = message(
  { name: 'RemoveDelegationTokenRecord', versions: '0', flexible: '0+' },
  { tokenId: string },
)

/** Sets or removes one quota of an entity; a null name in the entity is the default. */
const clientQuota = message(
  { name: 'ClientQuotaRecord', versions: '0', flexible: '0+' },
  {
    entity: array({ entityType: string, entityName: nullable(string) }),
    key: string,
    value: float64,
    remove: boolean,
  },
)

const accessControlEntry = message(
  { name: 'AccessControlEntryRecord', versions: '0', flexible: '0+' },
  {
    id: uuid,
    resourceType: int8,
    resourceName: string,
    patternType: int8,
    principal: string,
    host: string,
    operation: int8,
    permissionType: int8,
  },
)

const removeAccessControlEntry = message(
  { name: 'RemoveAccessControlEntryRecord', versions: '0', flexible: '0+' },
  { id: uuid },
)

/** A controller process registered with its endpoints. */
const registerController = message(
  { name: 'RegisterControllerRecord', versions: '0', flexible: '0+' },
  {
    controllerId: int32,
    incarnationId: uuid,
    zkMigrationReady: field(boolean, {}),
    endpoints: array({ listener: string, host: string, port: uint16, securityProtocol: int16 }),
    features: array({ name: string, minSupportedVersion: int16, maxSupportedVersion: int16 }),
    // Samsa's own field: the directory of its metadata log, part of its voter id (KIP-853).
    directoryId: tagged(0, uuid),
    samsaHeapBytes: tagged(10_010, int64),
  },
)

const noOp = message(
  { name: 'NoOpRecord', versions: '0', flexible: '0+' },
  {
    // Samsa's own field, only in snapshots.
    removals: tagged(
      10_000,
      array({ topicId: uuid, partition: int32, brokerId: int32, leaderEpoch: int32 }),
    ),
  },
)

/** The cluster id; written in the first batch of a log. */
const cluster = message(
  { name: 'ClusterRecord', versions: '0', flexible: '0+' },
  { clusterId: string, recoveredAtMs: tagged(0, int64), foundedAtMs: tagged(1, int64) },
)

/**
 * Only in snapshots: they omit the registrations of removed brokers, so the next broker epoch
 * cannot be derived from them.
 */
const nextBrokerEpoch = message(
  { name: 'NextBrokerEpochRecord', versions: '0', flexible: '0+' },
  { nextBrokerEpoch: int64 },
)

const mirror = message(
  { name: 'MirrorRecord', versions: '0', flexible: '0+' },
  {
    name: string,
    source: string,
    sourceClusterId: string,
    access: bytes,
    pattern: string,
    bytesPerSecond: int64,
    followsRights: boolean,
    isFinished: boolean,
    aclIds: array(uuid),
    quotaKeys: array(string),
    isRemoved: field(boolean),
    id: tagged(0, string),
    configKeys: tagged(1, array(string)),
    userMarks: tagged(2, array(string)),
  },
)

const mirrorTopic = message(
  { name: 'MirrorTopicRecord', versions: '0', flexible: '0+' },
  {
    name: string,
    mirror: string,
    sourceTopicId: uuid,
    state: string,
    reason: string,
    isRemoved: field(boolean),
    isWhole: tagged(0, boolean),
    isRejoined: tagged(1, boolean),
    cuts: tagged(2, array({ partition: int32, offset: int64, leaderEpoch: int32 })),
  },
)

const remoteLog = message(
  { name: 'RemoteLogRecord', versions: '0', flexible: '0+' },
  remoteLogFields,
)

/** Its removal also removes its remote logs. */
const deletedTopic = message(
  { name: 'DeletedTopicRecord', versions: '0', flexible: '0+' },
  { ...deletedTopicFields, isRemoved: field(boolean) },
)

const backup = message({ name: 'BackupRecord', versions: '0', flexible: '0+' }, backupFields)

const table = message({ name: 'TableRecord', versions: '0', flexible: '0+' }, tableFields)

const catalogSecret = message(
  { name: 'CatalogSecretRecord', versions: '0', flexible: '0+' },
  { secret: field(string) },
)

export const recordTypes = {
  registerBroker: { id: 0, schema: registerBroker },
  unregisterBroker: { id: 1, schema: unregisterBroker },
  topic: { id: 2, schema: topic },
  partition: { id: 3, schema: partition },
  config: { id: 4, schema: config },
  partitionChange: { id: 5, schema: partitionChange },
  removeTopic: { id: 9, schema: removeTopic },
  delegationToken: { id: 10, schema: delegationToken },
  userScramCredential: { id: 11, schema: userScramCredential },
  featureLevel: { id: 12, schema: featureLevel },
  clientQuota: { id: 14, schema: clientQuota },
  producerIds: { id: 15, schema: producerIds },
  brokerRegistrationChange: { id: 17, schema: brokerRegistrationChange },
  accessControlEntry: { id: 18, schema: accessControlEntry },
  removeAccessControlEntry: { id: 19, schema: removeAccessControlEntry },
  noOp: { id: 20, schema: noOp },
  removeUserScramCredential: { id: 22, schema: removeUserScramCredential },
  removeDelegationToken: { id: 26, schema: removeDelegationToken },
  registerController: { id: 27, schema: registerController },
  cluster: { id: 1000, schema: cluster },
  nextBrokerEpoch: { id: 1001, schema: nextBrokerEpoch },
  mirror: { id: 1002, schema: mirror },
  mirrorTopic: { id: 1003, schema: mirrorTopic },
  remoteLog: { id: 1004, schema: remoteLog },
  deletedTopic: { id: 1005, schema: deletedTopic },
  backup: { id: 1006, schema: backup },
  ...topologyRecordTypes,
  table: { id: 1014, schema: table },
  catalogSecret: { id: 1015, schema: catalogSecret },
} as const
