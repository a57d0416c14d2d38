// Replicas find where their logs diverge by leader epochs. Whatever happens to a log and its epoch
// file, the epoch that it reports for an offset is the one in the header of the batch there.

import type { LogConfig } from '@samsa/broker/log/log-config'
import type { LogManager } from '@samsa/broker/log/log-manager'
import type { PartitionLog } from '@samsa/broker/log/partition-log'
import { leaderEpoch } from '@samsa/proto/record/batch'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  appendAll,
  batchOf,
  FakeTime,
  openLog,
  openManager,
  readFrom,
} from '../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'

class Subject {
  #disk = new MemoryDisk()
  #time = new FakeTime()
  #manager!: LogManager
  #log!: PartitionLog
  readonly #config: Partial<LogConfig>

  constructor(flushMessages: number) {
    this.#config = { segmentBytes: 300, flushMessages }
  }

  async open(): Promise<void> {
    this.#time = new FakeTime()
    this.#disk.nowMs = () => this.#time.now
    this.#manager = await openManager(this.#disk, { time: this.#time, topicConfig: this.#config })
    this.#log = await openLog(this.#manager, this.#config)
    expect(this.#log.latestEpoch).toBe(this.#log.epochForOffset(this.#log.logEndOffset - 1))
  }

  /** After a truncation, the epoch may be below those that the log has had. */
  append(number: number): Promise<void> {
    const epoch = Math.max(0, this.#log.latestEpoch) + (number % 3)
    return appendAll(this.#log, [batchOf(['value'])], epoch)
  }

  elect(number: number): void {
    this.#log.assignEpochStart(this.#log.latestEpoch + 1 + number)
  }

  truncate(number: number): Promise<void> {
    return this.#log.truncateTo(Math.max(0, this.#log.logEndOffset - number))
  }

  async deleteRecords(number: number): Promise<void> {
    await this.#log.deleteRecords(Math.max(0, this.#log.highWatermark - number))
  }

  flush(): Promise<void> {
    return this.#log.flush()
  }

  /** Starts retention and the checkpoints, which go on during the next steps. */
  checkpoint(): void {
    this.#time.advance(310_000)
  }

  async restart(number: number): Promise<void> {
    await this.#manager.close()
    await this.losePower(number)
  }

  kill(): Promise<void> {
    this.#disk = this.#disk.afterCrash('process', () => 0)
    return this.open()
  }

  losePower(number: number): Promise<void> {
    this.#disk = this.#disk.afterCrash('power', () => number / 5)
    return this.open()
  }

  async check(): Promise<void> {
    const log = this.#log
    for (let offset = log.logStartOffset; offset < log.logEndOffset; offset++) {
      const { records } = await readFrom(log, offset, 1)
      expect(log.epochForOffset(offset), `offset ${offset}`).toBe(leaderEpoch(records, 0))
    }
  }
}

const kind = fc.oneof(
  { weight: 3, arbitrary: fc.constant('append') },
  { weight: 2, arbitrary: fc.constantFrom('elect', 'truncate', 'flush', 'checkpoint') },
  { weight: 1, arbitrary: fc.constantFrom('deleteRecords', 'restart', 'kill', 'losePower') },
)
const steps = fc.array(fc.tuple(kind, fc.nat(4)), { maxLength: 50, size: 'max' })

it.each([1, 1000])(
  'the epochs are those of the batches, with flush.messages=%i',
  async (count) => {
    await fc.assert(
      fc.property(steps, async (all) => {
        const subject = new Subject(count)
        await subject.open()
        for (const [name, number] of all) {
          await subject[name](number)
          await subject.check()
        }
      }),
      { numRuns: 300 },
    )
  },
  120_000,
)
