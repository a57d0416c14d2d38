// Stores the records of a request, with acks=all and once, also through changes of the leader.
// Without an idempotency key they go to the node's producer, which batches those of many requests.
// With one, the records of each partition are one batch, whose producer is the key.

import { hash } from 'node:crypto'
import type { TopicImage } from '@samsa/controller/image'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { partitionOfKey } from '@samsa/proto/record/murmur2'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import { oneTimeFields } from '../../../log/producer/one-time.ts'
import type { TopicIdPartition } from '../../../peer/gateway/leader.ts'
import type { Leaders } from '../../../peer/gateway/leaders.ts'
import type { Producer } from '../../../peer/gateway/producer.ts'
import type { LinksOf } from '../../../peer/gateway/service.ts'
import { appendError, appendThen, checkAuthor } from '../../../protocols/shared/rules/appends.ts'
import type { Caller } from '../../../protocols/shared/rules/caller.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import type { calls } from '../calls.ts'
import { restConfig, windowKey } from '../config.ts'
import { codes, RestError, refusalOf, refuse, topicGone } from '../errors.ts'

export interface NewRecord {
  key: Buffer | null
  value: Buffer | null
  readonly headers: readonly RecordHeader[]
  readonly partition?: number | undefined
  readonly timestampMs?: number | undefined
  /** Also in its headers. It is dropped while a job with this id is pending or remembered. */
  readonly id?: string | undefined
}

export interface Stored {
  readonly partition: number
  /** -1 if the leader has not told it. */
  readonly offset: number
  readonly timestampMs: number
  /** An earlier request with the same idempotency key, or the same job id, has stored it. */
  readonly isRepeated?: boolean
}

export interface Idempotency {
  /** The key, with its user. */
  readonly name: string
  /** What a repeated request has in common with the first. */
  readonly content: readonly (string | Buffer)[]
}

interface Placing {
  readonly once?: Idempotency
  /** The partition of the records that have neither a key nor a partition. */
  readonly shared?: number
}

export interface WriterOptions {
  readonly services: Pick<
    BrokerServices,
    'authorizer' | 'config' | 'topicConfig' | 'metadata' | 'clock'
  >
  readonly producer: Pick<Producer, 'append'>
  readonly leaders: Leaders
  readonly keyedAppends: LinksOf<typeof calls.keyedAppends>
  readonly jobs: LinksOf<typeof calls.jobs>
}

type Result = Stored | RestError
type Placed = NewRecord & Omit<Stored, 'offset'>

export class Writer {
  readonly #options: WriterOptions
  #turn = 0

  constructor(options: WriterOptions) {
    this.#options = options
  }

  /** Throws for what is known to be refused. Call it before anything is stored. */
  check(
    caller: Caller,
    topic: TopicImage,
    { partition = 0, timestampMs, headers }: NewRecord,
  ): void {
    const { name, partitions } = topic
    const { services } = this.#options
    checkAuthor(services, caller, { topic: name, headers })
    if (partition >= partitions.length) {
      refuse('noPartition', `${name} has the partitions 0 to ${partitions.length - 1}`)
    }
    if (timestampMs === undefined) return
    // The leader takes the timestamps of a node's producer for that node's, and would replace them.
    const config = services.topicConfig(name)
    const aheadMs = timestampMs - services.clock.nowMs()
    const isTimely =
      aheadMs <= config.messageTimestampAfterMaxMs && -aheadMs <= config.messageTimestampBeforeMaxMs
    if (isTimely || config.messageTimestampType === 'LogAppendTime') return
    const bound = `message.timestamp.${aheadMs > 0 ? 'after' : 'before'}.max.ms`
    refuse('invalid', `the timestamp ${timestampMs} is further from now than ${bound} allows`)
  }

