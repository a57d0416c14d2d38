// What outlives the connection of a worker for a moment, so that the worker can come back: its
// locks, and the outcomes of the acknowledgements that it may not have learnt and will repeat.

import type { Timers } from '../../runtime/clock.ts'
import { reconnectGraceMs, rememberedOutcomesMax } from './limits.ts'
import type { ShareSession } from './share-sessions.ts'

/** Tells one acknowledgement of one delivery from all others. */
export interface AcknowledgementKey {
  readonly topicId: string
  readonly partition: number
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
  readonly type: number
}

interface Outcome extends AcknowledgementKey {
  /** Resolves with null once it is stored. */
  readonly failure: Promise<unknown>
}

/** The last acknowledgements of a session, and those of the member's session before it. */
export class RecentOutcomes {
  readonly #own: Outcome[] = []
  #count = 0
  /** By first offset. */
  readonly #earlier: ReadonlyMap<number, Outcome[]>

  constructor(before?: RecentOutcomes) {
    // The session before may have ended before the member could repeat anything.
    const earlier = before ? [...[...before.#earlier.values()].flat(), ...before.#own] : []
    this.#earlier = Map.groupBy(earlier.slice(-2 * rememberedOutcomesMax), (one) => one.firstOffset)
  }

  /** Calls `store`, unless an earlier session has stored the same. */
  once<Failure>(
    key: AcknowledgementKey,
    store: () => Promise<Failure | null>,
  ): Promise<Failure | null> {
    const { topicId, partition, firstOffset, lastOffset, deliveryCount, type } = key
    const first = this.#earlier.get(firstOffset)?.findLast((one) => isSame(one, key))
    const failure = first?.failure.then((error) => (error === null ? null : store())) ?? store()
    // Field by field, because a request may have a large result.
    const outcome = { topicId, partition, firstOffset, lastOffset, deliveryCount, type, failure }
    this.#own[this.#count++ % rememberedOutcomesMax] = outcome
    return failure
  }
}

function isSame(one: AcknowledgementKey, other: AcknowledgementKey): boolean {
  const fields = ['topicId', 'partition', 'lastOffset', 'deliveryCount', 'type'] as const
  return fields.every((field) => one[field] === other[field])
}

interface Absence {
  readonly session: ShareSession
  readonly timer: { cancel(): void }
  readonly onEnd: (hasReturned: boolean) => void
}

type Member = Pick<ShareSession, 'groupId' | 'memberId'>

export class AbsentWorkers {
  readonly #timers: Timers
  readonly #absences = new Map<string, Absence>()

  constructor(timers: Timers) {
    this.#timers = timers
  }

  add(session: ShareSession, onEnd: Absence['onEnd']): void {
    const timer = this.#timers.schedule(reconnectGraceMs, () => this.end(session, false))
    this.#absences.set(keyOf(session), { session, timer, onEnd })
  }

  /** The member's last session, if it may still come back. */
  find(member: Member): ShareSession | undefined {
    return this.#absences.get(keyOf(member))?.session
  }

  end(member: Member, hasReturned: boolean): void {
    const absence = this.#absences.get(keyOf(member))
    this.#absences.delete(keyOf(member))
    absence?.timer.cancel()
    absence?.onEnd(hasReturned)
  }

  close(): void {
    for (const { session } of this.#absences.values()) this.end(session, false)
  }
}

function keyOf({ groupId, memberId }: Member): string {
  return `${groupId.length}:${groupId}${memberId}`
}
