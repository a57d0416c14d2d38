// The tables on one broker: finds its duties in the metadata, and gives their jobs to the thread,
// one at a time, so that its memory is that of one job. Owns the duties and the thread.

import { randomUUID } from 'node:crypto'
import { isNamed } from '@samsa/controller/bucket/name'
import type { MetadataImage } from '@samsa/controller/image'
import type { Table } from '@samsa/controller/tables/fields'
import { noProgress, tableOffsetOf, topicsWithTables } from '@samsa/controller/tables/state'
import { limitText, nodeLimitFor } from '../../config/memory-budgets.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import { Waiters } from '../../runtime/pause.ts'
import type { FeatureContext, LoadedGateway } from '../feature.ts'
import { type BucketAccess, bucketConfig } from '../tiering/config.ts'
import { TableAdmin } from './admin.ts'
import { catalogSource } from './catalog-source.ts'
import { tablesConfig, tablesMemoryBytesMin } from './config.ts'
import { Duty, type JobKind } from './duty.ts'
import { BrokerHost } from './host.ts'
import { isMoved, needsCopy, ownLocation } from './location.ts'
import { TableThread } from './thread/table-thread.ts'
import type { CatalogSource, Job } from './types.ts'

/** The longest time until a change of the metadata, or a new record, is noticed. */
const checkEveryMs = 250
/** Without a duty, the thread stays this long for the next reader of the catalog. */
const idleThreadMs = 10_000
/** A thread that is silent for this long hangs in a call to the store. */
const silenceMsMax = 120_000

/** A new or restored cluster first takes a name in its bucket, which is no failure for so long. */
const namingMsMax = 30_000

export class Tables {
  /** By topic. */
  readonly duties = new Map<string, Duty>()
  readonly host: BrokerHost
  readonly admin: TableAdmin
  readonly catalog: CatalogSource
  readonly #node: FeatureContext
  readonly #thread: TableThread
  readonly #waiters: Waiters
  /** How far each log was compacted at the last check. */
  readonly #cleanedTo = new WeakMap<PartitionLog, number>()
  #asking = { configs: null as MetadataImage['configs'] | null, topics: [] as string[] }
  #running: Promise<void> | null = null
  readonly #openedAtMs: number
  #usedAtMs = 0
  #isClosed = false

  constructor(node: FeatureContext, { gateway, reader }: LoadedGateway) {
    const { catalog } = node.config().of(tablesConfig)
    this.#node = node
    this.#openedAtMs = this.#nowMs
    this.host = new BrokerHost(node, reader)
    this.#thread = new TableThread(this.host, () => ({ bucket: this.#bucket, catalog }))
    this.#waiters = new Waiters(node.services().timers)
    this.admin = new TableAdmin(node, gateway, this)
    this.catalog = catalogSource(node, this.host, (table, url) => {
      this.#usedAtMs = this.#nowMs
      return this.#thread.load(table, url)
    })
    this.#run().catch(node.onFault)
  }

