// The dead letters of a partition that were not sent back, by group and source topic. Owns their
// offsets as runs, and reads each record once. A redrive's note follows its letters in the same
// partition (proto/record/dead-letter.ts).

import { firstWhere } from '@samsa/base/search'
import {
  deadLetterHeaders,
  headerText,
  rangesIn,
  redrivenHeaders,
} from '@samsa/proto/record/dead-letter'
import { RecordCursor, type RecordHeader } from '@samsa/proto/record/record-cursor'
import { type PartitionLog, wholeLog } from '../../../log/partition-log.ts'
import { foundRecords } from '../found-records.ts'
import { type BatchReader, readBatches } from '../select/read-batches.ts'
import type { OffsetRange } from '../types.ts'
import { CountReads, type CountReadsOptions } from './count-reads.ts'

/** Runs of dead letters that one partition keeps track of. With more, their number is unknown. */
const letterRunsMax = 100_000

interface Run {
  first: number
  last: number
  readonly topic: string
}

interface Group {
  /** Ascending. */
  readonly runs: Run[]
  readonly byTopic: Map<string, number>
}

export class LetterCounts {
  readonly #log: PartitionLog
  readonly #reads: CountReads
  readonly #groups = new Map<string, Group>()
  #runCount = 0
  #start = 0
  /** The first offset that was not read. */
  #end = 0
  #rewrites: number

  constructor(log: PartitionLog, options: CountReadsOptions) {
    this.#log = log
    this.#reads = new CountReads(log, options)
    this.#rewrites = log.rewrites
  }

  /** By source topic. Null while the log is being read, or if its letters are too scattered. */
  async of(groupId: string): Promise<ReadonlyMap<string, number> | null> {
    const end = this.#log.lastStableOffset
    let isWhole = false
    await this.#reads.run(async () => {
      isWhole = await this.#readTo(end)
    })
    return isWhole ? new Map(this.#groups.get(groupId)?.byTopic) : null
  }

  /** The offsets of the letters, as of the last `of`. The runs change with the next one. */
  runs(groupId: string, topic: string): OffsetRange[] {
    return this.#groups.get(groupId)?.runs.filter((run) => run.topic === topic) ?? []
  }

  async #readTo(end: number): Promise<boolean> {
    this.#dropDeleted()
    while (this.#end < end) {
      if (this.#runCount > letterRunsMax) return false
      const offset = this.#end
      const next = await this.#reads.piece({ offset, committed: true }, async (read, unpack) => {
        await readBatches(foundRecords(offset, read).batches, read.records, this.#reader, unpack)
        return read.nextOffset
      })
      this.#end = Math.max(this.#end, next > offset ? next : end)
    }
    return true
  }

  #dropDeleted(): void {
    const { logStartOffset: start } = wholeLog(this.#log)
    if (this.#rewrites !== this.#log.rewrites) {
      this.#rewrites = this.#log.rewrites
      this.#groups.clear()
      this.#runCount = this.#end = 0
    }
    for (const groupId of start > this.#start ? this.#groups.keys() : []) {
      this.#remove(groupId, 0, start - 1)
    }
    this.#start = start
    this.#end = Math.max(this.#end, start)
  }

  readonly #reader: BatchReader = {
    isKnown: () => false,
    read: ({ first }, payload) => this.#readBatch(first, payload),
    // Nobody can read or send back its letters.
    leave: () => {},
  };

  *#readBatch(first: number, payload: Buffer): Generator<void, void, void> {
    for (const cursor = new RecordCursor(payload); cursor.next(); yield) {
      const offset = first + cursor.offsetDelta
      if (offset < this.#end) continue
      this.#end = offset + 1
      this.#apply(offset, cursor.headers())
    }
  }

  #apply(offset: number, headers: readonly RecordHeader[]): void {
    const text = (name: string) => headerText(headers, name)
    const [redriven, groupId] = [text(redrivenHeaders.group), text(deadLetterHeaders.group)]
    if (redriven !== null) {
      for (const [first, last] of rangesIn(text(redrivenHeaders.offsets) ?? '')) {
        this.#remove(redriven, first, last)
      }
    }
    if (groupId !== null && groupId !== redriven) {
      this.#add(groupId, text(deadLetterHeaders.topic) ?? '', offset)
    }
  }

  #add(groupId: string, topic: string, offset: number): void {
    const group: Group = this.#groups.get(groupId) ?? { runs: [], byTopic: new Map() }
    this.#groups.set(groupId, group)
    group.byTopic.set(topic, (group.byTopic.get(topic) ?? 0) + 1)
    const run = group.runs.at(-1)
    if (run?.topic === topic && run.last === offset - 1) {
      run.last = offset
      return
    }
    group.runs.push({ first: offset, last: offset, topic })
    this.#runCount++
  }

  #remove(groupId: string, first: number, last: number): void {
    const group = this.#groups.get(groupId)
    if (group === undefined || last < first) return
    const { runs, byTopic } = group
    const from = firstWhere(runs, (run) => run.last >= first)
    const hit = runs.slice(
      from,
      firstWhere(runs, (run) => run.first > last),
    )
    const rest = hit.flatMap((run) => {
      const gone = Math.min(run.last, last) - Math.max(run.first, first) + 1
      const left = (byTopic.get(run.topic) ?? 0) - gone
      if (left > 0) byTopic.set(run.topic, left)
      else byTopic.delete(run.topic)
      const ends = [
        { ...run, last: first - 1 },
        { ...run, first: last + 1 },
      ]
      return ends.filter((end) => end.first <= end.last)
    })
    runs.splice(from, hit.length, ...rest)
    this.#runCount += rest.length - hit.length
    if (runs.length === 0) this.#groups.delete(groupId)
  }
}
