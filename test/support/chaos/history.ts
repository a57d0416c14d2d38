// Everything that clients observed during a run, in order: the only input of the checker. Events
// are plain data. Times are monotonic, in milliseconds since the start of the run.

import type { AmqpHappening } from './amqp-events.ts'
import type { MqttHappening } from './mqtt-events.ts'
import type { QueueHappening } from './queue-events.ts'
import type { WorkHappening } from './work-events.ts'

/** A record that was read. Its value contains its producer and number. */
export type SeenRecord = readonly [offset: number, value: string]

export type HistoryEvent = { readonly atMs: number } & (
  | QueueHappening
  | AmqpHappening
  | MqttHappening
  | WorkHappening
  | {
      /** A producer sends its records `first`, `first + 1`... to this partition. */
      readonly type: 'sent'
      readonly producer: string
      readonly partition: number
      readonly first: number
      readonly count: number
    }
  | {
      /** All of them are acknowledged; the first one is at `offset`. */
      readonly type: 'acked'
      readonly producer: string
      readonly partition: number
      readonly first: number
      readonly count: number
      readonly offset: number
    }
  | {
      /**
       * The records are in the log at an unknown offset: DUPLICATE_SEQUENCE_NUMBER of an older
       * batch.
       */
      readonly type: 'ackedSomewhere'
      readonly producer: string
      readonly partition: number
      readonly first: number
      readonly count: number
    }
  /** The producer began a new epoch, in which it may duplicate unanswered batches. */
  | { readonly type: 'newEpoch'; readonly producer: string; readonly reason: string }
  | {
      /** The producer gave up. `isCertain`: the broker reported that nothing was written. */
      readonly type: 'failed'
      readonly producer: string
      readonly partition: number
      readonly first: number
      readonly count: number
      readonly isCertain: boolean
      readonly reason: string
    }
  | {
      readonly type: 'polled'
      readonly consumer: string
      readonly partition: number
      /** Changes when a rebalance or seek moves the consumer to another offset. */
      readonly assignment: number
      readonly records: readonly SeenRecord[]
    }
  | {
      /** A response to ListOffsets from a leader with that epoch. */
      readonly type: 'highWatermark'
      readonly watcher: string
      readonly partition: number
      readonly leaderEpoch: number
      readonly highWatermark: number
    }
  | {
      /** A group's offset that was acknowledged or fetched. */
      readonly type: 'committed'
      readonly group: string
      readonly partition: number
      readonly offset: number
      readonly how: 'acknowledged' | 'fetched'
    }
  | {
      /** Records `producer:number.0`, `.1`... are about to be written to these partitions. */
      readonly type: 'transactionBegins'
      readonly producer: string
      readonly number: number
      readonly partitions: readonly number[]
      readonly plan: string
    }
  | {
      /** EndTxn is about to be sent, so the transaction may be committed from now on. */
      readonly type: 'transactionEnding'
      readonly producer: string
      readonly number: number
    }
  | {
      readonly type: 'transactionEnded'
      readonly producer: string
      readonly number: number
      readonly outcome: 'committed' | 'aborted' | 'unknown'
      readonly reason: string
    }
  | {
      /**
       * The committed offset of the producer's group while the producer has no open transaction:
       * one more than the number of its last committed transaction; -1 before the first.
       */
      readonly type: 'transactionalOffset'
      readonly producer: string
      readonly offset: number
    }
  | {
      /** Records seen by a reader with read_committed. */
      readonly type: 'readCommitted'
      readonly partition: number
      readonly records: readonly SeenRecord[]
    }
  | {
      /** All records seen by such a reader at the end, when every transaction has ended. */
      readonly type: 'finalCommitted'
      readonly partition: number
      readonly records: readonly SeenRecord[]
    }
  | {
      /** Readers are blocked by a transaction that no client has open. */
      readonly type: 'hanging'
      readonly partition: number
      readonly detail: string
    }
  | {
      /** A group member got a partition. Numbers of members are not reused. */
      readonly type: 'owns'
      readonly group: string
      readonly member: number
      readonly partition: number
    }
  | {
      /** The member gave the partition back or lost it. */
      readonly type: 'gives up'
      readonly group: string
      readonly member: number
      readonly partition: number
      readonly isLost: boolean
    }
  | {
      /** The member read all offsets from `offset` to `last`. */
      readonly type: 'memberRead'
      readonly group: string
      readonly member: number
      readonly partition: number
      readonly offset: number
      readonly last: number
    }
  | {
      readonly type: 'memberCommitted'
      readonly group: string
      readonly member: number
      readonly partition: number
      readonly offset: number
    }
  | {
      readonly type: 'left'
      readonly group: string
      readonly member: number
      /** The client did not shut down properly; closing.py has the reason. */
      readonly isLeftBehind: boolean
    }
  | {
      /**
       * A client got an error that must never occur, for example that its own earlier batches are
       * unknown.
       */
      readonly type: 'complaint'
      readonly partition: number
      readonly detail: string
    }
  | {
      readonly type: 'fault'
      readonly fault: string
      readonly phase: 'begins' | 'healed'
      readonly detail: string
    }
  | {
      /** All records of one replica, read at the end. */
      readonly type: 'final'
      readonly copy: string
      readonly partition: number
      readonly startOffset: number
      readonly records: readonly SeenRecord[]
    }
  /** A call has failed or a connection has broken, which only some faults may cause. */
  | { readonly type: 'clientError'; readonly detail: string }
  /** Since that time a partition has got a new leader, or a broker was fenced. */
  | { readonly type: 'elected'; readonly sinceMs: number }
  /** The end of faults that have only slowed nodes down. */
  | { readonly type: 'calm'; readonly sinceMs: number }
  /** A chaos run is complete: all replicas of these partitions were read. */
  | { readonly type: 'finished'; readonly partitions: readonly number[] }
)

