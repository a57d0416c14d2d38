// What guides/work-queues.md promises a share group, with one entry for each record: who may get
// it, how often, in which order, and which dead letter it leaves. Pure; throws at the first broken
// promise.

import type { Acquired, Response } from '../share-worker.ts'
import type { Arrival } from './held-model.ts'

/** The configs of topic and group. They change only while all records are finished. */
export interface Rules {
  readonly isQueue: boolean
  readonly hasTopicTtl: boolean
  readonly tag: string | null
  readonly hasPriorities: boolean
  readonly isReadCommitted: boolean
  readonly deliveryLimit: number
  readonly backoffMs: number
  /** The backoff is given as share.retry.delays. */
  readonly hasRetryDelays: boolean
  readonly isOrdered: boolean
  readonly takesExpired: boolean
  readonly copies: boolean
}

export interface Entry {
  readonly place: string
  readonly partition: number
  readonly message: Arrival
  state: 'open' | 'locked' | 'done'
  deliveries: number
  /** A restart may forget the deliveries beyond this number. */
  storedDeliveries: number
  mayForget: boolean
  pausedUntilMs: number
  /** Released with a backoff that the test does not wait for. */
  isParked: boolean
}

export interface Letter {
  readonly entry: Entry
  readonly reason: string
  readonly isCopy: boolean
}

export const longBackoffMs = 60_000

export function demand(holds: boolean, broken: string): asserts holds {
  if (!holds) throw new Error(broken)
}

export class GroupModel {
  rules: Rules
  readonly letters: Letter[] = []
  readonly #entries = new Map<string, Entry>()
  /** By partition: responses since the oldest records last overtook urgent ones. */
  readonly #inRow = new Map<number, number>()

  constructor(rules: Rules) {
    this.rules = rules
  }

  get unfinished(): Entry[] {
    return [...this.#entries.values()].filter(({ state }) => state !== 'done')
  }

  add(partition: number, offset: number, message: Arrival): void {
    const { isQueue, hasTopicTtl, tag, isReadCommitted, takesExpired } = this.rules
    const place = `${partition}:${offset}`
    const counts = { deliveries: 0, storedDeliveries: 0, mayForget: false }
    const pause = { pausedUntilMs: 0, isParked: false }
    const entry: Entry = { place, partition, message, state: 'open', ...counts, ...pause }
    this.#entries.set(place, entry)
    const { ttl, isOld, isAborted } = message
    const isExpired = ttl === 'instant' || (isOld && (ttl === 'minutes' || hasTopicTtl))
    const isFiltered = isQueue && tag !== null && message.tag !== tag
    if ((isAborted && isReadCommitted) || isFiltered) entry.state = 'done'
    else if (isQueue && isExpired) this.#finish(entry, takesExpired ? 'expired' : null)
  }

  fetched(acquired: readonly Acquired[], recordsMax: number, nowMs: number): void {
    for (const [partition, some] of Map.groupBy(acquired, (one) => one.partition)) {
      // Records that failed twice come alone, which may change the order.
      const hasSuspects = this.unfinished.some(({ deliveries }) => deliveries >= 2)
      const entries = some.map((one) => this.#lock(one, nowMs))
      if (hasSuspects || this.rules.isOrdered) this.#inRow.delete(partition)
      else this.#checkOrder(partition, entries, recordsMax)
    }
  }

  #lock({ partition, offset, deliveryCount, record }: Acquired, nowMs: number): Entry {
    const place = `${partition}:${offset}`
    const entry = this.#entries.get(place)
    demand(entry !== undefined, `${place} was acquired, and has no record`)
    const { id } = entry.message
    demand(String(record?.value) === id, `${place} came without its record ${id}`)
    demand(entry.state === 'open', `${place} was delivered, though it is ${entry.state}`)
    demand(nowMs >= entry.pausedUntilMs, `${place} came before the end of its backoff`)
    const { key } = entry.message
    const first = this.unfinished.find(
      (one) => one.partition === partition && one.message.key === key,
    )
    const isInOrder = !this.rules.isOrdered || key === null || first === entry
    demand(isInOrder, `${place} came before ${first?.place} of its key was finished`)
    const least = (entry.mayForget ? entry.storedDeliveries : entry.deliveries) + 1
    const isCounted = deliveryCount >= least && deliveryCount <= entry.deliveries + 1
    demand(isCounted, `${place} has delivery count ${deliveryCount} after ${entry.deliveries}`)
    Object.assign(entry, { state: 'locked', mayForget: false, isParked: false })
    entry.deliveries = deliveryCount
    return entry
  }

  #checkOrder(partition: number, entries: readonly Entry[], recordsMax: number): void {
    const inRow = this.#inRow.get(partition) ?? Infinity
    this.#inRow.set(partition, inRow + 1)
    const { isQueue, hasPriorities } = this.rules
    const left = this.unfinished.filter(
      (one) => one.partition === partition && one.deliveries === 0,
    )
    const lowest = Math.min(...entries.map(({ message }) => message.priority))
    const overtaken = left.find(({ message }) => message.priority > lowest)
    if (!isQueue || !hasPriorities || overtaken === undefined) return
    const isTurnOfOldest = inRow >= 15 && entries.length <= recordsMax
    demand(isTurnOfOldest, `${overtaken.place} was overtaken by records of a lower priority`)
    this.#inRow.set(partition, 0)
  }

  onResponse({ partition, offset }: Acquired, response: Response, sentMs: number): void {
    const entry = this.#entries.get(`${partition}:${offset}`)
    if (entry === undefined) return
    if (response !== 'release')
      return this.#finish(entry, response === 'reject' ? 'rejected' : null)
    this.#free(entry)
    entry.storedDeliveries = entry.deliveries
    // Pauses vary by a fifth.
    entry.pausedUntilMs = sentMs + 0.8 * this.rules.backoffMs - 1
    entry.isParked = this.rules.backoffMs === longBackoffMs
  }

  /** The group's only worker has left, without answering. */
  left(): void {
    for (const entry of this.unfinished) {
      if (!this.rules.hasRetryDelays) entry.pausedUntilMs = 0
      if (entry.state === 'locked') this.#free(entry)
    }
  }

  restarted(): void {
    for (const entry of this.unfinished) {
      Object.assign(entry, { state: 'open', pausedUntilMs: 0, isParked: false, mayForget: true })
    }
  }

  #free(entry: Entry): void {
    if (entry.deliveries >= this.rules.deliveryLimit) this.#finish(entry, 'delivery_limit')
    else entry.state = 'open'
  }

  #finish(entry: Entry, reason: string | null): void {
    entry.state = 'done'
    if (reason !== null) this.letters.push({ entry, reason, isCopy: this.rules.copies })
  }
}
