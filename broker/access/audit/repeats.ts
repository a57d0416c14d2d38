// Logs an event once and then counts its repetitions. Owns the recent events, up to a limit.

import type { AuditEvent, AuditLine } from './event.ts'

interface LoggedEvent {
  readonly event: AuditEvent
  /** Repetitions since it was last logged. */
  repeats: number
}

export class Repeats {
  readonly #distinctMax: number
  readonly #report: (line: AuditLine) => void
  readonly #lastLogged = new Map<string, LoggedEvent>()

  constructor(distinctMax: number, report: (line: AuditLine) => void) {
    this.#distinctMax = distinctMax
    this.#report = report
  }

  get isEmpty(): boolean {
    return this.#lastLogged.size === 0
  }

  /** False if there are too many different events. */
  take(event: AuditEvent): boolean {
    const key = JSON.stringify(event)
    const lastLogged = this.#lastLogged.get(key)
    if (lastLogged !== undefined) lastLogged.repeats++
    else if (this.#lastLogged.size >= this.#distinctMax) return false
    else {
      this.#lastLogged.set(key, { event, repeats: 0 })
      this.#report({ ...event, count: 1 })
    }
    return true
  }

  /** Logs the repeated events with their counts, and forgets the others. */
  flush(): void {
    for (const [key, lastLogged] of this.#lastLogged) {
      const { event, repeats: count } = lastLogged
      lastLogged.repeats = 0
      if (count === 0) this.#lastLogged.delete(key)
      else this.#report({ ...event, count })
    }
  }
}
