// A queue in memory as the source of a dispatcher; it is lost with its node. Owns copies of its
// messages, within a budget. Their states are those of a share partition, with one `Deliveries`
// for each priority, which is never stored.

import { priorityHeader, ttlHeader } from '@samsa/proto/record/queue-headers'
import type { RecordCursor } from '@samsa/proto/record/record-cursor'
import { recordCursor } from '@samsa/proto/record/records'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { Deliveries } from '../../share-partition/deliveries.ts'
import type { LetterRefusal } from '../../share-partition/dispatch-types.ts'
import { ttlOf } from '../../share-partition/select/expiry.ts'
import { RecordHeaders } from '../../share-partition/select/record-headers.ts'
import { priorityOf } from '../../share-partition/select/urgent-records.ts'
import type { MessageBudget } from '../budgets.ts'
import { crowdedWarnEveryMs, messageOverheadBytes } from '../limits.ts'
import type { Settlement } from '../messages.ts'
import { bundleOf, type Item, messagesOf } from '../record-bundle.ts'
import type { DeadMessage, PutResult } from '../types.ts'
import type { ReadLimits, Source, SourceHost } from './source.ts'

export interface MemoryOptions {
  readonly memory: MessageBudget
  readonly clock: Clock
  readonly timers: Timers
}

interface Sender {
  readonly nodeId: number
  /** It has the responses to all its earlier batches. */
  readonly isFirst: boolean
}

/** The messages of one priority, by their positions in it. */
interface Lane {
  readonly deliveries: Deliveries
  readonly messages: Map<number, Kept>
  end: number
}

interface Kept extends Item {
  deliveryCount: number
  readonly lane: Lane
  readonly position: number
  readonly valueBytes: number
  readonly ttlMs: number
}

const unlimited = Number.POSITIVE_INFINITY
/** The budget limits the locks, and `settle` the deliveries. */
const rules = {
  recordLockDurationMs: unlimited,
  deliveryCountLimit: unlimited,
  recordLocksMax: unlimited,
  mayRenew: false,
}
const noTargets: ReadonlySet<string> = new Set()
const one = { owner: 1, nowMs: 0, recordsMax: 1, batchSize: 1, isRecordLimited: true }

export class MemorySource implements Source {
  readonly isLoaded = true
  readonly hasEnded = false
  readonly #host: SourceHost
  readonly #options: MemoryOptions
  /** By priority. */
  readonly #lanes: (Lane | undefined)[] = []
  /** By offset. */
  readonly #locked = new Map<number, Kept>()
  /** Nodes with a record that has found no room: their later ones must not overtake it. */
  readonly #heldUp = new Set<number>()
  #warnedMs = Number.NEGATIVE_INFINITY
  #ready = 0
  #readyBytes = 0
  #lockedBytes = 0
  #usedBytes = 0
  #published = 0
  /** Time stands still during a put, so that a time to live of 0 reaches a waiting consumer. */
  #putMs: number | null = null
  #timer: { readonly dueMs: number; cancel(): void } | null = null

  constructor(host: SourceHost, options: MemoryOptions) {
    this.#host = host
    this.#options = options
  }

  get isReady(): boolean {
    return this.#ready > 0
  }

  get isFifo(): boolean {
    return this.#lanes.length <= 1
  }

