// The controller of a node: follows the metadata log, and makes decisions while this node leads it.
// Single-threaded: each decision is synchronous and sees all earlier ones, and is answered once its
// records are committed and applied. Owns the images, which change only by replaying records.

import { randomInt } from 'node:crypto'
import { createAcls, deleteAcls } from './acls.ts'
import { adoptTopic } from './adoption.ts'
import { assert } from './assert.ts'
import { commitBackup, commitUploads, expireTopic } from './bucket/commits.ts'
import type * as bucket from './bucket/fields.ts'
import { nameCluster } from './bucket/name.ts'
import { restorePart, restoreTopic } from './bucket/restore.ts'
import { keepTopic, withVersions } from './bucket/undo.ts'
import { alterClientQuotas } from './client-quota-changes.ts'
import {
  beginControlledShutdown,
  fenceBroker,
  registerBroker,
  unfenceBroker,
  unregisterBroker,
} from './cluster.ts'
import { alterConfigs, incrementalAlterConfigs } from './configs.ts'
import type { Controller, MetadataListener } from './controller.ts'
import { registerController } from './controllers.ts'
import type { ConfigRules, DecideContext, Decision, TopicDefaults } from './decision.ts'
import {
  createDelegationToken,
  expireDelegationToken,
  removeExpiredTokens,
  renewDelegationToken,
} from './delegation-tokens.ts'
import { ControllerError, MetadataRecordError } from './errors.ts'
import { type ControllerLevels, finalizesUpgrade, updateFeatures } from './feature-updates.ts'
import { bootstrapRecords, featureRecord, missingLevels } from './features.ts'
import { FormerTopics } from './former-topics.ts'
import { diffImages } from './image/delta.ts'
import { emptyImage, MetadataDraft } from './image/draft.ts'
import { imageOfSnapshot } from './image/snapshot.ts'
import type { BrokerId, MetadataDelta, MetadataImage, ScramCredential } from './image.ts'
import { recordsInFlightMax, requestsInFlightMax } from './limits.ts'
import {
  type CommittedBatch,
  LeavingError,
  type MetadataLog,
  type MetadataLogListener,
  type MetadataSnapshot,
  NotLeaderError,
  type QuorumLeader,
  type QuorumStatus,
} from './metadata-log.ts'
import { endMirror, putMirror, setMirrorState } from './mirrors/changes.ts'
import { followConfigs } from './mirrors/configs.ts'
import { followDefinitions } from './mirrors/definitions.ts'
import { followRights, followTopics } from './mirrors/follow.ts'
import type * as mirrors from './mirrors/methods.ts'
import { rejoinTopic, takeOverSettings } from './mirrors/rejoin.ts'
import { createPartitions } from './partitions.ts'
import { allocateProducerIds, skipUsedProducerIds } from './producer-ids.ts'
import { decodeRecord, encodeRecord, type NewRecord } from './records/record.ts'
import { raiseLeaderEpoch } from './recovery/epochs.ts'
import { replay } from './replay.ts'
import { alterPartition } from './replication/alter-partition.ts'
import { withPartitionChanges } from './replication/config-effects.ts'
import { assignDirectories } from './replication/directories.ts'
import { electLeaders, type Rebalanced, rebalanceLeaders } from './replication/elect-leaders.ts'
import { alterReassignments } from './replication/reassignments.ts'
import { growInternalTopics, type ReplicaTarget } from './replication/replica-targets.ts'
import type {
  AddVoter,
  AdoptTopic,
  AdoptTopicResult,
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
  EndMirror,
  ExpireDelegationToken,
  FollowRights,
  FollowTopics,
  IncrementalAlterConfigs,
  Outcome,
  ProducerIdBlock,
  PutMirror,
  RaiseLeaderEpoch,
  RenewDelegationToken,
  SetMirrorState,
  UpdateFeatureResult,
  UpdateFeatures,
  VoterReference,
} from './requests.ts'
import { alterScramCredentials, setPasswordHash } from './scram-credentials.ts'
import { SnapshotTrigger } from './snapshot-trigger.ts'
import { createCatalogSecret } from './tables/catalog-secret.ts'
import type { Table } from './tables/fields.ts'
import type { TableSwapped } from './tables/methods.ts'
import { swapTable, tablesSetAside } from './tables/state.ts'
import { createTopics, deleteTopics } from './topics.ts'
import { define, undefine } from './topology/changes.ts'
import type { Define, SetPasswordHash, Undefine } from './topology/methods.ts'

