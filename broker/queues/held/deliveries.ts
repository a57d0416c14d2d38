// Decides what the leader of a hold log (held-topics.ts) delivers next. Pure: events in, effects
// out. Due records are grouped into parts, one batch for one target partition each. A part is
// written to the log's journal (journal.ts), and sent once that is committed. Each target partition
// has at most one part in flight; a slow one does not delay the others. Owns the parts in flight.

import type { SentPart } from './index-entries.ts'
import { dueAsBefore, isRemoval, type Part, type Postponed, removalParts } from './journal.ts'
import type { PlannedPart } from './plan-parts.ts'

export type DeliveryEffect =
  /** Index the committed records and plan the due ones; answered by `planned`. */
  | {
      readonly type: 'plan'
      readonly busy: readonly TopicIdPartition[]
      /** Maximum records per part, for partitions that have refused a part. */
      readonly limits: readonly (TopicIdPartition & { readonly records: number })[]
    }
  /** Write these to the journal; answered by `journaled`. */
  | { readonly type: 'journal'; readonly parts: readonly Part[] }
  /** Send until the target appends the part or refuses it permanently; answered by `sent`. */
  | { readonly type: 'send'; readonly part: SentPart }
  /** Call `wake` after this time at the latest. */
  | { readonly type: 'sleep'; readonly ms: number }

export type TopicIdPartition = Pick<SentPart, 'topicId' | 'partition'>

export interface Plan {
  readonly parts: readonly (PlannedPart & Pick<SentPart, 'topicId' | 'isQuestion'>)[]
  /** Time until the next record is due; null if there is none. */
  readonly nextDueInMs: number | null
  /** Records whose removal the journal must tell (overtaken.ts). */
  readonly removed?: readonly number[]
}

/**
 * The batch's last offset in the target, or `refused`. `abandoned` is a refusal after which an
 * earlier attempt may still arrive and be appended.
 */
export type SendResult = { readonly lastOffset: number } | 'refused' | 'abandoned'

interface UnderWay {
  readonly part: SentPart
  /** Null while it is being sent. */
  result: { readonly isRefused: boolean; readonly atMs: number } | null
}

/**
 * The journal shows a delivered part as in flight for up to this long, because the next part for
 * its partition closes it without an extra entry. A new leader that finds it open only repeats the
 * idempotent send.
 */
const closeAfterMs = 1_000
/** A record that the target refuses is sent again after this time. */
const postponedMs = 60_000
/** Delay before a retry if the journal entry could not be written. */
const retryMs = 200

export class Deliveries {
  /** This leader's producer id, used for all targets. */
  #producerId: number
  readonly #underWay = new Map<string, UnderWay>()
  /** Where this leader's last batch ends in each partition. */
  readonly #lastOffsets = new Map<string, number>()
  /** Partitions that refused a part get smaller ones, until they accept them. */
  readonly #limits = new Map<string, TopicIdPartition & { readonly records: number }>()
  #isWorking = false
  #isWoken = false

  constructor(producerId: number) {
    this.#producerId = producerId
  }

  /**
   * Call before `sent` for an abandoned part. If that part is still appended, the target would drop
   * the next part with the same producer id as a duplicate.
   */
  changeProducer(producerId: number): void {
    this.#producerId = producerId
    this.#lastOffsets.clear()
  }

  /** Records that the target has, and that the journal still shows as in flight. */
  get arrived(): number {
    let count = 0
    for (const { part, result } of this.#underWay.values()) {
      if (result?.isRefused === false && !part.isQuestion) count += part.offsets.length
    }
    return count
  }

  /** `open`: the parts that the previous leader left in flight. */
  start(open: readonly SentPart[]): DeliveryEffect[] {
    const sends = open.map((part): DeliveryEffect => {
      this.#underWay.set(keyOf(part), { part, result: null })
      return { type: 'send', part }
    })
    return [...sends, ...this.wake()]
  }

