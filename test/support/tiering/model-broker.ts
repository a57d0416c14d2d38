// One process of a broker with the product's log and all of its tiering, for the only partition of
// topic `t`. Its roles follow its own image of the metadata, which may lag.

import { resolveTopicConfig } from '@samsa/broker/config/topic-configs'
import { catalog } from '@samsa/broker/features/table'
import type { TieringConfig } from '@samsa/broker/features/tiering/config'
import { RemoteStore } from '@samsa/broker/features/tiering/log/remote-store'
import { Tiering, type TieringOptions } from '@samsa/broker/features/tiering/tiering'
import type { DiskPartitionLog } from '@samsa/broker/log/disk-partition-log'
import type { LogConfig } from '@samsa/broker/log/log-config'
import type { LogManager } from '@samsa/broker/log/log-manager'
import { configOverrides, type MetadataImage } from '@samsa/controller/image'
import { SimulatedProcess } from '../../simulation/shared/simulated-process.ts'
import { brokerWith } from '../broker-config.ts'
import { type FakeTime, openManager, RecordingLogger } from '../disk/log-fixture.ts'
import type { MemoryDisk } from '../disk/memory-disk.ts'
import type { Metadata } from './model-metadata.ts'
import { detach, type MemoryBucket, type World } from './world.ts'

export const brokerDefaults = brokerWith()
/** After it, a retired cluster counts as gone. */
export const silenceMs = 30_000
const layout = { objectBytes: 300, pageObjects: 3, commitObjects: 4 }

export interface Surroundings {
  readonly world: World
  readonly bucket: MemoryBucket
  readonly metadata: Metadata
  readonly config: TieringConfig
  readonly logConfig: Partial<LogConfig>
}

export class ModelBroker {
  readonly id: number
  readonly disk: MemoryDisk
  readonly process: SimulatedProcess
  readonly store: RemoteStore
  readonly context: TieringOptions
  readonly tiering: Tiering
  readonly logger = new RecordingLogger()
  readonly damages: Error[] = []
  readonly #around: Surroundings
  image: MetadataImage
  /** It learns nothing, but still reaches the bucket and the controller. */
  isStale = false
  inContact = true
  leading: ReturnType<typeof leadingOf> | null = null
  /** The latest change of the log by an election. */
  changing: Promise<unknown> = Promise.resolve()
  #opened: { readonly logs: LogManager; readonly log: DiskPartitionLog } | null = null
  #leaderEpoch = -1

