// The simplest model of a share partition: one entry per offset, one loop per rule.

import type { StateBatch } from '@samsa/broker/coordinator/share/persister'
import type { AcknowledgementBatch } from '@samsa/broker/queues/share-partition/acknowledgements'
import type { AcquireRequest } from '@samsa/broker/queues/share-partition/acquire'
import type { WindowWrite } from '@samsa/broker/queues/share-partition/deliveries'
import type {
  DeliverySettings,
  FoundRecords,
  Settlement,
} from '@samsa/broker/queues/share-partition/types'
import type { DeliveryState, Run } from '@samsa/broker/queues/share-partition/window'

export interface Entry {
  state: DeliveryState
  deliveries: number
  owner: number
  lockEndMs: number
  next: DeliveryState | null
  write: number
  /** For an archiving record: whether that state has been stored. */
  isTold: boolean
  /** Given back unseen since the last write, and so not in one run with new records. */
  isReturned?: boolean
}

const fresh = (): Entry => ({
  state: 'available',
  deliveries: 0,
  owner: 0,
  lockEndMs: 0,
  next: null,
  write: 0,
  isTold: false,
})

const isFinal = ({ state }: Entry) => state === 'acknowledged' || state === 'archived'
const isGivenUp = ({ state, next }: Entry) => (next ?? state) === 'archiving'

export class ModelPartition {
  start: number
  entries: Entry[] = []
  writes = 0
  logStart = 0

