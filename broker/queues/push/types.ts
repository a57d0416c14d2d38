// What the protocols that push messages see of queues, on any node. Types only.

import type { RecordInput } from '@samsa/proto/record/batch-builder'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import type { DecodedRecord } from '@samsa/proto/record/records'
import type { LetterProgress, LetterRefusal } from '../share-partition/dispatch-types.ts'
import type { EarlierTtl } from '../share-partition/select/expiry.ts'

export interface QueueSpec {
  /** The same on all nodes. A queue that is deleted and declared again has a new one. */
  readonly id: string
  /** For metrics and error texts, like `name`. */
  readonly vhost: string
  readonly name: string
  /** Never changes. */
  readonly store:
    | { readonly kind: 'topic'; readonly topicId: string; readonly groupId: string }
    | { readonly kind: 'memory'; readonly nodeId: number }
  readonly settings: QueueSettings
}

/** Times and limits are infinite unless they are set. */
export interface QueueSettings {
  readonly ttlMs: number
  /** Set if `ttlMs` comes from a policy, which leaves the backlog alone. */
  readonly earlierTtl?: EarlierTtl | undefined
  /** A new message that no consumer has room for goes at once, also behind a backlog. */
  readonly dropsUndelivered?: boolean
  /** The queue is reported as unused after this time without a consumer, `get` or `touch`. */
  readonly expiresMs: number
  /** The queue is reported as unused when its last consumer has gone. */
  readonly isAutoDelete: boolean
  readonly isSingleActive: boolean
  /** The single active consumer is the oldest of the highest priority, and not the oldest of all. */
  readonly activatesByPriority?: boolean
  /** Deliveries of a message, including the first. */
  readonly deliveriesMax: number
  /** 0: priorities are ignored. */
  readonly priorityMax: number
  /** Instead of `priorityMax`, on a topic: these go first, but do not starve the others. */
  readonly highPriorityFrom?: number | undefined
  /** Of ready messages, like `bytesMax`. */
  readonly lengthMax: number
  readonly bytesMax: number
  readonly overflow: 'drop-head' | 'reject'
  readonly hasDeadLetters: boolean
}

/** Its buffers are views of a whole read: do not keep them. */
export interface QueueMessage extends DecodedRecord {
  readonly partition: number
  /** Above 1 if it may have been delivered before. */
  readonly deliveryCount: number
}

/** One from a queue in memory has no `copies`. */
export interface DeadMessage extends Partial<LetterProgress> {
  readonly partition: number
  readonly record: Pick<DecodedRecord, 'offset' | 'key' | 'value'> & {
    readonly headers: readonly RecordHeader[]
  }
  readonly reason: 'rejected' | 'expired' | 'maxlen' | 'delivery_limit'
}

/** `defer` requeues behind the messages that are ready, and `requeue` at the old place. */
export type Outcome = 'accept' | 'requeue' | 'defer' | 'reject'

/** Keeps a delivered message from other consumers, also through changes of its leader. */
export interface Lock {
  /** Only the first call counts. May be called within `deliver`. */
  settle(outcome: Outcome): void
}

export interface ConsumerOptions {
  /** Unsettled messages; 0: no limit. */
  readonly prefetch: number
  /** Messages are accepted when `deliver` returns, and no prefetch applies. */
  readonly isAutoAck: boolean
  readonly isExclusive: boolean
  readonly priority: number
  deliver(message: QueueMessage, lock: Lock): void
  /** The queue was deleted. */
  onCancelled(): void
}

export interface Consumer {
  /** Among the consumers of its queue, the oldest has the lowest. */
  readonly rank: number
  /** Nothing is delivered before this call. */
  start(): void
  setPrefetch(prefetch: number): void
  /** Nothing is delivered after this call. Its locks stay. */
  cancel(): void
}

export interface GetResult {
  readonly message: QueueMessage
  readonly lock: Lock
  /** Messages that are left. */
  readonly ready: number
}

/** Consumers and locks that share a socket and a limit, and end together. */
export interface Receiver {
  /** `exclusive`: the queue has an exclusive consumer, or any if this one is exclusive. */
  consume(queueId: string, options: ConsumerOptions): Promise<Consumer | 'exclusive'>
  get(queueId: string): Promise<GetResult | null>
  /** Unsettled messages of all its consumers together; 0: no limit. */
  setPrefetch(prefetch: number): void
  /** Call when the socket has room again. */
  onRoom(): void
  /**
   * Cancels the consumers and requeues what is unsettled. Resolves when the leaders have stored all
   * outcomes, or after a time limit; never rejects.
   */
  close(): Promise<void>
}

export interface QueueStats {
  readonly ready: number
  readonly unacked: number
  /** Messages that wait for a retry. */
  readonly paused: number
  /** Of the bodies in memory; in a topic, estimated with all that is stored beside them. */
  readonly readyBytes: number
  readonly unackedBytes: number
  /** Messages that stay because a target has refused their dead letters. */
  readonly refused: number
  readonly consumers: number
  /** This and the following are totals for rates. They may start again at a new leader. */
  readonly published: number
  readonly delivered: number
  readonly redelivered: number
  readonly acked: number
  readonly deadLettered: number
}

/**
 * Requests see all that this node has settled or cancelled before. They wait for a leader, and
 * reject with a BrokerError: UNKNOWN_TOPIC_OR_PARTITION if there is no such queue, and
 * LEADER_NOT_AVAILABLE after a time limit.
 */
export interface Queues {
  /** `roomBytes`: what the connection's socket can still take; negative if it is over its limit. */
  receiver(roomBytes: () => number): Receiver
  stats(queueId: string, timeoutMs?: number): Promise<QueueStats>
  /** Like `stats`, and counts as a use of the queue. */
  touch(queueId: string): Promise<QueueStats>
  /** Removes the ready messages, and returns their number. */
  purge(queueId: string): Promise<number>
  /** The first ready messages, which stay as they are. */
  peek(queueId: string, count: number): Promise<QueueMessage[]>
  /**
   * Appends to a queue in memory, in the order of the calls. Copies the record at once. Unless it
   * `isBlocking`, it does not wait for room.
   */
  put(
    queueId: string,
    record: RecordInput,
    onDone: (result: PutResult) => void,
    isBlocking?: boolean,
  ): void
}

/** `full`: by its own limits. `crowded`: its node has no memory left. `failed`: no response. */
export type PutResult = 'stored' | 'deleted' | 'full' | 'crowded' | 'failed'

/** Called on the node that leads the queue. */
export interface QueueEvents {
  /** Should delete the queue. Repeated while it exists and stays unused. */
  onUnused(queue: QueueSpec): Promise<void>
  /** See `QueueUser.writeDeadLetters`. A queue in memory makes only one attempt. */
  writeDeadLetters(
    queue: QueueSpec,
    messages: readonly DeadMessage[],
    blocked: ReadonlySet<string>,
  ): Promise<readonly LetterRefusal[]>
}