export interface QuorumControllerOptions {
  readonly nodeId: BrokerId
  /**
   * The cluster that this node belongs to; null when unknown, and then this node may found a new
   * one.
   */
  readonly clusterId: string | null
  /** The SCRAM credentials that a new cluster starts with. */
  readonly firstUsers?: () => readonly ScramCredential[]
  readonly log: MetadataLog
  /** Returns a new random UUID as 22 characters of base64. */
  readonly newUuid: () => string
  /** Returns a random integer from 0 to bound - 1. */
  readonly random?: (bound: number) => number
  /** Wall-clock time, for the lifetimes of delegation tokens. */
  readonly nowMs: () => number
  readonly configRules: ConfigRules
  readonly numPartitionsDefault: number
  readonly replicationFactorDefault: number
  readonly topicDefaults: TopicDefaults
  /** Asks the other controllers, whose releases the metadata does not tell. */
  readonly controllerLevels?: () => Promise<ControllerLevels>
  /** The controller has failed: the node should log the error and stop. */
  readonly onFault: (error: Error) => void
  /** A snapshot could not be written; the next one is attempted after more records. */
  readonly onSnapshotError?: (error: unknown) => void
}

export class QuorumController implements Controller, MetadataLogListener {
  readonly #options: QuorumControllerOptions
  readonly #log: MetadataLog
  readonly #context: DecideContext
  readonly #snapshots: SnapshotTrigger
  readonly #formerTopics = new FormerTopics()
  /** The committed state. */
  #image: MetadataImage = emptyImage
  /**
   * The committed state plus appended records that are not committed yet: the basis of the next
   * decision.
   */
  #decided: MetadataImage = emptyImage
  #leader: QuorumLeader = { leaderId: -1, epoch: -1 }
  #listeners = new Set<MetadataListener>()
  /** The latest append of this epoch; resolves once it is committed and rejects if it is lost. */
  #lastAppend: Promise<unknown> = Promise.resolve()
  #requestsInFlight = 0
  /** Settles when this node has written the first records of an empty log, or has failed to. */
  #founded: Promise<void> = Promise.resolve()
  /** Records appended in this epoch and not yet committed. */
  #uncommittedRecords = 0
  #closed = false

