// Connects a broker with its bucket. The store's thread exists only if one is set.

import { isTiered } from '@samsa/controller/bucket/state'
import type { MetadataImage } from '@samsa/controller/image'
import { mqttSessionsTopic } from '@samsa/controller/topic-names'
import { LookUps } from '../../partition/io/look-up.ts'
import { freeBuffer } from '../../runtime/free-buffer.ts'
import { systemClock, systemTimers } from '../../runtime/system-time.ts'
import { randomUuid } from '../../runtime/uuid.ts'
import { type FeatureContext, type FeatureService, type RemoteStorage } from '../feature.ts'
import { type Bucket, BucketError, type Verifier } from './bucket/bucket.ts'
import { BucketThread } from './bucket/bucket-thread.ts'
import { bucketConfig } from './config.ts'
import { RemoteStore } from './log/remote-store.ts'
import { registerTieringMetrics } from './metrics.ts'
import { Tiering, withoutBucket } from './tiering.ts'

const refuse = () => Promise.reject(new BucketError(withoutBucket))
const noBucket: Bucket & Verifier = {
  put: refuse,
  get: refuse,
  verify: refuse,
  keyIds: refuse,
  list: refuse,
  remove: refuse,
  close: async () => {},
}

export class TieringService implements FeatureService {
  readonly tiering: Tiering
  readonly remoteStorage: RemoteStorage
  readonly #node: FeatureContext
  readonly #store: RemoteStore
  /** What a restore is doing; null outside of one. */
  #restorePhase: string | null = null

  constructor(node: FeatureContext) {
    this.#node = node
    const access = node.config().of(bucketConfig).bucket
    if (access === null) refuseTieredTopics(node.metadata())
    const thread = access && new BucketThread(access)
    const bucket = thread ?? noBucket
    const store = new RemoteStore({
      bucket,
      config: () => node.config().of(bucketConfig).tiering,
      clock: systemClock,
      timers: systemTimers,
      free: freeBuffer,
    })
    this.#store = store
    const lookUps = new LookUps(node.largeBatches)
    this.tiering = new Tiering({
      ...node,
      store,
      image: node.metadata,
      internalTopics: node.config().internalTopics,
      access: node.config(),
      url: access?.url ?? null,
      newId: randomUuid,
      versioning: thread?.versioning.bind(thread),
      decompressorOf: (log) => lookUps.decompressorOf(log),
      loweringOf: async (topic) =>
        topic === mqttSessionsTopic
          ? (await import('../mqtt/coordinator/restored-records.ts')).restoredSessionValue
          : null,
    })
    this.remoteStorage = {
      partitions: this.tiering,
      expire: (...asked) => this.tiering.rounds.expire(...asked),
      restore: () => this.#restoreAndRun(access !== null),
      close() {
        store.close()
        return bucket.close()
      },
    }
  }

  notReady(): string | null {
    return this.#restorePhase
  }

  async #restoreAndRun(isUsed: boolean): Promise<readonly string[]> {
    const { tiering } = this
    const report = await tiering.restore((phase) => {
      this.#restorePhase = phase
    })
    this.#restorePhase = null
    const { registry, metadata: image, onFault } = this.#node
    registerTieringMetrics(registry, {
      store: this.#store,
      image,
      isUsed,
      partitions: () => tiering.rounds.partitions(),
      problem: () => tiering.problem,
    })
    if (isUsed) tiering.rounds.run().catch(onFault)
    return report
  }
}

/** As Kafka does: this broker could neither serve their old records nor free its disk. */
function refuseTieredTopics(image: MetadataImage): void {
  const topic = [...image.topicsByName.keys()].find((name) => isTiered(image, name))
  if (topic === undefined) return
  throw new BucketError(`topic ${topic} is tiered: start with its samsa.bucket (--bucket)`)
}
