// Logs an event once and then counts its repetitions. Owns the recent events, up to a limit.

import type { AuditEvent, AuditLine } from './event.ts'

interface Told {
  readonly event: AuditEvent
  /** Repetitions since it was last logged. */
  repeats: number
}

export class Repeats {
  readonly #distinctMax: number
  readonly #tell: (line: AuditLine) => void
  readonly #told = new Map<string, Told>()

  constructor(distinctMax: number, tell: (line: AuditLine) => void) {
    this.#distinctMax = distinctMax
    this.#tell = tell
  }

  get isEmpty(): boolean {
    return this.#told.size === 0
  }

  /** False if there are too many different events. */
  take(event: AuditEvent): boolean {
    const key = JSON.stringify(event)
    const told = this.#told.get(key)
    if (told !== undefined) told.repeats++
    else if (this.#told.size >= this.#distinctMax) return false
    else {
      this.#told.set(key, { event, repeats: 0 })
      this.#tell({ ...event, count: 1 })
    }
    return true
  }

  /** Logs the repeated events with their counts, and forgets the others. */
  flush(): void {
    for (const [key, told] of this.#told) {
      const { event, repeats: count } = told
      told.repeats = 0
      if (count === 0) this.#told.delete(key)
      else this.#tell({ ...event, count })
    }
  }
}
