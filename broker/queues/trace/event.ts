// Trace events of sampled records, and the sampling rule. Pure. Each record of the topic
// __message_trace has an event as JSON; its key is the traced record's topic, partition and offset.
// A held record is one that the broker delivers later: a delayed record, or a half message, which
// waits for its producer to commit or roll it back (docs/guides/delayed-messages.md).

export type TraceStage =
  /** The record waits for its time or, as a half message, for a decision. */
  | 'held'
  /** A later record with the same delay or half id has cancelled, replaced or rolled it back. */
  | 'cancelled'
  | 'replaced'
  | 'rolled-back'
  /** The producer of a half message was asked for its decision. */
  | 'asked'
  /** The held record was appended to its target topic. */
  | 'due'
  | 'delivered'
  /** Acknowledgements are traced when they arrive, before they are stored. */
  | 'accepted'
  | 'released'
  /** Rejected, or delivered too often. */
  | 'given-up'
  /** The acknowledgement could not be stored: the member still has the record. */
  | 'not-stored'
  /** Taken back from a member: its lock expired, or its session ended. */
  | 'taken-back'
  | 'expired'
  /** Written to the group's dead-letter topic, or lost if the group allows that. */
  | 'dead-letter'
  /** The group's filter rejects the record. */
  | 'unfiltered'

export interface TraceEvent {
  readonly event: TraceStage
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** ISO 8601; set if the event is derived from the log, which may be read much later. */
  readonly time?: string
  /** ISO 8601: when a held record is due. */
  readonly until?: string
  /**
   * TOPIC:PARTITION:OFFSET of the delivered record, of the request for a half message's decision,
   * or of the record that cancelled this one.
   */
  readonly record?: string
  readonly group?: string
  readonly member?: string
  /** The record's delivery count in the group at the time of the event. */
  readonly deliveries?: number
}

export function traceKey({
  topic,
  partition,
  offset,
}: Pick<TraceEvent, 'topic' | 'partition' | 'offset'>): string {
  return `${topic}:${partition}:${offset}`
}

/**
 * Samples the fraction `sampleRate` (0 to 1) of offsets, evenly spread and the same on every node.
 */
export function isSampled(offset: number, sampleRate: number): boolean {
  let hash = Math.imul(offset % 2 ** 32, 0x9e37_79b1)
  hash = Math.imul(hash ^ (hash >>> 15), 0x85eb_ca77)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2_ae3d)
  return (hash ^ (hash >>> 16)) >>> 0 < sampleRate * 2 ** 32
}
