// Searches one log at its leader, from the end back. The index only tells which pieces need no
// read: what it lacks is read whole, and every match comes from the log. Owns one search.

import { baseTimestamp } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { crc32c } from '@samsa/proto/record/crc32c'
import { delayHeaders, delayOf, isMessage } from '@samsa/proto/record/delay'
import type { RecordCursor } from '@samsa/proto/record/record-cursor'
import type { DecodedRecord } from '@samsa/proto/record/records'
import { wholeLog } from '../../../log/partition-log.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { derivedId, headerText, propertiesOf } from '../messages/records.ts'
import type { MessageCall, Place, SearchCall, Searched } from './calls.ts'
import { stepRecords } from './limits.ts'
import type { Range } from './run.ts'
import { listRuns, piecesFor, type Stretch, stretchesOf } from './run-files.ts'
import { type Source, storedRecord, type Visitor, visitNext } from './stored-records.ts'
import { type OnWord, soughtWord, testFor, type Word, wordsOfRecord } from './words.ts'

export interface LedLog extends Source {
  /** Those of these held records that are neither delivered nor taken back. */
  waitingAmong(offsets: readonly number[]): Promise<readonly number[]>
}

interface Match extends Place {
  /** The same for a held record and its delivered copy. */
  readonly identity: string
}

export class LogSearch implements Visitor {
  /** What it has read for lack of an index. */
  scannedBytes = 0
  readonly wants: Visitor['wants']
  readonly #led: LedLog
  readonly #call: SearchCall
  readonly #isLate: () => boolean
  readonly #word: Word
  /** The id of a record from another protocol is not in its bytes. */
  readonly #mayBeDerived: boolean
  /** Of the current read. All held records count as waiting so far. */
  #unsettled: Match[] = []
  #hasWord = false
  #hasEndedWait = false
  #hasGivenUp = false
  #damagedAt: number | null = null

  constructor(led: LedLog, call: SearchCall, isLate: () => boolean) {
    const { by, text } = call
    this.#led = led
    this.#call = call
    this.#isLate = isLate
    this.#word = soughtWord(text) ?? [0, 0]
    this.#mayBeDerived = (by === 'id' || by === 'any') && /^[\dA-F]{32}$/.test(text)
    this.wants = this.#mayBeDerived ? undefined : testFor(text)
  }