  /** `offer` lets waiting consumers take messages before those count against the limits. */
  put(batch: Buffer, { nodeId, isFirst }: Sender, offer: () => void): PutResult[] {
    if (isFirst) this.#heldUp.delete(nodeId)
    const headers = new RecordHeaders([ttlHeader, priorityHeader, 'amqp.priority'])
    const results: PutResult[] = []
    this.#putMs = this.#options.clock.nowMs()
    for (const cursor = recordCursor(batch); cursor.next();) {
      if (this.#heldUp.has(nodeId)) {
        results.push('crowded')
        continue
      }
      const { dropsUndelivered = false } = this.#host.settings()
      const mayBeDropped = dropsUndelivered && this.#ready >= this.#host.credit()
      if (mayBeDropped || this.#refuses(cursor)) this.#offerAll(offer)
      let result: PutResult = 'stored'
      if (this.#refuses(cursor)) result = 'full'
      else if (mayBeDropped && this.#host.credit() === 0) this.#published++
      else result = this.#add(cursor, headers, this.#putMs)
      if (result === 'crowded') this.#holdUp(nodeId)
      results.push(result)
    }
    this.#offerAll(offer)
    this.#putMs = null
    this.trim()
    this.#host.onChange()
    return results
  }

  #offerAll(offer: () => void): void {
    for (let before = -1; before !== this.#ready; offer()) before = this.#ready
  }

  #holdUp(nodeId: number): void {
    this.#heldUp.add(nodeId)
    const nowMs = this.#options.clock.monotonicMs()
    if (nowMs - this.#warnedMs < crowdedWarnEveryMs) return
    this.#warnedMs = nowMs
    const fix = 'consume or purge the longest, limit it by max-length-bytes, or make it durable'
    this.#host.onError(new Error(`queues in memory are full, and their publishers wait: ${fix}`))
  }

  #refuses({ valueSize }: RecordCursor): boolean {
    const { overflow, lengthMax, bytesMax } = this.#host.settings()
    if (overflow !== 'reject') return false
    return this.#ready >= lengthMax || this.#readyBytes + Math.max(0, valueSize) > bytesMax
  }

  #add(cursor: RecordCursor, headers: RecordHeaders, timestampMs: number): PutResult {
    const end = cursor.recordEnd - cursor.recordStart
    const { memory } = this.#options
    if (!memory.admits(costOf({ end }), { queueBytes: this.#usedBytes })) return 'crowded'
    // A buffer from Node's pool would keep its whole slab.
    const payload = Buffer.allocUnsafeSlow(end)
    cursor.payload.copy(payload, 0, cursor.recordStart)
    headers.read(cursor)
    // x-priority ends at 9.
    const requested = Math.max(
      priorityOf(headers.text(1)),
      Math.trunc(Number(headers.text(2))) || 0,
    )
    const priority = Math.min(requested, this.#host.settings().priorityMax)
    const lane = this.#lanes[priority] ?? newLane()
    this.#lanes[priority] = lane
    const kept = {
      offset: this.#published++,
      timestampMs,
      deliveryCount: 0,
      payload,
      start: 0,
      end,
      lane,
      position: lane.end++,
      valueBytes: Math.max(0, cursor.valueSize),
      ttlMs: Math.min(ttlOf(headers.text(0)), this.#host.settings().ttlMs),
    }
    lane.messages.set(kept.position, kept)
    this.#charge(costOf(kept))
    this.#countReady(kept, 1)
    return 'stored'
  }

  #charge(sizeBytes: number): void {
    this.#usedBytes += sizeBytes
    this.#options.memory.usedBytes += sizeBytes
  }

  #countReady({ valueBytes }: Kept, sign: 1 | -1): void {
    this.#ready += sign
    this.#readyBytes += sign * valueBytes
  }

  #head(): Kept | undefined {
    for (let priority = this.#lanes.length - 1; priority >= 0; priority--) {
      const lane = this.#lanes[priority]
      const head = lane?.messages.get(lane.deliveries.fetchOffset(rules) ?? -1)
      if (head !== undefined) return head
    }
    return undefined
  }

  #expiryOf({ timestampMs, ttlMs }: Kept): number {
    return timestampMs + ttlMs
  }

  #lock(kept: Kept): Kept {
    const { lane, position: first } = kept
    const found = { from: first, end: first + 1, batches: [{ first, last: first }] }
    kept.deliveryCount = lane.deliveries.acquire(found, one, rules).ranges[0]?.deliveryCount ?? 0
    this.#locked.set(kept.offset, kept)
    this.#lockedBytes += kept.valueBytes
    this.#countReady(kept, -1)
    return kept
  }

  #unlock(kept: Kept, settlement: Exclude<Settlement, 'defer'>): void {
    const { lane, position, offset, valueBytes } = kept
    this.#lockedBytes -= valueBytes
    lane.deliveries.settle(one.owner, [{ first: position, last: position }], settlement, rules)
    this.#locked.delete(offset)
  }

