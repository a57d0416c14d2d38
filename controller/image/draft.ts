// A mutable draft of the next image; it produces the new image and the delta. Only replay functions
// change drafts. The base image is never modified, so a draft can be discarded at any time.

import { type Backup, type DeletedTopic, noBackup, type RemoteLog } from '../bucket/fields.ts'
import type {
  AccessControlEntry,
  BrokerId,
  BrokerImage,
  ClientQuotaImage,
  ConfigOverrides,
  ConfigResource,
  ControllerImage,
  DelegationToken,
  MetadataDelta,
  MetadataImage,
  MirrorImage,
  MirrorTopic,
  PartitionImage,
  PasswordHash,
  Removal,
  ScramCredential,
  TopicId,
  TopicImage,
} from '../image.ts'
import { configKey, wholeTopic } from '../image.ts'
import { removalsMax } from '../limits.ts'
import type { RecordOf } from '../records/record.ts'
import type { Table } from '../tables/fields.ts'
import { hasCollisionChars, unifiedName } from '../topic-names.ts'
import type { Definition } from '../topology/definitions.ts'
import { type BrokerIndex, BrokerIndexDraft } from './broker-index.ts'
import { MapDraft, PersistentMap } from './persistent-map.ts'

interface PersistentImage extends MetadataImage {
  readonly brokers: PersistentMap<BrokerId, BrokerImage>
  readonly controllers: PersistentMap<BrokerId, ControllerImage>
  readonly topicsByName: PersistentMap<string, TopicImage>
  readonly topicsById: PersistentMap<TopicId, TopicImage>
  readonly replicasByBroker: BrokerIndex
  readonly configs: PersistentMap<string, ConfigOverrides>
  readonly features: PersistentMap<string, number>
  readonly clientQuotas: PersistentMap<string, ClientQuotaImage>
  readonly scramCredentials: PersistentMap<string, ScramCredential>
  readonly passwordHashes: PersistentMap<string, PasswordHash>
  readonly delegationTokens: PersistentMap<string, DelegationToken>
  readonly mirrors: PersistentMap<string, MirrorImage>
  readonly mirrorTopics: PersistentMap<string, MirrorTopic>
  readonly remoteLogs: PersistentMap<string, RemoteLog>
  readonly restorableTopics: PersistentMap<TopicId, DeletedTopic>
  readonly tables: PersistentMap<string, Table>
  readonly collidingNames: PersistentMap<string, readonly string[]>
}

export const emptyImage: MetadataImage = {
  offset: -1,
  clusterId: '',
  recoveredAtMs: 0,
  foundedAtMs: 0,
  backup: noBackup,
  controllerId: -1,
  brokers: PersistentMap.empty(),
  controllers: PersistentMap.empty(),
  topicsByName: PersistentMap.empty(),
  topicsById: PersistentMap.empty(),
  replicasByBroker: PersistentMap.empty(),
  removals: [],
  configs: PersistentMap.empty(),
  features: PersistentMap.empty(),
  clientQuotas: PersistentMap.empty(),
  accessControlEntries: PersistentMap.empty(),
  scramCredentials: PersistentMap.empty(),
  passwordHashes: PersistentMap.empty(),
  delegationTokens: PersistentMap.empty(),
  mirrors: PersistentMap.empty(),
  mirrorTopics: PersistentMap.empty(),
  remoteLogs: PersistentMap.empty(),
  restorableTopics: PersistentMap.empty(),
  tables: PersistentMap.empty(),
  definitions: PersistentMap.empty(),
  queuesByGroup: PersistentMap.empty(),
  catalogSecret: '',
  nextProducerId: 0,
  nextBrokerEpoch: 0,
  collidingNames: PersistentMap.empty(),
} satisfies PersistentImage

interface TopicDraft {
  readonly name: string
  readonly id: TopicId
  readonly partitions: PartitionImage[]
}

export interface Advanced {
  readonly image: MetadataImage
  readonly delta: MetadataDelta
}

