// A model cluster for tests that tell one story, with the steps that they share.

import { nameInBucket } from '@samsa/controller/bucket/name'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { type KeyValue, keyed } from '../disk/compacted-log.ts'
import { consume } from './contents.ts'
import { ModelCluster } from './model-cluster.ts'
import type { Configs } from './model-metadata.ts'
import { MemoryBucket, type Request, World } from './world.ts'

export const tiered = { 'remote.storage.enable': true, 'local.retention.ms': 500 }
/** Uploaded records stay on the disks, too. */
export const keptLocally = { 'remote.storage.enable': true }
export const compacted = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': 0 }

type Options = Parameters<typeof keyed>[1]

export const range = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, index) => from + index)

export function inTransaction(producerId: number, baseSequence = 0): Options {
  return { producerId, producerEpoch: 0, baseSequence, isTransactional: true }
}

/** The body of a test. Broker 1 of two leads topic `t`. */
export function scene(configs: Configs, story: (scene: Scene) => Promise<void>) {
  return () => {
    const cluster = new Scene(new World(), [1, 2])
    return cluster.world.run(async () => {
      cluster.metadata.createTopic(configs)
      await cluster.start()
      await cluster.elect(1)
      // Between two rounds.
      await cluster.world.sleep(100)
      await story(cluster)
    })
  }
}

export class Scene extends ModelCluster {
  /** A new cluster that has decided by its bucket what it begins with, and is yet to be started. */
  static async begun(
    {
      world,
      bucket,
      ids = [1],
      clusterId,
    }: { world: World; bucket: MemoryBucket; ids?: number[]; clusterId?: string },
    config: Partial<Scene['config']> = {},
  ): Promise<Scene> {
    const cluster = new Scene(world, ids, bucket, clusterId)
    cluster.config = { ...cluster.config, restoreBrokers: 1, ...config }
    await cluster.broker(1).tiering.restore(() => {})
    return cluster
  }

  /** In the bucket. */
  get name(): string {
    return nameInBucket(this.metadata.image)
  }

  /** Starts a cluster that has `begun`, and creates its topic unless that was restored. */
  async serve(configs: Configs = tiered): Promise<this> {
    if (this.metadata.topicId === '') this.metadata.createTopic(configs)
    await this.start()
    await this.commit()
    return this
  }

  get state() {
    if (this.metadata.state === undefined) throw new Error('there is no remote log')
    return this.metadata.state
  }

  get whole() {
    if (this.leader.log.tiered === null) throw new Error('the log is not tiered')
    return this.leader.log.tiered
  }

  /** Long enough for uploads, retention, the backup of the metadata and sweeps. */
  settle(): Promise<void> {
    return this.world.sleep(12_000)
  }

  async write(records: readonly KeyValue[], options: Options = {}): Promise<void> {
    await this.append(keyed(records, { timestampMs: Math.floor(this.world.nowMs()), ...options }))
  }

  /** Batches of 100 bytes with one record, so that an object has three. */
  async produce(count: number, options: Options = {}, followers?: number[]): Promise<void> {
    for (let left = count; left > 0; left--) {
      await this.write([[String(this.leader.log.logEndOffset).padStart(31), 'v']], options)
    }
    await this.commit(followers)
  }

  async end(producerId: number, type: 'commit' | 'abort'): Promise<void> {
    const producer = { producerId, producerEpoch: 0, timestampMs: Math.floor(this.world.nowMs()) }
    await this.append(encodeEndTransactionMarker({ type, coordinatorEpoch: 0 }, producer))
  }

  async elect(id: number, followers?: number[]): Promise<void> {
    this.metadata.elect(id)
    await this.commit(followers)
  }

  /** An empty replica leads. */
  async loseAllDisks(): Promise<void> {
    await this.restart(2, 'wipe')
    await this.restart(1, 'wipe', () => this.metadata.elect(1, true))
    await this.commit([])
  }

  async offsets(log = this.leader.log): Promise<number[]> {
    return (await consume(log)).map(({ offset }) => offset)
  }

  /** Resolves when such a request has come. Those wait until the returned function is called. */
  hold(request: Request, part: string): Promise<() => void> {
    const released = Promise.withResolvers<void>()
    return new Promise((resolve) => {
      this.bucket.before = (kind, key) => {
        if (kind !== request || !key.includes(part)) return undefined
        resolve(released.resolve)
        return released.promise
      }
    })
  }

  /** A cluster that is restored from the bucket as it is now. */
  async trial(bucket = new MemoryBucket(this.world, this.bucket.objects)): Promise<ModelCluster> {
    const trial = await this.restored([1], bucket)
    await trial.start()
    await trial.commit()
    return trial
  }
}
