// A group with order by key and retry delays, under the faults of simulation.ts. Its members go on
// working when the leader changes. A key is with one member at a time and never goes back, no retry
// is early, and a lock holds at the next leader.

import { Deliveries } from '@samsa/broker/queues/share-partition/deliveries'
import { ModelStore } from '../../property/broker/queues/share-partition/model.ts'
import { Violation } from '../shared/violation.ts'
import type { Event, Report } from './simulation.ts'

const settings = {
  recordLockDurationMs: 100,
  deliveryCountLimit: 2,
  recordLocksMax: 40,
  mayRenew: true,
  retryDelaysMs: [150],
  isOrdered: true,
  hasHandover: true,
  marksDeliveries: true,
}
const types = { accept: 1, release: 2, reject: 3 }
/** So small that the limits on memory are reached. */
const runsMax = 24

export const orderMistakes = {
  'reads no keys': /with two members|overtakes/,
  'forgets the delivery mark': /with two members|lost its lock/,
  'forgets when retries are due': /retried early/,
  'unblocks a key before that is stored': /goes back/,
} as const
export type OrderMistake = keyof typeof orderMistakes

interface Message {
  readonly offset: number
  readonly key: string
  deliveries: number
  hasResponse: boolean
  dueMs: number
  lock: { readonly owner: number; readonly untilMs: number; readonly deliveryCount: number } | null
}

class OrderedGroup {
  readonly #mistake: OrderMistake | null
  readonly #store = new ModelStore()
  readonly #log: Message[] = []
  #nowMs = 0
  #leader: Deliveries
  #writing: ReturnType<Deliveries['beginWrite']> = null
  /** What follows when the next write, and the one in progress, is confirmed. */
  #afterNext: (() => void)[] = []
  #afterWriting: (() => void)[] = []

  constructor(mistake: OrderMistake | null) {
    this.#mistake = mistake
    this.#leader = this.#load()
  }

