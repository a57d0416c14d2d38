// The log as it would be without a bucket, and the checks against it. The invariants:
// 1 reads and 2 look-ups equal its own, or fail retriably; 3 the start passes only what may go, and
// never returns; 4 a leader has what was committed, or after a loss what was uploaded; 5 producers
// and transactions are known on all replicas; 6 a restore gives a prefix as long as promised;
// 7 the bucket has what the manifest names, and at last nothing else; 8 the work comes to rest.

import { DownloadingError } from '@samsa/broker/log/log-errors'
import { type PartitionLog, wholeLog } from '@samsa/broker/log/partition-log'
import { visibleEnd } from '@samsa/broker/partition/io/read'
import { BrokerError } from '@samsa/broker/runtime/errors'
import { lastOffset } from '@samsa/proto/record/batch'
import { readFrom } from '../../support/disk/log-fixture.ts'
import {
  consume,
  fetchFrom,
  type Row,
  rowsOf,
  seenIn,
  tableOf,
} from '../../support/tiering/contents.ts'
import type { World } from '../../support/tiering/world.ts'
import { violated } from '../shared/violation.ts'

const retriable = new Set(['KAFKA_STORAGE_ERROR', 'REQUEST_TIMED_OUT', 'OFFSET_NOT_AVAILABLE'])
const textOf = (row: Row) => `${row.offset}/${row.epoch}:${row.value}`

function same(invariant: number, what: string, found: unknown, expected: unknown): void {
  if (String(found) === String(expected)) return
  violated(invariant, `${what} gave [${String(found)}], not [${String(expected)}]`)
}

export class PlainLog {
  rows: Row[] = []
  retention = { ms: -1, bytes: -1 }
  commits: { readonly atMs: number; readonly end: number }[] = []
  /** Records below it were given up before a loss; they may return, or leave holes. */
  vagueEnd = 0
  /** DeleteRecords has confirmed it. */
  deletedEnd = 0
  /** Counts the events after which a read in progress proves nothing. */
  era = 0
  #deletableEnd = 0
  readonly #world: World

  constructor(world: World) {
    this.#world = world
  }

  get committedEnd(): number {
    return this.commits.at(-1)?.end ?? 0
  }

  /** The highest start that retention and requests allow. */
  deletableEnd(atLeast = 0): number {
    const { ms, bytes } = this.retention
    this.#deletableEnd = Math.max(this.#deletableEnd, atLeast)
    const rows = this.rows.filter(({ offset }) => offset >= this.#deletableEnd)
    let left = [...new Set(rows.map((row) => row.bytes))].reduce((sum, one) => sum + one.length, 0)
    for (const [index, row] of rows.entries()) {
      if (row.bytes !== rows[index - 1]?.bytes) left -= row.bytes.length
      const isOld = ms >= 0 && row.timestamp < this.#world.nowMs() - ms
      if (!isOld && !(bytes >= 0 && left >= bytes)) break
      this.#deletableEnd = row.offset + 1
    }
    return this.#deletableEnd
  }

  blur(atLeast = 0): void {
    this.vagueEnd = this.deletableEnd(atLeast)
    this.deletedEnd = 0
    this.era++
  }

  /** From `keptEnd` on, the log is whatever the new leader has. */
  async adopt(log: PartitionLog, keptEnd: number): Promise<void> {
    if (log.logEndOffset < keptEnd) violated(4, `the leader ends before ${keptEnd}`)
    const from = Math.max(keptEnd, log.logStartOffset)
    const rows = this.rows.filter(({ offset }) => offset < from)
    for (let offset = from; offset < log.logEndOffset;) {
      const { records, nextOffset } = await readFrom(log, offset, 2000)
      rows.push(...rowsOf(records).filter((row) => row.offset >= from))
      offset = nextOffset
    }
    this.rows = rows
    this.commits = this.commits.map(({ atMs, end }) => ({ atMs, end: Math.min(end, keptEnd) }))
    this.#deletableEnd = Math.min(this.#deletableEnd, log.logEndOffset)
    this.vagueEnd = Math.min(this.vagueEnd, log.logEndOffset)
  }

  #seen(from: number, to: number, committed: boolean): Row[] {
    return this.rows.filter(
      (row) => row.offset >= from && row.offset < to && !row.marker && !(committed && row.isDoomed),
    )
  }