  #finish(kept: Kept, reason: DeadMessage['reason'] | null): void {
    this.#unlock(kept, 'accept')
    kept.lane.messages.delete(kept.position)
    const free = () => this.#charge(-costOf(kept))
    if (reason === null || !this.#host.settings().hasDeadLetters) return free()
    const dead = messagesOf(bundleOf([kept]), 0).map((record) => ({ record, reason }))
    const report = ([refusal]: readonly LetterRefusal[]) => {
      if (refusal !== undefined) throw new Error(`a dead letter is dropped: ${refusal.why}`)
    }
    // Its error is handled. As with RabbitMQ's classic queues, there is one attempt.
    void this.#host
      .writeDeadLetters(dead, noTargets)
      .then(report)
      .catch(this.#host.onError)
      .finally(free)
  }

  take({ count, sizeBytes }: ReadLimits): Item[] {
    const nowMs = this.#putMs ?? this.#options.clock.nowMs()
    const items: Item[] = []
    for (let leftBytes = sizeBytes; items.length < count && leftBytes > 0;) {
      const head = this.#head()
      if (head === undefined) break
      this.#lock(head)
      if (this.#expiryOf(head) < nowMs) this.#finish(head, 'expired')
      else {
        items.push(head)
        leftBytes -= head.end
      }
    }
    return items
  }

  settle(offsets: readonly number[], requested: Settlement): void {
    const settlement = requested === 'defer' ? 'requeue' : requested
    const { deliveriesMax } = this.#host.settings()
    for (const offset of offsets) {
      const kept = this.#locked.get(offset)
      if (kept === undefined) continue
      if (settlement === 'accept') this.#finish(kept, null)
      else if (settlement === 'reject') this.#finish(kept, 'rejected')
      else if (settlement === 'requeue' && kept.deliveryCount >= deliveriesMax) {
        this.#finish(kept, 'delivery_limit')
      } else {
        this.#unlock(kept, settlement)
        this.#countReady(kept, 1)
      }
    }
  }

  trim(): void {
    const { overflow, lengthMax, bytesMax } = this.#host.settings()
    const nowMs = this.#options.clock.nowMs()
    for (let head = this.#head(); head !== undefined; head = this.#head()) {
      const isLong = this.#ready > lengthMax || this.#readyBytes > bytesMax
      if (this.#expiryOf(head) <= nowMs) this.#finish(this.#lock(head), 'expired')
      else if (isLong && overflow === 'drop-head') this.#finish(this.#lock(head), 'maxlen')
      else return this.#wakeAt(this.#expiryOf(head))
    }
  }

  #wakeAt(dueMs: number): void {
    if (dueMs >= (this.#timer?.dueMs ?? unlimited)) return
    this.#timer?.cancel()
    const timer = this.#options.timers.schedule(dueMs - this.#options.clock.nowMs(), () => {
      this.#timer = null
      this.#host.onChange()
    })
    this.#timer = { dueMs, cancel: () => timer.cancel() }
  }

  counts() {
    return {
      ready: this.#ready,
      unacked: this.#locked.size,
      readyBytes: this.#readyBytes,
      unackedBytes: this.#lockedBytes,
      paused: 0,
      refused: 0,
      published: this.#published,
    }
  }

  purge(): number {
    const count = this.#ready
    for (let head = this.#head(); head !== undefined; head = this.#head()) {
      this.#finish(this.#lock(head), null)
    }
    return count
  }

  /** There was no earlier leader, and what was taken from an absent node is not given back. */
  claim(): number[] {
    return []
  }

  async stored(): Promise<boolean> {
    return true
  }

  close(): void {
    this.#timer?.cancel()
    this.#locked.clear()
    for (const lane of this.#lanes.splice(0)) {
      for (const kept of lane?.messages.values() ?? []) this.#charge(-costOf(kept))
    }
  }
}

function newLane(): Lane {
  const deliveries = new Deliveries(0)
  deliveries.runsMax = unlimited
  return { deliveries, messages: new Map(), end: 0 }
}

function costOf({ end }: Pick<Item, 'end'>): number {
  return end + messageOverheadBytes
}
