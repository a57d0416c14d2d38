// Declares each method of the controller: its signature, its network format, and whether a call may
// be repeated. The Controller interface, its client and its gRPC service all follow from the table.
// Fields are only added, as tagged ones, so that nodes of two releases understand each other.

import type { Type } from '@samsa/proto/wire/type'
import {
  array,
  boolean,
  bytes,
  float64,
  int8,
  int16,
  int32,
  int64,
  nullable,
  string,
  struct,
  tagged,
  uuid,
} from '@samsa/proto/wire/types'
import { bucketMethods } from './bucket/methods.ts'
import type { BrokerId } from './image.ts'
import { mirrorStates } from './image.ts'
import type { QuorumStatus } from './metadata-log.ts'
import {
  brokerIds,
  configOverrides,
  emptyResult,
  endpoints,
  featureRanges,
  type MethodCodec,
  mapped,
  method,
  noArguments,
  oneOf,
  outcome,
  repeatable,
  singleArgument,
} from './method-codecs.ts'
import { mirrorMethods } from './mirrors/methods.ts'
import type * as requests from './requests.ts'
import { tableMethods } from './tables/methods.ts'
import { topologyMethods } from './topology/methods.ts'

const configEntries = array({ name: string, value: nullable(string) })

/** Identified by name, unless the name is null. */
const topicReference: Type<requests.TopicReference> = mapped(
  struct({ name: nullable(string), topicId: uuid }),
  ({ name, topicId }): requests.TopicReference =>
    name === null ? { name, topicId } : { name, topicId: null },
  ({ name, topicId }) => ({ name, topicId: topicId ?? uuid.zero }),
)

const configResource = {
  type: oneOf(['topic', 'broker', 'broker-logger', 'client-metrics', 'group']),
  name: string,
}

const alterConfigsResults: Type<requests.AlterConfigsResult[]> = array({
  ...outcome,
  ...configResource,
})

/** Arguments of the methods that a broker process calls for itself. */
const brokerAndEpoch: Type<[brokerId: number, epoch: number]> = mapped(
  struct({ brokerId: int32, epoch: int64 }),
  ({ brokerId, epoch }) => [brokerId, epoch],
  ([brokerId, epoch]) => ({ brokerId, epoch }),
)

const directoryAssignment = { directoryId: uuid, topicId: uuid, partitionIndex: int32 }

const partitionReference = { topic: string, partitionIndex: int32 }

const aclBinding = {
  resourceType: int8,
  resourceName: string,
  patternType: int8,
  principal: string,
  host: string,
  operation: int8,
  permissionType: int8,
}

const scramName = { name: string, mechanism: int8 }

const ofToken = { tokenId: string, requester: string }

const delegationTokenResult: Type<requests.DelegationTokenResult> = struct({
  ...outcome,
  token: nullable(
    struct({
      ...ofToken,
      owner: string,
      renewers: array(string),
      issueTimestampMs: int64,
      maxTimestampMs: int64,
      expiryTimestampMs: int64,
    }),
  ),
})

const quotaEntity = array({ type: string, name: nullable(string) })

const voter = { nodeId: int32, directoryId: uuid }

/** The node to transfer leadership to; null for any suitable voter. */
const nodeIdOrNull: Type<number | null> = mapped(
  int32,
  (nodeId) => (nodeId < 0 ? null : nodeId),
  (nodeId) => nodeId ?? -1,
)

const quorumReplicas = array({
  replicaId: int32,
  directoryId: uuid,
  logEndOffset: int64,
  lastFetchTimestampMs: int64,
  lastCaughtUpTimestampMs: int64,
})