export class MetadataDraft {
  readonly base: MetadataImage
  readonly brokers: MapDraft<BrokerId, BrokerImage>
  readonly controllers: MapDraft<BrokerId, ControllerImage>
  readonly features: MapDraft<string, number>
  readonly clientQuotas: MapDraft<string, ClientQuotaImage>
  readonly accessControlEntries: MapDraft<string, AccessControlEntry>
  readonly scramCredentials: MapDraft<string, ScramCredential>
  readonly passwordHashes: MapDraft<string, PasswordHash>
  readonly delegationTokens: MapDraft<string, DelegationToken>
  readonly mirrors: MapDraft<string, MirrorImage>
  readonly mirrorTopics: MapDraft<string, MirrorTopic>
  readonly remoteLogs: MapDraft<string, RemoteLog>
  readonly restorableTopics: MapDraft<TopicId, DeletedTopic>
  readonly tables: MapDraft<string, Table>
  readonly definitions: MapDraft<string, Definition>
  readonly queuesByGroup: MapDraft<string, RecordOf<'queue'>>
  /** Those of this draft, without the base image's. */
  readonly removals: Removal[] = []
  clusterId: string
  recoveredAtMs: number
  foundedAtMs: number
  backup: Backup
  catalogSecret: string
  nextProducerId: number
  nextBrokerEpoch: number

  readonly #topicsByName: MapDraft<string, TopicImage>
  readonly #topicsById: MapDraft<TopicId, TopicImage>
  readonly #brokerIndex: BrokerIndexDraft
  readonly #configs: MapDraft<string, ConfigOverrides>
  readonly #collidingNames: MapDraft<string, readonly string[]>
  /** Topics that have changes; their partition arrays are copies owned by this draft. */
  readonly #openTopics = new Map<TopicId, TopicDraft>()
  readonly #deletedTopics = new Map<TopicId, TopicImage>()
  /** Changed configs by key; copies owned by this draft. */
  readonly #openConfigs = new Map<string, Map<string, string>>()

  constructor(base: MetadataImage) {
    const from = base as PersistentImage
    this.base = base
    this.clusterId = base.clusterId
    this.recoveredAtMs = base.recoveredAtMs
    this.foundedAtMs = base.foundedAtMs
    this.backup = base.backup
    this.catalogSecret = base.catalogSecret
    this.nextProducerId = base.nextProducerId
    this.nextBrokerEpoch = base.nextBrokerEpoch
    this.brokers = new MapDraft(from.brokers)
    this.controllers = new MapDraft(from.controllers)
    this.features = new MapDraft(from.features)
    this.clientQuotas = new MapDraft(from.clientQuotas)
    this.accessControlEntries = new MapDraft(from.accessControlEntries)
    this.scramCredentials = new MapDraft(from.scramCredentials)
    this.passwordHashes = new MapDraft(from.passwordHashes)
    this.delegationTokens = new MapDraft(from.delegationTokens)
    this.mirrors = new MapDraft(from.mirrors)
    this.mirrorTopics = new MapDraft(from.mirrorTopics)
    this.remoteLogs = new MapDraft(from.remoteLogs)
    this.restorableTopics = new MapDraft(from.restorableTopics)
    this.tables = new MapDraft(from.tables)
    this.definitions = new MapDraft(from.definitions)
    this.queuesByGroup = new MapDraft(from.queuesByGroup)
    this.#topicsByName = new MapDraft(from.topicsByName)
    this.#topicsById = new MapDraft(from.topicsById)
    this.#brokerIndex = new BrokerIndexDraft(from.replicasByBroker)
    this.#configs = new MapDraft(from.configs)
    this.#collidingNames = new MapDraft(from.collidingNames)
  }

  topic(id: TopicId): TopicImage | undefined {
    return this.#openTopics.get(id) ?? this.#topicsById.get(id)
  }

  topicNamed(name: string): TopicImage | undefined {
    const topic = this.#topicsByName.get(name)
    return topic === undefined ? undefined : this.topic(topic.id)
  }

  addTopic(name: string, id: TopicId): void {
    const topic: TopicDraft = { name, id, partitions: [] }
    this.#openTopics.set(id, topic)
    this.#topicsByName.set(name, topic)
    this.#topicsById.set(id, topic)
    if (hasCollisionChars(name)) this.#changeColliding(name, (names) => [...names, name])
  }

  removeTopic(topic: TopicImage): void {
    const before = this.base.topicsById.get(topic.id)
    if (before !== undefined) this.#deletedTopics.set(topic.id, before)
    this.#brokerIndex.deleted(topic)
    this.removals.push({ topicId: topic.id, partition: wholeTopic, brokerId: -1, leaderEpoch: -1 })
    this.#openTopics.delete(topic.id)
    this.#topicsByName.delete(topic.name)
    this.#topicsById.delete(topic.id)
    this.setConfigs({ type: 'topic', name: topic.name }, new Map())
    if (hasCollisionChars(topic.name)) {
      this.#changeColliding(topic.name, (names) => names.filter((name) => name !== topic.name))
    }
  }