export type EventOf<T extends HistoryEvent['type']> = Extract<HistoryEvent, { type: T }>
/** An event without its time, which the history adds. */
export type Happening = HistoryEvent extends infer Event
  ? Event extends HistoryEvent
    ? Omit<Event, 'atMs'>
    : never
  : never

export function valueOf(producer: string, number: number): string {
  return `${producer}:${number}`
}

export function parseValue(value: string): { producer: string; number: number } {
  const colon = value.lastIndexOf(':')
  return { producer: value.slice(0, colon), number: Number(value.slice(colon + 1)) }
}

/** Passes events to its listeners, and remembers only how far each partition is acknowledged. */
export class History {
  readonly #startMs = performance.now()
  readonly #listeners: ((event: HistoryEvent) => void)[] = []
  readonly #acks = new Map<number, { readonly times: number; readonly end: number }>()

  nowMs(): number {
    return performance.now() - this.#startMs
  }

  add(happening: Happening): void {
    if (happening.type === 'acked') {
      const { partition, offset, count } = happening
      const { times, end } = this.#acksOf(partition)
      this.#acks.set(partition, { times: times + 1, end: Math.max(end, offset + count) })
    }
    const atMs = Math.round(this.nowMs() * 10) / 10
    const event = { atMs, ...happening } as HistoryEvent
    for (const listener of this.#listeners) listener(event)
  }

  onEvent(listener: (event: HistoryEvent) => void): void {
    this.#listeners.push(listener)
  }

  /** The offset after the last acknowledged record. */
  acknowledgedEnd(partition: number): number {
    return this.#acksOf(partition).end
  }

  /** Returns a check of whether each partition has acknowledged a batch since this call. */
  watchProgress(partitions: readonly number[]): () => boolean {
    const times = (partition: number) => this.#acksOf(partition).times
    const before = partitions.map(times)
    return () => partitions.every((partition, index) => times(partition) !== before[index])
  }

  #acksOf(partition: number) {
    return this.#acks.get(partition) ?? { times: 0, end: 0 }
  }
}

/** Keeps all events, for runs of a few minutes. Longer runs use history-file.ts. */
export class MemoryHistory extends History {
  readonly events: HistoryEvent[] = []

  constructor() {
    super()
    this.onEvent((event) => this.events.push(event))
  }
}
