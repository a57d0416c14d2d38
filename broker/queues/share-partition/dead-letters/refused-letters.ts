// The dead letters of a queue that wait for a target: a line for each obstacle, oldest first. Says
// which letters are tried next. Pure; a new leader finds the same obstacles again.

import { backoffMs } from '@samsa/base/backoff'
import type { LetterCopies, LetterRefusal } from '../dispatch-types.ts'
import { deadLetterRetryMsMax, deadLettersPerBatchMax, retryMs } from '../limits.ts'
import type { Due } from './letter-writer.ts'

export interface Line {
  readonly obstacle: string
  /** By offset. */
  readonly letters: Map<number, Refused>
  hasChanged: LetterRefusal['hasChanged']
  dueMs: number
  retries: number
  /** The size of the next attempt: one letter finds out whether the obstacle has gone. */
  count: number
}

interface Refused {
  readonly due: Due
  readonly line: Line
  /** Null instead of an empty map: there can be very many letters. */
  copies: LetterCopies | null
}

export class RefusedLetters {
  readonly #lines = new Map<string, Line>()
  readonly #letters = new Map<number, Refused>()
  /** The copies of letters whose lines have been dissolved. */
  readonly #loose = new Map<number, LetterCopies>()

  get count(): number {
    return this.#letters.size
  }

  /** When the next line is tried. */
  get dueMs(): number {
    let dueMs = Infinity
    for (const line of this.#lines.values()) dueMs = Math.min(dueMs, line.dueMs)
    return dueMs
  }

  has(offset: number): boolean {
    return this.#letters.has(offset)
  }

  copiesOf(offset: number): LetterCopies {
    return this.#letters.get(offset)?.copies ?? this.#loose.get(offset) ?? new Map()
  }

  /** The obstacles that the letters of `line`, or those of no line, must not pass. */
  blockedFor(line: Line | null): ReadonlySet<string> {
    const obstacles = new Set(this.#lines.keys())
    if (line !== null) obstacles.delete(line.obstacle)
    return obstacles
  }

  /** A batch of the records in `runs` that are in no line. */
  others(runs: readonly Due[]): Due[] {
    // Copied, because the window keeps changing its runs.
    if (this.count === 0) return runs.slice(0, deadLettersPerBatchMax).map((run) => ({ ...run }))
    const found: Due[] = []
    for (const { first, last, deliveries, reason } of runs) {
      for (let offset = first; offset <= last; offset++) {
        if (this.#letters.has(offset)) continue
        const count = found.push({ first: offset, last: offset, deliveries, reason })
        if (count === deadLettersPerBatchMax) return found
      }
    }
    return found
  }

  /** Returns a line whose time has come, with its next letters in the order of their offsets. */
  nextTurn(nowMs: number): { readonly line: Line; readonly due: Due[] } | null {
    for (const line of this.#lines.values()) {
      if (line.dueMs > nowMs) continue
      if (line.hasChanged === undefined) {
        // It goes last, so that a long line holds up no other.
        this.#lines.delete(line.obstacle)
        this.#lines.set(line.obstacle, line)
        const due: Due[] = []
        for (const letter of line.letters.values()) if (due.push(letter.due) === line.count) break
        return { line, due: due.sort((a, b) => a.first - b.first) }
      }
      // Each letter was refused for itself, so all are tried again.
      if (line.hasChanged()) this.#dissolve(line)
      else this.rest(line, nowMs)
    }
    return null
  }

  #dissolve(line: Line): void {
    for (const [offset, { copies }] of line.letters) {
      this.remove(offset)
      if (copies !== null) this.#loose.set(offset, copies)
    }
  }

  /** The obstacle is still there. */
  rest(line: Line, nowMs: number): void {
    line.dueMs = nowMs + backoffMs(line.retries++, [retryMs, deadLetterRetryMsMax])
    line.count = 1
  }

  /** Letters have passed the obstacle. */
  hasten(line: Line): void {
    line.retries = 0
    line.count = Math.min(8 * line.count, deadLettersPerBatchMax)
  }

  /** `due` is one record. It keeps its place if it is in that line already. */
  add(due: Due, copies: LetterCopies, refusal: LetterRefusal, nowMs: number): void {
    const { offset, obstacle, hasChanged } = refusal
    if (this.#letters.get(offset)?.line.obstacle !== obstacle) this.remove(offset)
    let line = this.#lines.get(obstacle)
    if (line === undefined) {
      line = { obstacle, letters: new Map(), hasChanged, dueMs: 0, retries: 0, count: 1 }
      this.#lines.set(obstacle, line)
      this.rest(line, nowMs)
    }
    const letter = { due, line, copies: copies.size > 0 ? copies : null }
    line.letters.set(offset, letter)
    this.#letters.set(offset, letter)
  }

  remove(offset: number): void {
    const line = this.#letters.get(offset)?.line
    this.#letters.delete(offset)
    this.#loose.delete(offset)
    line?.letters.delete(offset)
    if (line?.letters.size === 0) this.#lines.delete(line.obstacle)
  }

  /** Forgets all, and returns those that were in lines. */
  clear(): Due[] {
    const all = Array.from(this.#letters.values(), ({ due }) => due)
    for (const map of [this.#lines, this.#letters, this.#loose]) map.clear()
    return all
  }
}
