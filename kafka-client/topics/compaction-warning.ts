// Counts the records that compaction would delete from a topic, by reading the topic's keys.

import { hash } from 'node:crypto'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { counted, formatCount } from '../counted.ts'
import { Consumer } from '../records/consumer.ts'
import { readRecords } from '../records/read-records.ts'

/** Bounds the memory: a digest of each key is kept. */
const keysMax = 200_000

interface Scan {
  read: number
  lost: number
  isComplete: boolean
}

/**
 * Undefined if nothing would be deleted. `records` is the number of offsets in the topic, and
 * `untilMs` the `performance.now()` at which the reading ends.
 */
export async function compactionWarning(
  cluster: Cluster,
  topic: string,
  { records, untilMs }: { readonly records: number; readonly untilMs: number },
): Promise<string | undefined> {
  if (records === 0) return undefined
  const { read, lost, isComplete } = await scan(cluster, topic, untilMs)
  const rule = `compaction deletes all but the last record of each key in topic ${topic}`
  if (isComplete) {
    return lost === 0
      ? undefined
      : `${rule}: ${formatCount(lost)} of its ${counted(read, 'record')}`
  }
  const known = read === 0 ? '' : `${formatCount(lost)} of the first ${formatCount(read)}, and `
  return `${rule}: ${known}up to ${counted(records - read + lost, 'record')} in all`
}

async function scan(cluster: Cluster, topic: string, untilMs: number): Promise<Scan> {
  const found: Scan = { read: 0, lost: 0, isComplete: false }
  const isolation = 'read_committed'
  const consumer = new Consumer(cluster, {
    topics: [topic],
    partitions: undefined,
    from: { kind: 'earliest' },
    isolation,
    group: undefined,
    untilEnd: true,
    onGap() {},
  })
  const keys = new Set<string>()
  try {
    while (!consumer.isAtEnd && keys.size < keysMax && performance.now() < untilMs) {
      const chunk = await consumer.next(untilMs - performance.now())
      if (chunk === undefined) continue
      for (const record of readRecords(chunk, isolation)) {
        if (consumer.isPastEnd(record)) break
        // The cleaner also deletes a record without a key.
        if (record.key !== null)
          keys.add(`${record.partition} ${hash('md5', record.key, 'base64')}`)
        found.read++
      }
      consumer.delivered({ ...chunk, offset: chunk.nextOffset })
    }
    found.isComplete = consumer.isAtEnd
  } catch (error) {
    // Such as a user who may not read the topic: the warning then has the upper bound.
    if (!(error instanceof ClientError)) throw error
  } finally {
    await consumer.close()
  }
  return { ...found, lost: found.read - keys.size }
}
