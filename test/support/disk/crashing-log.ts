// A follower's log that lives through many processes. Each may end by a shutdown, kill -9 or a
// power loss, also in the middle of a step or of the recovery from the last one.

import { ok, deepStrictEqual as same } from 'node:assert'
import type { LogConfig } from '@samsa/broker/log/log-config'
import type { LogManager } from '@samsa/broker/log/log-manager'
import type { PartitionLog } from '@samsa/broker/log/partition-log'
import * as fc from 'fast-check'
import { isEncrypted } from './encryption.ts'
import { FakeTime, openLog, openManager } from './log-fixture.ts'
import { afterCleaning, bytesOf, expectLogOf, type ModelBatch } from './log-model.ts'
import { seededRandom } from './log-workload.ts'
import { MemoryDisk } from './memory-disk.ts'

const action = fc.oneof(
  { weight: 6, arbitrary: fc.constant('append') },
  { weight: 4, arbitrary: fc.constantFrom('truncate', 'flush', 'checkpoint', 'restart') },
  { weight: 3, arbitrary: fc.constantFrom('snapshot', 'snapshot', 'fetchAgain', 'compact') },
  { weight: 2, arbitrary: fc.constantFrom('deleteRecords', 'startAt', 'appendToFullDisk', 'move') },
)
const crash = fc.record({
  kind: fc.constantFrom('process', 'power', 'unordered power'),
  /** Counts operations that change the disk. With fewer, the crash follows the step. */
  after: fc.oneof(fc.nat(24), fc.nat(60)),
  seed: fc.nat(999),
})
const step = fc.record({
  action,
  number: fc.nat(23),
  /** The first ends the step, the second the start that follows. */
  crashes: fc.oneof(
    { withCrossShrink: true },
    { weight: 3, arbitrary: fc.constant([]) },
    { weight: 1, arbitrary: fc.array(crash, { minLength: 1, maxLength: 2 }) },
  ),
})
export const histories = fc.record({
  config: fc.record({
    flushMessages: fc.constantFrom(1000, 1),
    segmentBytes: fc.constantFrom(2000, 400, 200),
    indexIntervalBytes: fc.constantFrom(4096, 1),
  }),
  steps: fc.array(step, { maxLength: 50, size: 'max' }),
})

type ValueOf<A> = A extends fc.Arbitrary<infer T> ? T : never

export async function runHistory({ config, steps }: ValueOf<typeof histories>): Promise<void> {
  const log = new CrashingLog(config)
  await log.open()
  for (const { action, number, crashes } of steps) {
    let work = (): Promise<void> => log[action](number)
    for (const one of crashes) {
      await log.crashDuring(work, one)
      work = () => log.open()
    }
    await work()
    await log.check()
  }
}

const partsOfTruncation = /^(truncate|remove) .*\.(log|snapshot)$|^rename .*leader-epoch/
const logDirs = ['/a', '/b']
const recoverySnapshots = { intervalMs: 1000, bytesMin: 1 }
const writers = [
  ['idempotent', 1],
  ['idempotent', 2],
  ['transactional', 3],
  ['transactional', 4],
  ['abort', 3],
  ['abort', 4],
  ['commit', 3],
  ['transactional', 3],
] as const

/** An operation of the disk takes one iteration of the event loop. */
async function turns(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn++) await new Promise(setImmediate)
}

class CrashingLog {
  readonly #config: Partial<LogConfig>
  #disk = new MemoryDisk()
  #time = new FakeTime()
  #manager!: LogManager
  #log!: PartitionLog
  #batches: ModelBatch[] = []
  #sequence = 0
  #wasFull = false
  #unfinishedCut: number | null = null
  /** The batches below these offsets must survive kill -9, and a power loss. */
  #writtenEnd = 0
  #flushedEnd = 0
  /** Only the batches below it may be deleted. */
  #startMax = 0

  constructor(config: Partial<LogConfig>) {
    this.#config = config
  }

