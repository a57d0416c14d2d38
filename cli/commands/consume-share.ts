// `samsa consume --share`: consumes as a member of a share group and acknowledges each record,
// either with a fixed type or as the user answers. Renews the locks of records that it holds.

import { createInterface, type Interface } from 'node:readline'
import { setTimeout } from '@samsa/base/timers'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { ShareConsumer } from '@samsa/kafka-client/queues/share-consumer'
import type { SharedRecord } from '@samsa/kafka-client/queues/share-records'
import {
  endsOf,
  retryUntilComplete,
  type UnreadablePartition,
} from '@samsa/kafka-client/records/unread'
import { type Io, write } from '../command/io.ts'
import type { RecordPrinter } from '../format/record-printer.ts'
import type { NextLimits, Source } from './consume-run.ts'

export const acks = ['accept', 'release', 'reject', 'ask'] as const
export type Ack = (typeof acks)[number]

export interface ShareSourceOptions {
  readonly groupId: string
  readonly topics: readonly string[]
  readonly ack: Ack
  readonly io: Io
  readonly print: (line: string) => void
}

const recordsAtOnceMax = 500
const question = 'accept (a), release (r) or reject (x)? '
const responses: Readonly<Record<string, Exclude<Ack, 'ask'>>> = {
  a: 'accept',
  accept: 'accept',
  r: 'release',
  release: 'release',
  x: 'reject',
  reject: 'reject',
}
/** The shortest lock that a broker can be configured for; assumed until it tells the duration. */
const lockMsMin = 1_000
/** Even long locks are renewed this often, because the group's duration may be lowered. */
const renewEveryMsMax = 5_000

export class ShareSource implements Source {
  readonly isStarted = true
  readonly #cluster: Cluster
  readonly #consumer: ShareConsumer
  readonly #options: ShareSourceOptions
  /** Records whose locks are renewed periodically. */
  #held: SharedRecord[] = []
  #renewing: NodeJS.Timeout
  #responses: Responses | undefined

  constructor(cluster: Cluster, options: ShareSourceOptions) {
    const { groupId, topics, print, io } = options
    this.#cluster = cluster
    this.#options = options
    this.#consumer = new ShareConsumer(cluster, {
      groupId,
      topics,
      acknowledgement: 'explicit',
      onRefused: ({ topic, partition, records, error }) => {
        const why = error instanceof Error ? error.message : String(error)
        const what = `${counted(records, 'record')} of ${topic}-${partition}`
        io.stderr.write(`samsa: ${what} may be delivered again: ${why}\n`)
      },
      onRetrying: print,
    })
    this.#renewing = this.#renewLater()
  }

  #renewLater(): NodeJS.Timeout {
    const lockMs = Math.max(this.#consumer.lockMs, lockMsMin)
    const renew = () => {
      // Errors go to onRefused.
      void this.#consumer.renew(this.#held)
      this.#renewing = this.#renewLater()
    }
    return setTimeout(renew, Math.min(lockMs / 3, renewEveryMsMax))
  }

  /** True once the user's input has ended. */
  get isAtEnd(): boolean {
    return this.#responses?.isOver === true
  }

  async unread(): Promise<readonly UnreadablePartition[]> {
    const topics = await this.#cluster.listTopics(this.#options.topics)
    const all = topics.flatMap(({ name, partitions }) => {
      return partitions.map(({ index }) => ({ topic: name, partition: index }))
    })
    const call = async () => (await endsOf(this.#cluster, all)).unread
    return await retryUntilComplete(this.#cluster, call, ({ length }) => length === 0)
  }

  wake(): void {
    this.#consumer.wake()
  }

  async printNext(printer: RecordPrinter, limits: NextLimits): Promise<boolean> {
    const isRequested = this.#options.ack === 'ask'
    const recordsMax = isRequested ? 1 : Math.min(limits.recordsMax, recordsAtOnceMax)
    const isExact = isRequested || limits.recordsMax !== Infinity
    const records = await this.#consumer.poll(limits.timeoutMs, { recordsMax, isExact })
    for (const record of records) await printer.print(record)
    await printer.flush()
    for (const record of records) await this.#acknowledge(record)
    return records.length > 0
  }

  async #acknowledge(record: SharedRecord): Promise<void> {
    const { ack, io } = this.#options
    if (ack === 'release') {
      // Released only when the command ends: otherwise this member would get them again at once,
      // until they reach the delivery limit.
      this.#held.push(record)
    } else if (ack === 'ask') {
      this.#held = [record]
      this.#responses ??= new Responses(io, () => this.wake())
      const response = await this.#responses.next()
      this.#held = []
      if (response !== undefined) this.#consumer.acknowledge(record, response)
    } else {
      this.#consumer.acknowledge(record, ack)
    }
  }

  async close(): Promise<void> {
    clearTimeout(this.#renewing)
    this.#responses?.close()
    await this.#consumer.close()
  }
}

/** Prompts the user for the acknowledgement of each record. */
class Responses {
  readonly #io: Io
  readonly #input: Interface
  #lines: string[] = []
  #isClosed = false
  #wakeUp: (() => void) | undefined

  /** `onEnd` is called when the input ends. */
  constructor(io: Io, onEnd: () => void) {
    this.#io = io
    this.#input = createInterface({ input: io.stdin, signal: io.signal })
    this.#input.on('line', (line) => {
      this.#lines.push(line)
      this.#wakeUp?.()
    })
    this.#input.on('close', () => {
      this.#isClosed = true
      this.#wakeUp?.()
      if (this.isOver) onEnd()
    })
  }

  get isOver(): boolean {
    return this.#isClosed && this.#lines.length === 0
  }

  /** Undefined if the input has ended. */
  async next(): Promise<Exclude<Ack, 'ask'> | undefined> {
    for (;;) {
      await write(this.#io.stderr, question)
      const line = await this.#nextLine()
      if (line === undefined) return undefined
      const response = responses[line.trim().toLowerCase()]
      if (response !== undefined) return response
    }
  }

  async #nextLine(): Promise<string | undefined> {
    while (this.#lines.length === 0 && !this.#isClosed) {
      await new Promise<void>((resolve) => {
        this.#wakeUp = resolve
      })
    }
    return this.#lines.shift()
  }

  close(): void {
    this.#input.close()
  }
}
