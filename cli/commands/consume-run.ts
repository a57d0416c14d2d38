// One run of `samsa consume`, for any record source: decides when to stop, and closes the source
// even after an error.

import { StoppedError } from '@samsa/kafka-client/errors'
import { type UnreadablePartition, unreadableError } from '@samsa/kafka-client/records/unread'
import type { Io } from '../command/io.ts'
import { CommandError, OutputClosedError } from '../errors.ts'
import type { RecordPrinter } from '../format/record-printer.ts'

export interface Source {
  readonly isAtEnd: boolean
  /** False while it looks for its partitions; that time does not count towards --timeout. */
  readonly isStarted: boolean
  /** The partitions that cannot be read at present. */
  unread(): Promise<readonly UnreadablePartition[]>
  /** Prints the next records, at most `recordsMax`; false if none arrived in time. */
  printNext(printer: RecordPrinter, limits: NextLimits): Promise<boolean>
  /** Makes a waiting printNext() return. */
  wake(): void
  close(): Promise<void>
}

export interface NextLimits {
  readonly timeoutMs: number
  readonly recordsMax: number
}

export interface RunOptions {
  readonly maxMessages: number | undefined
  /** How long to wait for a record. */
  readonly timeout: number | undefined
}

const waitMs = 1_000

export class ConsumeRun {
  readonly #source: Source
  readonly #printer: RecordPrinter
  readonly #options: RunOptions
  readonly #io: Io
  #isUnread = false

  constructor(source: Source, printer: RecordPrinter, options: RunOptions, io: Io) {
    this.#source = source
    this.#printer = printer
    this.#options = options
    this.#io = io
  }

  async run(): Promise<void> {
    const wake = () => this.#source.wake()
    this.#io.signal.addEventListener('abort', wake, { once: true })
    const unwatch = this.#io.watchOutput?.(() => {
      this.#isUnread = true
      wake()
    })
    let failure: unknown
    try {
      await this.#read()
    } catch (error) {
      // Stopping is the normal way to end this command.
      if (!(error instanceof StoppedError)) failure = error
    }
    unwatch?.()
    this.#io.signal.removeEventListener('abort', wake)
    await this.#source.close().catch((error: unknown) => {
      failure ??= error
    })
    if (failure !== undefined) throw failure
  }

  async #read(): Promise<void> {
    const { maxMessages = Infinity, timeout = Infinity } = this.#options
    let lastRecordMs = performance.now()
    while (!this.#io.signal.aborted && !this.#source.isAtEnd) {
      const recordsMax = maxMessages - this.#printer.amount.records
      if (recordsMax <= 0) return
      if (this.#isUnread) throw new OutputClosedError('the output was closed by its reader')
      const idleMs = performance.now() - lastRecordMs
      if (idleMs >= timeout) return await this.#throwIfUnread()
      const wasStarted = this.#source.isStarted
      const timeoutMs = Math.min(waitMs, timeout - idleMs)
      const hasPrinted = await this.#source.printNext(this.#printer, { timeoutMs, recordsMax })
      if (hasPrinted || !wasStarted) lastRecordMs = performance.now()
    }
  }

  /** No record has come: that says nothing about a partition that could not be read. */
  async #throwIfUnread(): Promise<void> {
    const unread = await this.#source.unread()
    if (unread.length > 0) throw unreadableError(unread)
  }

  throwIfIncomplete(): void {
    const { maxMessages, timeout } = this.#options
    const { records } = this.#printer.amount
    const isShort = maxMessages !== undefined && records < maxMessages
    if (!isShort || timeout === undefined || this.#io.signal.aborted || this.#source.isAtEnd) return
    throw new CommandError(
      `${records} of ${maxMessages} records came; then none for ${timeout / 1000} s`,
    )
  }
}
