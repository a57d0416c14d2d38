// Three nodes that run the real `Sessions` and the gateway's connections, on simulated time,
// streams, metadata and logs.

import type { MetadataImage } from '@samsa/controller/image'
import { mqttSessionsTopic } from '@samsa/controller/topic-names'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import type {
  KeyValueRecord,
  PartitionWriter,
} from '../../../broker/coordinator/partition-writer.ts'
import { Owners } from '../../../broker/features/mqtt/owners.ts'
import { Sessions, type SessionsOptions } from '../../../broker/features/mqtt/sessions.ts'
import { sessionPartitions } from '../../../broker/features/mqtt/topics.ts'
import {
  type AnyService,
  type Carrier,
  Connection,
  type Served,
} from '../../../broker/peer/gateway/connection.ts'
import type { Gateway } from '../../../broker/peer/gateway/service.ts'
import { BrokerError } from '../../../broker/runtime/errors.ts'
import { type MetricsRegistry, Registry } from '../../../broker/runtime/prometheus.ts'
import { noAudit } from '../../support/rights/fake-caller.ts'
import { drain } from '../shared/drain.ts'
import { EventQueue } from '../shared/event-queue.ts'
import { Random } from '../shared/random.ts'
import { SimulatedProcess } from '../shared/simulated-process.ts'
import { type Call, Topics } from './topics.ts'

export interface Node {
  readonly id: number
  readonly process: SimulatedProcess
  readonly sessions: Sessions
  readonly registry: MetricsRegistry
  readonly services: Map<string, Served>
  readonly outgoing: Map<number, Connection>
  readonly incoming: Map<number, Connection>
  readonly learn: (image: MetadataImage) => void
}

