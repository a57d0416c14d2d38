// A partition with three replicas and a bucket, under faults of the store, the controller and
// the brokers. The seed also chooses one kind of larger events. plain-log.ts lists the invariants.

import { lateWriteMs, metadataBackupsKept } from '@samsa/broker/features/tiering/limits'
import { wholeLog } from '@samsa/broker/log/partition-log'
import { BrokerError } from '@samsa/broker/runtime/errors'
import { restoreTopic } from '@samsa/controller/bucket/restore'
import { isTiered } from '@samsa/controller/bucket/state'
import type { MetadataImage } from '@samsa/controller/image'
import { inventory } from '../../support/tiering/contents.ts'
import { silenceMs } from '../../support/tiering/model-broker.ts'
import { type Crash, ModelCluster } from '../../support/tiering/model-cluster.ts'
import { MemoryBucket, World } from '../../support/tiering/world.ts'
import type { Random } from '../shared/random.ts'
import { violated } from '../shared/violation.ts'
import { PlainLog } from './plain-log.ts'
import { Producers } from './producers.ts'

const kinds = ['losses', 'off and on', 'recoveries', 'compacted', 'held'] as const
const ids = [1, 2, 3]
const steps = 150

export type Report = TieredSimulation['report']
type Action = readonly [name: string, weight: number, act: () => unknown]

export class TieredSimulation {
  readonly report = { remoteReads: 0, lookUps: 0, remoteRetries: 0, losses: 0, restores: 0 }
  readonly #kind: (typeof kinds)[number]
  readonly #world: World
  readonly #random: Random
  readonly #plain: PlainLog
  readonly #producers: Producers
  readonly #trace: ((line: string) => void) | undefined
  #cluster: ModelCluster
  /** The replicas that have all committed records. */
  #isr = ids
  /** Images that a recovery of the quorum may return to. */
  #copies: MetadataImage[] = []

  constructor(seed: number, trace?: (line: string) => void) {
    this.#kind = kinds[seed % kinds.length] ?? 'losses'
    this.#trace = trace
    this.#world = new World(seed)
    this.#random = this.#world.random
    this.#cluster = new ModelCluster(this.#world, ids)
    this.#plain = new PlainLog(this.#world)
    this.#producers = new Producers(this.#plain, () => this.#cluster)
  }

