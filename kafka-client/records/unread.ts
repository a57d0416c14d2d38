// Partitions that cannot be read at present: finds them, and makes the error that names them.

import { ClientError, withHintKey } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { counted } from '../counted.ts'
import { KafkaError } from '../errors.ts'
import { backoffMs, pause } from '../retry.ts'
import { logEnds } from './log-ends.ts'
import { latestTimestamp, type TopicPartition } from './offsets.ts'

export interface UnreadablePartition extends TopicPartition {
  readonly error: unknown
}

export interface Ends {
  /** By partition, such as 'orders-3'. */
  readonly offsets: ReadonlyMap<string, number>
  readonly unread: readonly UnreadablePartition[]
}

/** Enough for a leader that is just moving or starting. */
const retryTimeoutMs = 5_000

/** Asks again for a while until the response is whole; then returns it as it is. */
export async function retryUntilComplete<T>(
  cluster: Cluster,
  call: () => Promise<T>,
  isWhole: (response: T) => boolean,
): Promise<T> {
  const untilMs = performance.now() + Math.min(retryTimeoutMs, cluster.requestTimeoutMs)
  for (let attempt = 0; ; attempt++) {
    const response = await call()
    if (isWhole(response) || performance.now() > untilMs) return response
    await pause(backoffMs(attempt), cluster.signal)
  }
}

/** End offsets, asked for once. Partitions of deleted topics are in neither part of the answer. */
export async function endsOf(
  cluster: Cluster,
  requested: readonly TopicPartition[],
): Promise<Ends> {
  const names = [...new Set(requested.map(({ topic }) => topic))]
  const topics = new Map((await cluster.listTopics(names)).map((one) => [one.name, one]))
  const led = requested.flatMap(({ topic, partition }) => {
    const leader = topics.get(topic)?.partitions[partition]?.leader
    return leader === undefined ? [] : [{ topic, partition, leader }]
  })
  const { offsets, errorOf } = await logEnds(cluster, led, latestTimestamp)
  const missing = led.filter(({ topic, partition }) => !offsets.has(`${topic}-${partition}`))
  return { offsets, unread: missing.map((one) => ({ ...one, error: errorOf(one) })) }
}

const namedMax = 20

/** '2 partitions could not be read: orders-1, orders-4 (no leader)'. */
export function unreadableError(unread: readonly UnreadablePartition[]): ClientError {
  const parts = [...Map.groupBy(unread, ({ error }) => reasonOf(error))].map(([reason, all]) => {
    const names = all.slice(0, namedMax).map(({ topic, partition }) => `${topic}-${partition}`)
    if (all.length > namedMax) names.push(`${all.length - namedMax} more`)
    return `${names.join(', ')} (${reason})`
  })
  const what = `${counted(unread.length, 'partition')} could not be read: ${parts.join('; ')}`
  return withHintKey(new ClientError(what, { cause: unread[0]?.error }), 'unreadable-partitions')
}

function reasonOf(error: unknown): string {
  if (!(error instanceof KafkaError)) return error instanceof Error ? error.message : String(error)
  return error.kafkaError === 'LEADER_NOT_AVAILABLE' ? 'no leader' : error.kafkaError
}