  constructor(options: QuorumControllerOptions) {
    const { newUuid, configRules, numPartitionsDefault, replicationFactorDefault, topicDefaults } =
      options
    this.#options = options
    this.#log = options.log
    this.#context = {
      newUuid,
      random: options.random ?? ((bound) => randomInt(bound)),
      firstLeaderEpoch: (topic) => this.#formerTopics.firstLeaderEpoch(topic),
      configRules,
      numPartitionsDefault,
      replicationFactorDefault,
      topicDefaults,
    }
    this.#snapshots = new SnapshotTrigger((snapshot) => this.#log.writeSnapshot(snapshot))
  }

  async start(): Promise<void> {
    await this.#log.start(this)
    this.#checkCluster(this.#image)
    await this.#founded
  }

  /** Writes the first records of an empty log, which include the cluster id. */
  async #found(): Promise<void> {
    const { topicDefaults, firstUsers, newUuid } = this.#options
    const clusterId = this.#options.clusterId ?? newUuid()
    const foundedAtMs = this.#options.clusterId === null ? 0 : Math.floor(this.#nowMs())
    const records = bootstrapRecords(clusterId, topicDefaults, firstUsers?.(), foundedAtMs)
    await this.#decide((image) => {
      const skip = this.#options.clusterId === null ? [] : skipUsedProducerIds(image, this.#nowMs())
      return { records: records.concat(skip), response: undefined }
    })
  }

  #checkCluster({ clusterId }: MetadataImage): void {
    const own = this.#options.clusterId
    if (own === null || clusterId === '' || clusterId === own) return
    throw new MetadataRecordError(
      `the metadata log is of cluster ${clusterId}, but this node belongs to ${own}`,
    )
  }

  async close(): Promise<void> {
    this.#closed = true
    await this.#log.close()
  }

  image(): MetadataImage {
    return this.#image
  }

  subscribe(listener: MetadataListener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  async describeQuorum(): Promise<QuorumStatus> {
    this.#checkActive()
    return this.#log.status()
  }

  async addVoter(voter: AddVoter): Promise<void> {
    this.#checkActive()
    await this.#log.addVoter(voter)
  }

  async removeVoter(voter: VoterReference): Promise<void> {
    this.#checkActive()
    await this.#log.removeVoter(voter)
  }

  async transferLeadership(nodeId: BrokerId | null): Promise<void> {
    this.#checkActive()
    await this.#log.transferLeadership(nodeId)
  }

  createTopics(request: CreateTopics): Promise<CreateTopicResult[]> {
    return this.#decide((image) => createTopics(image, request, this.#context))
  }

  adoptTopic(request: AdoptTopic): Promise<AdoptTopicResult> {
    return this.#decide((image) => adoptTopic(image, request, this.#context, this.#nowMs()))
  }

  deleteTopics(request: DeleteTopics): Promise<DeleteTopicResult[]> {
    return this.#decide((image) => deleteTopics(image, request, this.#nowMs()))
  }

  createPartitions(request: CreatePartitions): Promise<CreatePartitionsResult[]> {
    return this.#decide((image) => createPartitions(image, request, this.#context))
  }

  incrementalAlterConfigs(request: IncrementalAlterConfigs): Promise<AlterConfigsResult[]> {
    return this.#alter((image) => incrementalAlterConfigs(image, request, this.#context))
  }

  alterConfigs(request: AlterConfigs): Promise<AlterConfigsResult[]> {
    return this.#alter((image) => alterConfigs(image, request, this.#context))
  }

  #alter<T>(decide: (image: MetadataImage) => Decision<T>): Promise<T> {
    return this.#decideConfigs((image) =>
      withVersions(image, decide(image), this.#context, this.#nowMs()),
    )
  }

  registerBroker(registration: BrokerRegistration): Promise<BrokerRegistered> {
    return this.#decide((image) => registerBroker(image, registration, this.#context))
  }

  unregisterBroker(brokerId: BrokerId): Promise<void> {
    return this.#decide((image) => unregisterBroker(image, brokerId, this.#context))
  }

  unfenceBroker(brokerId: BrokerId, epoch: number): Promise<void> {
    return this.#decide((image) => unfenceBroker(image, { brokerId, epoch }, this.#context))
  }

  fenceBroker(brokerId: BrokerId, epoch: number): Promise<void> {
    return this.#decide((image) => fenceBroker(image, { brokerId, epoch }, this.#context))
  }

  beginControlledShutdown(brokerId: BrokerId, epoch: number): Promise<ControlledShutdown> {
    return this.#decide((image) =>
      beginControlledShutdown(image, { brokerId, epoch }, this.#context),
    )
  }

  /** Elects preferred leaders; called periodically by PeriodicTask. */
  rebalanceLeaders(): Promise<Rebalanced> {
    return this.#decide((image) => rebalanceLeaders(image, this.#context))
  }

  /** Adds replicas to internal topics; called by ReplicaGrowth. */
  growInternalTopics(desired: readonly ReplicaTarget[]): Promise<number> {
    return this.#decide((image) => growInternalTopics(image, desired, this.#context))
  }

  assignDirectories(request: AssignDirectories): Promise<AssignDirectoriesResult[]> {
    return this.#decide((image) => assignDirectories(image, request, this.#context))
  }

  raiseLeaderEpoch(request: RaiseLeaderEpoch): Promise<Outcome> {
    return this.#decide((image) => raiseLeaderEpoch(image, request))
  }

  alterPartition(request: AlterPartition): Promise<AlterPartitionResult[]> {
    return this.#decide((image) => alterPartition(image, request, this.#context))
  }

  electLeaders(request: ElectLeaders): Promise<ElectLeadersResult[]> {
    return this.#decide((image) => electLeaders(image, request, this.#context))
  }

  alterReassignments(request: AlterReassignments): Promise<AlterReassignmentsResult[]> {
    return this.#decide((image) => alterReassignments(image, request, this.#context))
  }

  async updateFeatures(request: UpdateFeatures): Promise<UpdateFeatureResult[]> {
    this.#checkActive()
    const mustAsk = finalizesUpgrade(this.#decided, request)
    const levels = mustAsk ? await this.#options.controllerLevels?.() : undefined
    return await this.#decide((image) => updateFeatures(image, request, this.#context, levels))
  }

  createAcls(request: CreateAcls): Promise<Outcome[]> {
    return this.#decide((image) => createAcls(image, request, this.#context.newUuid))
  }

  deleteAcls(request: DeleteAcls): Promise<DeletedAcls[]> {
    return this.#decide((image) => deleteAcls(image, request))
  }

  alterScramCredentials(request: AlterScramCredentials): Promise<AlterScramCredentialsResult[]> {
    return this.#decide((image) => alterScramCredentials(image, request))
  }

  createDelegationToken(request: CreateDelegationToken): Promise<DelegationTokenResult> {
    const { newUuid } = this.#context
    return this.#decide((image) => {
      return createDelegationToken(image, request, { nowMs: this.#nowMs(), newUuid })
    })
  }

  renewDelegationToken(request: RenewDelegationToken): Promise<DelegationTokenResult> {
    return this.#decide((image) => renewDelegationToken(image, request, this.#nowMs()))
  }

  expireDelegationToken(request: ExpireDelegationToken): Promise<DelegationTokenResult> {
    return this.#decide((image) => expireDelegationToken(image, request, this.#nowMs()))
  }

  /** Called periodically by PeriodicTask. */
  removeExpiredTokens(): Promise<number> {
    return this.#decide((image) => removeExpiredTokens(image, this.#nowMs()))
  }

  #nowMs(): number {
    return this.#options.nowMs()
  }

  alterClientQuotas(request: AlterClientQuotas): Promise<AlterClientQuotasResult[]> {
    return this.#decide((image) => alterClientQuotas(image, request))
  }

  putMirror(request: PutMirror): Promise<Outcome> {
    return this.#decide((image) => putMirror(image, request))
  }

  setMirrorState(request: SetMirrorState): Promise<Outcome> {
    return this.#decide((image) => setMirrorState(image, request))
  }

  endMirror(request: EndMirror): Promise<Outcome> {
    return this.#decide((image) => endMirror(image, request))
  }

  followTopics(request: FollowTopics): Promise<string[]> {
    return this.#decideConfigs((image) => followTopics(image, request, this.#context))
  }

  followRights(request: FollowRights): Promise<string[]> {
    return this.#decide((image) => followRights(image, request, this.#context))
  }

  followConfigs(request: mirrors.FollowConfigs): Promise<string[]> {
    return this.#decide((image) => followConfigs(image, request, this.#context))
  }

  followDefinitions(request: mirrors.FollowDefinitions): Promise<string[]> {
    return this.#decide((image) => followDefinitions(image, request, this.#context))
  }

  rejoinTopic(request: mirrors.RejoinTopic): Promise<Outcome> {
    return this.#decide((image) => rejoinTopic(image, request))
  }

  takeOverSettings(mirror: string): Promise<Outcome> {
    return this.#decide((image) => takeOverSettings(image, mirror))
  }

  commitUploads(request: bucket.CommitUploads) {
    return this.#decide((image) => commitUploads(image, request))
  }

  commitBackup(request: bucket.CommitBackup): Promise<Outcome> {
    return this.#decide((image) => commitBackup(image, request))
  }

  expireTopic(request: bucket.ExpireTopic): Promise<Outcome> {
    return this.#decide((image) => expireTopic(image, request, this.#nowMs()))
  }

  keepTopic(request: bucket.KeepTopic): Promise<Outcome> {
    return this.#decide((image) => keepTopic(image, request, this.#context, this.#nowMs()))
  }

  restoreTopic(request: bucket.RestoreTopic): Promise<Outcome> {
    return this.#decide((image) => restoreTopic(image, request, this.#context))
  }

  swapTable(request: Table): Promise<TableSwapped> {
    return this.#decide((image) => swapTable(image, request))
  }

  createCatalogSecret(): Promise<Outcome> {
    return this.#decide((image) => createCatalogSecret(image, this.#context))
  }

  nameCluster(request: bucket.NameCluster): Promise<Outcome> {
    return this.#decide((image) => nameCluster(image, request))
  }

  restorePart(request: bucket.RestorePart): Promise<Outcome> {
    return this.#decide((image) => restorePart(image, request, this.#context, this.#nowMs()))
  }

  define(request: Define): Promise<Outcome> {
    return this.#decide((image) => define(image, request, this.#context))
  }

  undefine(request: Undefine): Promise<Outcome> {
    return this.#decide((image) => undefine(image, request, this.#nowMs()))
  }

  setPasswordHash(request: SetPasswordHash): Promise<Outcome> {
    return this.#decide((image) => setPasswordHash(image, request))
  }

  registerController(registration: ControllerRegistration): Promise<void> {
    return this.#decide((image) => registerController(image, registration))
  }

  allocateProducerIds(brokerId: BrokerId, epoch: number): Promise<ProducerIdBlock> {
    return this.#decide((image) => allocateProducerIds(image, brokerId, epoch))
  }

  #decideConfigs<T>(decide: (image: MetadataImage) => Decision<T>): Promise<T> {
    const { topicDefaults } = this.#context
    return this.#decide((image) => withPartitionChanges(image, decide(image), topicDefaults))
  }

  /**
   * Decides and appends synchronously, so that nothing changes in between; resolves with the
   * response once everything it depends on is committed.
   */
  async #decide<T>(decide: (image: MetadataImage) => Decision<T>): Promise<T> {
    this.#checkMayDecide()
    const { records, response } = decide(this.#decided)
    if (records.length === 0) {
      // The response may depend on uncommitted records of earlier requests, so it must wait for
      // them, and fail if they are lost.
      await this.#lastAppend.catch((error: unknown) => {
        throw this.#appendError(error)
      })
      return response
    }
    const encoded = this.#advance(records)
    const levels = missingLevels(this.#decided).map(([name, level]) => featureRecord(name, level))
    if (levels.length > 0) encoded.push(...this.#advance(levels))
    const mayTakeName = records.some(({ type }) => type === 'topic' || type === 'featureLevel')
    const tables = mayTakeName ? tablesSetAside(this.#decided) : []
    await this.#append(tables.length === 0 ? encoded : encoded.concat(this.#advance(tables)))
    return response
  }

  /** Applies records to the basis of the next decision, and returns them encoded. */
  #advance(records: readonly NewRecord[]): Buffer[] {
    const encoded = records.map(encodeRecord)
    const draft = new MetadataDraft(this.#decided)
    for (const bytes of encoded) replay(draft, decodeRecord(bytes))
    this.#decided = draft.finish(this.#decided.offset + encoded.length, this.#leader.leaderId).image
    return encoded
  }

  #checkActive(): void {
    if (!this.#closed && this.#leader.leaderId === this.#options.nodeId) return
    throw new ControllerError('NOT_CONTROLLER', 'This node is not the active controller.')
  }

  #checkMayDecide(): void {
    this.#checkActive()
    if (
      this.#requestsInFlight >= requestsInFlightMax ||
      this.#uncommittedRecords >= recordsInFlightMax
    ) {
      throw new ControllerError('REQUEST_TIMED_OUT', 'The controller is overloaded.')
    }
  }

  async #append(encoded: readonly Buffer[]): Promise<void> {
    const { epoch } = this.#leader
    this.#requestsInFlight++
    this.#uncommittedRecords += encoded.length
    const appended = this.#log.append(epoch, encoded)
    this.#lastAppend = appended
    // The caller handles a failed append; without this, an append that nothing awaits would end the
    // process.
    appended.catch(() => undefined)
    try {
      await appended
    } catch (error) {
      throw this.#appendError(error)
    } finally {
      this.#requestsInFlight--
    }
  }

  #appendError(error: unknown): ControllerError {
    const stillLeads = this.#leader.leaderId === this.#options.nodeId
    return error instanceof NotLeaderError && !(error instanceof LeavingError) && stillLeads
      ? new ControllerError('KAFKA_STORAGE_ERROR', 'The metadata log could not be written.', {
          cause: error,
        })
      : new ControllerError('NOT_CONTROLLER', 'This node is no longer the active controller.', {
          cause: error,
        })
  }

  onSnapshot(snapshot: MetadataSnapshot): void {
    const records = this.#snapshots.loading(snapshot.records)
    const image = imageOfSnapshot(records, snapshot.offset, this.#leader.leaderId)
    const before = this.#image
    this.#publish(image, () => diffImages(before, image))
  }

  onCommit({ baseOffset, epoch, records }: CommittedBatch): void {
    assert(baseOffset === this.#image.offset + 1, 'committed batches follow on each other')
    const draft = new MetadataDraft(this.#image)
    let bytes = 0
    for (const record of records) {
      replay(draft, decodeRecord(record))
      bytes += record.length
    }
    const { image, delta } = draft.finish(baseOffset + records.length - 1, this.#leader.leaderId)
    this.#formerTopics.deleted(delta.deletedTopics)
    if (epoch === this.#leader.epoch) this.#uncommittedRecords -= records.length
    this.#publish(image, () => delta)
    this.#snapshots.committed(bytes, image, epoch).catch((error: unknown) => {
      if (!this.#closed) this.#options.onSnapshotError?.(error)
    })
  }

  onLeaderChange(leader: QuorumLeader): void {
    this.#leader = leader
    this.#uncommittedRecords = 0
    // Lost appends no longer hold up responses.
    this.#lastAppend = Promise.resolve()
    const { image, delta } = new MetadataDraft(this.#image).finish(
      this.#image.offset,
      leader.leaderId,
    )
    // Drop the uncommitted decisions: they are lost, or the log delivers them as commits.
    this.#publish(image, () => delta)
    const mustFound = leader.leaderId === this.#options.nodeId && image.clusterId === ''
    // If this fails, another leader founds the cluster, or this one in its next epoch.
    if (mustFound) this.#founded = this.#found().catch(() => undefined)
  }

  onFault(error: Error): void {
    this.#options.onFault(error)
  }

  #publish(image: MetadataImage, deltaOf: () => MetadataDelta): void {
    this.#checkCluster(image)
    this.#image = image
    // With nothing uncommitted, #decided would only be a second copy of #image: share one.
    if (this.#uncommittedRecords === 0) this.#decided = image
    // While the first snapshot is loaded there are no listeners, and a delta is not needed.
    if (this.#listeners.size === 0) return
    const delta = deltaOf()
    for (const listener of this.#listeners) listener(image, delta)
  }
}
