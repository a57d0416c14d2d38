// Writes appended batches to the file. Batches that arrive during a write go into the next one: a
// single writev and, if required, a single sync (group commit). Owns the queue between the
// synchronous append and the disk. Batches become readable in order, after they are written.

import type { DiskFile } from '../../disk/disk.ts'
import { assert } from '../../runtime/assert.ts'
import type { Segment } from '../segment/segment.ts'
import { PendingWrite } from './pending-write.ts'
import type { WriteScheduler } from './write-scheduler.ts'

/** Most bytes and buffers in one write, so that no log blocks the others for long. */
const cycleBytesMax = 8 * 1024 * 1024
const cycleBuffersMax = 1024
/**
 * The kernel may not preempt a write while it clears a folio of the page cache, and folios grow
 * with the write. A megabyte at once can keep the event loop from its processor for 2 ms.
 */
const sliceBytes = 128 * 1024

/** One write and the appends that wait for it. */
export interface WriteCycle {
  readonly segment: Segment
  /** Position in the segment's file. */
  readonly position: number
  readonly buffers: readonly Buffer[]
  readonly bytes: number
  readonly records: number
  /** Offset after the last batch. */
  readonly endOffset: number
}

/** Callbacks of the log around a write. */
export interface WriteHost {
  /** Called before the cycle's bytes are written. */
  beforeWrite(cycle: WriteCycle): Promise<void> | undefined
  /** Called after the write and before `publish`: syncs if the topic requires it. */
  beforePublish(cycle: WriteCycle): Promise<void> | undefined
  publish(cycle: WriteCycle): void
  /** A write failed. All queued cycles are rejected with the error that this rejects with. */
  fail(error: unknown): Promise<never>
}

class Cycle implements WriteCycle {
  readonly segment: Segment
  readonly position: number
  readonly buffers: Buffer[] = []
  bytes = 0
  records = 0
  endOffset = 0
  isSliced = false
  readonly write = new PendingWrite()

  constructor(segment: Segment, position: number) {
    this.segment = segment
    this.position = position
  }
}

export class LogWriter {
  readonly #host: WriteHost
  readonly #scheduler: WriteScheduler
  /** While #busy, the first cycle is being written. */
  #queue: Cycle[] = []
  #busy = false
  #isScheduled = false
  #isHeld = false
  #pendingBytes = 0

  constructor(host: WriteHost, writeScheduler: WriteScheduler) {
    this.#host = host
    this.#scheduler = writeScheduler
  }

  get pendingBytes(): number {
    return this.#pendingBytes
  }

  /** When it ends, everything queued so far is written; undefined if nothing is queued. */
  get lastWrite(): PendingWrite | undefined {
    return this.#queue.at(-1)?.write
  }

  /** Queues a batch for `position` in the file. Its bytes must not change until it is written. */
  add(
    segment: Segment,
    position: number,
    bytes: Buffer,
    records: number,
    endOffset: number,
  ): PendingWrite {
    const cycle = this.#openCycle(segment, position, bytes.length)
    cycle.buffers.push(bytes)
    cycle.bytes += bytes.length
    cycle.records += records
    cycle.endOffset = endOffset
    this.#countPending(bytes.length)
    this.#scheduler.noteBatch()
    return cycle.write
  }

  /** Marks the batch just added to be written in slices, unless it shares its write with others. */
  sliceLast(): void {
    const cycle = this.#queue.at(-1)
    if (cycle !== undefined) cycle.isSliced = true
  }

  #openCycle(segment: Segment, position: number, size: number): Cycle {
    const last = this.#queue.at(-1)
    const isOpen = last !== undefined && !(this.#busy && this.#queue.length === 1)
    const fits =
      isOpen &&
      last.segment === segment &&
      last.bytes + size <= cycleBytesMax &&
      last.buffers.length < cycleBuffersMax
    if (fits) return last
    const cycle = new Cycle(segment, position)
    this.#queue.push(cycle)
    this.#schedule()
    return cycle
  }

