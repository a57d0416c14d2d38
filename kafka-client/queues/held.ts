// Lists and cancels held records: those that a topic with delivery.target or queue.enable has yet
// to deliver, because they are delayed or wait for a commit (docs/guides/delayed-messages.md). The
// partitions' leaders report them. Only Samsa has such topics.

import { delayHeaders } from '@samsa/proto/record/delay'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { isRetriable, KafkaError, throwIfError } from '../errors.ts'
import { Producer } from '../records/producer.ts'
import { readRecord } from '../records/record-pages.ts'
import type { ReadRecord } from '../records/records.ts'
import { retryUntilComplete, type UnreadablePartition, unreadableError } from '../records/unread.ts'

export interface HeldRecord {
  readonly partition: number
  readonly offset: number
  /**
   * When the record is due; 0: immediately. With `isUndecided`: when its producer is next asked to
   * commit or roll it back.
   */
  readonly dueMs: number
  /** Delivery has begun, so it can no longer be cancelled. */
  readonly isOnItsWay: boolean
  /** A half message: a record that is held until its producer commits it or rolls it back. */
  readonly isUndecided: boolean
  /**
   * The record's x-delay-id or x-half-id. Null if it has none. The leader also omits name and key
   * of a record that consumers can read by its offset: withName fills them in.
   */
  readonly name: string | null
  readonly key: string | null
}

export interface Held {
  readonly count: number
  /** The current time on the clock that decides delivery; the earliest among the leaders. */
  readonly nowMs: number
  /** The next records to be delivered. */
  readonly records: readonly HeldRecord[]
}

export interface ReadableHeld extends Held {
  /** The partitions whose records are neither listed nor counted. */
  readonly unread: readonly UnreadablePartition[]
}

export interface HeldQuestion {
  /** Only records with this x-delay-id. */
  readonly name: string | null
  readonly limit: number
}

/**
 * Returns all of the topic's held records, or throws; null if it is not a topic that holds records
 * back.
 */
export async function heldRecords(
  cluster: Cluster,
  topic: string,
  question: HeldQuestion,
): Promise<Held | null> {
  const call = async () => {
    const held = await readableHeld(cluster, topic, question)
    const [missing] = held?.unread ?? []
    if (missing !== undefined) throw missing.error
    return held
  }
  return await cluster.retrying(call, { topics: [topic], unknownTopicTimeoutMs: 0 })
}

/** Like `readableHeld`, but waits a few seconds for missing leaders. */
export async function preferAllHeld(
  cluster: Cluster,
  topic: string,
  question: HeldQuestion,
): Promise<ReadableHeld | null> {
  let attempts = 0
  const call = async () => {
    if (attempts++ > 0) await cluster.retrying(() => cluster.refresh([topic]))
    return await readableHeld(cluster, topic, question)
  }
  return await retryUntilComplete(
    cluster,
    call,
    (held) => held === null || held.unread.length === 0,
  )
}

/** The held records of the partitions that can be read. Does not wait for missing leaders. */
export async function readableHeld(
  cluster: Cluster,
  topic: string,
  question: HeldQuestion,
): Promise<ReadableHeld | null> {
  const { partitions } = await cluster.topic(topic)
  const responses = partitions.map(({ index }) => heldOrUnread(cluster, topic, index, question))
  const replies = (await Promise.all(responses)).filter((one) => one !== null)
  if (replies.length === 0) return null
  const found = replies.filter((one) => 'count' in one)
  const records = found.flatMap((one) => one.records)
  records.sort(
    (a, b) =>
      Number(b.isOnItsWay) - Number(a.isOnItsWay) || a.dueMs - b.dueMs || a.offset - b.offset,
  )
  return {
    count: found.reduce((sum, { count }) => sum + count, 0),
    nowMs: Math.min(...found.map(({ nowMs }) => nowMs)),
    records: records.slice(0, question.limit),
    unread: replies.filter((one) => 'error' in one),
  }
}

async function heldOrUnread(
  cluster: Cluster,
  topic: string,
  partition: number,
  question: HeldQuestion,
): Promise<Held | UnreadablePartition | null> {
  const unreadIf = (isUnread: (error: unknown) => boolean) => (error: unknown) => {
    if (isUnread(error)) return { topic, partition, error }
    throw error
  }
  const call = () => heldIn(cluster, topic, partition, question).catch(unreadIf(isLeaderless))
  return await cluster.retrying(call, { topics: [topic] }).catch(unreadIf(isRetriable))
}

