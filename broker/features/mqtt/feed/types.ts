// The way of MQTT's messages into the log and out of it, as connections and sessions see it. Types
// only.

import type { Message } from '@samsa/proto/mqtt/message'
import type { MqttError } from '@samsa/proto/mqtt/reasons'
import type { AppendedOnce, AppendOnceRequest } from '../../../partition/io/append-once.ts'
import type { TopicIdPartition } from '../../../peer/gateway/leader.ts'

/**
 * A partition of a topic that the rules name, as a short text that can be stored. A topic that is
 * created again, or restored from a bucket, has new ones.
 */
export type SourceId = string
export type Positions = Readonly<Record<SourceId, number>>

/** Shared by all readers. Its buffers are views of a whole read. */
export interface LogMessage extends Message {
  readonly topic: string
  /** Has no meaning for a message from `Feed.retained`. */
  readonly offset: number
  /** The client id; empty for Kafka's producers. */
  readonly publisher: string
  /** Infinity for never; see `unexpired` in records.ts. */
  readonly expiresAtMs: number
  /** The record's key, if that could be a name but the record has the name of its topic. */
  readonly key?: string
}

/** All messages with `from <= offset < to`, which may be none. */
export interface Page {
  /**
   * The offset that was asked for. It is higher if retention has deleted the records in between,
   * and lower if the log now ends there, after an unclean election.
   */
  readonly from: number
  readonly to: number
  readonly messages: readonly LogMessage[]
}

export interface RetainedQuery {
  readonly filter: string
  /** A name; empty for the first page. */
  readonly after: string
  /** Where the subscription begins: all before counts, and what comes live is left out. */
  readonly positions: Positions
  /** For a list: leaves nothing out. */
  readonly withLater?: boolean
}

export interface RetainedPage {
  /** Sorted by name; may be empty although more follow. */
  readonly messages: readonly LogMessage[]
  /** The `after` of the next page; null after the last. */
  readonly next: string | null
}

/** Whether a subscription overlaps the filter. A source is read from where such a rule began. */
export type IsNeeded = (filter: string) => boolean

/** Promises outlast changes of leaders, and reject with a BrokerError after 30 s of failures. */
export interface Feed {
  /** Those that can have messages for a filter (without `$share`); by default all. */
  sources(filter?: string): readonly SourceId[]
  /** Calls the listener when `sources` may have changed. Returns the function that ends this. */
  onChange(listener: () => void): () => void
  /** Past all that was confirmed before the call. Leaves out sources that are gone. */
  ends(sources: readonly SourceId[]): Promise<Positions>
  /**
   * Passes on page after page, until the returned function is called or the source is gone, and
   * never fails. Unless `from` is an offset, an empty first page tells it. Awaits `onPage`.
   */
  follow(
    source: SourceId,
    from: number | IsNeeded,
    onPage: (page: Page) => void | Promise<void>,
  ): () => void
  /** The first page of a range that `follow` has passed; null if the source is gone. */
  read(source: SourceId, range: Pick<Page, 'from' | 'to'>): Promise<Page | null>
  retained(query: RetainedQuery): Promise<RetainedPage>
}

export interface Publishing {
  /** For CONNACK: the most that any of the topics takes. */
  readonly packetBytesMax: number
  topicOf(name: string): string
  /** Otherwise the name is in the default topic. */
  hasRule(name: string): boolean
  topicsOf(filter: string): readonly string[]
  /**
   * Stores with acks=all, in the order of the calls for each partition, and then passes it on to
   * its exchange. `onDone` may be called at once. The caller checks rights, and limits the bytes
   * that wait.
   */
  publish(message: Message, clientId: string, onDone: (error: MqttError | null) => void): void
  /** Where the message belongs, or why it cannot be stored: for wills and QoS 2. */
  partitionFor(message: Message, clientId: string): TopicIdPartition | MqttError
  hasExchange(name: string): boolean
  /** The second half of `publish`, for a message that `appendOnce` has stored. */
  passOn(message: Message): Promise<MqttError | null>
  /** One attempt, for a batch of `toRecord` (records.ts). */
  appendOnce(request: AppendOnceRequest): Promise<AppendedOnce>
}
