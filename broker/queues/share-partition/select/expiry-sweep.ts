// Looks through a group's backlog for expired records, which no fetch may reach for a long time.
// Owns the sections of the log in which records will expire: one is read again only when that time
// has come. Outlives the share partition, which ends when its group has no members.

import { aheadReadBytes, expirySectionsMax, expirySweepKeptMs } from '../limits.ts'

/** What one read has found. */
export interface ScanResult {
  /** Exclusive. */
  readonly end: number
  readonly bytes: number
  /** A record that is not finished expires after this time; infinite if none does. */
  readonly dueMs: number
}

export interface Sweep {
  /** What is known holds only while these stay the same. */
  readonly assumptions: readonly unknown[]
  /** The group's start offset. */
  readonly start: number
  /** The visible end of the log. */
  readonly end: number
  readonly nowMs: number
  /** Reads from the offset on, and finishes expired records. Null ends the sweep. */
  readonly scan: (offset: number) => Promise<ScanResult | null>
}

interface Section {
  readonly from: number
  end: number
  bytes: number
  dueMs: number
}

export class ExpirySweep {
  #assumptions: readonly unknown[] = []
  #start = 0
  /** The first offset that was never read. */
  #end = 0
  #sections: Section[] = []
  #running: Promise<void> | null = null

  /** Joins a sweep that is in progress. */
  run(sweep: Sweep): Promise<void> {
    this.#running ??= this.#run(sweep).finally(() => {
      this.#running = null
    })
    return this.#running
  }

  async #run(sweep: Sweep): Promise<void> {
    const { assumptions, start } = sweep
    const holds =
      start >= this.#start && assumptions.every((one, at) => one === this.#assumptions[at])
    this.#sections = this.#sections.filter(
      ({ end, dueMs }) => holds && end > start && dueMs < Infinity,
    )
    this.#end = holds ? Math.max(this.#end, start) : start
    this.#assumptions = assumptions
    this.#start = start
    for (const section of this.#sections) {
      if (section.dueMs < sweep.nowMs && !(await lookAgain(section, sweep))) return
    }
    while (this.#end < sweep.end && this.#sections.length < expirySectionsMax) {
      const looked = await sweep.scan(this.#end)
      if (looked === null || looked.end <= this.#end) return
      if (looked.dueMs < Infinity) this.#add({ ...looked, from: this.#end })
      this.#end = looked.end
    }
  }

  #add(section: Section): void {
    const last = this.#sections.at(-1)
    if (last?.end !== section.from || last.bytes + section.bytes > aheadReadBytes) {
      this.#sections.push(section)
      return
    }
    last.end = section.end
    last.bytes += section.bytes
    last.dueMs = Math.min(last.dueMs, section.dueMs)
  }
}

/** Returns false if the sweep ends. */
async function lookAgain(section: Section, { start, scan }: Sweep): Promise<boolean> {
  let dueMs = Infinity
  for (let offset = Math.max(section.from, start); offset < section.end;) {
    const looked = await scan(offset)
    if (looked === null || looked.end <= offset) return false
    dueMs = Math.min(dueMs, looked.dueMs)
    offset = looked.end
  }
  section.dueMs = dueMs
  return true
}

/** The sweeps of a broker, by share partition. Those that nobody asks for are dropped. */
export class ExpirySweeps {
  /** Least recently used first. */
  readonly #known = new Map<string, { readonly sweep: ExpirySweep; readonly usedMs: number }>()

  of(key: string, nowMs: number): ExpirySweep {
    const sweep = this.#known.get(key)?.sweep ?? new ExpirySweep()
    this.#known.delete(key)
    for (const [other, { usedMs }] of this.#known) {
      if (nowMs - usedMs < expirySweepKeptMs) break
      this.#known.delete(other)
    }
    this.#known.set(key, { sweep, usedMs: nowMs })
    return sweep
  }
}