  async run(): Promise<Report> {
    await this.#world.run(async () => {
      await this.#begin()
      const actions = this.#actions().flatMap((one) => Array.from({ length: one[1] }, () => one))
      for (let step = 0; step < steps; step++) {
        const [name, , act] = this.#random.pick(actions)
        this.#note(name)
        await act()
        this.#check()
        await this.#world.sleep(this.#random.pick([1, 30, 300, 1200]))
      }
      await this.#heal()
      await this.#checkAtRest()
      await this.#checkDeletion()
    })
    return this.report
  }

  #note(what: string): void {
    if (this.#trace === undefined) return
    const { brokers, leader, leaderEpoch, metadata } = this.#cluster
    for (const { id, logger } of brokers) {
      for (const { level, message, fields } of logger.all.splice(0)) {
        if (level === 'info') continue
        const { error } = fields
        const detail = error instanceof Error ? error.message : JSON.stringify(fields)
        this.#trace(`  b${id}: ${message} ${detail}`)
      }
    }
    const logs = brokers.map(({ log }) => [log.logStartOffset, log.highWatermark, log.logEndOffset])
    const { startOffset, endOffset, sequence } = metadata.state ?? {}
    this.#trace(
      `${this.#world.monotonicMs()} b${leader.id}/${leaderEpoch} ${logs.join(' ')} ` +
        `bucket ${startOffset}-${endOffset} #${sequence}: ${what}`,
    )
  }

  async #begin(): Promise<void> {
    const [random, cluster] = [this.#random, this.#cluster]
    cluster.config.followersSkip = random.chance(0.8)
    cluster.config.cacheBytes = random.pick([1, 3, 30]) * 65_536
    cluster.config.deletedTopicMs = this.#kind === 'recoveries' ? 0 : 15_000
    cluster.metadata.keepsVersions = this.#kind !== 'recoveries'
    cluster.logConfig = { holdsRecords: this.#kind === 'held', minCleanableDirtyRatio: 0 }
    if (this.#kind === 'compacted') {
      cluster.metadata.createTopic({ 'cleanup.policy': 'compact', 'delete.retention.ms': 2000 })
    } else {
      const [ms, bytes] = [random.pick([-1, -1, 20_000]), random.pick([-1, -1, 4000])]
      this.#plain.retention = { ms, bytes }
      cluster.metadata.createTopic({
        'remote.storage.enable': true,
        'remote.log.delete.on.disable': true,
        'retention.ms': ms,
        'retention.bytes': bytes,
        'local.retention.ms': random.pick([500, 4000]),
        'local.retention.bytes': random.pick([1, 1000, -2]),
      })
    }
    await cluster.start()
    await this.#commit(ids)
  }

  get #isUploaded(): boolean {
    return this.#cluster.leader.log.tiered !== null || this.#kind === 'compacted'
  }

  get #mayLose(): boolean {
    return this.#kind !== 'off and on' && this.#kind !== 'recoveries'
  }

  #actions(): Action[] {
    const only = (kind: (typeof kinds)[number], weight: number) =>
      this.#kind === kind ? weight : 0
    return [
      ['produce', 40, () => this.#produce()],
      ['follow', 4, () => this.#cluster.follow(this.#random.pick(ids))],
      ['retry', 12, async () => (await this.#producers.retry()) && this.report.remoteRetries++],
      ['weather', 8, () => this.#changeWeather()],
      ['elect', 6, () => this.#elect()],
      ['crash', 6, () => this.#crash()],
      ['try a restore', 3, () => this.#tryRestore()],
      ['delete records', 2 - only('compacted', 2), () => this.#deleteRecords()],
      ['keep a version', 2, () => this.#cluster.leader.log.undo?.purged()],
      ['elect uncleanly', this.#mayLose ? 2 : 0, () => this.#electUncleanly()],
      ['restore the cluster', Number(this.#mayLose), () => this.#restoreCluster()],
      ['restore the topic', Number(this.#mayLose), () => this.#restoreTopic()],
      ['turn tiering', only('off and on', 3), () => this.#turnTiering()],
      ['recover the quorum', only('recoveries', 2), () => this.#recoverQuorum()],
      ['compact', only('compacted', 10), () => this.#compact()],
      ['deliver', only('held', 15), () => this.#deliver()],
    ]
  }

  #check(): void {
    const [random, plain, cluster] = [this.#random, this.#plain, this.#cluster]
    const { log } = cluster.leader
    if (cluster.metadata.state) this.#copies.push(cluster.metadata.image)
    plain.checkStart(log)
    const [missing] = this.#kind === 'recoveries' ? [] : inventory(cluster).missing
    if (missing !== undefined) violated(7, `the bucket lacks ${missing}`)
    if (this.#kind === 'compacted' || plain.rows.length === 0) return
    const row = random.pick(plain.rows)
    plain.checkEpoch(log, row)
    const lookUp = plain.checkLookUp(
      log,
      random.chance(0.2) ? undefined : Math.max(0, row.timestamp),
    )
    this.#world.spawn(lookUp.then((isServed) => isServed && this.report.lookUps++))
    const replica = cluster.broker(random.pick(this.#isr))
    // A follower serves by its own image, which must at least know that the log is tiered.
    const isKnown = replica.log.tiered && replica.log.tiered.uploadedEnd >= 0
    const source = isKnown ? replica.log : log
    const anywhere = random.integer(wholeLog(source).logStartOffset, source.highWatermark)
    for (const offset of [anywhere, source.logStartOffset + random.integer(-3, 1)]) {
      if (offset < 0 || offset > source.highWatermark) continue
      const isRemote = offset < source.logStartOffset
      const read = plain.checkRead(source, offset)
      this.#world.spawn(read.then((isServed) => isServed && isRemote && this.report.remoteReads++))
    }
  }

  async #produce(): Promise<void> {
    for (let left = this.#random.integer(1, 5); left > 0; left--) await this.#producers.produce()
    if (this.#random.chance(0.8)) await this.#commit()
  }

  async #commit(followers = this.#someFollowers()): Promise<void> {
    await this.#cluster.commit(followers)
    const { id, log } = this.#cluster.leader
    this.#isr = [...new Set([id, ...followers])]
    this.#plain.commits.push({ atMs: this.#world.nowMs(), end: log.highWatermark })
  }

  #someFollowers(): number[] {
    return ids.filter((id) => this.#random.chance(this.#cluster.broker(id).isStale ? 0.15 : 0.7))
  }

  #changeWeather({ isCalm } = { isCalm: false }): void {
    const pick = (calm: number, ...others: number[]) =>
      isCalm ? calm : this.#random.pick([calm, ...others])
    const { bucket, metadata } = this.#cluster
    bucket.isDown = !isCalm && this.#random.chance(0.12)
    bucket.failureChance = pick(0, 0.02, 0.1)
    bucket.delayMsMax = pick(2, 30, 200)
    metadata.lossChance = pick(0, 0.2)
    this.#cluster.imageLagMsMax = pick(0, 100, 2000)
    this.#world.slowDiskChance = pick(0, 0.05)
  }

  #appoint(id: number, isUnclean = false): void {
    this.#plain.era++
    this.#cluster.leader.isStale = this.#random.chance(0.5)
    this.#cluster.broker(id).isStale = false
    this.#cluster.metadata.elect(id, isUnclean)
  }

  async #elect(): Promise<void> {
    this.#appoint(this.#random.pick(this.#isr))
    await this.#takeOver()
  }

  /** Must not need the store. */
  async #takeOver(): Promise<void> {
    await this.#world.until('a replica in sync leads', () => this.#cluster.isLed)
    await this.#plain.adopt(this.#cluster.leader.log, this.#plain.committedEnd)
    if (this.#random.chance(0.7)) await this.#commit()
  }

  async #crash(): Promise<void> {
    const id = this.#random.pick(ids)
    const others = this.#isr.filter((one) => one !== id)
    const crashes: Crash[] = others.length === 0 ? ['process'] : ['process', 'power', 'wipe']
    const crash = this.#random.pick(crashes)
    this.#note(`${crash} of b${id}`)
    if (crash !== 'process') this.#isr = others
    this.#plain.era++
    if (id !== this.#cluster.leader.id) return this.#cluster.restart(id, crash)
    await this.#cluster.restart(id, crash, () => this.#appoint(this.#random.pick(this.#isr)))
    await this.#takeOver()
  }

  async #electUncleanly(): Promise<void> {
    const id = this.#random.pick(ids)
    // Even without a bucket, a compacted log loses keys when it is truncated.
    if (this.#kind !== 'compacted') this.#appoint(id, true)
    else await this.#wipeAll(() => this.#appoint(id, true))
    await this.#takeOverAfterLoss(true)
  }

  async #wipeAll(meanwhile: () => void): Promise<void> {
    this.#plain.era++
    this.#cluster.stop()
    meanwhile()
    for (const id of ids) await this.#cluster.restart(id, 'wipe')
  }

  /** The leader may crash while it catches up. */
  async #takeOverAfterLoss(isUnclean: boolean): Promise<void> {
    const [random, cluster] = [this.#random, this.#cluster]
    const { id } = cluster.leader
    this.#plain.blur()
    this.#world.slowDiskChance = 0.3
    while (random.chance(0.4)) {
      await this.#world.sleep(random.integer(0, 300))
      const crash = random.pick<Crash>(['process', 'power'])
      await cluster.restart(id, crash, () => this.#appoint(id, isUnclean))
    }
    await this.#world.sleep(300)
    this.#changeWeather({ isCalm: true })
    await this.#world.until('the leader has caught up', () => cluster.isLed)
    const { startOffset = 0, endOffset = 0 } = cluster.metadata.state ?? {}
    await this.#plain.adopt(cluster.leader.log, Math.max(startOffset, endOffset))
    await this.#producers.replaceAfterLoss()
    await this.#commit()
    this.report.losses++
  }

  #deleteRecords(): void {
    const [plain, { log }] = [this.#plain, this.#cluster.leader]
    const { era } = plain
    const offset = this.#random.integer(0, log.highWatermark * 1.2)
    if (!log.tiered) return
    const before = Math.min(offset, log.highWatermark)
    plain.deletableEnd(before)
    const confirm = () => {
      const isKept = era === plain.era && this.#kind !== 'off and on'
      if (isKept) plain.deletedEnd = Math.max(plain.deletedEnd, before)
    }
    this.#world.spawn(
      log.tiered.deleteRecords(before).then(confirm, (error: unknown) => {
        if (!(error instanceof BrokerError)) throw error
      }),
    )
  }

  async #turnTiering(): Promise<void> {
    const { metadata, leader } = this.#cluster
    do {
      const isOn = isTiered(metadata.image, 't')
      this.#plain.blur(isOn ? metadata.state?.endOffset : 0)
      metadata.configure({ 'remote.storage.enable': !isOn })
      leader.learn()
      await this.#world.sleep(this.#random.pick([0, 2000]))
    } while (!isTiered(metadata.image, 't') && this.#random.chance(0.7))
  }

  async #recoverQuorum(): Promise<void> {
    if (this.#copies.length === 0) return
    const copy = this.#random.pick(this.#copies.splice(0).slice(-25))
    this.#plain.blur()
    this.#cluster.metadata.recoverFrom(copy)
    for (const broker of this.#cluster.brokers) {
      broker.isStale = false
      broker.learn()
    }
    await this.#takeOver()
  }

  /** Only when all have the tombstones, which is what delete.retention.ms is for. */
  async #compact(): Promise<void> {
    await this.#commit(ids)
    for (const { log } of this.#cluster.brokers) await log.flush()
    for (const broker of this.#random.some(this.#cluster.brokers, 0.7)) await broker.compact()
  }

  #deliver(): void {
    const offset = this.#plain.committedEnd - this.#random.integer(0, 30)
    for (const { log } of this.#cluster.brokers) log.keepFrom = Math.max(0, offset)
  }

  /** On a copy of the bucket, as if the cluster had been lost at this moment. */
  async #tryRestore(): Promise<void> {
    const [plain, cluster] = [this.#plain, this.#cluster]
    const { backedUpAtMs = -1 } = (await cluster.status()) ?? {}
    if (cluster.metadata.image.backup.sequence === 0) return
    const promised = plain.commits.findLast(({ atMs }) => atMs < backedUpAtMs)?.end ?? 0
    const trial = await cluster.restored([1], new MemoryBucket(this.#world, cluster.bucket.objects))
    const end = trial.metadata.state?.restoredEnd ?? 0
    if (this.#isUploaded && promised > Math.max(end, plain.deletableEnd())) {
      violated(6, `${promised} was promised, and ${end} is restored`)
    }
    const [missing] = inventory(trial).missing
    if (missing !== undefined && this.#kind !== 'recoveries') violated(6, `${missing} is gone`)
    // Rounds take back the uploads that this backup of the metadata had forgotten.
    trial.hasRounds = this.#kind === 'recoveries'
    trial.metadata.configure({ 'retention.ms': -1, 'retention.bytes': -1 })
    await trial.start()
    await trial.commit()
    const caughtUpEnd = trial.leader.log.logStartOffset
    if (trial.hasRounds) await this.#world.sleep(2000)
    await plain.checkWhole(6, trial.leader.log, Math.max(end, caughtUpEnd))
    trial.stop()
    this.report.restores++
  }

  async #restoreCluster(): Promise<void> {
    const old = this.#cluster
    const { clusterId, backup } = old.metadata.image
    if (backup.sequence === 0) return
    this.#plain.era++
    old.stop()
    this.#changeWeather({ isCalm: true })
    await this.#world.sleep(old.bucket.lateMsMax)
    this.#cluster = await old.restored(ids, old.bucket)
    this.#cluster.config.retiredClusters = [clusterId, ...backup.formerClusters]
    // Objects in a folder that the backup does not know stay, as all unknown ones do.
    const known = [...this.#cluster.metadata.image.remoteLogs.values()]
    const isKnown = (key: string) => known.some(({ folder }) => key.includes(`/${folder}/`))
    await old.bucket.remove(old.bucket.keys('/0/').filter((key) => !isKnown(key)))
    await this.#cluster.start()
    await this.#takeOverAfterLoss(false)
  }

  async #restoreTopic(): Promise<void> {
    const { metadata } = this.#cluster
    const { topicId, state } = metadata
    if (state === undefined) return
    await this.#wipeAll(() => {
      metadata.deleteTopic()
      metadata.apply(restoreTopic(metadata.image, { topicId, name: 't' }, metadata.context))
    })
    await this.#takeOverAfterLoss(false)
  }

  async #heal(): Promise<void> {
    const { metadata, bucket } = this.#cluster
    this.#note('heal')
    this.#changeWeather({ isCalm: true })
    this.#cluster.config.deletedTopicMs = 0
    metadata.configure({ 'retention.ms': -1, 'retention.bytes': -1 })
    await this.#producers.replace()
    await this.#commit(ids)
    // The metadata may have forgotten deletions whose objects are gone.
    if (this.#kind === 'recoveries') {
      await wholeLog(this.#cluster.leader.log).deleteRecords(this.#plain.vagueEnd)
    }
    await this.#world.sleep(
      this.#cluster.config.retiredClusters.length > 0 ? silenceMs + 10_000 : bucket.lateMsMax,
    )
    // A new leader sweeps at once; the old one would find late writes only on the next day.
    await this.#elect()
    await this.#commit(ids)
    await this.#commit(ids)
    await this.#world.sleep(20_000)
  }

  async #checkAtRest(): Promise<void> {
    const cluster = this.#cluster
    const { state } = cluster.metadata
    this.#note('at rest')
    for (const { log } of cluster.brokers) await this.#plain.checkWhole(1, log, log.logEndOffset)
    const { orphans, missing } = inventory(cluster)
    if (orphans.length + missing.length > 0) violated(7, JSON.stringify({ orphans, missing }))
    const sinceMs = this.#world.nowMs()
    await this.#world.sleep(3000)
    if (cluster.metadata.state !== state) violated(8, 'an idle log is committed again')
    const status = await cluster.status()
    if (status?.problem || (this.#isUploaded && (status?.backedUpAtMs ?? -1) < sinceMs)) {
      violated(8, `the status stays ${JSON.stringify(status)}`)
    }
    await this.#tryRestore()
  }

  async #checkDeletion(): Promise<void> {
    const cluster = this.#cluster
    const slow = { intervalMs: lateWriteMs / 2, backupLagMs: 10 * lateWriteMs, deletedTopicMs: 1 }
    cluster.config = { ...cluster.config, ...slow }
    cluster.metadata.deleteTopic()
    for (const { process } of cluster.brokers.slice(1)) process.kill()
    await this.#world.sleep(4 * lateWriteMs)
    // A claim stays if its removal has failed.
    const keys = cluster.bucket.keys().filter((key) => !key.includes('/claim-'))
    if (keys.length > metadataBackupsKept + 1) violated(7, `the bucket keeps ${keys.join()}`)
    if (cluster.metadata.image.remoteLogs.size > 0) violated(8, 'the topic is never forgotten')
  }
}