export function isLeaderless(error: unknown): boolean {
  return error instanceof KafkaError && error.kafkaError === 'LEADER_NOT_AVAILABLE'
}

async function heldIn(
  cluster: Cluster,
  topic: string,
  partition: number,
  { name, limit }: HeldQuestion,
): Promise<Held | null> {
  const leader = await cluster.leaderOf(topic, partition)
  const { response } = await cluster.toBroker(leader, 'describeProducers', {
    topics: [{ name: topic, partitionIndexes: [partition] }],
    samsaHeld: { name, recordsMax: limit },
  })
  const row = response.topics[0]?.partitions[0]
  throwIfError(row?.errorCode ?? 0, `${topic}-${partition}`, row?.errorMessage ?? null)
  const held = row?.samsaHeld ?? null
  const records = held?.records.map(({ name: named, key, ...one }) => {
    return { ...one, partition, name: textOf(named), key: textOf(key) }
  })
  return held && { ...held, records: records ?? [] }
}

function textOf(bytes: Buffer | null): string | null {
  return bytes?.toString() ?? null
}

/** The name used to cancel, commit or roll back a record; null if it has none. */
export function nameOf({ headers }: ReadRecord): string | null {
  const names: readonly string[] = [delayHeaders.id, delayHeaders.half]
  const named = headers.findLast(({ key }) => names.includes(key))
  return named?.value?.toString() ?? null
}

/** Cancels the records with this x-delay-id in these partitions, unless delivery has begun. */
export async function cancelHeld(
  cluster: Cluster,
  topic: string,
  { name, partitions }: { readonly name: string; readonly partitions: Iterable<number> },
): Promise<void> {
  const producer = await Producer.open(cluster, {
    topic,
    acks: 'all',
    compression: 'none',
    deliveryTimeoutMs: cluster.requestTimeoutMs,
  })
  const headers = [
    { key: delayHeaders.id, value: Buffer.from(name) },
    { key: delayHeaders.cancel, value: null },
  ]
  try {
    for (const partition of partitions) {
      producer.add({ key: null, value: null, headers, timestampMs: undefined, partition })
    }
    await producer.flush()
  } finally {
    producer.close()
  }
}

/** The most records that a leader lists in one response. */
const namedMax = 1_000

export interface Cancelled {
  /** Number of held records with that id, at most `namedMax`. */
  readonly found: number
  /** How many of them fell due before the cancellation, and may have been delivered. */
  readonly late: number
}

/**
 * Cancels the records with this x-delay-id, in whichever partitions they wait. If some partitions
 * cannot be read, cancels in the others and then throws.
 */
export async function cancelNamed(
  cluster: Cluster,
  topic: string,
  name: string,
): Promise<Cancelled> {
  const question = { name, limit: namedMax }
  const { records = [], unread = [] } = (await preferAllHeld(cluster, topic, question)) ?? {}
  const late = records.length === 0 ? 0 : await cancelListed(cluster, topic, name, records)
  if (unread.length === 0) return { found: records.length, late }
  const missed = late === 0 ? '' : ` and ${late} fell due before`
  const text = `${records.length - late} cancelled${missed}, but more of this name may wait`
  const cause = unreadableError(unread)
  throw new ClientError(`${text}: ${cause.message}`, { cause })
}

/** Returns how many of the records fell due before the cancellation. */
async function cancelListed(
  cluster: Cluster,
  topic: string,
  name: string,
  records: readonly HeldRecord[],
): Promise<number> {
  const partitions = new Set(records.map(({ partition }) => partition))
  await cancelHeld(cluster, topic, { name, partitions })
  const after = await readableHeld(cluster, topic, { name, limit: 0 })
  const nowMs = after?.nowMs ?? Number.POSITIVE_INFINITY
  return records.filter(({ isOnItsWay, dueMs }) => isOnItsWay || dueMs <= nowMs).length
}

/** Adds name and key from the log, where the leader has left them out. */
export async function withName(
  cluster: Cluster,
  topic: string,
  held: HeldRecord,
): Promise<HeldRecord> {
  if (held.name !== null || held.key !== null) return held
  const record = await readRecord(cluster, topic, held)
  return record === undefined ? held : { ...held, name: nameOf(record), key: textOf(record.key) }
}