  apply({ kind, owner, size }: Event): void {
    switch (kind) {
      case 'produce':
        for (const key of [`k${owner}`, `k${size}`, `k${size % 4}`]) {
          const offset = this.#log.length
          this.#log.push({ offset, key, deliveries: 0, hasResponse: false, dueMs: 0, lock: null })
        }
        return
      case 'fetch':
        return this.#fetch(owner, size)
      case 'accept':
      case 'release':
      case 'reject':
        return this.#respond(owner, size, kind)
      case 'time':
        this.#nowMs += size * 10
        // As the timer does.
        if (this.#leader.nextLockEndMs > this.#nowMs) return
        return void this.#leader.expireLocks(this.#nowMs, settings)
      case 'leave':
        for (const one of this.#log) if (one.lock?.owner === owner) one.lock = null
        return this.#leader.release(owner, this.#nowMs, settings)
      case 'write':
        if (this.#writing !== null) return
        this.#writing = this.#leader.beginWrite()
        this.#afterWriting = this.#afterNext.splice(0)
        return
      case 'elect':
        if (this.#writing !== null && size % 2 === 0) this.#store.write(this.#writing)
        this.#writing = null
        this.#afterNext = []
        this.#leader = this.#load()
        return
      default:
        return this.#endWrite(kind)
    }
  }

  #load(): Deliveries {
    const state = this.#store.read()
    if (this.#mistake === 'forgets the delivery mark') state.deliveryMark = 0
    if (this.#mistake === 'forgets when retries are due') {
      state.batches = state.batches.map((batch) => ({ ...batch, dueMs: 0 }))
    }
    const leader = Deliveries.load(state, {
      nowMs: this.#nowMs,
      logEnd: this.#log.length,
      settings,
    })
    leader.runsMax = runsMax
    return leader
  }

  #endWrite(kind: 'stored' | 'failed' | 'unsure'): void {
    if (this.#writing === null) return
    if (kind !== 'failed') this.#store.write(this.#writing)
    this.#writing = null
    const isHasty = this.#mistake === 'unblocks a key before that is stored'
    if (isHasty) this.#store.deliveryMark = Infinity
    this.#leader.endWrite(kind === 'stored' || isHasty, this.#nowMs, settings)
    if (kind === 'stored') for (const confirm of this.#afterWriting) confirm()
  }

  #fetch(owner: number, recordsMax: number): void {
    const from = this.#leader.fetchOffset(settings)
    if (from === null || from >= this.#log.length) return
    const read = this.#log.slice(from, from + recordsMax + 2)
    const end = from + read.length
    const byOffset = new Map(read.map(({ offset, key }) => [offset, key]))
    if (this.#mistake === 'reads no keys') byOffset.clear()
    const found = { from, end, batches: [{ first: from, last: end - 1 }], keys: { byOffset, end } }
    const request = { owner, nowMs: this.#nowMs, recordsMax, batchSize: 5, isRecordLimited: false }
    const untilMs = this.#nowMs + settings.recordLockDurationMs
    for (const range of this.#leader.acquire(found, request, settings).ranges) {
      for (const message of this.#log.slice(range.firstOffset, range.lastOffset + 1)) {
        this.#check(message)
        message.deliveries++
        message.lock = { owner, untilMs, deliveryCount: range.deliveryCount }
      }
    }
  }

  #check({ offset, key, dueMs }: Message): void {
    if (this.#nowMs < dueMs) throw new Violation(`${offset} is retried early`)
    for (const other of this.#log.filter((one) => one.key === key)) {
      if (other.offset > offset && other.deliveries > 0) throw new Violation(`${key} goes back`)
      if (this.#isHeld(other)) throw new Violation(`${key} is with two members`)
      if (other.offset < offset && isOpen(other)) throw new Violation(`${offset} overtakes`)
    }
  }

  #isHeld({ lock }: Message): boolean {
    return lock !== null && lock.untilMs > this.#nowMs
  }

  #respond(owner: number, size: number, kind: keyof typeof types): void {
    const own = this.#log.filter((one) => one.lock?.owner === owner && this.#isHeld(one))
    for (const message of own.slice(0, size)) {
      const { offset, lock } = message
      const range = { firstOffset: offset, lastOffset: offset }
      const batch = { ...range, ...lock, acknowledgeTypes: [types[kind]] }
      const { error } = this.#leader.acknowledge(owner, [batch], this.#nowMs, settings)
      if (error !== null && this.#mistake !== 'unblocks a key before that is stored') {
        throw new Violation(`${offset} has lost its lock`)
      }
      message.lock = null
      message.hasResponse ||= kind !== 'release'
      const dueMs = kind === 'release' ? this.#nowMs + 150 : Infinity
      this.#afterNext.push(() => (message.dueMs = dueMs))
    }
  }

  /** With no more faults, all remaining records are delivered and accepted. */
  settle(): Report {
    const kinds = ['stored', 'time', 'fetch', 'accept', 'write'] as const
    for (let round = 0; this.#store.startOffset < this.#log.length; round++) {
      if (round > 10 + 2 * this.#log.length) throw new Violation('the group is stuck')
      for (const kind of kinds) this.apply({ kind, owner: 1, size: 50 })
    }
    const lost = this.#log.find(isOpen)
    if (lost !== undefined) throw new Violation(`${lost.offset} is lost`)
    const deliveries = this.#log.reduce((sum, one) => sum + one.deliveries, 0)
    return { records: this.#log.length, deliveries }
  }
}

function isOpen({ hasResponse, deliveries }: Message): boolean {
  return !hasResponse && deliveries < settings.deliveryCountLimit
}

/** Throws a Violation if a guarantee is broken. */
export function simulateOrdered(
  happening: readonly Event[],
  mistake: OrderMistake | null = null,
): Report {
  const group = new OrderedGroup(mistake)
  for (const one of happening) group.apply(one)
  return group.settle()
}
