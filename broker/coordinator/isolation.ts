// Refuses single groups, transactional ids or share partitions, so that the others of a partition
// can be served: those with unreadable records, and those whose requests repeatedly cause errors in
// the coordinator's state machine.

import type { KeyValueRecord, RecordVisitor } from './partition-writer.ts'

/** The part of a core that loads it. */
export interface Replayer {
  /** The group or transactional id of a record; null if it has none or its key is unreadable. */
  subjectOf(record: KeyValueRecord): string | null
  /** Only called while loading, before the `loaded` event. */
  replay(record: KeyValueRecord, transactionOf: number | null, offset: number): void
  replayMarker?(producerId: number, isCommit: boolean): void
}

/**
 * Each fault makes the partition reload. One may be a coincidence; a client that retries its
 * request causes more.
 */
const faultsMax = 2
const rememberedMs = 600_000
const namedMax = 10

interface Unreadable {
  /** The group or transactional id; null if the key is unreadable, too. */
  readonly id: string | null
  readonly error: unknown
}

export class Isolation {
  /**
   * Used while loading, by record key: a later record with the same key replaces an unreadable one.
   */
  readonly #unreadable = new Map<string, Unreadable>()
  #ofUnreadable: ReadonlySet<string | null> = new Set()
  readonly #faults = new Map<string, { readonly count: number; readonly untilMs: number }>()

  /** Loads the core. An unreadable record only affects its own group or transactional id. */
  visitorOf(core: Replayer): RecordVisitor {
    return {
      onRecord: (record, { transactionOf, offset }) => {
        try {
          core.replay(record, transactionOf, offset)
          if (this.#unreadable.size > 0) this.#unreadable.delete(record.key.toString('latin1'))
        } catch (error) {
          this.#unreadable.set(record.key.toString('latin1'), { id: core.subjectOf(record), error })
        }
      },
      onMarker: (producerId, isCommit) => core.replayMarker?.(producerId, isCommit),
    }
  }

  /**
   * Called after loading. Returns an error that describes the unreadable records; null if there are
   * none.
   */
  endReading(): Error | null {
    const found = [...this.#unreadable.values()]
    this.#unreadable.clear()
    this.#ofUnreadable = new Set(found.map(({ id }) => id))
    const [first] = found
    if (first === undefined) return null
    const names = [...this.#ofUnreadable].map((id) => id ?? '(unknown)')
    const more = names.length > namedMax ? ` and ${names.length - namedMax} others` : ''
    const whose = names.slice(0, namedMax).join(', ') + more
    const text = `${found.length} records cannot be read; only their group or key is refused: `
    return new Error(text + whose, { cause: first.error })
  }

  /** Groups and transactional ids with unreadable records. */
  *unreadable(): Generator<string> {
    for (const id of this.#ofUnreadable) if (id !== null) yield id
  }

  onFault(id: string, nowMs: number): void {
    const count = this.#faultsOf(id, nowMs) + 1
    this.#faults.set(id, { count, untilMs: nowMs + rememberedMs })
  }

  isRefused(id: string, nowMs: number): boolean {
    return this.#ofUnreadable.has(id) || this.#faultsOf(id, nowMs) >= faultsMax
  }

  #faultsOf(id: string, nowMs: number): number {
    const faults = this.#faults.get(id)
    if (faults === undefined) return 0
    if (nowMs < faults.untilMs) return faults.count
    this.#faults.delete(id)
    return 0
  }
}
