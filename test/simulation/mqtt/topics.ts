// A model of the topic with MQTT's messages, and of a node's feed and publisher on it.

import type { Message } from '@samsa/proto/mqtt/message'
import { matches } from '@samsa/proto/mqtt/names'
import type { MqttError } from '@samsa/proto/mqtt/reasons'
import { producerId } from '@samsa/proto/record/batch'
import { batchRecords } from '@samsa/proto/record/records'
import { keyPartition } from '../../../broker/coordinator/key-partition.ts'
import { toMessage, toRecord } from '../../../broker/features/mqtt/feed/records.ts'
import type {
  Feed,
  LogMessage,
  Page,
  Publishing,
} from '../../../broker/features/mqtt/feed/types.ts'
import type { AppendOnceRequest } from '../../../broker/partition/io/append-once.ts'
import { BrokerError } from '../../../broker/runtime/errors.ts'

/** Runs the work at a leader, with a delay each way. An `unsure` call may fail after it has run. */
export type Call = <Result>(work: () => Result, how?: 'unsure') => Promise<Result>

const sources = ['0', '1']
export const sourceOf = (name: string) => keyPartition(name, sources.length)

export class Topics {
  /** Retention has deleted what is before it, in each partition. */
  startOffset = 0
  /** The offsets that reads of ranges have asked for. */
  askedCount = 0
  /** For all names, also to an exchange. */
  hasRules = false
  passOn: (message: Message) => MqttError | null = () => null
  onAppended: (message: LogMessage) => void = () => {}
  readonly #logs: LogMessage[][] = [[], []]
  readonly #lastOffsets = new Map<string, number>()
  readonly #waiting: (() => void)[] = []

  get all(): LogMessage[] {
    return this.#logs.flat()
  }

  log(source: number | string): LogMessage[] {
    return this.#logs[Number(source)] ?? []
  }

  append(message: Message, clientId: string, nowMs: number): void {
    const record = toRecord(message, clientId, nowMs)
    this.#add(
      toMessage({ ...record, headers: [...record.headers], offset: 0 }, message.name, 'mqtt'),
    )
  }

  #add(message: LogMessage): void {
    const log = this.log(sourceOf(message.name))
    log.push({ ...message, offset: log.length })
    this.onAppended(message)
    for (const wake of this.#waiting.splice(0)) wake()
  }

  #appendOnce({ partition, records, afterOffset }: AppendOnceRequest) {
    const key = `${partition}/${producerId(records, 0)}`
    const last = this.#lastOffsets.get(key) ?? -1
    if (last !== afterOffset) return { lastOffset: last, other: records }
    const copy = Buffer.from(records)
    const messages = [...batchRecords(copy, 0)].map((one) =>
      toMessage(one, String(one.key), 'mqtt'),
    )
    if (messages.some(({ payload }) => String(payload) === 'invalid')) {
      throw new BrokerError('INVALID_RECORD', 'the topic refuses it')
    }
    for (const message of messages) this.#add(message)
    const lastOffset = this.log(partition).length - 1
    this.#lastOffsets.set(key, lastOffset)
    return { lastOffset, other: null }
  }

  #page(source: string, asked: number, end = Number.POSITIVE_INFINITY): Page {
    const log = this.log(source)
    const from = Math.min(Math.max(asked, this.startOffset), log.length)
    const messages = log.slice(from, Math.min(from + 20, end))
    return { from, to: from + messages.length, messages }
  }

  feed(call: Call): Feed {
    return {
      sources: () => sources,
      onChange: () => () => {},
      ends: (ids) => call(() => Object.fromEntries(ids.map((id) => [id, this.log(id).length]))),
      read: (source, { from, to }) => {
        this.askedCount += to - from
        return call(() => this.#page(source, from, to), 'unsure')
      },
      follow: (source, start, onPage) => {
        let isStopped = false
        const follow = async (from: number) => {
          const page = await call(() => this.#page(source, from))
          if (isStopped) return
          await onPage(page)
          const next = () => void follow(page.to)
          if (page.to === this.log(source).length) this.#waiting.push(next)
          else next()
        }
        void follow(typeof start === 'number' ? start : 0)
        return () => {
          isStopped = true
        }
      },
      retained: ({ filter, after, positions }) =>
        call(() => {
          const flagged = this.all.filter(({ retain, name }) => retain && matches(filter, name))
          const found = [...new Map(flagged.map((one) => [one.name, one])).values()]
            .filter(({ name, offset }) => name > after && offset < (positions[sourceOf(name)] ?? 0))
            .sort((a, b) => (a.name < b.name ? -1 : 1))
          return { messages: found.slice(0, 2), next: (found[2] && found[1]?.name) ?? null }
        }, 'unsure'),
    }
  }

  publisher(call: Call): Publishing {
    return {
      packetBytesMax: 1_000_000,
      topicOf: () => 'mqtt',
      hasRule: () => this.hasRules,
      hasExchange: () => this.hasRules,
      passOn: (message) => call(() => this.passOn(message)),
      topicsOf: () => ['mqtt'],
      partitionFor: ({ name }) => ({ topicId: 'mqtt', partition: sourceOf(name) }),
      publish: (message, clientId, onDone) => {
        this.append(message, clientId, 0)
        void call(() => null).then(onDone)
      },
      appendOnce: (request) => call(() => this.#appendOnce(request), 'unsure'),
    }
  }
}