export class Cluster {
  readonly events = new EventQueue()
  readonly topics = new Topics()
  readonly random: Random
  readonly nodes: Node[] = []
  readonly fenced = new Set<number>()
  /** Their logs are always compacted. */
  readonly shards = Array.from({ length: sessionPartitions }, (_, index) => ({
    leader: index % 3,
    leaderEpoch: 0,
    records: new Map<string, KeyValueRecord>(),
  }))
  failureChance = 0
  takesWrites = true
  /** Of the sessions' topic. */
  segmentBytes = 32 * 2 ** 20
  sessionExpiryMs = -1
  writeCount = 0
  readonly #options: Partial<SessionsOptions>
  readonly #faults: unknown[] = []
  #lastId = 0
  readonly #logger = {
    debug: () => {},
    info: () => {},
    warn: () => {},
    error: (fields: { error?: unknown }) => this.#faults.push(fields.error),
  }

  constructor(seed: number, options: Partial<SessionsOptions> = {}) {
    this.random = new Random(seed)
    this.#options = options
    for (const id of [0, 1, 2]) this.nodes.push(this.#start(id))
    this.announce()
  }

  node(id: number): Node {
    return this.nodes[id] as Node
  }

  async run(durationMs: number): Promise<void> {
    const untilMs = this.events.nowMs + durationMs
    this.events.after(durationMs, () => {})
    do {
      // One turn for a write queue, and one for its senders.
      await drain()
      await drain()
      if (this.#faults.length > 0) throw this.#faults[0]
    } while (this.events.next(untilMs))
  }

  #delayMs(): number {
    return this.random.between(0, this.random.chance(this.failureChance) ? 200 : 8)
  }

  /** Delays what is passed to it, and keeps its order. */
  pipe(to: SimulatedProcess): (arrive: () => void) => void {
    const queue: (() => void)[] = []
    return (arrive) => {
      queue.push(arrive)
      to.after(this.#delayMs(), () => queue.shift()?.())
    }
  }

  /** Moves the shards of a node to others, or back to it in a new epoch. */
  elect(from: number): void {
    for (const shard of this.shards.filter(({ leader }) => leader === from)) {
      shard.leader = this.random.pick(this.nodes.filter(({ id }) => !this.fenced.has(id))).id
      shard.leaderEpoch++
    }
    this.announce()
  }

  cut(id: number): void {
    const { process, outgoing, incoming } = this.node(id)
    for (const each of [...outgoing.values(), ...incoming.values()]) process.take(() => each.lose())
  }

  restart(id: number): void {
    const { process, sessions, services, outgoing, incoming } = this.node(id)
    process.kill()
    services.clear()
    for (const each of [...outgoing.values(), ...incoming.values()]) each.lose()
    sessions.close()
    this.nodes[id] = this.#start(id)
    this.elect(id)
  }

  announce(): void {
    const image = this.#image()
    for (const node of this.nodes) node.learn(image)
  }

  #image(): MetadataImage {
    const brokers = this.nodes.map(
      ({ id, process }) =>
        [id, { incarnationId: process.name, fenced: this.fenced.has(id) }] as const,
    )
    const partitions = this.shards.map((shard) => ({ ...shard }))
    return {
      brokers: new Map(brokers),
      topicsByName: new Map([[mqttSessionsTopic, { partitions }]]),
      topicsById: new Map([['mqtt', {}]]),
    } as unknown as MetadataImage
  }

  #start(id: number): Node {
    const process = new SimulatedProcess(`process ${++this.#lastId}`, this.events)
    const [call, toNode] = [this.#caller(process), this.pipe(process)]
    const services = new Map<string, Served>()
    const serve = (declaration: Served['declaration'] & { name: string }, service: AnyService) => {
      const { name } = declaration
      services.set(name, { declaration, service })
      return { linkTo: (to: number) => this.#connection(node, this.node(to)).link(name) }
    }
    const registry = new Registry()
    let image = this.#image()
    const sessions = new Sessions({
      nodeId: id,
      incarnationId: process.name,
      image: () => image,
      mqttConfig: () => ({ sessionExpiryMs: this.sessionExpiryMs }),
      gateway: { serve } as Gateway,
      writer: this.#writer(call),
      topicConfig: () => ({ segmentBytes: this.segmentBytes }),
      feed: this.topics.feed(call),
      sysStats: { messages: async () => [] },
      publisher: this.topics.publisher(call),
      producerIds: { next: () => call(() => ++this.#lastId, 'unsure') },
      owners: new Owners({ authorizer: () => null, audit: noAudit, metadata: () => image }),
      rights: { mayPublish: () => true, mayReceive: () => true },
      clock: { nowMs: () => Math.floor(process.nowMs), monotonicMs: () => process.nowMs },
      reachedMs: () => process.nowMs,
      timers: process,
      logger: this.#logger,
      registry,
      bytesMax: 2 ** 30,
      ...this.#options,
    })
    const learn = (next: MetadataImage) =>
      toNode(() => {
        image = next
        sessions.onMetadata()
      })
    const links = { services, outgoing: new Map(), incoming: new Map() }
    const node: Node = { id, process, sessions, registry, learn, ...links }
    return node
  }

  #caller(process: SimulatedProcess): Call {
    return async (work, how) => {
      await new Promise<void>((resolve) => {
        if (process.isAlive) this.events.after(this.#delayMs(), resolve)
      })
      try {
        const result = work()
        if (how !== 'unsure' || !this.random.chance(this.failureChance)) return result
        throw new BrokerError('REQUEST_TIMED_OUT', 'the answer is lost')
      } finally {
        await new Promise<void>((resolve) => process.after(this.#delayMs(), resolve))
      }
    }
  }

  #writer(call: Call): PartitionWriter {
    return {
      append: (partition, records, { leaderEpoch }) =>
        call(() => {
          const shard = this.shards[partition]
          if (!shard || shard.leaderEpoch !== leaderEpoch || !this.takesWrites) {
            throw new BrokerError('NOT_LEADER_OR_FOLLOWER', 'the write is refused')
          }
          if (encodeBatch(records).length > this.segmentBytes) {
            throw new BrokerError('RECORD_LIST_TOO_LARGE', 'the batch exceeds segment.bytes')
          }
          for (const record of records) {
            shard.records.delete(String(record.key))
            if (record.value !== null) shard.records.set(String(record.key), record)
          }
          return this.writeCount++
        }, 'unsure'),
      readAll: (partition, visitor) =>
        call(() => {
          for (const record of this.shards[partition]?.records.values() ?? []) {
            visitor.onRecord(record, { offset: 0, timestampMs: 0, transactionOf: null })
          }
        }, 'unsure'),
    }
  }

  #connection(from: Node, to: Node): Connection {
    const known = from.outgoing.get(to.id)
    if (known?.isLost === false) return known
    const [forth, back] = [this.pipe(to.process), this.pipe(from.process)]
    const end = (here: Node, pipe: typeof forth, other: () => Connection) => {
      const carrier: Carrier = {
        hasRoom: true,
        post: (envelope) => {
          const { bytes, ...rest } = envelope.payload
          const payload = { ...JSON.parse(JSON.stringify(rest)), bytes }
          pipe(() => other().receive({ ...envelope, payload }))
        },
        close: () => pipe(() => other().lose()),
      }
      const isOutgoing = pipe === forth
      const { services, process: timers } = here
      const options = { services, timers, logger: this.#logger, loadService: async () => {} }
      return new Connection(
        { ...options, isOutgoing, nodeId: (isOutgoing ? to : from).id },
        carrier,
      )
    }
    const near: Connection = end(from, forth, () => far)
    const far: Connection = end(to, back, () => near)
    from.outgoing.set(to.id, near)
    // The hello: a stream replaces the one before it, unless it was given up meanwhile.
    let isGreeted = false
    forth(() => {
      isGreeted = true
      if (near.isLost) return far.lose()
      to.incoming.get(from.id)?.lose()
      to.incoming.set(from.id, far)
    })
    from.process.after(1_000, () => isGreeted || near.lose())
    return near
  }
}