  /** Brings the duties up to date, and begins a job if one is due. */
  check(): void {
    if (this.#isClosed) return
    const image = this.#node.metadata()
    if (image.configs !== this.#asking.configs) {
      this.#asking = { configs: image.configs, topics: topicsWithTables(image) }
    }
    const names = new Set([...this.#asking.topics, ...image.tables.keys()])
    for (const name of this.duties.keys()) if (!names.has(name)) this.duties.delete(name)
    for (const name of names) this.#updateDuty(image, name)
    if (this.duties.size > 0) this.#usedAtMs = this.#nowMs
    if (this.#running === null) this.#beginJob()
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#waiters.close()
    await this.#thread.stop()
  }

  get #nowMs(): number {
    return this.#node.services().clock.monotonicMs()
  }

  get #bucket(): BucketAccess {
    const { bucket } = this.#node.config().of(bucketConfig)
    if (bucket === null) throw new Error(this.#node.config().of(tablesConfig).obstacle ?? '')
    return bucket
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      this.check()
      if (this.#running === null && this.#nowMs - this.#usedAtMs > idleThreadMs)
        await this.#thread.stop()
      await this.#waiters.wait(checkEveryMs)
    }
  }

  #updateDuty(image: MetadataImage, name: string): void {
    const { nodeId, replicas, topicConfig } = this.#node
    const topic = topicConfig(name).table === null ? undefined : image.topicsByName.get(name)
    const local = (topic?.partitions ?? []).flatMap(
      ({ index }) => replicas().find(topic?.id ?? '', index) ?? [],
    )
    const led = local.flatMap(({ leading }) => leading ?? [])
    const table = this.host.table(name)
    const live = () =>
      [...image.brokers.values()].filter(({ fenced }) => !fenced).map(({ id }) => id)
    const isChanging = table !== undefined && (table.isDropped || needsCopy(this.#node, table))
    const isOwner = (isChanging ? Math.min(...live()) : topic?.partitions[0]?.leader) === nodeId
    if (led.length === 0 && !isOwner) this.duties.delete(name)
    else {
      const create = () => new Duty(this.#node, name, () => this.host.table(name))
      const duty = this.duties.getOrInsertComputed(name, create)
      duty.update(led, isOwner)
      duty.obstacle = this.#obstacleFor(duty, table)
    }
    for (const { log, leading } of local)
      if (log) this.#holdCompaction(image, log, leading !== null)
  }

  /** Also on followers, which compact by themselves, and may lead next. */
  #holdCompaction(image: MetadataImage, log: PartitionLog, isLed: boolean): void {
    const [offset, to = 0] = [tableOffsetOf(image, log) ?? 0, log.cleanedTo]
    const from = Math.max(offset, this.#cleanedTo.get(log) ?? to)
    log.tableEnd = offset
    this.#cleanedTo.set(log, to)
    const duty = this.duties.get(log.topic)
    if (duty === undefined || !isLed || to <= from) return
    duty.totals.compactedOffsets += to - from
    duty.reportGap({ partition: log.partition, from, to })
  }

  #obstacleFor({ topic: name, isOwner }: Duty, table: Table | undefined): string {
    const config = this.#node.config()
    if (this.#running !== null && this.#nowMs - this.host.heardAtMs > silenceMsMax) {
      return `${this.#bucket.url} does not respond: check its server and the network`
    }
    if ((config.memory.limitBytes ?? Infinity) < tablesMemoryBytesMin) {
      const node = `node ${config.parentNodeId ?? config.nodeId}`
      const limit = limitText(nodeLimitFor(tablesMemoryBytesMin, config))
      const orFewer = config.brokerCount > 1 ? ', or fewer brokers (samsa.brokers),' : ''
      return `${node} needs a memory limit of at least ${limit}${orFewer} to write tables`
    }
    // Readers of a table need only the ordinary right.
    if ((config.internalTopics.get(name)?.readRight ?? 'ordinary') !== 'ordinary') {
      return `the internal topic ${name} can have no table: remove its table.enable`
    }
    const isLate = this.#nowMs - this.#openedAtMs > namingMsMax
    if (isLate && !isNamed(this.#node.metadata()) && config.of(tablesConfig).obstacle === null) {
      return 'the cluster has not written to its bucket yet: see samsa backup status'
    }
    if (table?.isDropped) return ''
    if (table && isMoved(this.#node, table) && !(isOwner && needsCopy(this.#node, table))) {
      const fix = 'give all brokers the same one, or drop a table of an outside catalog'
      return `${table.location} is not in the samsa.bucket of broker ${config.nodeId}: ${fix}`
    }
    return config.of(tablesConfig).obstacle ?? ''
  }

  #beginJob(): void {
    if (!isNamed(this.#node.metadata())) return
    const [next] = [...this.duties.values()]
      .flatMap((duty) => {
        const due = duty.obstacle === '' ? duty.due() : null
        return due === null ? [] : { duty, ...due }
      })
      .sort((a, b) => a.sinceMs - b.sinceMs)
    if (next === undefined) return
    const { duty, kind } = next
    this.host.heardAtMs = this.#nowMs
    const work = async () => this.#thread.run(await this.#jobOf(duty, kind))
    this.#running = duty.run(kind, work).then(() => {
      this.#running = null
      this.#waiters.wake()
    })
  }

  async #jobOf(duty: Duty, kind: JobKind): Promise<Job> {
    const { metadata, topicConfig } = this.#node
    const table = this.host.table(duty.topic) ?? (await this.#create(duty.topic))
    if (kind === 'drop' || kind === 'copy')
      return { kind, table, ...ownLocation(this.#node, table) }
    const [config, topicId] = [topicConfig(duty.topic).table, duty.led[0]?.topicId]
    if (config === null || topicId === undefined) throw new Error('the table has stopped')
    if (kind !== 'append') return { kind, table, config }
    // The longest lag first, as a round may end before every partition has had its turn.
    const partitions = duty.led
      .map((one) => ({
        index: one.index,
        endOffset: one.log.lastStableOffset,
        lag: duty.lagOf(one),
      }))
      .sort((a, b) => b.lag - a.lag)
    const generation = metadata().backup.formerClusters.length
    return { kind, table, config, topicId, generation, partitions }
  }

  async #create(name: string): Promise<Table> {
    const { namespace, catalog } = this.#node.config().of(tablesConfig)
    const id = randomUUID().slice(-12)
    const { table } = await this.host.swap({
      name,
      id,
      version: 0,
      namespace,
      catalog: catalog?.url ?? '',
      ...ownLocation(this.#node, { name, id, folder: '' }),
      rowsMetadata: '',
      errorsMetadata: '',
      restoredTopics: [],
      progress: noProgress,
      isDropped: false,
      isRemoved: false,
    })
    if (table === null || table.isDropped) throw new Error('the table has stopped')
    return table
  }
}