  #schedule(): void {
    if (this.#busy || this.#isScheduled || this.#isHeld || this.#queue.length === 0) return
    this.#isScheduled = true
    this.#scheduler.add(this)
  }

  #countPending(bytes: number): void {
    this.#pendingBytes += bytes
    this.#scheduler.pendingBytes += bytes
  }

  /**
   * Writes the first cycle of the queue. Batches that arrive meanwhile are written in a later
   * iteration.
   */
  run(): void {
    const cycle = this.#queue[0]
    assert(cycle !== undefined && !this.#busy, 'a writer runs when it has work, and once')
    this.#isScheduled = false
    this.#busy = true
    try {
      const written = this.#write(cycle)
      if (written === undefined) return this.#publish(cycle)
      written.then(() => this.#publish(cycle)).catch((error: unknown) => this.#failAll(error))
    } catch (error) {
      void this.#failAll(error)
    }
  }

  /** Returns undefined if the write completed synchronously, as most small ones do. */
  #write(cycle: Cycle): Promise<void> | undefined {
    const { segment, buffers, position } = cycle
    const prepared = this.#host.beforeWrite(cycle)
    const isWritten = prepared === undefined && segment.file.writeNow(buffers, position)
    return isWritten ? this.#beforePublish(cycle) : this.#writeLater(cycle, prepared)
  }

  async #writeLater(cycle: Cycle, prepared: Promise<void> | undefined): Promise<void> {
    if (prepared !== undefined) await prepared
    await cycle.segment.file.useOrMake((file) => {
      const [only] = cycle.buffers
      const isSliced = cycle.isSliced && only !== undefined && cycle.buffers.length === 1
      const { buffers, position } = cycle
      return isSliced ? writeInSlices(file, only, position) : file.write(buffers, position)
    })
    await this.#beforePublish(cycle)
  }

  #beforePublish(cycle: Cycle): Promise<void> | undefined {
    cycle.segment.writtenBytes = cycle.position + cycle.bytes
    return this.#host.beforePublish(cycle)
  }

  #publish(cycle: Cycle): void {
    this.#countPending(-cycle.bytes)
    this.#host.publish(cycle)
    this.#queue.shift()
    this.#proceed()
    cycle.write.end(null)
  }

  /** `fail` blocks appends until it has settled, so the queue does not grow meanwhile. */
  async #failAll(cause: unknown): Promise<void> {
    const error = await this.#host.fail(cause).catch((reason: Error) => reason)
    const failed = this.#queue
    this.#queue = []
    this.#countPending(-this.#pendingBytes)
    this.#proceed()
    for (const { write } of failed) write.end(error)
  }

  #proceed(): void {
    this.#busy = false
    this.#schedule()
  }

  /**
   * Pauses writing until `release`; resolves once no write is in progress. Appends are accepted and
   * wait, so keep it short.
   */
  async hold(): Promise<void> {
    this.#isHeld = true
    while (this.#busy || this.#isScheduled) await ended(this.#queue[0]?.write)
  }

  release(): void {
    this.#isHeld = false
    this.#schedule()
  }

  /**
   * Waits until everything queued now is written, or has failed and is undone; not for later
   * appends, which may never pause.
   */
  async settled(): Promise<void> {
    await ended(this.lastWrite)
  }

  /** Waits until nothing is queued or in progress. Only for callers that block appends. */
  async idle(): Promise<void> {
    while (this.lastWrite !== undefined) await ended(this.lastWrite)
  }
}

async function ended(write: PendingWrite | undefined): Promise<void> {
  await write?.promise.catch(() => undefined)
}

async function writeInSlices(file: DiskFile, bytes: Buffer, position: number): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    // Slices end at multiples of their size, so that each fills one folio.
    const slice = bytes.subarray(done, done + sliceBytes - ((position + done) % sliceBytes))
    await file.write([slice], position + done)
    done += slice.length
  }
}
