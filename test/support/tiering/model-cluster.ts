// Brokers with a bucket in simulated time. Their tiering runs by itself; the test decides who
// leads, what is replicated and who crashes.

import { bucketConfig } from '@samsa/broker/features/tiering/config'
import { restoreCluster } from '@samsa/broker/features/tiering/restore'
import type { LogConfig } from '@samsa/broker/log/log-config'
import { checkFollow } from '@samsa/broker/partition/replica/follow-check'
import {
  type FollowerEffect,
  type FollowerInput,
  FollowerState,
} from '@samsa/broker/partition/replica/follower-state'
import { nameInBucket } from '@samsa/controller/bucket/name'
import { isControl } from '@samsa/proto/record/batch'
import { partition } from '../controller/partitions.ts'
import { readFrom } from '../disk/log-fixture.ts'
import { MemoryDisk } from '../disk/memory-disk.ts'
import { brokerDefaults, ModelBroker, type Surroundings } from './model-broker.ts'
import { Metadata } from './model-metadata.ts'
import { MemoryBucket, type World } from './world.ts'

/** `all unsynced` is a power loss that keeps no unsynced data. */
export type Crash = 'process' | 'power' | 'all unsynced' | 'wipe'

export class ModelCluster implements Surroundings {
  readonly world: World
  readonly bucket: MemoryBucket
  readonly metadata: Metadata
  readonly brokers: ModelBroker[]
  config = { ...brokerDefaults.of(bucketConfig).tiering, intervalMs: 1000, backupLagMs: 10_000 }
  logConfig: Partial<LogConfig> = {}
  imageLagMsMax = 0
  hasRounds = true

  constructor(
    world: World,
    ids: readonly number[],
    bucket = new MemoryBucket(world),
    clusterId?: string,
  ) {
    this.world = world
    this.bucket = bucket
    this.metadata = new Metadata(world, ids, clusterId)
    this.brokers = ids.map((id) => new ModelBroker(id, new MemoryDisk(), this))
    this.metadata.onChange = () => {
      for (const broker of this.brokers) {
        broker.process.after(world.random.integer(0, this.imageLagMsMax), () => broker.learn())
      }
    }
  }

  broker(id: number): ModelBroker {
    const broker = this.brokers[id - 1]
    if (broker === undefined) throw new Error(`there is no broker ${id}`)
    return broker
  }

  get leader(): ModelBroker {
    return this.broker(partition(this.metadata.image).leader)
  }

  get leaderEpoch(): number {
    return partition(this.metadata.image).leaderEpoch
  }

  get isLed(): boolean {
    return this.leader.leading?.leaderEpoch === this.leaderEpoch
  }

  async start(brokers = this.brokers): Promise<void> {
    for (const broker of brokers) {
      await broker.open()
      if (this.hasRounds) broker.startRounds()
    }
  }

  stop(): void {
    for (const { process } of this.brokers) process.kill()
  }

  /** A new cluster that has restored the metadata of this one, and is yet to be started. */
  async restored(ids: readonly number[], bucket: MemoryBucket): Promise<ModelCluster> {
    const next = new ModelCluster(this.world, ids, bucket)
    const restoreFrom = nameInBucket(this.metadata.image)
    next.config = { ...this.config, restoreFrom, restoreBrokers: 1 }
    next.logConfig = this.logConfig
    await restoreCluster(next.broker(1).context, () => {})
    return next
  }

  /** `meanwhile` runs while it is down: a leader must not return in the same epoch. */
  async restart(id: number, crash: Crash, meanwhile = () => {}): Promise<void> {
    const { process, disk } = this.broker(id)
    process.kill()
    const random = () => (crash === 'power' ? this.world.random.next() : 0.5)
    const left = disk.afterCrash(crash === 'process' ? crash : 'power', random)
    meanwhile()
    this.brokers[id - 1] = new ModelBroker(id, crash === 'wipe' ? new MemoryDisk() : left, this)
    await this.start([this.broker(id)])
  }

  async append(batch: Buffer) {
    const origin = isControl(batch, 0) ? 'coordinator' : 'client'
    const append = this.leader.log.append(batch, { leaderEpoch: this.leaderEpoch, origin })
    await append.written
    return append
  }

  /** These followers copy the log, and then all of it is committed. */
  async commit(ids = this.brokers.map(({ id }) => id)): Promise<void> {
    await this.world.until('the partition is led', () => this.isLed)
    for (const id of ids) await this.follow(id)
    const { log, leading } = this.leader
    log.updateHighWatermark(log.logEndOffset)
    if (leading !== null) leading.isCaughtUp = true
  }

  async follow(id: number): Promise<void> {
    const broker = this.broker(id)
    if (broker === this.leader) return
    broker.isStale = false
    if (partition(broker.image).leaderEpoch !== this.leaderEpoch) broker.learn()
    await broker.changing
    const { log } = broker
    const state = new FollowerState(this.leaderEpoch, log)
    const effects = state.step({ type: 'connected' })
    for (const effect of effects) {
      if (state.follow > 50) throw new Error(`broker ${id} begins to follow again and again`)
      const tell = (type: 'written' | 'truncated') =>
        effects.push(...state.step({ type, follow: state.follow }))
      if (effect.type === 'follow' || effect.type === 'progress') {
        effects.push(...state.step(await this.#respond(effect)))
      } else if (effect.type === 'append') {
        await log.appendAsFollower(effect.records).written
        tell('written')
      } else if (effect.type === 'truncate' || effect.type === 'restart') {
        if (effect.type === 'truncate') await log.truncateTo(effect.offset)
        else await log.truncateFullyAndStartAt(effect.offset, effect.producers)
        tell('truncated')
      } else if (effect.type === 'advanceHighWatermark') log.updateHighWatermark(effect.offset)
      else if (effect.type === 'advanceLogStart') await log.deleteRecords(effect.offset)
      else if (effect.type === 'retry') effects.push(...state.step({ ...effect, type: 'retryDue' }))
    }
  }

  /** As broker/peer/follower-stream.ts does. */
  async #respond(asked: FollowerEffect & { type: 'follow' | 'progress' }): Promise<FollowerInput> {
    const { log } = this.leader
    const { follow, logEndOffset: offset } = asked
    const refusal = async () => {
      const from = await log.tiered?.replicaStart().catch(() => null)
      const error = from === null ? 'KAFKA_STORAGE_ERROR' : 'OFFSET_OUT_OF_RANGE'
      const { offset: logStartOffset = log.logStartOffset, producers } = from ?? {}
      const { logEndOffset } = log
      return { type: 'refused', follow, error, logStartOffset, logEndOffset, producers } as const
    }
    if (asked.type === 'follow') {
      if (offset === asked.logStartOffset && offset < (log.tiered?.uploadedEnd ?? -1)) {
        const skip = await refusal()
        if (skip.logStartOffset > offset) return skip
      }
      const { logStartOffset, logEndOffset } = log
      const endOffsetForEpoch = (epoch: number) => log.endOffsetForEpoch(epoch)
      const response = checkFollow(
        { ...asked, logStartOffset, logEndOffset, endOffsetForEpoch },
        asked,
      )
      if (response.kind === 'refused') return refusal()
      if (response.kind === 'diverging') return { type: 'diverging', follow, ...response }
    }
    if (offset < log.logStartOffset) return refusal()
    const { records } = await readFrom(log, offset, 2000)
    const { highWatermark, logStartOffset } = log
    return { type: 'data', follow, records, highWatermark, logStartOffset }
  }

  /** What the leader reports. */
  async status() {
    return this.leader.tiering.rounds.partitions()[0]?.report()
  }
}