  #changeColliding(name: string, change: (names: readonly string[]) => readonly string[]): void {
    const key = unifiedName(name)
    const names = change(this.#collidingNames.get(key) ?? [])
    if (names.length === 0) this.#collidingNames.delete(key)
    else this.#collidingNames.set(key, names)
  }

  setPartition(topic: TopicImage, partition: PartitionImage): void {
    let open = this.#openTopics.get(topic.id)
    if (open === undefined) {
      open = { name: topic.name, id: topic.id, partitions: [...topic.partitions] }
      this.#openTopics.set(topic.id, open)
    }
    const before = open.partitions[partition.index]
    this.#brokerIndex.moved(topic.id, partition, before?.replicas)
    open.partitions[partition.index] = partition
    if (before === undefined || before.replicas === partition.replicas) return
    const { index, leaderEpoch } = before
    for (const brokerId of before.replicas) {
      if (partition.replicas.includes(brokerId)) continue
      this.removals.push({ topicId: topic.id, partition: index, brokerId, leaderEpoch })
    }
  }

  /** Never drops a removal of this draft: brokers have yet to act on it. */
  #allRemovals(): readonly Removal[] {
    if (this.removals.length === 0) return this.base.removals
    return [...this.base.removals, ...this.removals].slice(
      -Math.max(removalsMax, this.removals.length),
    )
  }

  configs(resource: ConfigResource): ConfigOverrides | undefined {
    const key = configKey(resource.type, resource.name)
    return this.#openConfigs.get(key) ?? this.#configs.get(key)
  }

  setConfig(resource: ConfigResource, name: string, value: string | null): void {
    const key = configKey(resource.type, resource.name)
    let open = this.#openConfigs.get(key)
    if (open === undefined) {
      open = new Map(this.#configs.get(key))
      this.#openConfigs.set(key, open)
    }
    if (value === null) open.delete(name)
    else open.set(name, value)
  }

  setConfigs(resource: ConfigResource, configs: Map<string, string>): void {
    const key = configKey(resource.type, resource.name)
    if (configs.size > 0 || this.configs(resource) !== undefined)
      this.#openConfigs.set(key, configs)
  }

  /** Returns the new image and its delta from the base image. */
  finish(offset: number, controllerId: BrokerId): Advanced {
    const changedTopics = new Set(this.#openTopics.keys())
    for (const topic of this.#openTopics.values()) {
      this.#topicsByName.set(topic.name, topic)
      this.#topicsById.set(topic.id, topic)
    }
    const changedConfigs = new Set(this.#openConfigs.keys())
    for (const [key, overrides] of this.#openConfigs) {
      if (overrides.size === 0) this.#configs.delete(key)
      else this.#configs.set(key, overrides)
    }
    const image: PersistentImage = {
      offset,
      clusterId: this.clusterId,
      recoveredAtMs: this.recoveredAtMs,
      foundedAtMs: this.foundedAtMs,
      backup: this.backup,
      controllerId,
      brokers: this.brokers.finish(),
      controllers: this.controllers.finish(),
      topicsByName: this.#topicsByName.finish(),
      topicsById: this.#topicsById.finish(),
      replicasByBroker: this.#brokerIndex.finish(),
      removals: this.#allRemovals(),
      configs: this.#configs.finish(),
      features: this.features.finish(),
      clientQuotas: this.clientQuotas.finish(),
      accessControlEntries: this.accessControlEntries.finish(),
      scramCredentials: this.scramCredentials.finish(),
      passwordHashes: this.passwordHashes.finish(),
      delegationTokens: this.delegationTokens.finish(),
      mirrors: this.mirrors.finish(),
      mirrorTopics: this.mirrorTopics.finish(),
      remoteLogs: this.remoteLogs.finish(),
      restorableTopics: this.restorableTopics.finish(),
      tables: this.tables.finish(),
      definitions: this.definitions.finish(),
      queuesByGroup: this.queuesByGroup.finish(),
      catalogSecret: this.catalogSecret,
      nextProducerId: this.nextProducerId,
      nextBrokerEpoch: this.nextBrokerEpoch,
      collidingNames: this.#collidingNames.finish(),
    }
    const delta: MetadataDelta = {
      from: this.base.offset,
      to: offset,
      changedTopics,
      deletedTopics: [...this.#deletedTopics.values()],
      changedConfigs,
      brokersChanged: this.brokers.changed,
      controllersChanged: this.controllers.changed,
      featuresChanged: this.features.changed,
      quotasChanged: this.clientQuotas.changed,
      securityChanged:
        this.accessControlEntries.changed ||
        this.scramCredentials.changed ||
        this.passwordHashes.changed ||
        this.delegationTokens.changed,
    }
    return { image, delta }
  }
}