  /** Call when records were committed, a sleep is over, or a send or journal write has ended. */
  wake(): DeliveryEffect[] {
    this.#isWoken = this.#isWorking
    if (this.#isWorking) return []
    this.#isWorking = true
    // A partition stays busy until its refused records are due again: none may overtake them.
    const going = [...this.#underWay.values()].filter(({ result }) => result?.isRefused !== false)
    const busy = going.map(({ part }) => part)
    return [{ type: 'plan', busy, limits: [...this.#limits.values()] }]
  }

  planned({ parts, nextDueInMs, removed = [] }: Plan, nowMs: number): DeliveryEffect[] {
    const producerId = this.#producerId
    const next = parts.map((part): Part => {
      const afterOffset = this.#lastOffsets.get(keyOf(part)) ?? -1
      return { ...part, producerId, afterOffset, postponed: [] }
    })
    const replaced = new Set(next.map(keyOf))
    const isIdle = next.length === 0
    for (const one of this.#underWay.values()) {
      if (one.result === null || replaced.has(keyOf(one.part))) continue
      const isLate = one.result.isRefused || nowMs - one.result.atMs >= closeAfterMs
      if (isIdle && !isLate) continue
      next.push({ ...one.part, offsets: [], postponed: postponed(one, nowMs) })
    }
    next.push(...removalParts(removed))
    return next.length === 0 ? this.#rest(nextDueInMs) : [{ type: 'journal', parts: next }]
  }

  #rest(nextDueInMs: number | null): DeliveryEffect[] {
    this.#isWorking = false
    if (this.#isWoken) return this.wake()
    const closeInMs = this.#underWay.size > 0 ? closeAfterMs : Number.POSITIVE_INFINITY
    const ms = Math.min(nextDueInMs ?? Number.POSITIVE_INFINITY, closeInMs)
    return ms === Number.POSITIVE_INFINITY ? [] : [{ type: 'sleep', ms }]
  }

  /** Call when the journal entry is committed or, with `isWritten` false, was not written. */
  journaled(parts: readonly Part[], isWritten: boolean): DeliveryEffect[] {
    this.#isWorking = false
    if (!isWritten) return [{ type: 'sleep', ms: retryMs }]
    const sends: DeliveryEffect[] = []
    for (const part of parts) {
      this.#underWay.delete(keyOf(part))
      if (part.offsets.length === 0 || isRemoval(part)) continue
      this.#underWay.set(keyOf(part), { part, result: null })
      sends.push({ type: 'send', part })
    }
    return [...sends, ...this.wake()]
  }

  sent(part: SentPart, result: SendResult, nowMs: number): DeliveryEffect[] {
    const sent = this.#underWay.get(keyOf(part))
    if (sent?.part !== part) return []
    const { topicId, partition, offsets, producerId } = part
    const isRefused = typeof result === 'string'
    sent.result = { isRefused, atMs: nowMs }
    if (isRefused) {
      const records = Math.ceil(offsets.length / 2)
      this.#limits.set(keyOf(part), { topicId, partition, records })
    } else {
      if (producerId === this.#producerId) this.#lastOffsets.set(keyOf(part), result.lastOffset)
      this.#relax(keyOf(part))
    }
    return this.wake()
  }

  #relax(key: string): void {
    const limit = this.#limits.get(key)
    if (limit === undefined) return
    const records = limit.records * 2
    if (limit.records < usualRecords) this.#limits.set(key, { ...limit, records })
    else this.#limits.delete(key)
  }
}

/** A limit that has grown to this many records is removed. */
const usualRecords = 1_000

/** A single refused record is postponed; several stay due, and are retried in smaller parts. */
function postponed({ part, result }: UnderWay, nowMs: number): Postponed[] {
  if (result?.isRefused !== true) return []
  const { offsets } = part
  const dueMs = offsets.length > 1 ? dueAsBefore : nowMs + postponedMs
  return offsets.map((offset) => ({ offset, dueMs }))
}

function keyOf({ topicId, partition }: TopicIdPartition): string {
  return `${topicId}/${partition}`
}
