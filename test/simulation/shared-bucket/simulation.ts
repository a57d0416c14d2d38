// Up to three running clusters on one bucket, with equal ids, restores, copied configs and stale
// brokers. The invariants: (1) no two write under one name; (2) a backup goes only after a config
// has retired its cluster and that has been silent; (3) the bucket has all that a backup or a
// running cluster names; (4) a restore returns that cluster's records; (5) `latest` takes no
// cluster that has a descendant; (6) in the end, what nobody needs is deleted.

import { BucketError } from '@samsa/broker/features/tiering/bucket/bucket'
import { BrokerError } from '@samsa/broker/runtime/errors'
import { decodeCopyFile, imageOfCopy } from '@samsa/controller/recovery/copy'
import { consume, inventory, inventoryOf } from '../../support/tiering/contents.ts'
import { silenceMs } from '../../support/tiering/model-broker.ts'
import { Scene } from '../../support/tiering/scene.ts'
import { MemoryBucket, World } from '../../support/tiering/world.ts'
import { violated } from '../shared/violation.ts'

const steps = 60
const runningMax = 3

interface Member {
  readonly scene: Scene
  /** By offset. */
  readonly values: string[]
  isRunning: boolean
  /** The time of its latest backup; null before the first one. */
  backedUpAtMs: number | null
}

export class SharedBucket {
  readonly report = { restores: 0, namesakes: 0, refusals: 0, retirements: 0 }
  readonly #world: World
  readonly #store: MemoryBucket
  readonly #ids: readonly string[]
  readonly #writers = new Map<string, MemoryBucket>()
  readonly #retired = new Set<string>()
  #members: Member[] = []
  #written = 0

  constructor(seed: number) {
    this.#world = new World(seed)
    this.#store = new MemoryBucket(this.#world)
    this.#ids = [this.#world.newUuid(), this.#world.newUuid()]
  }

  async run(): Promise<SharedBucket['report']> {
    const { random } = this.#world
    const actions: [number, (one: Member) => unknown][] = [
      [8, (one) => this.#produce(one)],
      [4, (one) => this.#trim(one)],
      [3, (one) => this.#retire(one, random.some(this.#names))],
      [2, (one) => this.#depose(one)],
      [2, (one) => this.#lose(one)],
      [2, ({ scene }) => Object.assign(scene.bucket, { failureChance: random.pick([0, 0.1]) })],
      [0.3, ({ scene }) => scene.metadata.deleteTopic()],
    ]
    const weighted = actions.flatMap(([weight, act]) =>
      Array.from({ length: weight * 10 }, () => act),
    )
    await this.#world.run(async () => {
      await Promise.all([this.#found(), random.chance(0.5) && this.#found()])
      for (let step = 0; step < steps; step++) {
        const running = this.#running
        if (running.length === 0 || (running.length < runningMax && random.chance(0.25))) {
          await (this.#names.length > 0 && random.chance(0.8) ? this.#restore() : this.#found())
        } else await random.pick(weighted)(random.pick(running))
        await this.#pass(random.pick([30, 1000, 4000]))
      }
      for (const member of this.#members) await this.#checkRestore(member)
      await this.#checkEnd()
    })
    return this.report
  }

  get #running(): Member[] {
    return this.#members.filter(({ isRunning }) => isRunning)
  }

  /** Of those with a backup. */
  get #names(): string[] {
    return this.#members.filter((one) => one.backedUpAtMs !== null).map(({ scene }) => scene.name)
  }

  /** A cluster's own way to the store. */
  #access(): MemoryBucket {
    const bucket = Object.assign(new MemoryBucket(this.#world), { objects: this.#store.objects })
    bucket.delayMsMax = this.#world.random.pick([2, 20])
    bucket.before = (request, key) => {
      if (request !== 'put' || key.includes('/claim-')) return
      const [name = ''] = key.replace(/^backups\//, '').split('/')
      const other = this.#writers.get(name) ?? bucket
      // A name is free again once nothing is left of it.
      if (
        other !== bucket &&
        this.#store.keys(`${name}/`).some((one) => !one.includes('/claim-'))
      ) {
        this.#world.spawn(Promise.resolve().then(() => violated(1, `two write ${key}`)))
      }
      this.#writers.set(name, bucket)
    }
    return bucket
  }

  /** Null if the cluster refuses to start. */
  async #begin(bucket: MemoryBucket, config: Partial<Scene['config']>): Promise<Scene | null> {
    const [world, clusterId] = [this.#world, this.#world.random.pick(this.#ids)]
    try {
      const place = { world, bucket, ids: [1, 2], clusterId }
      const scene = await Scene.begun(place, { deletedTopicMs: 5000, ...config })
      scene.logConfig = { fileDeleteDelayMs: 3000 }
      return scene
    } catch (error) {
      if (!(error instanceof BucketError)) throw error
      this.report.refusals++
      return null
    }
  }

  async #found(): Promise<void> {
    const { random } = this.#world
    const bucket = Object.assign(this.#access(), { isDown: random.chance(0.3) })
    const scene = await this.#begin(bucket, { ignoredClusters: random.some(this.#names, 0.8) })
    bucket.isDown = false
    if (scene !== null) await this.#join(scene, [])
  }

  async #restore(): Promise<void> {
    const { random } = this.#world
    const names = this.#names
    const restoreFrom = random.pick(['latest', ...names, ...names])
    const ignoredClusters = random.some(names, restoreFrom === 'latest' ? 0.3 : 0.9)
    const { retiredClusters } = random.pick(this.#members).scene.config
    const scene = await this.#begin(this.#access(), {
      restoreFrom,
      ignoredClusters,
      retiredClusters,
    })
    if (scene === null) return
    const [from] = scene.metadata.image.backup.formerClusters
    const isHeir = ({ scene: { name, metadata } }: Member) =>
      !ignoredClusters.includes(name) && metadata.image.backup.formerClusters.includes(from ?? '')
    if (restoreFrom === 'latest' && this.#members.some(isHeir)) violated(5, `${from} has an heir`)
    const origin = this.#members.find((one) => one.scene.name === from)
    await this.#join(scene, origin?.values.slice(0, scene.metadata.state?.restoredEnd ?? 0) ?? [])
    this.report.restores++
  }

  async #join(scene: Scene, values: string[]): Promise<void> {
    await scene.serve()
    await this.#world.until('it has a backup', () => scene.metadata.image.backup.atMs > 0)
    this.#members.push({ scene, values, isRunning: true, backedUpAtMs: null })
    if (scene.name !== scene.metadata.image.clusterId) this.report.namesakes++
    this.#check()
  }

  async #produce({ scene, values }: Member): Promise<void> {
    if (scene.metadata.topicId === '') return
    for (let left = this.#world.random.integer(1, 8); left > 0; left--) {
      const value = `value ${this.#written++}`
      values[scene.leader.log.logEndOffset] = value
      await scene.write([['key', value]])
    }
    await scene.commit([])
  }

  async #trim({ scene }: Member, share = this.#world.random.between(0.3, 1.3)): Promise<void> {
    if (scene.metadata.topicId === '') return
    const end = scene.leader.log.highWatermark
    await scene.whole
      .deleteRecords(Math.min(end, Math.floor(end * share)))
      .catch((error: unknown) => {
        if (!(error instanceof BrokerError)) throw error
      })
  }

  /** Also of clusters that run. */
  #retire({ scene }: Member, names: readonly string[]): void {
    scene.config = { ...scene.config, retiredClusters: [...scene.config.retiredClusters, ...names] }
    for (const name of names) this.#retired.add(name)
  }

  /** The former leader learns nothing, and goes on with its uploads and sweeps. */
  async #depose({ scene }: Member): Promise<void> {
    if (scene.metadata.topicId === '') return
    await scene.commit()
    const former = scene.leader
    former.isStale = former.id !== 1 || this.#world.random.chance(0.3)
    await scene.elect(3 - former.id, [])
  }

  #lose(member: Member): void {
    member.scene.stop()
    member.isRunning = false
  }