const declared = {
  /** The state of the quorum according to its leader. */
  describeQuorum: repeatable<[], QuorumStatus>(
    noArguments,
    struct({
      leaderId: int32,
      epoch: int32,
      highWatermark: int64,
      voters: quorumReplicas,
      observers: quorumReplicas,
    }),
  ),

  createTopics: method<[requests.CreateTopics], requests.CreateTopicResult[]>(
    singleArgument(
      struct({
        topics: array({
          name: string,
          numPartitions: int32,
          replicationFactor: int16,
          assignments: array({ partitionIndex: int32, brokerIds }),
          configs: configEntries,
        }),
        validateOnly: boolean,
      }),
    ),
    array({
      ...outcome,
      name: string,
      topicId: uuid,
      numPartitions: int32,
      replicationFactor: int16,
      configs: configOverrides,
    }),
  ),
  adoptTopic: method<[requests.AdoptTopic], requests.AdoptTopicResult>(
    singleArgument(
      struct({
        name: string,
        topicId: uuid,
        leaderEpoch: int32,
        replicas: array(brokerIds),
        configs: configEntries,
        validateOnly: boolean,
      }),
    ),
    struct({ ...outcome, topicId: uuid }),
  ),
  deleteTopics: method<[requests.DeleteTopics], requests.DeleteTopicResult[]>(
    singleArgument(struct({ topics: array(topicReference) })),
    array({
      ...outcome,
      name: nullable(string),
      topicId: uuid,
    }),
  ),
  createPartitions: method<[requests.CreatePartitions], requests.CreatePartitionsResult[]>(
    singleArgument(
      struct({
        topics: array({ name: string, count: int32, assignments: nullable(array(brokerIds)) }),
        validateOnly: boolean,
      }),
    ),
    array({
      ...outcome,
      name: string,
    }),
  ),
  incrementalAlterConfigs: method<
    [requests.IncrementalAlterConfigs],
    requests.AlterConfigsResult[]
  >(
    singleArgument(
      struct({
        resources: array({
          ...configResource,
          changes: array({
            name: string,
            operation: oneOf(['set', 'delete', 'append', 'subtract']),
            value: nullable(string),
          }),
        }),
        validateOnly: boolean,
      }),
    ),
    alterConfigsResults,
  ),
  alterConfigs: method<[requests.AlterConfigs], requests.AlterConfigsResult[]>(
    singleArgument(
      struct({
        resources: array({ ...configResource, configs: configEntries }),
        validateOnly: boolean,
      }),
    ),
    alterConfigsResults,
  ),

  registerBroker: repeatable<[requests.BrokerRegistration], requests.BrokerRegistered>(
    singleArgument(
      struct({
        brokerId: int32,
        clusterId: string,
        incarnationId: uuid,
        endpoints,
        features: featureRanges,
        rack: nullable(string),
        logDirs: array(uuid),
        fenced: boolean,
        previousBrokerEpoch: int64,
      }),
    ),
    struct({ epoch: int64 }),
  ),
  unregisterBroker: method<[BrokerId], void>(singleArgument(int32), emptyResult),
  /**
   * Unfences a broker, so that it can lead partitions again. `epoch` is that of its registration.
   */
  unfenceBroker: repeatable<[brokerId: BrokerId, epoch: number], void>(brokerAndEpoch, emptyResult),
  /**
   * Fences a broker: it leads no partition, and leaves every ISR. Only without eligible leader
   * replicas (KIP-966) does it stay in an ISR whose last member it is.
   */
  fenceBroker: repeatable<[brokerId: BrokerId, epoch: number], void>(brokerAndEpoch, emptyResult),

  /**
   * Moves leaderships away from a broker that wants to stop; repeated until `remainingLeaders` is
   * 0. From the first call on it is not elected, and new replicas are placed as if it were fenced.
   */
  beginControlledShutdown: repeatable<
    [brokerId: BrokerId, epoch: number],
    requests.ControlledShutdown
  >(
    brokerAndEpoch,
    struct({
      remainingLeaders: int32,
    }),
  ),
  assignDirectories: repeatable<[requests.AssignDirectories], requests.AssignDirectoriesResult[]>(
    singleArgument(
      struct({
        brokerId: int32,
        brokerEpoch: int64,
        assignments: array(directoryAssignment),
      }),
    ),
    array({
      ...outcome,
      ...directoryAssignment,
    }),
  ),

  alterPartition: method<[requests.AlterPartition], requests.AlterPartitionResult[]>(
    singleArgument(
      struct({
        brokerId: int32,
        brokerEpoch: int64,
        partitions: array({
          topicId: uuid,
          partitionIndex: int32,
          leaderEpoch: int32,
          partitionEpoch: int32,
          newIsr: array({ brokerId: int32, brokerEpoch: int64 }),
          recovering: boolean,
          handsOver: tagged(0, boolean),
        }),
      }),
    ),
    array({
      ...outcome,
      topicId: uuid,
      partitionIndex: int32,
    }),
  ),
  raiseLeaderEpoch: repeatable<[requests.RaiseLeaderEpoch], requests.Outcome>(
    singleArgument(
      struct({ topicId: uuid, partitionIndex: int32, leaderEpoch: int32, logEpoch: int32 }),
    ),
    struct(outcome),
  ),
  electLeaders: repeatable<[requests.ElectLeaders], requests.ElectLeadersResult[]>(
    singleArgument(
      struct({
        electionType: oneOf(['preferred', 'unclean']),
        partitions: nullable(array(partitionReference)),
      }),
    ),
    array({
      ...outcome,
      ...partitionReference,
    }),
  ),
  alterReassignments: method<[requests.AlterReassignments], requests.AlterReassignmentsResult[]>(
    singleArgument(
      struct({
        reassignments: array({
          ...partitionReference,
          replicas: nullable(brokerIds),
          partitionEpoch: tagged(0, int32, { default: -1 }),
        }),
        allowReplicationFactorChange: boolean,
      }),
    ),
    array({
      ...outcome,
      ...partitionReference,
    }),
  ),
  updateFeatures: method<[requests.UpdateFeatures], requests.UpdateFeatureResult[]>(
    singleArgument(
      struct({
        updates: array({
          name: string,
          maxVersionLevel: int16,
          upgradeType: oneOf(['upgrade', 'safe-downgrade', 'unsafe-downgrade']),
        }),
        validateOnly: boolean,
      }),
    ),
    array({
      ...outcome,
      name: string,
    }),
  ),
  createAcls: method<[requests.CreateAcls], requests.Outcome[]>(
    singleArgument(struct({ bindings: array(aclBinding) })),
    array(outcome),
  ),
  deleteAcls: method<[requests.DeleteAcls], requests.DeletedAcls[]>(
    singleArgument(
      struct({
        filters: array({
          ...aclBinding,
          resourceName: nullable(string),
          principal: nullable(string),
          host: nullable(string),
        }),
      }),
    ),
    array({
      ...outcome,
      deleted: array(aclBinding),
    }),
  ),
  alterScramCredentials: method<
    [requests.AlterScramCredentials],
    requests.AlterScramCredentialsResult[]
  >(
    singleArgument(
      struct({
        deletions: array(scramName),
        upsertions: array({
          ...scramName,
          salt: bytes,
          storedKey: bytes,
          serverKey: bytes,
          iterations: int32,
        }),
      }),
    ),
    array({
      ...outcome,
      user: string,
    }),
  ),
  createDelegationToken: method<[requests.CreateDelegationToken], requests.DelegationTokenResult>(
    singleArgument(
      struct({
        owner: string,
        requester: string,
        renewers: array(string),
        maxLifetimeMs: int64,
        renewPeriodMs: int64,
      }),
    ),
    delegationTokenResult,
  ),
  renewDelegationToken: method<[requests.RenewDelegationToken], requests.DelegationTokenResult>(
    singleArgument(
      struct({
        ...ofToken,
        renewPeriodMs: int64,
      }),
    ),
    delegationTokenResult,
  ),
  expireDelegationToken: method<[requests.ExpireDelegationToken], requests.DelegationTokenResult>(
    singleArgument(
      struct({
        ...ofToken,
        expiryPeriodMs: int64,
      }),
    ),
    delegationTokenResult,
  ),
  alterClientQuotas: method<[requests.AlterClientQuotas], requests.AlterClientQuotasResult[]>(
    singleArgument(
      struct({
        alterations: array({
          entity: quotaEntity,
          ops: array({ key: string, value: float64, remove: boolean }),
        }),
        validateOnly: boolean,
      }),
    ),
    array({
      ...outcome,
      entity: quotaEntity,
    }),
  ),

  putMirror: repeatable<[requests.PutMirror], requests.Outcome>(
    singleArgument<requests.PutMirror>(
      struct({
        name: string,
        source: string,
        sourceClusterId: string,
        access: bytes,
        pattern: string,
        bytesPerSecond: int64,
        followsRights: boolean,
        validateOnly: boolean,
        userMarks: tagged(0, array(string)),
      }),
    ),
    struct(outcome),
  ),
  setMirrorState: repeatable<[requests.SetMirrorState], requests.Outcome>(
    singleArgument(
      struct({
        mirror: string,
        topicIds: array(string),
        state: oneOf(mirrorStates),
        reason: string,
      }),
    ),
    struct(outcome),
  ),
  endMirror: method<[requests.EndMirror], requests.Outcome>(
    singleArgument(struct({ name: string, deletes: boolean })),
    struct(outcome),
  ),
  followTopics: repeatable<[requests.FollowTopics], string[]>(
    singleArgument<requests.FollowTopics>(
      struct({
        mirror: string,
        topics: array({
          name: string,
          sourceTopicId: uuid,
          partitionCount: int32,
          replicationFactor: int16,
          configs: configEntries,
          isWhole: tagged(0, boolean),
        }),
      }),
    ),
    array(string),
  ),
  followRights: repeatable<[requests.FollowRights], string[]>(
    singleArgument<requests.FollowRights>(
      struct({
        mirror: string,
        acls: array(aclBinding),
        quotas: array({ entity: quotaEntity, values: array({ key: string, value: float64 }) }),
        userMarks: tagged(0, array(string)),
      }),
    ),
    array(string),
  ),
  ...mirrorMethods,
  ...bucketMethods,
  ...tableMethods,
  ...topologyMethods,
  registerController: repeatable<[requests.ControllerRegistration], void>(
    singleArgument(
      struct({
        ...voter,
        incarnationId: uuid,
        endpoints,
      }),
    ),
    emptyResult,
  ),
  addVoter: method<[requests.AddVoter], void>(
    singleArgument(struct({ ...voter, endpoints })),
    emptyResult,
  ),
  removeVoter: method<[requests.VoterReference], void>(singleArgument(struct(voter)), emptyResult),
  /** null: to any suitable voter. */
  transferLeadership: method<[BrokerId | null], void>(singleArgument(nodeIdOrNull), emptyResult),

  allocateProducerIds: repeatable<[brokerId: BrokerId, epoch: number], requests.ProducerIdBlock>(
    brokerAndEpoch,
    struct({
      first: int64,
      count: int32,
    }),
  ),
}

type Declared = typeof declared

export type RemoteMethod = keyof Declared
export type ArgumentsOf<M extends RemoteMethod> = ReturnType<Declared[M]['arguments']['decode']>
export type ResultOf<M extends RemoteMethod> = ReturnType<Declared[M]['result']['decode']>

export type ControllerMethods = {
  [M in keyof Declared]: (...args: ArgumentsOf<M>) => Promise<ResultOf<M>>
}

/** Typed so that `methods[name]` keeps its types where `name` is generic. */
export const methods: { readonly [M in RemoteMethod]: MethodCodec<ArgumentsOf<M>, ResultOf<M>> } =
  declared
