// Maps indexes of the Raft log to metadata offsets and back. An index counts log entries, an offset
// counts metadata records, of which an entry has any number. Covers what was applied since the last
// snapshot.

import { firstWhere } from '@samsa/base/search'

export interface Applied {
  readonly index: number
  /** Offset of the last metadata record up to this entry; -1 before the first. */
  readonly offset: number
}

export class OffsetMap {
  #base: Applied = { index: 0, offset: -1 }
  #entries: Applied[] = []

  get last(): Applied {
    return this.#entries.at(-1) ?? this.#base
  }

  restart(at: Applied): void {
    this.#base = at
    this.#entries = []
  }

  applied(index: number, recordCount: number): void {
    this.#entries.push({ index, offset: this.last.offset + recordCount })
  }

  /** Index of the entry that contains `offset`; undefined if unknown. */
  indexOf(offset: number): number | undefined {
    if (offset === this.#base.offset) return this.#base.index
    return this.#entries[firstWhere(this.#entries, (entry) => entry.offset >= offset)]?.index
  }

  /** The metadata offset at `index`; a lower bound where entries are not applied yet. */
  offsetAt(index: number): number {
    const after = firstWhere(this.#entries, (entry) => entry.index > index)
    return (this.#entries[after - 1] ?? this.#base).offset
  }

  /** Drops entries up to `index`, which a snapshot replaces. */
  forget(index: number): void {
    const after = firstWhere(this.#entries, (entry) => entry.index > index)
    const base = this.#entries[after - 1]
    if (base === undefined) return
    this.#base = base
    this.#entries = this.#entries.slice(after)
  }
}