  async #pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 1000) {
      await this.#world.sleep(Math.min(left, 1000))
      this.#check()
    }
  }

  #backupOf({ scene }: Member) {
    const content = this.#store.objects.get(this.#store.keys(`backups/${scene.name}/`).at(-1) ?? '')
    return content === undefined ? null : imageOfCopy(decodeCopyFile(content))
  }

  #check(): void {
    for (const member of this.#members) {
      const { scene } = member
      const backup = this.#backupOf(member)
      if (backup === null) {
        const silentMs = this.#world.nowMs() - (member.backedUpAtMs ?? Number.POSITIVE_INFINITY)
        if (!this.#retired.has(scene.name) || silentMs < silenceMs) violated(2, scene.name)
        this.#lose(member)
        this.#members = this.#members.filter((one) => one !== member)
        this.report.retirements++
        continue
      }
      member.backedUpAtMs = backup.backup.atMs
      const state = backup.remoteLogs.get(`${backup.topicsByName.get('t')?.id}/0`)
      const { missing } = inventoryOf(this.#store, state)
      const [lacked] = member.isRunning ? [...missing, ...inventory(scene).missing] : missing
      if (lacked !== undefined) violated(3, `${scene.name} lacks ${lacked}`)
    }
  }

  /** On a copy of the bucket. */
  async #checkRestore(member: Member): Promise<void> {
    const backup = this.#backupOf(member)
    const state = backup?.remoteLogs.get(`${backup.topicsByName.get('t')?.id}/0`)
    if (state === undefined) return
    const bucket = new MemoryBucket(this.#world, this.#store.objects)
    const wishes = { restoreFrom: member.scene.name, ignoredClusters: this.#names }
    const trial = await (await Scene.begun({ world: this.#world, bucket }, wishes)).serve()
    const found = (await consume(trial.leader.log)).map(({ value }) => value).join()
    trial.stop()
    const wanted = member.values.slice(state.startOffset, state.endOffset).join()
    if (found !== wanted) violated(4, `${member.scene.name} has ${found}, not ${wanted}`)
  }

  /** One cluster is left, retires the others, and deletes all its records. */
  async #checkEnd(): Promise<void> {
    const last = this.#running.findLast(({ scene }) => scene.metadata.state !== undefined)
    if (last === undefined) return
    const { scene } = last
    for (const member of this.#running) if (member !== last) this.#lose(member)
    const clusters = [scene.name, ...scene.metadata.image.backup.formerClusters]
    scene.bucket.failureChance = 0
    await scene.commit()
    this.#retire(last, [...this.#names, ...clusters])
    await this.#pass(silenceMs + scene.bucket.lateMsMax)
    await this.#produce(last)
    await this.#pass(2000)
    await this.#trim(last, 1)
    await this.#pass(20_000)
    const left = clusters.flatMap((name) => this.#store.keys(`${name}/${scene.state.folder}/data-`))
    if (left.length > 0) violated(6, `${left.join()} stay`)
  }
}