  async open(): Promise<void> {
    const time = Object.assign(new FakeTime(), { now: this.#time.now })
    this.#time = time
    this.#wasFull = false
    this.#disk.nowMs = () => time.now
    this.#manager = await openManager(this.#disk, {
      logDirs,
      time,
      config: { recoverySnapshots },
      topicConfig: this.#config,
    })
    // The manager opens even if the crash has come between its two directories.
    ok(!this.#disk.crashed)
    same(this.#manager.damaged, [])
    this.#log = await openLog(this.#manager, this.#config)
    // An interrupted truncation can undo an earlier one in the same frame. A follower repeats it.
    if (isEncrypted && this.#unfinishedCut !== null) await this.#log.truncateTo(this.#unfinishedCut)
    this.#unfinishedCut = null
    const { logStartOffset: start, logEndOffset: end } = this.#log
    const promised = this.#batches.filter(
      ({ offset, mayBeCleaned }) =>
        !mayBeCleaned && offset >= this.#startMax && offset < this.#writtenEnd,
    )
    for (const { offset } of promised) ok(offset >= start && offset < end, `${offset} is lost`)
    // If files are not created in order, a power loss may take the first unflushed segment alone.
    this.#startMax = Math.max(this.#startMax, start)
    this.#endAt(end)
  }

  #endAt(end: number): void {
    this.#batches = this.#batches.filter(({ offset }) => offset < end)
    this.#writtenEnd = end
    this.#flushedEnd = Math.min(this.#flushedEnd, end)
    this.#startMax = Math.min(this.#startMax, end)
  }

  async append(number: number): Promise<void> {
    const [type, producerId] = writers[number % writers.length] ?? writers[0]
    const { logEndOffset: offset, latestEpoch } = this.#log
    const leaderEpoch = Math.max(0, latestEpoch) + (number % 5 === 4 ? 1 : 0)
    const sequence = this.#sequence++
    const timestampMs = this.#time.now - 100 + sequence - number
    await this.#write({ type, offset, leaderEpoch, producerId, sequence, timestampMs })
  }

  async #write(batch: ModelBatch): Promise<void> {
    const { offset } = batch
    this.#batches.push(batch)
    try {
      await this.#log.appendAsFollower(bytesOf(batch)).written
    } catch (error) {
      // The log goes on refusing until it has checked the space again.
      if (!this.#wasFull || !this.#log.online) throw error
      this.#batches.pop()
      return this.checkpoint(0)
    }
    this.#writtenEnd = offset + 1
    if (this.#config.flushMessages === 1) this.#flushedEnd = offset + 1
  }

  async appendToFullDisk(number: number): Promise<void> {
    this.#disk.capacityBytes = this.#disk.usedBytes + number
    this.#wasFull = true
    try {
      await this.append(number)
    } finally {
      this.#disk.capacityBytes = Number.MAX_SAFE_INTEGER
    }
  }

  /** Starts a move to the other directory, which may go on during the next steps. */
  async move(number: number): Promise<void> {
    const other = this.#log.directory.startsWith('/a') ? '/b' : '/a'
    await this.#manager.moveTo('events', 0, other)
    await turns(5 * number)
  }

  async truncate(number: number): Promise<void> {
    const end = Math.max(0, this.#log.logEndOffset - 1 - (number % 3))
    this.#writtenEnd = end
    this.#unfinishedCut = end
    await this.#log.truncateTo(end)
    this.#unfinishedCut = null
    this.#endAt(end)
  }

  /** Truncates, and gets the same batches from the next leader. */
  async fetchAgain(number: number): Promise<void> {
    const before = this.#batches.filter(({ offset }) => offset >= this.#log.logStartOffset)
    await this.truncate(number)
    for (const batch of before) {
      if (batch.offset === this.#log.logEndOffset) await this.#write(batch)
    }
  }

  async startAt(offset: number): Promise<void> {
    this.#writtenEnd = 0
    this.#startMax = Math.max(this.#startMax, offset)
    await this.#log.truncateFullyAndStartAt(offset)
    this.#endAt(0)
    this.#startMax = offset
  }

  async deleteRecords(number: number): Promise<void> {
    const start = Math.max(0, this.#log.logEndOffset - (number % 6))
    this.#startMax = Math.max(this.#startMax, start)
    await this.#log.deleteRecords(start)
  }

  async flush(): Promise<void> {
    await this.#log.flush()
    this.#flushedEnd = this.#writtenEnd
  }

  /** Starts retention and the checkpoints, which may go on during the next steps. */
  async checkpoint(number: number): Promise<void> {
    this.#time.advance(310_000)
    await turns(2 * number)
  }

  /** Starts a recovery snapshot, which may overlap with an append and with the next steps. */
  async snapshot(number: number): Promise<void> {
    const appended = number % 2 === 1 ? this.append(number) : null
    this.#time.advance(recoverySnapshots.intervalMs)
    await appended
    await turns(5 * number)
  }

  async compact(): Promise<void> {
    const { config } = this.#log
    this.#batches = afterCleaning(this.#batches)
    const cleanupPolicy = { compact: true, delete: true }
    const compacted = { ...config, cleanupPolicy, minCleanableDirtyRatio: 0 }
    this.#manager.updateConfig('events', 1, compacted)
    await this.#manager.cleaner?.cleanAll()
    this.#manager.updateConfig('events', 1, config)
  }

  async restart(): Promise<void> {
    await this.#manager.close()
    if (!this.#disk.crashed) this.#flushedEnd = this.#writtenEnd
    await this.open()
  }

  async crashDuring(work: () => Promise<void>, { kind, after, seed }: ValueOf<typeof crash>) {
    const random = seededRandom(seed)
    let left = after
    let hasCut = false
    this.#disk.onOperation = ({ kind, path, bytes }) => {
      hasCut ||= partsOfTruncation.test(`${kind} ${path}`)
      if (kind === 'read' || kind === 'list' || kind === 'status' || left-- > 0) return undefined
      return { kind: 'crash', writtenBytes: Math.floor(random() * (bytes + 1)) }
    }
    await work().catch((error: unknown) => {
      if (!this.#disk.crashed) throw error
    })
    // Not promised: that a truncation which kill -9 interrupts survives a power loss just after it.
    if (hasCut && kind === 'process' && this.#disk.crashed) this.#disk.writeBack()
    this.#disk = this.#disk.afterCrash(kind, random)
    if (kind !== 'process') this.#writtenEnd = Math.min(this.#writtenEnd, this.#flushedEnd)
  }

  check(): Promise<void> {
    this.#log.updateHighWatermark(this.#log.logEndOffset)
    return expectLogOf(this.#log, this.#batches)
  }
}