  constructor(start: number, batches: readonly StateBatch[] = []) {
    this.start = start
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of batches) {
      while (this.end <= lastOffset) this.entries.push(fresh())
      for (let offset = Math.max(start, firstOffset); offset <= lastOffset; offset++) {
        const entry = this.at(offset)
        entry.deliveries = deliveryCount
        if (deliveryState === 2) entry.state = 'acknowledged'
        if (deliveryState === 3) entry.state = 'archiving'
        if (deliveryState === 3) entry.isTold = true
        if (deliveryState === 4) entry.state = 'archived'
      }
    }
    this.#advance()
  }

  get end(): number {
    return this.start + this.entries.length
  }

  at(offset: number): Entry {
    const entry = this.entries[offset - this.start]
    if (entry === undefined) throw new Error(`no offset ${offset}`)
    return entry
  }

  get locks(): number {
    const isLock = (entry: Entry) => {
      return !isFinal(entry) && (entry.state !== 'available' || entry.deliveries > 0)
    }
    return this.entries.filter(isLock).length
  }

  /** Records in backoff do not count towards the limit of locks. */
  get #limited(): number {
    return this.locks - this.entries.filter(({ state }) => state === 'waiting').length
  }

  fetchOffset({ recordLocksMax }: DeliverySettings): number | null {
    const hasRoom = this.#limited < recordLocksMax
    const first = this.entries.findIndex(
      ({ state, deliveries }) => state === 'available' && (deliveries > 0 || hasRoom),
    )
    if (first >= 0) return this.start + first
    return hasRoom ? this.end : null
  }

  /** Returns the offsets that the member acquires. */
  acquire(found: FoundRecords, request: AcquireRequest, settings: DeliverySettings): number[] {
    const taken: number[] = []
    const from = Math.max(found.from, this.start)
    if (from > this.end) return taken
    this.#walk(from, found, request, settings, taken)
    while (this.entries.at(-1)?.state === 'available' && this.entries.at(-1)?.deliveries === 0) {
      this.entries.pop()
    }
    for (const offset of taken) {
      const entry = this.at(offset)
      entry.owner = request.owner
      entry.lockEndMs = request.nowMs + settings.recordLockDurationMs
    }
    this.#advance()
    return taken
  }

  #walk(
    from: number,
    found: FoundRecords,
    request: AcquireRequest,
    settings: DeliverySettings,
    taken: number[],
  ): void {
    let apartEnd: number | null = null
    let mayGrow = true
    for (let offset = from; offset < found.end; offset++) {
      const batch = found.batches.find(({ first, last }) => first <= offset && offset <= last)
      if (batch === undefined) {
        if (offset === this.end) this.entries.push(fresh())
        const entry = this.at(offset)
        if (entry.state === 'available') entry.state = 'archived'
        continue
      }
      if (offset === batch.first || offset === from) {
        if (taken.length >= request.recordsMax) return
        mayGrow = this.#limited < settings.recordLocksMax
      }
      if (offset === this.end) {
        if (!mayGrow) return
        this.entries.push(fresh())
      }
      const entry = this.at(offset)
      if (entry.state !== 'available') continue
      const isNew = entry.deliveries === 0
      const goesOn =
        taken.at(-1) === offset - 1 &&
        this.at(offset - 1).deliveries === 1 &&
        this.at(offset - 1).isReturned === entry.isReturned &&
        offset > Math.max(batch.first, from)
      if (isNew && this.#limited >= settings.recordLocksMax && (!goesOn || request.isRecordLimited))
        return
      if (request.isRecordLimited && taken.length >= request.recordsMax) return
      if (apartEnd !== null && offset >= apartEnd) return
      if (apartEnd === null && entry.deliveries >= Math.max(2, settings.deliveryCountLimit / 2)) {
        if (taken.length > 0) return
        let end = offset
        while (
          end < this.end &&
          this.at(end).state === 'available' &&
          this.at(end).deliveries === entry.deliveries
        ) {
          end++
        }
        const isLast = entry.deliveries >= settings.deliveryCountLimit - 1
        apartEnd = offset + (isLast ? 1 : Math.ceil((end - offset) / 2))
      }
      entry.state = 'acquired'
      entry.deliveries++
      taken.push(offset)
    }
  }

  acknowledge(
    owner: number,
    batches: readonly AcknowledgementBatch[],
    nowMs: number,
    settings: DeliverySettings,
  ): string | null {
    const asked = batches.flatMap(({ firstOffset, lastOffset, acknowledgeTypes: types }) => {
      const count = lastOffset - firstOffset + 1
      return Array.from({ length: count }, (_, index) => ({
        offset: firstOffset + index,
        type: types[types.length === 1 ? 0 : index] ?? 0,
        lastOffset: firstOffset + lastOfType(types, index, count),
      }))
    })
    const changes: (() => void)[] = []
    for (const { offset, type, lastOffset } of asked) {
      if (type === 4 && !settings.mayRenew) return 'INVALID_RECORD_STATE'
      if (lastOffset >= this.end) {
        return this.entries.length === 0 ? 'INVALID_RECORD_STATE' : 'INVALID_REQUEST'
      }
      if (offset < Math.max(this.start, this.logStart)) continue
      // A renewal counts only once all of its range was found to be held.
      for (let other = offset; other <= lastOffset; other++) {
        const entry = this.at(other)
        if (entry.state !== 'acquired' || entry.next !== null || entry.owner !== owner) {
          return 'INVALID_RECORD_STATE'
        }
      }
      const entry = this.at(offset)
      if (type === 4) entry.lockEndMs = nowMs + settings.recordLockDurationMs
      else changes.push(() => this.#finish(entry, type, settings))
    }
    for (const change of changes) change()
    return null
  }

  #finish(entry: Entry, type: number, settings: DeliverySettings): void {
    const { deliveryCountLimit, deadLetters, releaseBackoff } = settings
    const givenUp = deadLetters ? 'archiving' : 'archived'
    const free = releaseBackoff ? 'waiting' : 'available'
    const released = entry.deliveries >= deliveryCountLimit ? givenUp : free
    const states = ['archived', 'acknowledged', released, givenUp] as const
    entry.next = states[type] ?? null
    entry.write = this.writes + 1
  }

  expire(nowMs: number, settings: DeliverySettings): void {
    for (const entry of this.entries) {
      if (entry.state === 'waiting' && entry.lockEndMs <= nowMs) entry.state = 'available'
    }
    this.#giveBack(({ lockEndMs }) => lockEndMs <= nowMs, settings)
  }

  release(owner: number, nowMs: number, settings: DeliverySettings): void {
    for (const entry of this.entries) {
      if (entry.owner === owner && entry.next !== null) entry.lockEndMs = nowMs
    }
    this.#giveBack((entry) => entry.owner === owner, settings)
  }

  #giveBack(
    applies: (entry: Entry) => boolean,
    { deliveryCountLimit, deadLetters }: DeliverySettings,
  ): void {
    for (const entry of this.entries) {
      if (entry.state !== 'acquired' || entry.next !== null || !applies(entry)) continue
      const givenUp = deadLetters ? 'archiving' : 'archived'
      entry.state = entry.deliveries >= deliveryCountLimit ? givenUp : 'available'
      entry.owner = 0
    }
    this.#advance()
  }

  logStartsAt(offset: number): void {
    if (offset <= this.start) return
    this.logStart = Math.max(this.logStart, offset)
    if (this.entries.slice(0, offset - this.start).some(isGivenUp)) {
      while (this.end < offset) this.entries.push(fresh())
      for (const entry of this.entries.slice(0, offset - this.start)) {
        if (!isGivenUp(entry) && !isFinal(entry))
          Object.assign(entry, { ...fresh(), state: 'archived' })
      }
    } else {
      this.entries.splice(0, offset - this.start)
      this.start = offset
    }
    this.#advance()
  }

  settle(owner: number, offset: number, how: Settlement, settings: DeliverySettings): void {
    const entry = this.entries[offset - this.start]
    if (entry?.state !== 'acquired' || entry.next !== null || entry.owner !== owner) return
    if (how === 'requeue') return this.#giveBack((one) => one === entry, settings)
    const reject = settings.deadLetters ? 'archiving' : 'archived'
    entry.state = ({ accept: 'acknowledged', unseen: 'available', reject } as const)[how]
    entry.owner = 0
    if (how === 'unseen')
      Object.assign(entry, { deliveries: entry.deliveries - 1, isReturned: true })
    this.#advance()
  }

  claim(owner: number, offset: number): void {
    while (this.end <= offset) this.entries.push(fresh())
    const entry = this.entries[offset - this.start]
    if (entry?.state !== 'available') return
    Object.assign(entry, { state: 'acquired', owner, lockEndMs: Infinity })
    entry.deliveries++
  }

  /** Changes the first `count` records in one of the states, and returns their number. */
  drop(count: number, logEnd: number, from: readonly DeliveryState[], to: DeliveryState): number {
    let dropped = 0
    for (let offset = this.start; offset < logEnd && dropped < count; offset++) {
      if (offset === this.end) this.entries.push(fresh())
      if (!from.includes(this.at(offset).state)) continue
      this.at(offset).state = to
      dropped++
    }
    this.#advance()
    return dropped
  }

  /** Offsets of records whose dead letters may be written. */
  get dueLetters(): number[] {
    return this.entries.flatMap((entry, index) => {
      return entry.state === 'archiving' && entry.isTold ? [this.start + index] : []
    })
  }

  endLetters(offsets: readonly number[]): void {
    for (const offset of offsets) this.at(offset).state = 'archived'
    this.#advance()
  }

  beginWrite(): void {
    this.writes++
    for (const entry of this.entries) {
      delete entry.isReturned
      if (entry.state === 'archiving' && !entry.isTold && entry.write === 0) {
        entry.write = this.writes
      }
    }
  }

  endWrite(isStored: boolean, nowMs: number, settings: DeliverySettings): void {
    for (const entry of this.entries) {
      if (entry.write === 0 || entry.write !== this.writes) continue
      entry.write = 0
      if (isStored && entry.next !== null) {
        entry.state = entry.next
        entry.owner = 0
        if (entry.state === 'waiting') {
          entry.lockEndMs = nowMs + (settings.releaseBackoff?.maxMs ?? 0)
        }
      }
      entry.isTold = isStored && entry.state === 'archiving'
      entry.next = null
    }
    if (isStored) return this.#advance()
    this.logStartsAt(this.logStart)
    this.expire(nowMs, settings)
  }

  #advance(): void {
    while (this.entries[0] !== undefined && isFinal(this.entries[0])) {
      this.entries.shift()
      this.start++
    }
  }
}

