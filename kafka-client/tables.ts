// Describes, flushes and drops the Iceberg tables of topics.

import { type TableStatus, tableOperations } from '@samsa/proto/kafka/tables'
import { operate } from './admin-operation.ts'
import type { Wait } from './bucket/wait.ts'
import { ClientError, withHintKey } from './client-error.ts'
import type { Cluster } from './cluster.ts'
import { counted } from './counted.ts'
import { IncompatibleError, KafkaError } from './errors.ts'

export type { TablePartition, TableState, TableStatus } from '@samsa/proto/kafka/tables'

/** A leader that has changed, or was busy with a commit, does not know of the last flush. */
const flushAgainMs = 5_000
/** Longer than a change of leader, or a few retries at the store. */
const failingMsMax = 30_000

export class TableError extends ClientError {
  override readonly name = 'TableError'
}

/** Null if the cluster cannot have tables, as Apache Kafka cannot. */
export async function describeTables(cluster: Cluster): Promise<TableStatus[] | null> {
  return (await operate<TableStatus[]>(cluster, tableOperations.describe, {}, 'the tables')) ?? null
}

export function noTablesError(): IncompatibleError {
  return new IncompatibleError('this cluster cannot write tables: that needs Samsa')
}

export async function describeTable(cluster: Cluster, topic: string): Promise<TableStatus> {
  return tableIn(await call(cluster, 'describe', topic), topic)
}

export async function dropTable(cluster: Cluster, topic: string): Promise<void> {
  await call(cluster, 'drop', topic)
}

async function call(cluster: Cluster, operation: keyof typeof tableOperations, topic: string) {
  const name = tableOperations[operation]
  const tables = await operate<TableStatus[]>(cluster, name, { topic }, `table ${topic}`).catch(
    (error: unknown) => {
      if (error instanceof KafkaError && error.kafkaError === 'RESOURCE_NOT_FOUND') return []
      throw error
    },
  )
  if (tables === undefined) throw noTablesError()
  return tables
}

function tableIn([table]: readonly TableStatus[], topic: string): TableStatus {
  if (table !== undefined) return table
  throw withHintKey(new TableError(`there is no table ${topic}`), 'no-table')
}

/**
 * Returns a step for `waitUntilDone`, which is done once the table has the records that were
 * committed at its first call. The step rejects if the table is stopped, or keeps failing.
 */
export function flushStep(cluster: Cluster, topic: string, nowMs = () => performance.now()) {
  /** By partition. */
  const goals = new Map<number, number>()
  let flushAtMs = 0
  let failsAtMs: number | null = null
  let lastMissing: number | null = null
  return async (): Promise<Wait[]> => {
    const isDue = nowMs() >= flushAtMs
    const table = tableIn(await call(cluster, isDue ? 'flush' : 'describe', topic), topic)
    const { state, message, partitions } = table
    if (state === 'stopped' || state === 'dropping') {
      throw withHintKey(new TableError(`table ${topic} is ${state}`), 'no-table')
    }
    for (const { index, endOffset } of partitions) {
      if (isDue && endOffset !== null && !goals.has(index)) goals.set(index, endOffset)
    }
    const isKnown = partitions.length > 0 && partitions.every(({ index }) => goals.has(index))
    const missing = partitions.reduce(
      (sum, { index, offset }) => sum + Math.max(0, (goals.get(index) ?? 0) - offset),
      0,
    )
    if (isKnown && missing === 0 && table.location !== null) return []
    if (isDue || missing !== lastMissing) flushAtMs = nowMs() + flushAgainMs
    if (state !== 'failing' || missing !== lastMissing) failsAtMs = null
    lastMissing = missing
    if (state === 'failing') failsAtMs ??= nowMs() + failingMsMax
    if (failsAtMs !== null && nowMs() >= failsAtMs) {
      throw new TableError(`table ${topic} is failing: ${message}`)
    }
    const what = isKnown && missing > 0 ? counted(missing, 'offset') : 'the brokers'
    return [{ text: state === 'writing' ? what : `${what} (${message || state})` }]
  }
}
