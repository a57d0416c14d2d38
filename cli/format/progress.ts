// Shows progress on stderr after two seconds: one line that overwrites itself on a terminal,
// otherwise a line every ten seconds.

import { setInterval } from '@samsa/base/timers'
import { counted, formatCount } from '@samsa/kafka-client/counted'
import type { Io } from '../command/io.ts'
import { formatDuration, formatSize } from '../units.ts'

const quietMs = 2_000
const terminalIntervalMs = 500
const logIntervalMs = 10_000

export interface Amount {
  readonly records: number
  readonly bytes: number
}

export class Progress {
  readonly #io: Io | undefined
  readonly #verb: string
  readonly #amount: () => Amount
  readonly #isAlone: boolean
  readonly #startMs = performance.now()
  readonly #timer: NodeJS.Timeout
  #lastShownMs = Number.NEGATIVE_INFINITY
  #lineIsOpen = false

  /**
   * `verb`: 'sent' or 'read'. `amount` is called for each line. Without `io` nothing is shown.
   * `isAlone`: no other output goes to the terminal that the progress line would disturb.
   */
  constructor(io: Io | undefined, verb: string, amount: () => Amount, isAlone = true) {
    this.#io = io
    this.#isAlone = isAlone
    this.#verb = verb
    this.#amount = amount
    this.#timer = setInterval(() => this.#tick(), terminalIntervalMs)
    this.#timer.unref()
  }

  /** The totals, for the last line of a command. */
  summary(): string {
    return this.#line()
  }

  /** Prints a permanent line next to the progress line. */
  print(line: string): void {
    this.#clear()
    this.#io?.stderr.write(`${line}\n`)
  }

  close(): void {
    clearInterval(this.#timer)
    this.#clear()
  }

  #clear(): void {
    if (this.#lineIsOpen) this.#io?.stderr.write('\r\x1b[K')
    this.#lineIsOpen = false
  }

  #tick(): void {
    const io = this.#io
    const nowMs = performance.now()
    if (io === undefined || !this.#isAlone || nowMs - this.#startMs < quietMs) return
    if (io.stderrIsTerminal) {
      this.#lineIsOpen = true
      io.stderr.write(`\r\x1b[K${this.#line()}`)
    } else if (nowMs - this.#lastShownMs >= logIntervalMs) {
      this.#lastShownMs = nowMs
      io.stderr.write(`${this.#line()}\n`)
    }
  }

  #line(): string {
    const { records, bytes } = this.#amount()
    const durationMs = performance.now() - this.#startMs
    const perSecond = durationMs === 0 ? 0 : Math.round((records * 1000) / durationMs)
    const done = `${this.#verb} ${counted(records, 'record')}, ${formatSize(bytes)}`
    return `${done} in ${formatDuration(durationMs)} (${formatCount(perSecond)}/s)`
  }
}
