// The guard of each API, ordered by key. `open` is for APIs that need no ACL, or whose handlers
// check access themselves. A served API without an entry fails a test, and is refused where an
// authorizer is configured.

import type { ApiName } from '@samsa/proto/kafka/apis'
import * as cluster from './cluster.ts'
import * as configs from './configs.ts'
import * as groups from './groups.ts'
import type { Guard } from './guard.ts'
import * as records from './records.ts'
import * as shares from './share-groups.ts'
import * as streams from './streams-groups.ts'
import * as topics from './topics.ts'
import * as transactions from './transactions.ts'

const open: Guard<ApiName> = (request) => ({ request })

export const guards: { readonly [N in ApiName]?: Guard<N> } = {
  produce: records.produce,
  fetch: records.fetch,
  listOffsets: records.listOffsets,
  metadata: topics.metadata,
  offsetCommit: groups.offsetCommit,
  offsetFetch: groups.offsetFetch,
  findCoordinator: groups.findCoordinator,
  joinGroup: groups.joinGroup,
  heartbeat: groups.heartbeat,
  leaveGroup: groups.leaveGroup,
  syncGroup: groups.syncGroup,
  describeGroups: groups.describeGroups,
  listGroups: groups.listGroups,
  saslHandshake: open,
  apiVersions: open,
  createTopics: topics.createTopics,
  deleteTopics: topics.deleteTopics,
  deleteRecords: records.deleteRecords,
  initProducerId: transactions.initProducerId,
  offsetForLeaderEpoch: records.offsetForLeaderEpoch,
  addPartitionsToTxn: transactions.addPartitionsToTxn,
  addOffsetsToTxn: transactions.addOffsetsToTxn,
  endTxn: transactions.endTxn,
  writeTxnMarkers: transactions.writeTxnMarkers,
  txnOffsetCommit: transactions.txnOffsetCommit,
  describeAcls: cluster.describeAcls,
  createAcls: cluster.createAcls,
  deleteAcls: cluster.deleteAcls,
  describeConfigs: configs.describeConfigs,
  alterConfigs: configs.alterConfigs,
  alterReplicaLogDirs: cluster.alterReplicaLogDirs,
  describeLogDirs: cluster.describeLogDirs,
  saslAuthenticate: open,
  // Access depends on the caller and how it logged in, so the token handlers check it.
  createDelegationToken: open,
  renewDelegationToken: open,
  expireDelegationToken: open,
  describeDelegationToken: open,
  createPartitions: topics.createPartitions,
  deleteGroups: groups.deleteGroups,
  electLeaders: cluster.electLeaders,
  incrementalAlterConfigs: configs.incrementalAlterConfigs,
  alterPartitionReassignments: cluster.alterPartitionReassignments,
  listPartitionReassignments: cluster.listPartitionReassignments,
  offsetDelete: groups.offsetDelete,
  describeClientQuotas: cluster.describeClientQuotas,
  alterClientQuotas: cluster.alterClientQuotas,
  describeUserScramCredentials: cluster.describeUserScramCredentials,
  alterUserScramCredentials: cluster.alterUserScramCredentials,
  describeQuorum: cluster.describeQuorum,
  updateFeatures: cluster.updateFeatures,
  describeCluster: cluster.describeCluster,
  describeProducers: records.describeProducers,
  unregisterBroker: cluster.altersCluster,
  describeTransactions: transactions.describeTransactions,
  listTransactions: transactions.listTransactions,
  consumerGroupHeartbeat: groups.consumerGroupHeartbeat,
  consumerGroupDescribe: groups.consumerGroupDescribe,
  getTelemetrySubscriptions: open,
  pushTelemetry: open,
  listConfigResources: cluster.listConfigResources,
  describeTopicPartitions: topics.describeTopicPartitions,
  shareGroupHeartbeat: shares.shareGroupHeartbeat,
  shareGroupDescribe: shares.shareGroupDescribe,
  shareFetch: shares.shareFetch,
  shareAcknowledge: shares.shareAcknowledge,
  addRaftVoter: cluster.altersCluster,
  removeRaftVoter: cluster.altersCluster,
  streamsGroupHeartbeat: streams.streamsGroupHeartbeat,
  streamsGroupDescribe: streams.streamsGroupDescribe,
  describeShareGroupOffsets: shares.describeShareGroupOffsets,
  alterShareGroupOffsets: shares.alterShareGroupOffsets,
  deleteShareGroupOffsets: shares.deleteShareGroupOffsets,
}
