// `samsa consume` without --share: reads the topics' logs, alone or as a member of a consumer
// group, which commits only offsets of records already written.

import type { Consumer } from '@samsa/kafka-client/records/consumer'
import type { IsolationLevel } from '@samsa/kafka-client/records/offsets'
import { readRecords } from '@samsa/kafka-client/records/read-records'
import type { UnreadablePartition } from '@samsa/kafka-client/records/unread'
import type { RecordPrinter } from '../format/record-printer.ts'
import type { NextLimits, Source } from './consume-run.ts'

export class LogSource implements Source {
  readonly #consumer: Consumer
  readonly #isolation: IsolationLevel

  constructor(consumer: Consumer, isolation: IsolationLevel) {
    this.#consumer = consumer
    this.#isolation = isolation
  }

  get isAtEnd(): boolean {
    return this.#consumer.isAtEnd
  }

  get isStarted(): boolean {
    return this.#consumer.isStarted
  }

  async unread(): Promise<readonly UnreadablePartition[]> {
    return this.#consumer.unread
  }

  wake(): void {
    this.#consumer.wake()
  }

  async printNext(printer: RecordPrinter, limits: NextLimits): Promise<boolean> {
    const chunk = await this.#consumer.next(limits.timeoutMs)
    if (chunk === undefined) return false
    const { topic, partition } = chunk
    const end = printer.amount.records + limits.recordsMax
    let { nextOffset } = chunk
    for (const record of readRecords(chunk, this.#isolation)) {
      if (printer.amount.records >= end || this.#consumer.isPastEnd(record)) {
        nextOffset = record.offset
        break
      }
      await printer.print(record)
    }
    await printer.flush()
    this.#consumer.delivered({ topic, partition, offset: nextOffset })
    return true
  }

  async close(): Promise<void> {
    await this.#consumer.close()
  }
}
