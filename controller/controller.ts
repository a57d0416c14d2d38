// The controller's interface for the rest of the node. A request resolves once its records are
// committed and applied, so the caller finds them in image(). A controller that is not active
// rejects with a ControllerError NOT_CONTROLLER. Arguments and results are plain data
// (requests.ts).

import type { BrokerId, MetadataDelta, MetadataImage } from './image.ts'
import type { QuorumStatus } from './metadata-log.ts'
import type {
  AddVoter,
  AlterClientQuotas,
  AlterClientQuotasResult,
  AlterConfigs,
  AlterConfigsResult,
  AlterPartition,
  AlterPartitionResult,
  AlterReassignments,
  AlterReassignmentsResult,
  AlterScramCredentials,
  AlterScramCredentialsResult,
  AssignDirectories,
  AssignDirectoriesResult,
  BrokerRegistered,
  BrokerRegistration,
  ControlledShutdown,
  ControllerRegistration,
  CreateAcls,
  CreateDelegationToken,
  CreatePartitions,
  CreatePartitionsResult,
  CreateTopicResult,
  CreateTopics,
  DelegationTokenResult,
  DeleteAcls,
  DeletedAcls,
  DeleteTopicResult,
  DeleteTopics,
  ElectLeaders,
  ElectLeadersResult,
  ExpireDelegationToken,
  IncrementalAlterConfigs,
  Outcome,
  ProducerIdBlock,
  RenewDelegationToken,
  UpdateFeatureResult,
  UpdateFeatures,
  VoterReference,
} from './requests.ts'

/**
 * Called in log order after each committed batch, loaded snapshot and change of the quorum's
 * leader, when image() already includes it. Must not throw.
 */
export type MetadataListener = (image: MetadataImage, delta: MetadataDelta) => void

export interface Controller {
  /**
   * Reads the metadata log. In a quorum of several voters this may resolve before a leader is
   * elected, and before this node has applied everything committed.
   */
  start(): Promise<void>
  close(): Promise<void>

  image(): MetadataImage
  /**
   * Calls the listener for changes from now on; image() has the current state. Returns a function
   * that unsubscribes.
   */
  subscribe(listener: MetadataListener): () => void
  /** The state of the quorum according to its leader. */
  describeQuorum(): Promise<QuorumStatus>

  createTopics(request: CreateTopics): Promise<CreateTopicResult[]>
  deleteTopics(request: DeleteTopics): Promise<DeleteTopicResult[]>
  createPartitions(request: CreatePartitions): Promise<CreatePartitionsResult[]>
  incrementalAlterConfigs(request: IncrementalAlterConfigs): Promise<AlterConfigsResult[]>
  alterConfigs(request: AlterConfigs): Promise<AlterConfigsResult[]>

  registerBroker(registration: BrokerRegistration): Promise<BrokerRegistered>
  unregisterBroker(brokerId: BrokerId): Promise<void>
  /**
   * Unfences a broker, so that it can lead partitions again. `epoch` is that of its registration.
   */
  unfenceBroker(brokerId: BrokerId, epoch: number): Promise<void>
  /**
   * Fences a broker: it leads no partition, and leaves every ISR. Only without eligible leader
   * replicas (KIP-966) does it stay in an ISR whose last member it is.
   */
  fenceBroker(brokerId: BrokerId, epoch: number): Promise<void>

  /**
   * Moves leaderships away from a broker that wants to stop; repeated until `remainingLeaders` is
   * 0. From the first call on it is not elected, and new replicas are placed as if it were fenced.
   */
  beginControlledShutdown(brokerId: BrokerId, epoch: number): Promise<ControlledShutdown>
  assignDirectories(request: AssignDirectories): Promise<AssignDirectoriesResult[]>

  alterPartition(request: AlterPartition): Promise<AlterPartitionResult[]>
  electLeaders(request: ElectLeaders): Promise<ElectLeadersResult[]>
  alterReassignments(request: AlterReassignments): Promise<AlterReassignmentsResult[]>
  updateFeatures(request: UpdateFeatures): Promise<UpdateFeatureResult[]>
  createAcls(request: CreateAcls): Promise<Outcome[]>
  deleteAcls(request: DeleteAcls): Promise<DeletedAcls[]>
  alterScramCredentials(request: AlterScramCredentials): Promise<AlterScramCredentialsResult[]>
  createDelegationToken(request: CreateDelegationToken): Promise<DelegationTokenResult>
  renewDelegationToken(request: RenewDelegationToken): Promise<DelegationTokenResult>
  expireDelegationToken(request: ExpireDelegationToken): Promise<DelegationTokenResult>
  alterClientQuotas(request: AlterClientQuotas): Promise<AlterClientQuotasResult[]>

  registerController(registration: ControllerRegistration): Promise<void>
  addVoter(voter: AddVoter): Promise<void>
  removeVoter(voter: VoterReference): Promise<void>
  /** null: to any suitable voter. */
  transferLeadership(nodeId: BrokerId | null): Promise<void>

  allocateProducerIds(brokerId: BrokerId, epoch: number): Promise<ProducerIdBlock>
}
