// The audit log: records log-ins, refusals and changes, as selected by `samsa.audit.events`. A new
// event is logged at once, its repetitions are counted, so that a flood of refusals neither fills a
// disk nor slows the node. The output is passed in.

import type { Timers } from '../../runtime/clock.ts'
import type { AuditEvent, AuditKind, AuditLine } from './event.ts'

/** A repeated event is logged at once the first time, then once per interval with its count. */
export const repeatMs = 60_000

/**
 * Most different events of a kind that are counted separately. A flood of refusals logs at most 800
 * lines a minute on average, of some 300 bytes each. The limit for changes is high, because making
 * a change costs more than logging it; failed changes have a limit of their own.
 */
export const distinctMax: Readonly<Record<AuditKind, number>> = {
  'log-in': 1_000,
  'failed-log-in': 200,
  denied: 200,
  allowed: 1_000,
  change: 10_000,
}

export const failedChangesMax = 200

/** Events beyond the limits above are grouped by principal and host; this limits the groups. */
export const coarseMax = 200

/** Longest field: a client can choose names of 32 KiB. */
export const fieldCharsMax = 512

export interface AuditOptions {
  readonly kinds: ReadonlySet<AuditKind>
  readonly timers: Timers
  readonly emit: (line: AuditLine) => void
  /** Called for an event that exceeds the limits. */
  readonly onDropped: (kind: AuditKind) => void
}

export class Audit {
  readonly #options: AuditOptions
  readonly #byKind: ReadonlyMap<AuditKind, Repeats>
  /** Failed changes, separately: a client without rights can attempt thousands. */
  readonly #failedChanges: Repeats
  /** Events grouped by principal and host, once there are too many different ones. */
  readonly #coarse: Repeats
  #flushTimer: { cancel(): void } | null = null

  constructor(options: AuditOptions) {
    const { kinds, emit } = options
    this.#options = options
    this.#byKind = new Map([...kinds].map((kind) => [kind, new Repeats(distinctMax[kind], emit)]))
    this.#failedChanges = new Repeats(failedChangesMax, emit)
    this.#coarse = new Repeats(coarseMax, emit)
  }

  isEnabledFor(kind: AuditKind): boolean {
    return this.#byKind.has(kind)
  }

  record(event: AuditEvent): void {
    const ofKind = this.#byKind.get(event.event)
    if (ofKind === undefined) return
    const isFailedChange = event.event === 'change' && event.error !== undefined
    const repeats = isFailedChange ? this.#failedChanges : ofKind
    this.#flushTimer ??= this.#options.timers.schedule(repeatMs, () => this.#flush())
    const entry = bounded(event)
    if (!repeats.take(entry) && !this.#coarse.take(roughly(entry))) {
      this.#options.onDropped(event.event)
    }
  }

  #flush(): void {
    const all = this.#all()
    for (const repeats of all) repeats.flush()
    const isOver = all.every(({ isEmpty }) => isEmpty)
    this.#flushTimer = isOver ? null : this.#options.timers.schedule(repeatMs, () => this.#flush())
  }

  /** Logs the counts of repeated events. */
  close(): void {
    this.#flushTimer?.cancel()
    this.#flushTimer = null
    for (const repeats of this.#all()) repeats.flush()
  }

  #all(): readonly Repeats[] {
    return [...this.#byKind.values(), this.#failedChanges, this.#coarse]
  }
}

function bounded(event: AuditEvent): AuditEvent {
  for (const text of Object.values(event)) if (text.length > fieldCharsMax) return truncated(event)
  return event
}

function truncated(event: AuditEvent): AuditEvent {
  const short = (text: string) =>
    text.length > fieldCharsMax ? `${text.slice(0, fieldCharsMax)}...` : text
  const fields = Object.entries(event).map(([name, text]) => [name, short(text)])
  return Object.fromEntries(fields) as AuditEvent
}

/** The claimed user name of a failed log-in is left out: the client can choose any. */
function roughly({ event, principal, host, listener }: AuditEvent): AuditEvent {
  return { event, principal: event === 'failed-log-in' ? '(many)' : principal, host, listener }
}

interface LoggedEvent {
  readonly event: AuditEvent
  /** Repetitions since it was last logged. */
  repeats: number
}

/** Logs an event once and then counts its repetitions. Owns the recent events, up to a limit. */
class Repeats {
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
