// Hands the records that a queue has given up to its dispatcher, which routes them, a batch at a
// time. Those that a target refuses stay, and hold up only later ones for the same target. The
// share partition archives the records afterwards.

import { backoffMs } from '@samsa/base/backoff'
import { nextIteration } from '../../../runtime/time-slices.ts'
import type { Deliveries } from '../deliveries.ts'
import type { DeadRecord, QueueUser } from '../dispatch-types.ts'
import {
  deadLetterBytesMax,
  deadLetterRetryMsMax,
  deadLettersPerBatchMax,
  retryMs,
} from '../limits.ts'
import type { OffsetRange } from '../types.ts'
import {
  type DeadLetterWriterOptions,
  type Due,
  type LetterWriter,
  sizeOf,
} from './letter-writer.ts'
import { originals } from './originals.ts'
import { type Line, RefusedLetters } from './refused-letters.ts'

type Window = Pick<Deliveries, 'archiving' | 'dueLetters'>

interface Turn {
  /** Null for letters that are in no line. */
  readonly line: Line | null
  readonly due: readonly Due[]
}

export class QueueLetters implements LetterWriter {
  readonly #options: DeadLetterWriterOptions
  readonly #window: Window
  readonly #user: QueueUser
  readonly #refused = new RefusedLetters()
  /** An earlier leader may have written letters of the records before this offset. */
  readonly #maybeWrittenEnd: number
  #wasTurnOfLine = false
  #isClosed = false
  #pause: { readonly isIdle: boolean; end(): void } | null = null

  constructor(options: DeadLetterWriterOptions, window: Window, user: QueueUser) {
    this.#options = options
    this.#window = window
    this.#user = user
    this.#maybeWrittenEnd = (window.dueLetters().at(-1)?.last ?? -1) + 1
  }

  get refusedCount(): number {
    return this.#refused.count
  }

  dropRefused(): readonly OffsetRange[] {
    return this.#refused.clear()
  }

  onChange(): void {
    if (this.#pause?.isIdle && this.#window.archiving > this.#refused.count) this.#pause.end()
  }

  /** Resolves as soon as some letters are written, which may be later ones than `first`. */
  async write(first: readonly Due[]): Promise<readonly OffsetRange[]> {
    const { clock } = this.#options
    let failures = 0
    for (let runs = first; !this.#isClosed; runs = this.#window.dueLetters()) {
      if (!this.#user.settings().hasDeadLetters) {
        this.#refused.clear()
        return runs.map((run) => ({ ...run }))
      }
      const turn = this.#nextTurn(runs)
      if (turn.due.length === 0) {
        await this.#wait(this.#refused.dueMs - clock.monotonicMs(), { isIdle: true })
        continue
      }
      const done = await this.#attempt(turn).catch((error: unknown) => this.#report(String(error)))
      if (done === null) {
        await this.#wait(backoffMs(failures++, [retryMs, deadLetterRetryMsMax]), { isIdle: false })
      } else if (done.length > 0) return done
      else await nextIteration()
    }
    return []
  }

  /** Lines and other letters take turns. */
  #nextTurn(runs: readonly Due[]): Turn {
    const others = () => ({ line: null, due: this.#refused.others(runs) })
    const owed = this.#wasTurnOfLine ? others() : null
    const turn = owed?.due.length
      ? owed
      : (this.#refused.nextTurn(this.#options.clock.monotonicMs()) ?? others())
    this.#wasTurnOfLine = turn.line !== null
    return turn
  }

  async #wait(delayMs: number, { isIdle }: { readonly isIdle: boolean }): Promise<void> {
    if (this.#isClosed) return
    const { promise, resolve } = Promise.withResolvers<void>()
    const boundedMs = Math.min(Math.max(0, delayMs), deadLetterRetryMsMax)
    const timer = this.#options.timers.schedule(boundedMs, resolve)
    this.#pause = { isIdle, end: resolve }
    await promise
    timer.cancel()
    this.#pause = null
  }

  #report(problem: string): null {
    const { key, topic, topics, metrics } = this.#options
    if (this.#isClosed) return null
    metrics.of(key.groupId).failedDeadLetterWrites++
    topics.onProblem(key.groupId, topic, problem)
    return null
  }

  /** Returns the records that are done. */
  async #attempt({ line, due }: Turn): Promise<OffsetRange[]> {
    const { key, metrics, clock } = this.#options
    metrics.of(key.groupId).deadLetterWrites++
    const { records, end } = await this.#read(due)
    if (this.#isClosed) return []
    const blocked = this.#refused.blockedFor(line)
    const refusals = records.length > 0 ? await this.#user.writeDeadLetters(records, blocked) : []
    metrics.of(key.groupId).deadLetters += records.length - refusals.length
    const nowMs = clock.monotonicMs()
    const byOffset = new Map(refusals.map((refusal) => [refusal.offset, refusal]))
    for (const { offset, deliveries, reason, copies } of records) {
      const refusal = byOffset.get(offset)
      // A purge has taken the line's letters meanwhile.
      const isPurged = line !== null && !this.#refused.has(offset)
      if (refusal === undefined) this.#refused.remove(offset)
      else if (!isPurged) {
        this.#refused.add(
          { first: offset, last: offset, deliveries, reason },
          copies,
          refusal,
          nowMs,
        )
      }
    }
    const done = without([...byOffset.keys()], due, end)
    if (line !== null) {
      // Also those whose records the log has deleted.
      for (const { first } of done) this.#refused.remove(first)
      if (done.length > 0) this.#refused.hasten(line)
      if (refusals.some(({ obstacle }) => obstacle === line.obstacle))
        this.#refused.rest(line, nowMs)
    }
    const fresh = refusals.find(({ obstacle }) => !blocked.has(obstacle))
    if (fresh !== undefined) this.#report(fresh.why)
    return done
  }

  /** A batch, which has all records of `due` before `end` that are still in the log. */
  async #read(due: readonly Due[]): Promise<{ records: DeadRecord[]; end: number }> {
    const { log, decompressBatch } = this.#options
    const records: DeadRecord[] = []
    let [index, bytes] = [0, 0]
    for await (const [offset, original] of originals(log, due, decompressBatch, {
      committed: true,
    })) {
      if (bytes >= deadLetterBytesMax || records.length === deadLettersPerBatchMax) {
        return { records, end: offset }
      }
      while ((due[index]?.last ?? offset) < offset) index++
      const { deliveries = 0, reason = null } = due[index] ?? {}
      const [copies, isRepeat] = [this.#refused.copiesOf(offset), offset < this.#maybeWrittenEnd]
      records.push({
        ...original,
        offset,
        deliveries,
        reason: reason ?? 'rejected',
        copies,
        isRepeat,
      })
      bytes += sizeOf(original)
    }
    return { records, end: Infinity }
  }

  close(): void {
    this.#isClosed = true
    this.#pause?.end()
  }
}

/** The parts of the ranges before `end`, without the offsets. Both ascend. */
function without(offsets: readonly number[], ranges: readonly OffsetRange[], end: number) {
  const parts: OffsetRange[] = []
  let next = 0
  for (const range of ranges) {
    const last = Math.min(range.last, end - 1)
    for (let { first } = range; first <= last;) {
      const gap = Math.min(offsets[next] ?? Infinity, last + 1)
      if (gap > first) parts.push({ first, last: gap - 1 })
      if (gap <= last) next++
      first = gap + 1
    }
  }
  return parts
}
