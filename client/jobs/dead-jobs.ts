// The dead jobs of a queue: the letters of its group in the dead-letter topic, without those that
// were sent back. Notes in that topic tell which these are, in the form of `samsa group redrive`.

import {
  deadLetterHeaders,
  headerText,
  rangesIn,
  rangesText,
  redrivenHeaders,
  sourceTopicId,
} from '@samsa/proto/record/dead-letter'
import { type JobInfo, jobInfo, jobOfLetter, retriedHeaders } from '@samsa/proto/record/jobs'
import type { AdminContext } from '../admin.ts'
import type { Producer } from '../producer.ts'
import { Reader, type ReceivedRecord } from '../reader.ts'
import type { Codec } from './job.ts'
import { retriedTogetherMax } from './limits.ts'

export interface DeadJob<Data = unknown> extends JobInfo {
  /** Undefined if the codec cannot read `value`. */
  readonly data: Data | undefined
  readonly value: Buffer | null
  /** What the last attempt threw, with its stack; or why the brokers gave the job up. */
  readonly error: string
  readonly attempts: number
  readonly failedAt: Date
}

export interface TopicReads {
  listOffsets(
    topic: string,
    at: 'earliest' | 'latest',
  ): Promise<readonly { readonly partition: number; readonly offset: number }[]>
}

export interface DeadJobsOptions extends AdminContext {
  readonly client: TopicReads
  readonly producer: Producer
  readonly queue: string
  readonly groupId: string
  readonly deadLetterTopic: string
}

/** What is known of a partition, so that the next question reads only what is new. */
interface Scanned {
  end: number
  /** Offsets of the letters that were not sent back, ascending. */
  readonly open: Set<number>
}

export class DeadJobs {
  readonly #options: DeadJobsOptions
  readonly #partitions = new Map<number, Scanned>()
  #topicId = ''
  #scanning: Promise<unknown> = Promise.resolve()
  #retrying: Promise<unknown> = Promise.resolve()

  constructor(options: DeadJobsOptions) {
    this.#options = options
  }

  async count(): Promise<number> {
    await this.#scan()
    return [...this.#partitions.values()].reduce((sum, { open }) => sum + open.size, 0)
  }

  async *list<Data>(codec: Codec<Data>): AsyncGenerator<DeadJob<Data>, void> {
    for await (const letter of this.#letters()) {
      const { value, headers, timestampMs } = letter
      const decode = async () => (value === null ? undefined : codec.decode(value))
      yield {
        ...jobInfo(jobOfLetter(letter)),
        data: await decode().catch(() => undefined),
        value,
        error: headerText(headers, deadLetterHeaders.message) ?? '',
        attempts: Number(headerText(headers, deadLetterHeaders.deliveryCount)),
        failedAt: new Date(timestampMs),
      }
    }
  }

  /** Resolves with the number of jobs that were sent back. Null stands for all. */
  retry(ids: ReadonlySet<string> | null): Promise<number> {
    const done = this.#retrying.then(() => this.#retry(ids))
    this.#retrying = done.catch(() => undefined)
    return done
  }

  async #retry(ids: ReadonlySet<string> | null): Promise<number> {
    const some: ReceivedRecord[] = []
    let count = 0
    for await (const letter of this.#letters()) {
      // Without a copy of the job, only `samsa group redrive` finds the original.
      if (sourceTopicId(letter.headers) !== null) continue
      if (ids?.has(jobInfo(jobOfLetter(letter)).id) === false) continue
      const isFull = some.length === retriedTogetherMax || some[0]?.partition !== letter.partition
      if (isFull) await this.#sendBack(some.splice(0))
      some.push(letter)
      count++
    }
    await this.#sendBack(some)
    return count
  }

  /** The letters are from one partition. If some fail, the others still get their note. */
  async #sendBack(letters: readonly ReceivedRecord[]): Promise<void> {
    const { producer, queue: topic, groupId, deadLetterTopic } = this.#options
    const [first] = letters
    if (first === undefined) return
    const note = (offsets: readonly number[]) => {
      const headers = {
        [redrivenHeaders.group]: groupId,
        [redrivenHeaders.offsets]: rangesText(offsets),
      }
      return producer.send({
        topic: deadLetterTopic,
        partition: first.partition,
        value: null,
        headers,
      })
    }
    // If notes are refused, each call would send the same jobs again.
    await note([])
    const results = await Promise.allSettled(
      letters.map((letter) => {
        const original = jobOfLetter(letter)
        const { partition, key, value } = original
        const entries = retriedHeaders(original).map((one) => [one.key, one.value] as const)
        const headers = Object.fromEntries(entries)
        return producer.send({ topic, partition, key, value, headers })
      }),
    )
    const sent = letters.filter((_, index) => results[index]?.status === 'fulfilled')
    await note(sent.map(({ offset }) => offset))
    const failure = results.find((result) => result.status === 'rejected')
    if (failure !== undefined) throw failure.reason
  }

  async *#letters(): AsyncGenerator<ReceivedRecord, void> {
    await this.#scan()
    for (const [partition, { open, end }] of this.#partitions) {
      const [first] = open
      if (first === undefined) continue
      for await (const record of this.#read(partition, { first, end })) {
        if (open.has(record.offset)) yield record
      }
    }
  }

  #scan(): Promise<void> {
    const done = this.#scanning.then(async () => {
      const { client, topics, deadLetterTopic } = this.#options
      const topicId = (await topics.describe([deadLetterTopic])).topics[0]?.topicId ?? ''
      if (topicId !== this.#topicId) this.#partitions.clear()
      this.#topicId = topicId
      const starts = await client.listOffsets(deadLetterTopic, 'earliest')
      const ends = await client.listOffsets(deadLetterTopic, 'latest')
      for (const [index, { partition, offset: first }] of starts.entries()) {
        await this.#scanPartition(partition, { first, end: ends[index]?.offset ?? first })
      }
    })
    this.#scanning = done.catch(() => undefined)
    return done
  }

  async #scanPartition(partition: number, { first, end }: Range): Promise<void> {
    const { queue, groupId } = this.#options
    const known = this.#partitions.get(partition)
    // An unclean election can shorten the log.
    const scanned =
      known !== undefined && known.end <= end ? known : { end: 0, open: new Set<number>() }
    this.#partitions.set(partition, scanned)
    const { open } = scanned
    for (const offset of open) {
      if (offset >= first) break
      open.delete(offset)
    }
    const range = { first: Math.max(first, scanned.end), end }
    for await (const { offset, headers } of this.#read(partition, range)) {
      const text = (name: string) => headerText(headers, name)
      if (text(deadLetterHeaders.group) === groupId && text(deadLetterHeaders.topic) === queue) {
        open.add(offset)
      } else if (text(redrivenHeaders.group) === groupId) {
        for (const [from, to] of rangesIn(text(redrivenHeaders.offsets) ?? '')) {
          for (let at = Math.max(from, first); at <= Math.min(to, offset); at++) open.delete(at)
        }
      }
    }
    scanned.end = end
  }

  #read(partition: number, { first, end }: Range): AsyncIterable<ReceivedRecord> | [] {
    const { deadLetterTopic: topic, signal } = this.#options
    if (first >= end) return []
    const range = { partitions: [partition], from: { offset: first }, until: () => end }
    return new Reader(this.#options, { topic, ...range, signal })
  }
}

interface Range {
  readonly first: number
  readonly end: number
}