  /** A result for each record. Those without a key and a partition stay together, and in order. */
  async write(topic: TopicImage, records: readonly NewRecord[], { once, shared }: Placing = {}) {
    const count = topic.partitions.length
    shared ??= once ? digestOf(once.name).readUInt32BE(8) % count : this.nextPartition(topic)
    const nowMs = this.#options.services.clock.nowMs()
    const placed = records.map((record): Placed => {
      const { id, value, headers, timestampMs = nowMs } = record
      // As @samsa/client does, because an id counts in one partition.
      const key = record.key ?? (id === undefined ? null : Buffer.from(id))
      const partition = record.partition ?? (key === null ? shared : partitionOfKey(key, count))
      return { key: record.key, value, headers, partition, timestampMs }
    })
    if (records[0]?.id !== undefined) return this.#writeJobs(topic, placed)
    if (once !== undefined) return this.#writeOnce(topic, placed, once)
    return inTimeSlices(this.#appendAll(topic, placed))
  }

  /** For records without a key. */
  nextPartition({ partitions }: TopicImage): number {
    for (let tries = 1; ; tries++) {
      const index = this.#turn++ % partitions.length
      if (tries === partitions.length || (partitions[index]?.leader ?? -1) >= 0) return index
    }
  }

  *#appendAll({ id: topicId }: TopicImage, records: readonly Placed[]) {
    const { promise, resolve } = Promise.withResolvers<Result[]>()
    const results: Result[] = []
    let left = records.length
    if (left === 0) resolve(results)
    for (const [at, record] of records.entries()) {
      const { partition, timestampMs } = record
      appendThen(this.#options.producer, { topicId, partition }, record, (offset) => {
        results[at] =
          typeof offset === 'number' ? { partition, offset, timestampMs } : refusalOf(offset)
        if (--left === 0) resolve(results)
      })
      yield
    }
    return promise
  }

  async #writeOnce(topic: TopicImage, records: readonly Placed[], { name, content }: Idempotency) {
    const { idempotencyWindowMs } = this.#options.services.config().of(restConfig)
    // With the name, so that two keys whose producer ids collide are still told apart.
    const contentDigest = digestOf(Buffer.concat([name, ...content].map(digestOf)))
    const fields = oneTimeFields(digestOf(name), contentDigest, idempotencyWindowMs)
    return byPartition(records, async (partition, own) => {
      const stored = await this.#appendKeyed(topic.id, partition, encodeBatch(own, fields))
      return own.map((_, at) => ({ ...stored, offset: stored.offset + at }))
    })
  }

  #writeJobs({ id: topicId }: TopicImage, records: readonly Placed[]) {
    const { jobs } = this.#options
    return byPartition(records, async (partition, own) => {
      const request = { topicId, partition, bytes: [encodeBatch(own)] as const }
      const response = await this.#callLeader(request, (leader) =>
        jobs.linkTo(leader).call(request),
      )
      if (response.type === 'full') throw appendError('full')
      return response.offsets.map((one) => ({ offset: one ?? -1, isRepeated: one === null }))
    })
  }

  /** Repeats the call until a leader answers. */
  async #callLeader<T>(place: TopicIdPartition, call: (leader: number) => Promise<T>): Promise<T> {
    const response = await this.#options.leaders.call(place, async ({ leader }) => {
      try {
        return await call(leader)
      } catch (error) {
        const refusal = refusalOf(error)
        if (refusal.code === codes.unavailable) throw error
        return refusal
      }
    })
    if (response === null) throw topicGone()
    if (response instanceof RestError) throw response
    return response
  }

  async #appendKeyed(topicId: string, partition: number, batch: Buffer) {
    const { keyedAppends } = this.#options
    const response = await this.#callLeader({ topicId, partition }, (leader) => {
      // A log on this node changes and keeps the bytes.
      return keyedAppends.linkTo(leader).call({ topicId, partition, bytes: [Buffer.from(batch)] })
    })
    if (response.type === 'stored') {
      return { offset: response.baseOffset, isRepeated: response.isRepeated }
    }
    if (response.type === 'full') throw appendError('full')
    if (response.type === 'other') {
      refuse('keyReused', 'this Idempotency-Key was used for another request: take a new one')
    }
    const fix = `try again later, lower ${windowKey}, or give the nodes more memory`
    return refuse('unavailable', `the leader has no memory for another Idempotency-Key: ${fix}`)
  }
}

/** The records of a partition are one batch, and fail together. */
async function byPartition(
  records: readonly Placed[],
  append: (partition: number, own: Placed[]) => Promise<Pick<Stored, 'offset' | 'isRepeated'>[]>,
): Promise<Result[]> {
  const results = new Map<Placed, Result>()
  const appends = Array.from(
    Map.groupBy(records, (one) => one.partition),
    async ([partition, own]) => {
      const stored = await append(partition, own).catch(refusalOf)
      for (const [at, record] of own.entries()) {
        const place = { partition, offset: -1, timestampMs: record.timestampMs }
        results.set(record, stored instanceof RestError ? stored : { ...place, ...stored[at] })
      }
    },
  )
  await Promise.all(appends)
  return records.map((record) => results.get(record) as Result)
}

function digestOf(content: string | Buffer): Buffer {
  return hash('sha256', content, 'buffer')
}
