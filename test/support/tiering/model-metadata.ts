// The controller's decisions about the bucket on an image in memory, behind a network that delays
// requests, repeats them and loses answers.

import type { TieringContext } from '@samsa/broker/features/tiering/context'
import { commitBackup, commitUploads, expireTopic } from '@samsa/controller/bucket/commits'
import { nameCluster } from '@samsa/controller/bucket/name'
import { restorePart, restoreTopic } from '@samsa/controller/bucket/restore'
import { keepTopic, withVersions } from '@samsa/controller/bucket/undo'
import { incrementalAlterConfigs } from '@samsa/controller/configs'
import type { DecideContext, Decision } from '@samsa/controller/decision'
import { ControllerError } from '@samsa/controller/errors'
import type { MetadataImage } from '@samsa/controller/image'
import { MetadataDraft } from '@samsa/controller/image/draft'
import { createTopics, deleteTopics } from '@samsa/controller/topics'
import { applied, decideContext, imageWith, newTopic } from '../controller/controllers.ts'
import { partition } from '../controller/partitions.ts'
import type { World } from './world.ts'

export type Configs = Readonly<Record<string, string | number | boolean>>

interface Asker {
  readonly isStale: boolean
  readonly process: { readonly isAlive: boolean }
  learn(): void
}

export class Metadata {
  image: MetadataImage
  lossChance = 0
  /** For changes of configs. */
  keepsVersions = false
  onChange = () => {}
  readonly context: DecideContext
  readonly #world: World

  constructor(world: World, brokerIds: readonly number[], clusterId = world.newUuid()) {
    this.#world = world
    this.context = decideContext({ newUuid: world.newUuid })
    const brokers = imageWith(brokerIds.map((id) => ({ id })))
    this.image = applied(brokers, [{ type: 'cluster', clusterId }])
  }

  get topicId(): string {
    return this.image.topicsByName.get('t')?.id ?? ''
  }

  get state() {
    return this.image.remoteLogs.get(`${this.topicId}/0`)
  }

  apply<T>({ records, response }: Decision<T>): T {
    if (records.length === 0) return response
    this.image = applied(this.image, records)
    this.onChange()
    return response
  }

  createTopic(configs: Configs, name = 't'): void {
    const topics = [newTopic(name, { replicationFactor: this.image.brokers.size })]
    this.apply(createTopics(this.image, { topics, validateOnly: false }, this.context))
    this.configure(configs, name)
  }

  configure(configs: Configs, topic = 't') {
    const changes = Object.entries(configs).map(
      ([name, value]) => ({ name, operation: 'set', value: String(value) }) as const,
    )
    const resources = [{ type: 'topic', name: topic, changes } as const]
    const request = { resources, validateOnly: false }
    const { image, context, keepsVersions } = this
    const decision = incrementalAlterConfigs(image, request, context)
    const nowMs = this.#world.nowMs()
    return this.apply(keepsVersions ? withVersions(image, decision, context, nowMs) : decision)[0]
  }

  deleteTopic(): void {
    const topics = [{ name: 't', topicId: null }]
    this.apply(deleteTopics(this.image, { topics }, this.#world.nowMs()))
  }

  elect(leader: number, isUnclean = false): void {
    const place = { topicId: this.topicId, partitionId: 0 }
    const change = { ...place, leader, isr: [leader], leaderRecoveryState: Number(isUnclean) }
    this.apply({ records: [{ type: 'partitionChange', ...change }], response: null })
  }

  /** A recovery of the quorum from that copy: offsets and leader epochs are not used again. */
  recoverFrom(copy: MetadataImage): void {
    const draft = new MetadataDraft(copy)
    draft.recoveredAtMs = Math.max(Math.floor(this.#world.nowMs()), this.image.offset + 1)
    const { leaderEpoch, ...rest } = partition(this.image)
    for (const topic of copy.topicsById.values()) {
      draft.setPartition(topic, { ...rest, leaderEpoch: leaderEpoch + 1 })
    }
    this.image = draft.finish(draft.recoveredAtMs, -1).image
    this.onChange()
  }

  clientOf(asker: Asker): TieringContext['controller'] {
    const { context } = this
    const { nowMs } = this.#world
    const call = <T>(decide: (image: MetadataImage) => Decision<T>) => this.#call(asker, decide)
    return {
      commitUploads: (request) => call((image) => commitUploads(image, request)),
      commitBackup: (request) => call((image) => commitBackup(image, request)),
      nameCluster: (request) => call((image) => nameCluster(image, request)),
      expireTopic: (request) => call((image) => expireTopic(image, request, nowMs())),
      keepTopic: (request) => call((image) => keepTopic(image, request, context, nowMs())),
      restoreTopic: (request) => call((image) => restoreTopic(image, request, context)),
      restorePart: (request) => call((image) => restorePart(image, request, context, nowMs())),
    }
  }

  async #call<T>(asker: Asker, decide: (image: MetadataImage) => Decision<T>): Promise<T> {
    const { random, events } = this.#world
    const arrive = () => this.apply(decide(this.image))
    await this.#world.sleep(1)
    if (!asker.process.isAlive) return new Promise(() => {})
    if (asker.isStale || random.chance(this.lossChance)) {
      if (random.chance(0.7)) events.after(random.pick([0, random.integer(1, 3000)]), arrive)
      throw new ControllerError('REQUEST_TIMED_OUT', 'the controller has not answered')
    }
    if (random.chance(this.lossChance)) arrive()
    const response = arrive()
    asker.learn()
    return response
  }
}