  checkStart(log: PartitionLog): void {
    const start = wholeLog(log).logStartOffset
    if (start > this.deletableEnd()) violated(3, `start ${start} is above ${this.#deletableEnd}`)
    if (start < this.deletedEnd) violated(3, `start ${start} is below ${this.deletedEnd}`)
  }

  /** Resolves with whether the read was served. */
  async checkRead(log: PartitionLog, offset: number): Promise<boolean> {
    const { random } = this.#world
    const { era } = this
    const [committed, isNonBlocking] = [random.chance(0.6), random.chance(0.5)]
    const end = visibleEnd(log, committed)
    try {
      const maxBytes = random.pick([1, 200, 2000])
      const read = await fetchFrom(log, offset, { committed, isNonBlocking, maxBytes })
      if (era !== this.era) return false
      const from = Math.max(offset, this.vagueEnd)
      const expected = this.#seen(from, read.nextOffset, committed).map(textOf)
      same(1, `a read at ${offset}`, seenIn(read, from).map(textOf), expected)
      const [next] = this.#seen(from, end, committed)
      const isStuck = next && lastOffset(next.bytes, 0) < end && read.nextOffset <= offset
      if (isStuck) violated(1, `a read at ${offset} gave nothing`)
      return true
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      if (error instanceof DownloadingError) {
        await error.arrival
        return era === this.era && this.checkRead(log, offset)
      }
      if (era !== this.era || retriable.has(error.kafkaError)) return false
      if (offset >= this.deletableEnd()) violated(1, `a reader at ${offset} got ${error.message}`)
      return false
    }
  }

  /** Without a timestamp, of the largest one. */
  async checkLookUp(log: PartitionLog, timestamp?: number): Promise<boolean> {
    const whole = wholeLog(log)
    const moment = () =>
      String([this.era, whole.logStartOffset, log.logEndOffset, this.rows.length])
    const before = moment()
    const finding =
      timestamp === undefined ? whole.offsetOfMaxTimestamp() : whole.offsetForTimestamp(timestamp)
    const found = await finding.catch((error: unknown) => {
      if (!(error instanceof BrokerError && retriable.has(error.kafkaError))) throw error
    })
    const start = whole.logStartOffset
    if (found === undefined || before !== moment() || start < this.vagueEnd) return false
    const sought = timestamp ?? Math.max(0, ...this.rows.map((row) => row.timestamp))
    const row = this.rows.find((one) => one.offset >= start && one.timestamp >= sought)
    // A plain log's answer depends on its segments if the largest timestamp is deleted.
    if (timestamp === undefined && (row === undefined || this.vagueEnd > 0)) return false
    same(2, `a look-up of ${timestamp}`, found?.offset, row?.offset)
    return true
  }

  /** A consumer that has read this record must not be told of a truncation. */
  checkEpoch(log: PartitionLog, { offset, epoch }: Row): void {
    const whole = wholeLog(log)
    if (offset < Math.max(whole.logStartOffset, this.vagueEnd)) return
    const [end, told] = [whole.endOffsetForEpoch(epoch), whole.epochForOffset(offset)]
    if (end.epoch !== epoch || end.endOffset <= offset) {
      violated(2, `epoch ${epoch} of offset ${offset} ends as ${JSON.stringify(end)}`)
    }
    // The metadata has only the latest epochs, and after a recovery not even those.
    if (told < 0 || (log.tiered && log.tiered.uploadedEnd < log.logStartOffset)) return
    const next = this.rows.find((row) => row.offset > offset && row.epoch > epoch)
    const expected = [epoch, next?.offset ?? log.logEndOffset]
    same(2, `the epoch of ${offset}`, [told, end.endOffset], expected)
  }

  /** Of a log at rest, whose records end at `end`. */
  async checkWhole(invariant: number, log: PartitionLog, end: number): Promise<void> {
    if (log.lastStableOffset < log.logEndOffset) violated(5, 'a transaction stays open')
    if (log.config.cleanupPolicy.compact) {
      const table = tableOf(await consume(log))
      return same(invariant, 'the table', table, tableOf(this.#seen(0, end, true)))
    }
    const from = Math.max(
      this.vagueEnd,
      Math.min(wholeLog(log).logStartOffset, this.deletableEnd()),
    )
    for (const committed of [true, false]) {
      const rows = await consume(log, committed, from).catch((error: Error) =>
        violated(invariant, `the log is unreadable: ${error.message} ${String(error.cause)}`),
      )
      same(invariant, 'the log', rows.map(textOf), this.#seen(from, end, committed).map(textOf))
    }
  }
}
