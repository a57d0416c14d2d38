// What guides/delayed-messages.md promises, as plain lists: which of the records that producers
// send reach the queue's topic, and which wait. Pure.

export interface Message {
  /** Unique; the value of its record. */
  readonly id: string
  /** `later` has delivery.target, and one partition. */
  readonly via: 'queue' | 'later'
  readonly partition: number
  readonly key: string | null
  /** `short` falls due during the test, `long` never does. */
  readonly hold: 'none' | 'short' | 'long' | 'half' | 'cancel' | 'commit' | 'rollback'
  readonly name: string | null
  /** `instant` has passed at the first fetch; `minutes` only for a record that is still `isOld`. */
  readonly ttl: 'none' | 'instant' | 'minutes'
  /** Its producer's timestamp lies further back than any time to live. */
  readonly isOld: boolean
  readonly priority: number
  readonly tag: string
}

/** A record that must appear in the queue's topic, once. */
export interface Arrival extends Message {
  readonly isAborted: boolean
  /** The earliest timestamp that it may have. */
  readonly dueMs: number
}

export const shortDelayMs = 40

export class HeldModel {
  #pending: Message[] = []

  pendingIn(via: Message['via']): number {
    return this.#pending.filter((one) => one.via === via).length
  }

  /** The records of one batch that was sent at this time; returns what arrives because of it. */
  send(batch: readonly Message[], sentMs: number, isAborted: boolean): Arrival[] {
    const holdsSome = batch.some(({ hold }) => hold !== 'none')
    const arrivals: Arrival[] = []
    for (const message of batch) {
      if (message.hold === 'none' && message.via === 'queue') {
        arrivals.push({ ...message, isOld: message.isOld && !holdsSome, isAborted, dueMs: 0 })
      } else if (!isAborted) arrivals.push(...this.#hold(message).map((one) => delivered(one, 0)))
    }
    const due = this.#take(({ hold }) => hold === 'short')
    return [...arrivals, ...due.map((one) => delivered(one, sentMs + shortDelayMs))]
  }

  /** Returns the records that are delivered at once. */
  #hold(message: Message): Message[] {
    const { hold, name, key, via, partition } = message
    if (hold === 'none') return [message]
    const isOfHalf = hold === 'half' || hold === 'commit' || hold === 'rollback'
    const waits = hold === 'half' || hold === 'short' || hold === 'long'
    const named = this.#take((other) => {
      const isNear = other.via === via && other.partition === partition
      const hasKey = other.key === key || (key === null && !waits)
      const hasName = name !== null && other.name === name && isOfHalf === (other.hold === 'half')
      return isNear && hasKey && hasName
    })
    if (waits) this.#pending.push(message)
    return hold === 'commit' ? named : []
  }

  #take(applies: (message: Message) => boolean): Message[] {
    const taken = this.#pending.filter(applies)
    this.#pending = this.#pending.filter((one) => !taken.includes(one))
    return taken
  }
}

function delivered(message: Message, dueMs: number): Arrival {
  return { ...message, isOld: false, isAborted: false, dueMs }
}
