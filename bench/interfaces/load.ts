// What a row of the bench gets: a new topic, values, the addresses, and the clock. Each row
// prepares what it needs, and measures only its own work.

import { randomInt } from 'node:crypto'
import type { SamsaClient } from '@samsa/client/client'
import type { Cluster } from '../../test/support/conformance/cluster.ts'

export type Compression = 'none' | 'gzip' | 'zstd'

/** Names are `interface action variant`, so that a pattern can choose by each part. */
export type Rows = Readonly<Record<string, (load: Load) => Promise<void>>>

export interface LoadOptions {
  readonly cluster: Cluster
  readonly client: SamsaClient
  readonly topic: string
  /** For files. */
  readonly dir: string
  readonly values: readonly Buffer[]
  readonly durationMs: number
  /** `work` resolves with its number of records. The pids are clients that outlive it. */
  readonly measure: (work: () => Promise<number>, ...pids: number[]) => Promise<void>
}

/** What a fast reader takes in a second, and what a writer may put on the disk in one. */
const recordsPerMs = 400
const bytesPerMs = 100_000

export class Load {
  readonly cluster: Cluster
  readonly client: SamsaClient
  readonly topic: string
  readonly dir: string
  /** Records of a backlog, and the most that a writer sends. */
  readonly countMax: number
  /** Records that a batching client has under way: a thousand, or 4 MB. */
  readonly window: number
  /** Records of a request to HTTP or RocketMQ: a hundred, or 1 MB. */
  readonly batch: number
  readonly #options: LoadOptions
  #turn = 0
  #isOver = false

  constructor(options: LoadOptions) {
    const valueBytes = options.values[0]?.length ?? 1
    this.#options = options
    this.cluster = options.cluster
    this.client = options.client
    this.topic = options.topic
    this.dir = options.dir
    this.countMax = Math.ceil(options.durationMs * Math.min(recordsPerMs, bytesPerMs / valueBytes))
    this.window = Math.min(1_000, Math.ceil(4e6 / valueBytes))
    this.batch = Math.min(100, Math.ceil(1e6 / valueBytes))
  }

  get isOver(): boolean {
    return this.#isOver
  }

  value(): Buffer {
    const { values } = this.#options
    return values[this.#turn++ % values.length] as Buffer
  }

  values(count: number): Buffer[] {
    return Array.from({ length: count }, () => this.value())
  }

  measure(work: () => Promise<number>, ...pids: number[]): Promise<void> {
    setTimeout(() => (this.#isOver = true), this.#options.durationMs).unref()
    return this.#options.measure(work, ...pids)
  }

  /** Until the time is over. `step` resolves with its number of records, and with 0 at the end. */
  async repeat(concurrency: number, step: () => Promise<number>, countMax = this.countMax) {
    let count = 0
    const loop = async () => {
      for (let done = 1; done > 0 && count < countMax && !this.isOver; count += done) {
        done = await step()
      }
    }
    await Promise.all(Array.from({ length: concurrency }, loop))
    return count
  }

  /** Measures calls that each write one record. */
  write(concurrency: number, send: (value: Buffer) => Promise<unknown>): Promise<void> {
    return this.measure(() => this.repeat(concurrency, () => send(this.value()).then(() => 1)))
  }

  /** Measures a reader that is called for each record, until it has `count` or the time is over. */
  read(count: number, start: (onRecord: () => void) => unknown): Promise<void> {
    return this.measure(async () => {
      const { promise, resolve } = Promise.withResolvers<number>()
      let read = 0
      await start(() => {
        if (++read === count || this.isOver) resolve(read)
      })
      return promise
    })
  }

  async createTopic(): Promise<void> {
    await this.client.createTopic(this.topic, { partitions: 1 })
  }

  /** Creates the topic with a backlog, and resolves with its number of records. */
  async fill(compression: Compression = 'none', count = this.countMax): Promise<number> {
    await this.createTopic()
    const producer = this.client.producer({ compression })
    for (let left = count; left > 0; left -= this.window) {
      const values = this.values(Math.min(left, this.window))
      await Promise.all(values.map((value) => producer.send({ topic: this.topic, value })))
    }
    await producer.close()
    return count
  }

  /** The listener's address: at a node that does not lead the topic, if there is one. */
  async addressOf(listener: string, topic = this.topic): Promise<string> {
    const { topics } = await this.client.describeTopics([topic])
    const leader = topics[0]?.partitions[0]?.leader
    const node = this.cluster.nodes.find(({ id }) => id !== leader) ?? this.cluster.first
    return node.bootstrapOf(listener)
  }
}

/** JSON of exactly that size on one line, new in each run. It compresses to about a quarter. */
export function randomValues(sizeBytes: number): Buffer[] {
  const item = () => ({ sku: `sku-${randomInt(1e5)}`, n: randomInt(9), eur: randomInt(1e4) / 100 })
  return Array.from({ length: Math.min(5_000, Math.ceil(4e6 / sizeBytes)) }, () => {
    const items = Array.from({ length: Math.max(0, Math.floor((sizeBytes - 50) / 42)) }, item)
    const order = { id: randomInt(1e12), items, note: '' }
    order.note = 'with care '.repeat(sizeBytes).slice(0, sizeBytes - JSON.stringify(order).length)
    return Buffer.from(JSON.stringify(order))
  })
}
