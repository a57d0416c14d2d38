// The state of `_schemas` during one leadership. It changes only by reading the committed log, so
// own writes, a mirror's and another registry's are one case. The leader epoch fences its writes.

import { SerialTasks } from '@samsa/base/limited-tasks'
import type { Logger } from '@samsa/base/logger'
import { schemasTopic } from '@samsa/controller/topic-names'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { wholeLog } from '../../log/partition-log.ts'
import { acked, appendTo } from '../../partition/io/append.ts'
import type { LookUps } from '../../partition/io/look-up.ts'
import { readStored, recordsIn } from '../../partition/io/read.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import { openPage, type Page } from '../../queues/read/page.ts'
import { backgroundSlices } from '../../runtime/background-slices.ts'
import type { Clock } from '../../runtime/clock.ts'
import type { Change } from './core/records.ts'
import { State } from './core/state.ts'
import { RegistryError, refuse } from './errors.ts'
import { commitTimeoutMs } from './limits.ts'

export interface StoreOptions {
  readonly bytesMax: number
  readonly lookUps: Pick<LookUps, 'decompressorOf'>
  readonly clock: Clock
  readonly logger: Logger
}

const readBytes = 1024 * 1024

export class Store {
  readonly leading: Leading
  readonly #options: StoreOptions
  readonly #reads = new SerialTasks()
  state = new State()
  unreadableCount = 0
  /** The state has all records below it. */
  #offset = 0
  /** The end of the last write, if that is known to be committed. */
  #settledOffset = -1

  constructor(leading: Leading, options: StoreOptions) {
    this.leading = leading
    this.#options = options
  }

  /** Reads all that is committed, and resolves with the offset after it. */
  catchUp(): Promise<number> {
    return this.#reads.run(async () => {
      const { log, isCaughtUp } = this.leading
      // What a former leader has acknowledged may still be above the high watermark.
      if (!isCaughtUp) refuse('noLeader', `The leader of ${schemasTopic} waits for its replicas.`)
      let isLoad = this.#offset === 0
      while (this.#offset < log.highWatermark) {
        if (this.state.sizeBytes > 2 * this.#options.bytesMax) {
          refuse('store', `${schemasTopic} does not fit into the heap: give the nodes more memory.`)
        }
        const offset = Math.max(this.#offset, wholeLog(log).logStartOffset)
        const read = await readStored(log, { offset, maxBytes: readBytes })
        if (isLoad || recordsIn(read.records) === read.nextOffset - this.#offset) {
          const page = await openPage(offset, read, this.#options.lookUps.decompressorOf(log))
          if (page.damagedTo !== null) {
            refuse('store', `${schemasTopic} is damaged at offset ${page.to}: move its leader.`)
          }
          await backgroundSlices.run(this.#replay(page))
          if (page.to === this.#offset) break
          this.#offset = page.to
        } else {
          // Compaction came first, and may have removed the tombstone of something in the state.
          this.state = new State()
          this.unreadableCount = 0
          this.#offset = 0
          isLoad = true
        }
      }
      return this.#offset
    })
  }

  *#replay(page: Page) {
    for (const { key, value, offset, timestampMs } of page.records(page.from)) {
      const record = { key: key?.toString() ?? '', value: value?.toString() ?? null }
      if (!this.state.replay(record, Number(timestampMs)) && this.unreadableCount++ === 0) {
        const fields = { topic: schemasTopic, offset }
        this.#options.logger.warn(fields, 'the schema registry skips records that it cannot read')
      }
      yield
    }
  }

  /**
   * Call before a change is decided. Records of another writer, or of a write that timed out, may
   * be on their way and hold ids: once a later record is committed, so are they.
   */
  async settle(clusterId: string, { isNewClaim }: { isNewClaim: boolean }): Promise<void> {
    if (!isNewClaim && this.#settledOffset === this.leading.log.logEndOffset) return
    await this.catchUp()
    await this.write(this.state.openingRecords(clusterId))
  }

  /** One batch, so that all or none of it is stored. Only one write may run at a time. */
  async write(changes: readonly Change[]): Promise<void> {
    const timestampMs = this.#options.clock.nowMs()
    const records = changes.map(({ key, value }) => ({
      key: Buffer.from(key),
      value: value === null ? null : Buffer.from(value),
      timestampMs,
    }))
    const batch = encodeBatch(records, {})
    const append = appendTo(this.leading, { batch, origin: 'coordinator', acks: 'all' })
    this.#settledOffset = -1
    try {
      await acked(this.leading, append, { acks: 'all', timeoutMs: commitTimeoutMs })
    } catch (cause) {
      const why = `The change may or may not be stored: ${(cause as Error).message}.`
      throw new RegistryError('timeout', why, { cause })
    }
    this.#settledOffset = append.lastOffset + 1
  }
}