  async run(): Promise<Searched> {
    const { log } = this.#led
    const { beforeOffset, countMax } = this.#call
    const end = () => Math.min(log.lastStableOffset, beforeOffset)
    let range = { from: wholeLog(log).logStartOffset, to: end() }
    let matches: Match[] = []
    // A record that has stopped waiting may have its copy beyond the end that the search knew.
    do {
      this.#hasEndedWait = false
      matches = [...(await this.#searchBack(range)), ...matches]
      range = { from: range.to, to: end() }
    } while (this.#hasEndedWait && !this.#hasGivenUp)
    const delivered = new Set(matches.flatMap((one) => (one.isWaiting ? [] : one.identity)))
    const places = matches
      .filter(({ isWaiting, identity }) => !isWaiting || !delivered.has(identity))
      .slice(0, countMax)
      .map(({ offset, timestampMs, isWaiting }) => ({ offset, timestampMs, isWaiting }))
    return { places, problem: this.#problem() }
  }

  #problem(): string | null {
    if (this.#hasGivenUp) return 'its time ran out, and its index is being completed: search again'
    return this.#damagedAt === null ? null : `its batch at offset ${this.#damagedAt} is damaged`
  }

  async #searchBack(whole: Range): Promise<Match[]> {
    const matches: Match[] = []
    const { runs } = await listRuns(this.#led.log)
    for (const stretch of stretchesOf(runs, whole).toReversed()) {
      for await (const [range, isIndexed] of this.#rangesOf(stretch)) {
        const found = await this.#read(range, isIndexed)
        // Those of half a range would leave a hole between the matches.
        if (this.#hasGivenUp) return matches
        matches.push(...found.toReversed())
        if (matches.length > this.#call.countMax) return matches
      }
      this.#hasGivenUp = stretch.from > whole.from && this.#isLate()
      if (this.#hasGivenUp) break
    }
    return matches
  }

  /** What must be read of the stretch, from its end back. */
  async *#rangesOf({ from, to, run }: Stretch): AsyncGenerator<[Range, isIndexed: boolean]> {
    const { beginMs, endMs } = this.#call
    const pieces = run && (await piecesFor(this.#led.log, run, this.#word))
    for (const piece of pieces?.toReversed() ?? []) {
      if (piece.maxMs < beginMs || piece.minMs > endMs) continue
      yield [{ from: Math.max(from, piece.from), to: Math.min(to, piece.to) }, true]
    }
    let step: number = stepRecords.first
    for (let end = pieces === null ? to : from; end > from;) {
      yield [{ from: Math.max(from, end - step), to: end }, false]
      end -= step
      step = Math.min(2 * step, stepRecords.max)
    }
  }

  /** The last matches in the range, in its order. One more than wanted, as one may be a double. */
  async #read({ from, to }: Range, isIndexed: boolean): Promise<Match[]> {
    let matches: Match[] = []
    for (let offset = from; offset < to;) {
      this.#hasGivenUp = this.#isLate()
      if (this.#hasGivenUp) break
      const read = await visitNext(this.#led, { from: offset, to }, this)
      if (!isIndexed) this.scannedBytes += read.sizeBytes
      matches = [...matches, ...(await this.#settle())].slice(-1 - this.#call.countMax)
      offset = read.nextOffset
    }
    return matches
  }

  async #settle(): Promise<Match[]> {
    const matches = this.#unsettled
    this.#unsettled = []
    const held = matches.flatMap(({ isWaiting, offset }) => (isWaiting ? offset : []))
    if (held.length === 0) return matches
    const waiting = new Set(await this.#led.waitingAmong(held))
    this.#hasEndedWait ||= waiting.size < held.length
    return matches.filter(({ isWaiting, offset }) => !isWaiting || waiting.has(offset))
  }

  onRecord(cursor: RecordCursor, offset: number, batch: Buffer): void {
    const { topicId, partition, text, beginMs, endMs } = this.#call
    this.#hasWord = false
    const isDerived = !wordsOfRecord(cursor, this.#onWord) && this.#mayBeDerived
    if (!this.#hasWord && !(isDerived && derivedId(topicId, partition, offset) === text)) return
    const record = storedRecord(cursor, offset, batch)
    const timestampMs = Number(record.timestampMs)
    if (timestampMs < beginMs || timestampMs > endMs || !matches(record, this.#call)) return
    const identity = identityOf(
      record,
      Number(baseTimestamp(batch, 0)) + Number(cursor.timestampDelta),
    )
    this.#unsettled.push({ offset, timestampMs, isWaiting: record.isHeld, identity })
  }

  onDamage(offset: number): void {
    this.#damagedAt = offset
  }

  readonly #onWord: OnWord = (high, low) => {
    if (high === this.#word[0] && low === this.#word[1]) this.#hasWord = true
  }
}

function matches(record: DecodedRecord, { topicId, partition, by, text }: SearchCall): boolean {
  const properties = propertiesOf(record, { topic: { id: topicId }, partition, clusterName: '' })
  if (by === 'tag') return properties.get('TAGS') === text
  if (by !== 'key' && properties.get('UNIQ_KEY') === text) return true
  if (by !== 'id' && properties.get('KEYS')?.split(' ').includes(text)) return true
  return by === 'any' && record.key?.equals(Buffer.from(text)) === true
}

/** A delivered copy names the time that the producer gave, which may not be that of the append. */
function identityOf(record: DecodedRecord, givenMs: number): string {
  const createdMs = headerText(record, delayHeaders.createdAt) || givenMs
  const id = Buffer.from(`${createdMs} ${headerText(record, 'UNIQ_KEY')}`)
  return `${crc32c(id)} ${record.value && crc32c(record.value)}`
}

/**
 * The record as a batch; empty if consumers neither get it nor will. A delayed message stays at the
 * offset that its producer was told. Rejects with a BrokerError.
 */
export async function readMessage(led: LedLog, { offset, isFound }: MessageCall): Promise<Buffer> {
  const records: ReturnType<typeof storedRecord>[] = []
  const visitor: Visitor = {
    onRecord: (...stored) => void records.push(storedRecord(...stored)),
    onDamage() {
      throw new BrokerError('CORRUPT_MESSAGE', `the batch with offset ${offset} is damaged`)
    },
  }
  const to = Math.min(offset + 1, led.log.lastStableOffset)
  await visitNext(led, { from: offset, to }, visitor)
  const [record] = records
  const delay = record?.isHeld && !isFound ? delayOf(record.headers) : null
  const isOver = delay?.half != null && (await led.waitingAmong([offset])).length === 0
  if (record === undefined || isOver || (delay !== null && !isMessage(delay)))
    return Buffer.alloc(0)
  return encodeBatch([record], { baseOffset: offset })
}