/** Index of the last consecutive record with the same acknowledgement type. */
function lastOfType(types: readonly number[], index: number, count: number): number {
  if (types.length === 1) return count - 1
  let last = index
  while (last + 1 < count && types[last + 1] === types[index]) last++
  return last
}

/** Expands runs into entries that can be compared with the model's. */
export function entriesOf(runs: readonly Readonly<Run>[]): Partial<Entry>[] {
  return runs.flatMap(({ first, last, ...run }) =>
    Array.from({ length: last - first + 1 }, () => comparable(run)),
  )
}

/** The fields to compare. Finished records are merged, and lose their outcomes and counts. */
export function comparable(entry: Omit<Entry, 'write' | 'isTold'>): Partial<Entry> {
  const { state, deliveries, owner, next } = entry
  return isFinal(entry as Entry) ? { state: 'archived' } : { state, deliveries, owner, next }
}

/**
 * The store: of two states for an offset, the higher delivery count wins, then the higher state.
 */
export class ModelStore {
  startOffset = 0
  deliveryMark = 0
  #states = new Map<number, Omit<StateBatch, 'firstOffset' | 'lastOffset'>>()

  write({ startOffset, batches, deliveryMark }: WindowWrite): void {
    this.deliveryMark = deliveryMark ?? this.deliveryMark
    this.startOffset = Math.max(this.startOffset, startOffset)
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount, dueMs = 0 } of batches) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const known = this.#states.get(offset) ?? { deliveryState: -1, deliveryCount: -1, dueMs: 0 }
        const isNewer =
          deliveryCount > known.deliveryCount ||
          (deliveryCount === known.deliveryCount &&
            (deliveryState - known.deliveryState || dueMs - (known.dueMs ?? 0)) > 0)
        if (isNewer)
          this.#states.set(offset, { deliveryState, deliveryCount, ...(dueMs > 0 && { dueMs }) })
      }
    }
    for (const offset of this.#states.keys()) {
      if (offset < this.startOffset) this.#states.delete(offset)
    }
  }

  read(): { startOffset: number; batches: StateBatch[]; deliveryMark?: number } {
    const batches = [...this.#states]
      .sort(([a], [b]) => a - b)
      .map(([offset, state]) => ({ firstOffset: offset, lastOffset: offset, ...state }))
    const { startOffset, deliveryMark } = this
    return { startOffset, batches, ...(deliveryMark > 0 && { deliveryMark }) }
  }
}