  constructor(id: number, disk: MemoryDisk, around: Surroundings) {
    const { world, bucket, metadata } = around
    this.id = id
    this.disk = world.mount(disk)
    this.#around = around
    this.image = metadata.image
    this.process = new SimulatedProcess(`b${id}`, world.events)
    const alive = <T>(request: () => Promise<T>) =>
      this.process.isAlive ? request() : new Promise<T>(() => {})
    this.store = new RemoteStore({
      bucket: {
        put: (key, parts) => alive(() => bucket.put(key, parts)),
        get: (key) => alive(() => bucket.get(key)),
        verify: (key) => alive(() => bucket.verify(key)),
        keyIds: () => bucket.keyIds(),
        list: (prefix, after) => alive(() => bucket.list(prefix, after)),
        remove: (keys) => alive(() => bucket.remove(keys)),
        close: () => bucket.close(),
      },
      config: () => around.config,
      clock: world,
      timers: this.process,
      free: detach,
      layout,
    })
    const onDamage = (_: unknown, error: Error) => this.damages.push(error)
    const replicas = {
      all: () => (this.#opened === null ? [] : [this]),
      find: () => this,
      onDamage,
    }
    this.context = {
      nodeId: id,
      url: 'memory',
      internalTopics: catalog.internalTopics,
      access: { isAuthorized: false, allowEveryoneIfNoAclFound: false, logIns: 'none' },
      store: this.store,
      image: () => this.image,
      controller: metadata.clientOf(this),
      newId: () => world.random.integer(0, 2 ** 31).toString(36),
      logger: this.logger,
      silenceMs,
      replicas: () => ({ ...replicas, inContact: this.inContact }) as never,
      brokerEpoch: () => id,
      isRegistered: () => true,
      topicConfig: () => this.#logConfig(),
      decompressorOf: () => async (batch) => batch,
    }
    this.tiering = new Tiering(this.context)
  }

  get log(): DiskPartitionLog {
    if (this.#opened === null) throw new Error(`broker ${this.id} has no log`)
    return this.#opened.log
  }

  /** Replicas roll at different offsets. */
  #logConfig(): LogConfig {
    const config = resolveTopicConfig(brokerDefaults, configOverrides(this.image, 'topic', 't'))
    const sizes = { segmentBytes: 400 + 170 * this.id, indexIntervalBytes: 150 }
    return { ...config, ...sizes, fileDeleteDelayMs: 1000, ...this.#around.logConfig }
  }

  async open(): Promise<void> {
    const { nowMs, monotonicMs } = this.#around.world
    const time = { nowMs, monotonicMs, schedule: this.process.schedule.bind(this.process) }
    const limits = { mapBytes: 4096, mapLoadFactor: 0.9, ioBytes: 4096, bytesPerSecond: 1e12 }
    this.learn()
    const topicConfig = this.#logConfig()
    const logs = await openManager(this.disk, {
      time: time as FakeTime,
      logger: this.logger,
      topicConfig,
      config: { cleaner: { enabled: true, backoffMs: 1e9, limits } },
    })
    const topicId = this.image.topicsByName.get('t')?.id ?? ''
    const log = (await logs.getOrCreate('t', topicId, 0, topicConfig)) as DiskPartitionLog
    this.tiering.opened(log)
    this.#opened = { logs, log }
    this.learn()
  }

  startRounds(): void {
    this.#around.world.spawn(this.tiering.rounds.run())
    this.#around.world.spawn(this.#applyRetention())
  }

  async #applyRetention(): Promise<void> {
    while (this.process.isAlive) {
      await this.store.pause(this.#around.config.intervalMs * 0.7)
      await this.log.applyRetention().catch((error: unknown) => {
        if (this.process.isAlive) throw error
      })
    }
  }

  async compact(): Promise<void> {
    await this.log.flush()
    await this.#opened?.logs.cleaner?.cleanAll()
  }

  /** The readers of these tests wait for the arrival that their error carries. */
  wakeReaders(): void {}

  learn(): void {
    if (this.isStale || !this.process.isAlive) return
    const before = configOverrides(this.image, 'topic', 't')
    this.image = this.#around.metadata.image
    if (this.#opened === null) return
    const partition = this.image.topicsById.get(this.log.topicId)?.partitions[0]
    const isChanged = before !== configOverrides(this.image, 'topic', 't')
    if (partition && isChanged) this.log.setConfig(this.#logConfig())
    if (this.#leaderEpoch === partition?.leaderEpoch) return
    this.#leaderEpoch = partition?.leaderEpoch ?? -1
    if (partition === undefined && this.leading !== null) this.tiering.deleted(this.leading)
    this.leading = null
    if (partition?.leader === this.id) this.#around.world.spawn(this.#lead(partition.recovering))
  }

  async #lead(isUnclean: boolean): Promise<void> {
    const leaderEpoch = this.#leaderEpoch
    const isOver = () => leaderEpoch !== this.#leaderEpoch || !this.process.isAlive
    const change = async (work: () => Promise<unknown>) => {
      if (isOver()) throw new Error('the election is over')
      const working = work()
      this.changing = Promise.allSettled([working])
      await working
    }
    await this.changing
    await this.tiering.catchUp(this.log, { leaderEpoch, isUnclean, isOver, change })
    if (isOver()) return
    this.log.assignEpochStart(leaderEpoch)
    this.leading = leadingOf(this.log, leaderEpoch)
  }
}

function leadingOf(log: DiskPartitionLog, leaderEpoch: number) {
  const findDamage = async () => {
    for (const check = log.check(); ;) {
      const piece = await check.next(4096)
      if (piece.isLast) return piece.damage
    }
  }
  const place = { topicId: log.topicId, index: 0, leaderEpoch }
  return { ...place, log, isCaughtUp: false, logStartMoved: () => {}, findDamage }
}
