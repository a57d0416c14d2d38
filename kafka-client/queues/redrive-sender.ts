// Sends the messages of dead letters back to their partitions, and notes exactly those that were
// written. A message that cannot be read, or that its topic refuses, is reported and holds up no
// others.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { CompressionType } from '@samsa/proto/record/compression/codecs'
import { setAside } from '@samsa/proto/record/dead-letter'
import { plainHeaders, priorityHeader } from '@samsa/proto/record/queue-headers'
import { RecordError } from '@samsa/proto/record/record-error'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { KafkaError } from '../errors.ts'
import { redriveBytesMax, redriveRefusalsMax } from '../limits.ts'
import { brokerTimeMs } from '../nodes/broker-time.ts'
import { Producer } from '../records/producer.ts'
import type { Header, NewRecord, ReadRecord } from '../records/records.ts'
import type { RedriveNotes } from './redrive-notes.ts'
import { mayBeQueue, originalOf, sourceOf } from './redrive-originals.ts'

export interface Redriven {
  sent: number
  /** Letters without a copy of their record, whose source topic no longer has it either. */
  gone: number
  /** Letters whose record could not be read, or was refused by its topic. */
  refused: number
  /** The first of these, by their place in the dead-letter topic. */
  readonly refusals: { partition: number; offset: number; reason: string }[]
}

interface Ready {
  readonly letter: ReadRecord
  readonly topic: string
  readonly record: NewRecord
}

/** Errors that concern one record, though they fail its whole batch. */
const ofOneRecord: ReadonlySet<KafkaErrorName> = new Set([
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
  'INVALID_RECORD',
] as const)

/** A record that is too large may have fitted its topic compressed. */
const nextCompression: Partial<Record<CompressionType, CompressionType>> = {
  none: 'zstd',
  zstd: 'gzip',
}

export class RedriveSender {
  readonly result: Redriven = { sent: 0, gone: 0, refused: 0, refusals: [] }
  readonly #cluster: Cluster
  readonly #notes: RedriveNotes
  readonly #producers = new Map<string, Producer>()
  readonly #isQueue = new Map<string, boolean>()

  constructor(cluster: Cluster, notes: RedriveNotes) {
    this.#cluster = cluster
    this.#notes = notes
  }

  /** The letters must be from one partition. */
  async send(letters: readonly ReadRecord[]): Promise<void> {
    const ready: Ready[] = []
    let bytes = 0
    for (const letter of letters) {
      const one = await this.#prepare(letter)
      if (one === null) continue
      ready.push(one)
      bytes += sizeOf(one.record)
      if (bytes < redriveBytesMax) continue
      await this.#sendAndNote(ready.splice(0))
      bytes = 0
    }
    await this.#sendAndNote(ready)
  }

  close(): void {
    for (const producer of this.#producers.values()) producer.close()
  }

  async #prepare(letter: ReadRecord): Promise<Ready | null> {
    const topic = sourceOf(letter.headers)
    const original = await originalOf(this.#cluster, letter).catch((error: unknown) => {
      const isUnreadable = error instanceof ClientError && error.cause instanceof RecordError
      if (!isUnreadable && !isForbidden(error)) throw error
      return this.#refuse(letter, error)
    })
    if (original === null) this.result.gone++
    if (original === null || original === undefined) return null
    const isQueue = this.#isQueue.get(topic) ?? (await mayBeQueue(this.#cluster, topic))
    this.#isQueue.set(topic, isQueue)
    const { key, value } = original
    const headers = isQueue ? forQueue(original.headers) : original.headers
    // The topic may have been created again with fewer partitions.
    const partition = (await this.#cluster.topic(topic)).partitions[original.partition]?.index
    return { letter, topic, record: { key, value, headers, partition, timestampMs: undefined } }
  }

  async #sendAndNote(ready: readonly Ready[]): Promise<void> {
    const partition = ready[0]?.letter.partition
    if (partition === undefined) return
    // By a wrong clock the messages would be refused, expire, or be deleted early.
    const timestampMs = await brokerTimeMs(this.#cluster)
    await this.#notes.check(partition, timestampMs)
    const stamped = ready.map((one) => ({ ...one, record: { ...one.record, timestampMs } }))
    const written: Ready[] = []
    // A producer only counts what it has written, so it must not mix partitions.
    const lines = Map.groupBy(stamped, ({ topic, record, letter }) => {
      return `${topic}:${record.partition ?? `any-${letter.offset}`}`
    })
    try {
      for (const line of lines.values()) await this.#write(line, written, 'none')
    } finally {
      const offsets = written.map(({ letter }) => letter.offset)
      if (offsets.length > 0) await this.#notes.write(partition, offsets, timestampMs)
      this.result.sent += offsets.length
    }
  }

  /** Writes records of one partition in order, and finds the refused ones by halving. */
  async #write(line: Ready[], written: Ready[], compression: CompressionType): Promise<void> {
    const { count, error } = await this.#produce(line, compression)
    written.push(...line.slice(0, count))
    const rest = line.slice(count)
    if (rest.length === 0) return
    const isOfOne = error instanceof KafkaError && ofOneRecord.has(error.kafkaError)
    if (!isOfOne && !isForbidden(error)) throw error
    if (isOfOne && rest.length > 1) {
      await this.#write(rest.splice(0, rest.length >> 1), written, compression)
      return await this.#write(rest, written, compression)
    }
    const isLarge = isOfOne && error.kafkaError !== 'INVALID_RECORD'
    const next = isLarge ? nextCompression[compression] : undefined
    if (next !== undefined) return await this.#write(rest, written, next)
    for (const { letter } of rest) this.#refuse(letter, error)
  }

  /** Resolves with the number of records that were written before the error, if there is one. */
  async #produce(line: readonly Ready[], compression: CompressionType) {
    const topic = line[0]?.topic ?? ''
    const name = `${topic}:${compression}`
    const options = { topic, acks: 'all', compression, deliveryTimeoutMs: 120_000 } as const
    const producer = this.#producers.get(name) ?? (await Producer.open(this.#cluster, options))
    this.#producers.set(name, producer)
    const before = producer.sent.records
    try {
      for (const { record } of line) producer.add(record)
      await producer.flush()
      return { count: line.length, error: null }
    } catch (error) {
      producer.close()
      this.#producers.delete(name)
      return { count: producer.sent.records - before, error }
    }
  }

  #refuse({ partition, offset }: ReadRecord, { message: reason }: Error): undefined {
    const count = ++this.result.refused
    if (count <= redriveRefusalsMax) this.result.refusals.push({ partition, offset, reason })
  }
}

function forQueue(original: readonly Header[]): Header[] {
  const headers = setAside(original)
  try {
    plainHeaders(headers, { forShareGroups: true })
    return headers
  } catch (error) {
    if (!(error instanceof RecordError)) throw error
    // The priority was stored before the topic checked it, and would be refused for ever.
    return setAside(headers, [priorityHeader])
  }
}

function isForbidden(error: unknown): error is KafkaError {
  return error instanceof KafkaError && error.kafkaError === 'TOPIC_AUTHORIZATION_FAILED'
}

function sizeOf({ key, value, headers }: NewRecord): number {
  const ofHeaders = headers.reduce((sum, one) => sum + one.key.length + (one.value?.length ?? 0), 0)
  return (key?.length ?? 0) + (value?.length ?? 0) + ofHeaders
}
